# shellcheck shell=bash
# Sourced by conformance/cluster --kueue. Builds the controllers, and sets $KUEUE_CRDS to the folder of definitions in Kueue's Go module.
"${here:?}/upstream/build" kueue kube-controller-manager
KUEUE_CRDS=$(cd "$here/upstream/kueue" && go mod download sigs.k8s.io/kueue && go list -m -f '{{.Dir}}' sigs.k8s.io/kueue)
export KUEUE_CRDS=$KUEUE_CRDS/config/components/crd/bases
