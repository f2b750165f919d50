# shellcheck shell=sh
# Sourced by the launchers. Chooses options that leave the user's own settings of the Java virtual machine in force.

# The user's options, in the order in which the virtual machine reads them.
user_options="${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${BERTH_JAVA_OPTS:-} ${_JAVA_OPTIONS:-}"

# Without this, Java warns when CP-SAT loads its library. A class-data archive must be made with the same option.
native_access=--enable-native-access=ALL-UNNAMED

# The virtual machine refuses to start with two collectors. A file of options may name one too.
may_have_chosen_collector() {
  for option in $user_options; do
    case $option in *-XX:+Use*GC | *-XX:+Use*GC[\"\'] | @* | -XX:VMOptionsFile=* | -XX:Flags=*) return 0 ;; esac
  done
  return 1
}

# Keeps the messages of the virtual machine out of the command's output. The options go before the user's, so that -Xlog:gc still works.
log_to_standard_error() {
  set -- '-XX:+DisplayVMOutputToStderr -Xlog:disable -Xlog:all=warning:stderr'
  if [ -n "${JAVA_TOOL_OPTIONS:-}" ]; then
    JAVA_TOOL_OPTIONS="$1 $JAVA_TOOL_OPTIONS"
  elif [ -n "${JDK_JAVA_OPTIONS:-}" ]; then
    JDK_JAVA_OPTIONS="$1 $JDK_JAVA_OPTIONS"
  else
    BERTH_JAVA_OPTS="$1 ${BERTH_JAVA_OPTS:-}"
  fi
}

# archive_fits JAVA ARCHIVE CLASS_PATH: whether this Java can use the class-data archive. If it were given one that it cannot use, it
# would drop its own archive too. The trial gets only the options that an archive depends on, so that no agent starts twice.
archive_fits() (
  [ -f "$2" ] || exit 1
  relevant=
  for option in $user_options; do
    case $option in
      -XX:AOT*) exit 1 ;; # Java's newer cache excludes an archive
      -Xbootclasspath/* | -Xmx* | -XX:MaxHeapSize=* | -XX:MaxRAM* | -XX:+Use*GC | -XX:?UseComp* | -XX:ObjectAlignmentInBytes=* | -XX:+Unlock*)
        relevant="$relevant $option" ;;
    esac
  done
  unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
  # shellcheck disable=SC2086
  "$1" "$native_access" $relevant -XX:-UsePerfData -Xshare:on -XX:SharedArchiveFile="$2" -cp "$3" -version > /dev/null 2>&1
)
