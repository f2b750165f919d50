# Sourced by conformance/cluster. Puts fabric8 7.9 on the checks' $classpath, and points $berth to launchers that use it too.

# launcher FILE MODULE MAIN_CLASS
launcher() {
  local jars
  jars=$("$here/fabric8-7/classpath" "$("$root/scripts/classpath" "$2")")
  printf '#!/usr/bin/env bash\nexec java ${BERTH_JAVA_OPTS:-} -cp %q %s "$@"\n' "$jars" "$3" > "$1"
  chmod +x "$1"
}

classpath=$("$here/fabric8-7/classpath" "$classpath")
mkdir -p "$folder/fabric8-7/examples"
cp -r "$root"/examples/{config,custom-scheduler,manifests} "$folder/fabric8-7/examples"
berth=$folder/fabric8-7/berth
launcher "$berth" app io.berth.app.Main
launcher "$folder/fabric8-7/examples/custom-scheduler/team-scheduler" examples io.berth.examples.custom.TeamScheduler
