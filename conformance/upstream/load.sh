# Sourced by conformance/cluster --load, after scratch-cluster.sh. Takes $load_berths, $load_modes and $load_flags.
# Each scheduler gets a control plane of its own, so that none pays for watching another's pods.

# The chart's garbage collector and heap, as in a container with its limit of 1Gi.
export BERTH_JAVA_OPTS=${BERTH_JAVA_OPTS--XX:+UseSerialGC -XX:MaxRAM=1g -XX:MaxRAMPercentage=60}

# Each side is RUN_DIR=COMMAND, and is named after its folder.
sides=()
for command in "${load_berths[@]}"; do
  name=berth
  [ ${#sides[@]} -eq 0 ] || name=berth-$((${#sides[@]} + 1))
  "$command" --version > /dev/null # a checkout may have to be built
  echo "$name: $command"
  sides+=("$folder/$name=$command")
done
sides+=("$folder/kube-scheduler=$BIN_DIR/kube-scheduler")

start_control_planes() {
  local side
  for side in "${sides[@]}"; do
    RUN_DIR=${side%%=*}
    PORT=$(free_pair)
    ETCD_PORT=$(free_pair "$PORT")
    "$control_plane" start --emulated-version="$version" --disable-admission-plugins=TaintNodesByCondition "$@" \
      > "$folder/start.log" 2>&1 || { cat "$folder/start.log" >&2; exit 1; }
    sed "s/\"$TOKEN\"/\"$TOKEN-scheduler\"/" "$RUN_DIR/kubeconfig" > "$RUN_DIR/scheduler.kubeconfig"
  done
}

stop_control_planes() {
  local side
  for side in "${sides[@]}"; do RUN_DIR=${side%%=*} "$control_plane" stop || true; done
}
trap 'stop_control_planes; clean_up' EXIT

# The modes of a group share their control planes, and thus a warm scheduler.
groups=()
for group in cold 'created waiting claims shipped' gangs; do
  modes=
  for mode in $group; do
    [[ -n $load_modes && "$load_modes " != *" $mode "* ]] || modes+=,$mode
  done
  [ -z "$modes" ] || groups+=("${modes#,}")
done
if [[ ${groups[*]} = *gangs && $version != 1.38 ]]; then
  echo "cluster: the mode gangs runs only on Kubernetes 1.38; name the other modes" >&2
  exit 2
fi
load=("$BIN_DIR/load" -crds "$root/charts/berth/crds/crds.yaml" ${load_flags[@]+"${load_flags[@]}"})
for modes in "${groups[@]}"; do "${load[@]}" -modes "$modes" || exit 2; done # without sides, this only checks the flags

for modes in "${groups[@]}"; do
  if [ "$modes" = gangs ]; then
    start_control_planes --runtime-config=scheduling.k8s.io/v1beta1=true --feature-gates=GenericWorkload=true
  else
    start_control_planes
  fi
  "${load[@]}" -modes "$modes" "${sides[@]}" &
  children=($!)
  wait $!
  stop_control_planes
done
