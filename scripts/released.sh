# shellcheck shell=bash
# Sourced by the scripts that compare the working tree with a release.

# The oldest commit whose API, options and files every later version supports.
first_release=94424ff

# Exits unless the repository has the commit. A shallow clone fetches its history first.
require_commit() {
  git cat-file -e "$1^{commit}" 2> /dev/null && return
  [ "$(git rev-parse --is-shallow-repository)" != true ] || git fetch --quiet --unshallow
  git cat-file -e "$1^{commit}" 2> /dev/null || { echo "unknown commit $1; this check needs a clone with its history" >&2; exit 2; }
}
