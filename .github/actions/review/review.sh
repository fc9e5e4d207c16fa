#!/usr/bin/env bash
# Runs the review, which prints the annotations, and writes the step summary. A later step fails the job on its findings.
set -euo pipefail
# shellcheck source-path=SCRIPTDIR source=common.sh
source "$GITHUB_ACTION_PATH/common.sh"

base=${BASE:-${GITHUB_BASE_REF:+origin/$GITHUB_BASE_REF}}
[[ -n $base ]] || fail "This event is not a pull request, so the input base must name a revision."

# The program explains any other reason why there is no merge base.
if merge_base=$(git merge-base -- "$base" HEAD 2>/dev/null); then
  # For pull_request_target, actions/checkout takes a branch of the base's repository.
  if [[ -n $COMMIT ]] && ! git merge-base --is-ancestor -- "$COMMIT" HEAD 2>/dev/null; then
    fail "The checkout lacks the pull request's commit. Give actions/checkout the inputs ref: \${{ github.event.pull_request.head.sha }} and fetch-depth: 0."
  fi
  if [[ $merge_base == "$(git rev-parse HEAD)" ]]; then
    fail "The checked-out commit is part of $base, so it would be compared with itself. Check out the change, or set the input base to a commit before it."
  fi
elif [[ $(git rev-parse --is-shallow-repository 2>/dev/null) == true ]]; then
  fail "This clone is shallow, and lacks the commit at which the change branched off $base. Give actions/checkout the input fetch-depth: 0."
fi

arguments=(review --annotations "--base=$base")
[[ -z $PAGE ]] || arguments+=("--page=$PAGE")
arguments+=(--)
while read -r path; do
  [[ -z $path ]] || arguments+=("$path")
done <<<"${PATHS//$'\r'/}"

report=$(dirname "$PROGRAM")/report.md
log=$(dirname "$PROGRAM")/review.log
status=0
{ "$PROGRAM" "${arguments[@]}" >"$report"; } 2>&1 | tee "$log" || status=$?
if [[ ! -s $report || $status -gt 2 ]]; then
  fail "The review ended with status $status. $(sed '/^::/d; /^progress: /d' "$log" | tail -n 5)"
fi

has_designs=true
[[ $(head -n 1 "$report") != "## Faultline: no design has changed" ]] || has_designs=false
cat "$report" >>"$GITHUB_STEP_SUMMARY"
printf 'status=%s\nreport=%s\nhas-designs=%s\n' "$status" "$report" "$has_designs" >>"$GITHUB_OUTPUT"
