# What the steps share: messages for the runner, and the report of a review that has not finished.
# shellcheck shell=bash

# annotate LEVEL MESSAGE
annotate() {
  local message=${2//'%'/%25}
  echo "::$1 title=Faultline::${message//[$'\r\n']/ }"
}

# Prints at most $1 characters of the text $2 as a code span, in which Markdown and mentions have no effect.
code_span() {
  local text=${2//[$'\r\n`']/ }
  echo "\` ${text:0:$1} \`"
}

# Ends the step. The reason takes the place of the review in the summary, the outputs and an earlier comment.
fail() {
  local report
  report=$(mktemp -d "$RUNNER_TEMP/faultline.XXXXXX")/report.md
  printf '## Faultline: this change was not reviewed\n\n%s\n' "$(code_span 2000 "$1")" >"$report"

  annotate error "$1"
  cat "$report" >>"$GITHUB_STEP_SUMMARY"
  printf 'status=2\nreport=%s\n' "$report" >>"$GITHUB_OUTPUT"
  exit 2
}

# retry ERRORS COMMAND...
# Runs a command that calls gh up to three times, unless GitHub rejects the request. The file ERRORS gets the last error.
retry() {
  local errors=$1 pause
  shift
  for pause in 2 8; do
    "$@" 2>"$errors" && return 0
    if grep -qE 'HTTP 4[0-9]{2}|not found|no assets' "$errors"; then return 1; fi
    sleep "$pause"
  done
  "$@" 2>"$errors"
}

# Whether the error of gh in this file is a lack of access. GitHub also uses 403 for its rate limits.
is_denied() {
  grep -qE 'HTTP 40[34]|release not found|Could not resolve to a Repository' "$1" && ! grep -qi 'rate limit' "$1"
}

# The checksum of the standard input.
sha256() {
  if command -v sha256sum >/dev/null; then sha256sum; else shasum -a 256; fi | cut -d ' ' -f 1
}
