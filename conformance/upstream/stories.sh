# shellcheck shell=bash
# Sourced by conformance/cluster, after scratch-cluster.sh. Plays the stories of the judge $subject that match the patterns in $stories.
judge=(python3 -B "${here:?}/judges/${subject:?}/main.py")
"${judge[@]}" --list "${stories[@]:?}" > /dev/null # an unknown name fails before anything starts
"$here/upstream/build" kube-controller-manager kubectl

# shellcheck source=/dev/null
source "$here/upstream/chart-cluster.sh"
"${control_plane:?}" start "${server_flags[@]:?}" > "${folder:?}/start.log" 2>&1 || { cat "$folder/start.log" >&2; exit 1; }
controllers=$(printf '%s-controller,' deployment replicaset statefulset daemonset job disruption node-lifecycle taint-eviction \
  resourceclaim garbage-collector pod-garbage-collector serviceaccount resourcequota endpointslice)
"$control_plane" controller-manager --controllers="${controllers%,}" --node-monitor-grace-period=30s --node-monitor-period=2s

"${judge[@]}" "${berth:?}" "$folder" "${stories[@]}" < /dev/null &
children+=($!)
wait $!
