#!/usr/bin/env bash
# Creates this job's comment on the pull request, or updates it. If that fails, it says why and does not fail the job.
set -euo pipefail
# shellcheck source-path=SCRIPTDIR source=common.sh
source "$GITHUB_ACTION_PATH/common.sh"

[[ $COMMENT == true && -n $PULL_REQUEST ]] || exit 0

# The legs of a matrix share GITHUB_JOB. Unlike their indices, their values stay the same when another leg is added.
label=${LABEL:-}
[[ -n $label || $MATRIX == null ]] || label=$(printf %s "$MATRIX" | tr -s '\n ' ' ')
# A job's id is unique only in its workflow. Two workflows can have the same name, but not the same file.
workflow=${GITHUB_WORKFLOW_REF:-$GITHUB_WORKFLOW}
workflow=${workflow%%@refs/*}
MARKER="<!-- faultline review: $GITHUB_JOB $(sha256 <<<"$workflow"$'\n'"$label") -->"
export MARKER

folder=$(mktemp -d "$RUNNER_TEMP/faultline.XXXXXX")
body=$folder/comment.md
errors=$folder/errors
{
  echo "$MARKER"
  if [[ -s ${REPORT:-} ]]; then cat "$REPORT"; else echo "## Faultline: this change was not reviewed"; fi
  echo
  echo "$(code_span 250 "${workflow##*/} / $GITHUB_JOB${label:+ / $label}") · Commit $COMMIT ·" \
    "[Log]($GITHUB_SERVER_URL/$GITHUB_REPOSITORY/actions/runs/$GITHUB_RUN_ID)"
} >"$body"

# Each attempt looks for the comment again, because a request that got a 502 may have created it.
publish() {
  local issues=repos/$GITHUB_REPOSITORY/issues author ids
  # Anyone can quote the marker, so the author has to match too. The token of a workflow or an app is not a user's.
  if ! author=$(gh api user --jq .login 2>"$errors.user"); then
    is_denied "$errors.user" || { cat "$errors.user" >&2; return 1; }
    author=
  fi
  local own='.[] | select(if env.AUTHOR == "" then .user.type == "Bot" else .user.login == env.AUTHOR end)
    | select(.body | startswith(env.MARKER)) | .id'
  ids=$(AUTHOR=$author gh api "$issues/$PULL_REQUEST/comments" --paginate --jq "$own") || return 1

  if [[ -n $ids ]]; then
    gh api "$issues/comments/${ids%%$'\n'*}" --method PATCH --field "body=@$body" --silent
  elif [[ $HAS_DESIGNS == true ]]; then
    gh api "$issues/$PULL_REQUEST/comments" --method POST --field "body=@$body" --silent
  fi
}

retry "$errors" publish && exit 0

message="The comment could not be written, so see the job summary; an earlier comment may be stale."
if is_denied "$errors"; then
  annotate notice "$message It needs the permission pull-requests: write, which pull requests from forks do not get. $(<"$errors")"
elif grep -q '^invalid character' "$errors"; then
  # With --jq, gh tries to parse the HTML of a gateway's error, and does not print its status.
  annotate warning "$message GitHub responded with an error page; run the job again later."
else
  annotate warning "$message $(<"$errors")"
fi
