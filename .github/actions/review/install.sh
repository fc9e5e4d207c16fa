#!/usr/bin/env bash
# Fetches the released archive for this runner, verifies its checksum, and unpacks the program.
set -euo pipefail
# shellcheck source-path=SCRIPTDIR source=common.sh
source "$GITHUB_ACTION_PATH/common.sh"

version=${VERSION:-$(sed -n 's/^version = "\(.*\)".*/\1/p' "$GITHUB_ACTION_PATH/../../../Cargo.toml" 2>/dev/null || true)}
version=${version#v}
[[ $version =~ ^[0-9]+\.[0-9]+\.[0-9]+(-[0-9A-Za-z.]+)?$ ]] || fail "The input version must name a release, such as 0.3.0."

case $RUNNER_OS-$RUNNER_ARCH in
  Linux-X64) target=x86_64-unknown-linux-gnu ;;
  Linux-ARM64) target=aarch64-unknown-linux-gnu ;;
  macOS-X64) target=x86_64-apple-darwin ;;
  macOS-ARM64) target=aarch64-apple-darwin ;;
  *) fail "This Action runs on Linux and macOS, on x86-64 and Arm, and not on $RUNNER_OS $RUNNER_ARCH." ;;
esac

name=faultline-$version-$target
archive=$name.tar.gz
# An Action that is used by its path has no repository of its own.
source=${SOURCE:-https://github.com/${ACTION_REPOSITORY:-$GITHUB_REPOSITORY}/releases/download/v$version}
folder=$(mktemp -d "$RUNNER_TEMP/faultline.XXXXXX")
errors=$folder/errors

# GitHub serves the files of a private release only through its API. No other source gets the token.
download() {
  curl --fail --silent --show-error --location --proto =https --retry 3 --output "$folder/$1" "${source%/}/$1" 2>"$errors" && return 0
  [[ -n $GH_TOKEN && $source =~ ^https://(github\.com/[^/]+/[^/]+)/releases/download/([^/]+)/?$ ]] || return 1

  local repository=${BASH_REMATCH[1]} tag=${BASH_REMATCH[2]}
  retry "$errors" gh release download --repo "$repository" --pattern "$1" --dir "$folder" --clobber -- "$tag" && return 0
  is_denied "$errors" || return 1
  fail "$repository has no release $tag that this job can read. Check the input version; for a private repository, set source-token to a token that can read its contents."
}

fetch() {
  case $source in
    https://*) download "$1" || fail "$1 cannot be fetched from $source: $(tail -n 2 "$errors")" ;;
    *://*) fail "The input source must be an https address or a folder." ;;
    *) cp -- "$source/$1" "$folder/$1" 2>/dev/null || fail "$1 cannot be fetched from $source; check the inputs version and source." ;;
  esac
}

fetch "$archive"
expected=$SHA256
if [[ -z $expected ]]; then
  fetch "$archive.sha256"
  expected=$(cut -d ' ' -f 1 "$folder/$archive.sha256")
fi
actual=$(sha256 <"$folder/$archive")
[[ $actual == "$(tr A-F a-f <<<"$expected")" ]] || fail "The checksum of $archive is $actual, which is not the expected one."

tar -xzf "$folder/$archive" -C "$folder" "$name/faultline" || fail "$archive does not contain the program."
echo "program=$folder/$name/faultline" >>"$GITHUB_OUTPUT"
