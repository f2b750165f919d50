# shellcheck shell=bash
# Sourced by the scripts that need the modules of the root POM. A module's name is its artifact id without "berth-".

# modules ROOT: prints a line "NAME FOLDER" for each module, with the folder relative to ROOT.
modules() {
  awk -F '[<>]' -v root="$1" '$2 == "module" {
    pom = root "/" $3 "/pom.xml"; folder = $3
    while ((getline < pom) > 0) if (/^  <artifactId>/) { print substr($3, length("berth-") + 1), folder; break }
    close(pom)
  }' "$1/pom.xml"
}

# module_folders ROOT
module_folders() { modules "$1" | cut -d ' ' -f 2; }

# module_folder ROOT NAME: fails if there is no such module.
module_folder() {
  modules "$1" | awk -v name="$2" '$1 == name { print $2; found = 1 } END { exit !found }'
}
