# shellcheck shell=bash
# Sourced by the scripts that compare the working tree with a release.

# The commits whose API, options and files every later version supports, oldest first. .ci/run compares with the first and the last,
# and .ci/scheduled with each.
releases=(94424ff 4f5c3e76 2f600adb 063c5767 5b53e21c c8fd34e5 c81f8c14 c902fce8 f013b414 443dba0b)
first_release=${releases[0]}
latest_release=${releases[${#releases[@]} - 1]}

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
