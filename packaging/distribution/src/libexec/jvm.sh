# shellcheck shell=sh
# Sourced by the launchers. Starts Java for a command, with options that leave the user's own settings in force.
# It uses two files that caches.sh makes, if they fit: the AOT cache berth.aot for simulations, and else the class-data archive berth.jsa.

java=${JAVA_HOME:+$JAVA_HOME/bin/}java

# The user's options, in the order in which the virtual machine reads them.
user_options="${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${BERTH_JAVA_OPTS:-} ${_JAVA_OPTIONS:-}"

# Without this, Java warns when CP-SAT loads its library. The caches must be made with the same option.
native_access=--enable-native-access=ALL-UNNAMED

# The virtual machine refuses to start with two collectors. A file of options may name one too.
may_have_chosen_collector() {
  for option in $user_options; do
    case $option in *-XX:+Use*GC | *-XX:+Use*GC[\"\'] | -XX:+AggressiveHeap | @* | -XX:VMOptionsFile=* | -XX:Flags=*) return 0 ;; esac
  done
  return 1
}

# log_to_standard_error LEVELS: keeps the messages of the virtual machine out of the command's output. The options go before the user's,
# so that -Xlog:gc still works.
log_to_standard_error() {
  set -- "-XX:+DisplayVMOutputToStderr -Xlog:disable -Xlog:$1:stderr"
  if [ -n "${JAVA_TOOL_OPTIONS:-}" ]; then
    JAVA_TOOL_OPTIONS="$1 $JAVA_TOOL_OPTIONS"
  elif [ -n "${JDK_JAVA_OPTIONS:-}" ]; then
    JDK_JAVA_OPTIONS="$1 $JDK_JAVA_OPTIONS"
  else
    BERTH_JAVA_OPTS="$1 ${BERTH_JAVA_OPTS:-}"
  fi
}

# archive_fits ARCHIVE CLASS_PATH: whether this Java can use the class-data archive. If it were given one that it cannot use, it would
# drop its own archive too. The trial gets only the options that an archive depends on, so that no agent starts twice.
archive_fits() (
  [ -f "$1" ] || exit 1
  relevant=
  for option in $user_options; do
    case $option in
      -XX:AOT*) exit 1 ;; # the user's own cache excludes an archive
      -Xbootclasspath/* | -Xmx* | -XX:MaxHeapSize=* | -XX:MaxRAM* | -XX:+Use*GC | -XX:?UseComp* | -XX:ObjectAlignmentInBytes=* | -XX:+Unlock*)
        relevant="$relevant $option" ;;
    esac
  done
  unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
  # Moving the archive to a random address would be half of the trial's time.
  # shellcheck disable=SC2086
  "$java" "$native_access" -XX:+UnlockDiagnosticVMOptions -XX:ArchiveRelocationMode=0 $relevant -XX:-UsePerfData \
    -Xshare:on -XX:SharedArchiveFile="$1" -cp "$2" -version > /dev/null 2>&1
)

# suit_aot_cache OPTIONS: whether all options are known to work with an AOT cache. Many do not, such as agents, ZGC and options for modules.
suit_aot_cache() {
  for option in $1; do
    case $option in
      -Dcom.sun.* | -Djava.* | -Djdk.*) return 1 ;;
      -D* | -Xlog* | -Xm[nsx]* | -Xss* | -XX:MaxRAM* | -XX:TieredStopAtLevel=* | -XX:+ExitOnOutOfMemoryError) ;;
      -XX:+UseSerialGC | -XX:+UseParallelGC | -XX:+UseG1GC) ;;
      *) return 1 ;;
    esac
  done
}

# Java loads all classes of an AOT cache at once. That pays only for commands like the one it was trained on, which has no client.
simulates_files() {
  case " $* " in *' --kubeconfig'[\ =]*) return 1 ;; esac
  [ "${1:-}" = simulate ] || [ "${1:-}" = plan ]
}

# Whether this is a simulation of over 64 MiB of files. It gains from the optimising compiler, and the serial collector is slow once so
# large a heap is nearly full. du passes over the arguments that are no files.
is_large_simulation() {
  [ "${1:-}" = simulate ] || return 1
  shift
  { du -skcL -- /dev/null "$@" 2> /dev/null || true; } | {
    total=0
    while read -r size _; do total=$size; done
    [ "$total" -gt 65536 ]
  }
}

# Prints the class path of a folder's jars. The caches need them in the same order each time, which Java's own wildcard does not promise.
# shellcheck disable=SC2030
jars_in() (
  LC_ALL=C
  set +f
  set -- "$1"/*.jar
  IFS=:
  printf %s "$*"
)

# exec_berth CACHE_FOLDER CLASS_PATH FURTHER_JARS PROPERTIES ARGUMENT...: replaces the shell with the command.
exec_berth() {
  caches=$1 class_path=$2 further_jars=$3 options="-XX:+ExitOnOutOfMemoryError $native_access $4"
  shift 4
  set -f
  # Most commands end before the optimising compiler pays off. With ten times its usual thresholds, it leaves out the code that is hot
  # only during a scheduler's start.
  case ${1:-} in
    run)
      options="$options -XX:Tier4InvocationThreshold=50000 -XX:Tier4MinInvocationThreshold=6000"
      options="$options -XX:Tier4CompileThreshold=150000 -XX:Tier4BackEdgeThreshold=400000" ;;
    webhook) ;;
    *)
      if ! is_large_simulation "$@"; then
        options="$options -XX:TieredStopAtLevel=1 -XX:MetaspaceSize=96m -XX:-UsePerfData"
        # The collector copies the input's objects only once.
        may_have_chosen_collector || options="$options -XX:+UseSerialGC -XX:MaxTenuringThreshold=0"
      fi ;;
  esac

  # The archive's trial stands for the AOT cache too, which was made with the same Java and jars. A trial of that cache would add a sixth
  # to a small simulation, and early updates of Java 25 accept it for changed jars (JDK-8377932).
  cache='' levels=all=warning
  if archive_fits "$caches/berth.jsa" "$class_path"; then
    levels=$levels,aot=off,cds=off # Java logs an error for each part of a cache that it leaves out, as it does for an agent
    cache=-XX:SharedArchiveFile=$caches/berth.jsa
    if simulates_files "$@" && suit_aot_cache "$user_options" && [ -r "$caches/berth.aot" ]; then
      cache=-XX:AOTCache=$caches/berth.aot
    fi
  fi
  log_to_standard_error "$levels"

  [ ! -t 2 ] || options="$options -Dberth.terminal=true"
  [ "${BERTH_DEBUG:-}" != 1 ] || options="$options -Dberth.debug=true"
  # Without a locale the virtual machine takes no file names beyond ASCII.
  # shellcheck disable=SC2031
  case ${LC_ALL:-${LC_CTYPE:-${LANG:-C}}} in
    C | POSIX) export LC_ALL=C.UTF-8 ;;
  esac
  # shellcheck disable=SC2086
  exec "$java" $options ${cache:+"$cache"} ${BERTH_JAVA_OPTS:-} -cp "$class_path${further_jars:+:$further_jars}" io.berth.app.Main "$@"
}
