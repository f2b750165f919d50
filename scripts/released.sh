# shellcheck shell=bash
# Sourced by the scripts that compare the working tree with the release.

# The release that the working tree is compared with. CONTRIBUTING.md says what it promises.
# shellcheck disable=SC2034
release_commit=76a964db2

# Exits unless the repository has the commit. A shallow clone fetches its history first.
require_commit() {
  git cat-file -e "$1^{commit}" 2> /dev/null && return
  [ "$(git rev-parse --is-shallow-repository)" != true ] || git fetch --quiet --unshallow
  git cat-file -e "$1^{commit}" 2> /dev/null || { echo "unknown commit $1; this check needs a clone with its history" >&2; exit 2; }
}

# Prints a folder that holds the sources of the commit. Builds in it are kept for the next call.
release_folder() {
  local commit folder
  require_commit "$1"
  commit=$(git rev-parse "$1^{commit}")
  folder=${BERTH_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/berth}/releases/$commit
  if [ ! -f "$folder/.unpacked" ]; then
    mkdir -p "$folder" && git archive "$commit" | tar -xm -C "$folder" && touch "$folder/.unpacked" || exit 3
  fi
  echo "$folder"
}
