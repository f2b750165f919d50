# Sourced by conformance/cluster --operators. Builds the controllers, and sets $OPERATOR_CRDS to the definitions in their Go modules.
"$here/upstream/build" volcano-controllers training-operator

# module_folder PROGRAM MODULE
module_folder() { (cd "$here/upstream/$1" && go mod download "$2" && go list -m -f '{{.Dir}}' "$2"); }
volcano=$(module_folder volcano-controllers volcano.sh/volcano)/config/crd/volcano/bases
OPERATOR_CRDS=$(ls "$volcano"/{batch.volcano.sh_jobs,bus.volcano.sh_commands,scheduling.volcano.sh_{podgroups,queues}}.yaml \
  "$(module_folder training-operator github.com/kubeflow/training-operator)/manifests/base/crds/kubeflow.org_pytorchjobs.yaml" \
  "$(module_folder training-operator sigs.k8s.io/scheduler-plugins)/config/crd/bases/scheduling.x-k8s.io_podgroups.yaml")
export OPERATOR_CRDS MANUAL=$root/docs
