# shellcheck shell=bash
# Sourced by conformance/cluster --controllers, after scratch-cluster.sh. Plays the stories that match the patterns in $stories.
judge=(python3 -B "${here:?}/judges/controllers/main.py")
chosen=$("${judge[@]}" --list "${stories[@]:?}") # an unknown name fails before anything starts
"$here/upstream/build" kube-controller-manager kubectl
if [[ $chosen = *lws-* ]]; then
  "$here/upstream/build" lws
  LWS_CRD=$(cd "$here/upstream/lws" && go mod download sigs.k8s.io/lws && go list -m -f '{{.Dir}}' sigs.k8s.io/lws)
  export LWS_CRD=$LWS_CRD/config/crd/bases/leaderworkerset.x-k8s.io_leaderworkersets.yaml
fi

# shellcheck source=/dev/null
source "$here/upstream/chart-cluster.sh"
"${control_plane:?}" start "${server_flags[@]:?}" > "${folder:?}/start.log" 2>&1 || { cat "$folder/start.log" >&2; exit 1; }
controllers=$(printf '%s-controller,' deployment replicaset statefulset daemonset job disruption node-lifecycle taint-eviction \
  resourceclaim garbage-collector pod-garbage-collector serviceaccount resourcequota)
"$control_plane" controller-manager --controllers="${controllers%,}" --node-monitor-grace-period=30s --node-monitor-period=2s

"${judge[@]}" "${berth:?}" "$folder" "${stories[@]}" < /dev/null &
children+=($!)
wait $!
