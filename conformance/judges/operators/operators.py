"""The operators. Each is installed once, if a story needs it. One whose flags differ between set-ups is started for each story."""
import os
import shlex
import sys
from pathlib import Path

from live import installer
from live.installer import build, define_from_module, start_with_webhooks

SCHEDULER_PLUGINS = "scheduler-plugins"


def install_jobset(plane):
    build("jobset")
    define_from_module(plane, "operators", "sigs.k8s.io/jobset", "config/components/crd/bases/*jobsets.yaml")
    start_with_webhooks(plane, "jobset", [("jobset.x-k8s.io", "v1alpha2", "jobset")], "jobset.sigs.k8s.io/jobset-name")


def install_trainer(plane):
    build("trainer")
    define_from_module(plane, "operators", "github.com/kubeflow/trainer/v2", "manifests/base/crds/trainer.*")
    start_with_webhooks(plane, "trainer", [("trainer.kubeflow.org", "v1alpha1", "trainjob")])


def install_kuberay(plane):
    build("kuberay")
    define_from_module(plane, "operators", "github.com/ray-project/kuberay/ray-operator",
                       *(f"config/crd/bases/ray.io_{name}.yaml" for name in ("rayclusters", "rayjobs", "rayservices")))


def install_mpi_operator(plane):
    build("mpi-operator")
    define_from_module(plane, "operators", "github.com/kubeflow/mpi-operator", "manifests/base/kubeflow.org_mpijobs.yaml")


def install_training_operator(plane):
    build("training-operator")
    define_from_module(plane, "training-operator", "github.com/kubeflow/training-operator", "manifests/base/crds/*_pytorchjobs.yaml")


def install_spark_operator(plane):
    build("spark-operator")
    command = Path(plane.folder, "spark/bin/spark-submit")
    command.parent.mkdir(parents=True)
    command.write_text(f'#!/bin/sh\nexec {shlex.join([sys.executable, "-B", str(Path(__file__).with_name("spark_submit.py"))])} "$@"\n')
    command.chmod(0o755)
    define_from_module(plane, "spark-operator", "github.com/kubeflow/spark-operator/v2", "config/crd/bases/sparkoperator.*")


def install_volcano(plane):
    build("volcano-controllers")
    define_from_module(plane, "volcano-controllers", "volcano.sh/volcano",
                       *(f"config/crd/volcano/bases/*_{name}.yaml" for name in ("jobs", "commands", "queues")))
    plane.apply({"apiVersion": installer.VOLCANO_GROUPS, "kind": "Queue", "metadata": {"name": "default"}, "spec": {"weight": 1}})
    plane.start_program("volcano", "volcano-controllers", ready="JobController is running")


def install_argo_rollouts(plane):
    """No server can listen on the port -1. The controller logs that, and goes on."""
    build("argo-rollouts")
    define_from_module(plane, "argo-rollouts", "github.com/argoproj/argo-rollouts", "manifests/crds/*-crd.yaml")
    plane.start_program("argo-rollouts", "argo-rollouts", "--metricsport=-1", "--healthzPort=-1", "--leader-elect=false",
                        ready="Started rollout workers")


def install_pod_grouper(plane):
    build("podgrouper")
    plane.start_program("podgrouper", "podgrouper", "--metrics-bind-address=0", "--health-probe-bind-address=0",
                        "--generic-karta-fallback=false", "--scheduler-name=kai-scheduler")


def start_kuberay(play):
    flags = {"kai": ["--batch-scheduler=kai-scheduler"],
             "volcano": ["--batch-scheduler=volcano"],
             "volcano-flat": ["--batch-scheduler=volcano", "--feature-gates=RayMultiHostIndexing=false"],
             "plugins": ["--batch-scheduler=scheduler-plugins"]}
    play.start_operator("kuberay", "--namespace=" + play.name, *flags.get(play.setup, []))


def gang_scheduler(play):
    return {"volcano": "volcano", "plugins": SCHEDULER_PLUGINS}.get(play.setup, "")


def start_mpi_operator(play):
    play.start_operator("mpi-operator", "--namespace=" + play.name, "--gang-scheduling=" + gang_scheduler(play), ready="Started workers")


def start_training_operator(play):
    play.start_operator("training-operator", "--namespace=" + play.name, "--gang-scheduler-name=" + gang_scheduler(play))


def start_spark_operator(play):
    play.start_operator("spark-operator", "controller", "start", "--namespaces=" + play.name, "--health-probe-bind-address=0",
                        "--enable-ui-service=false", "--enable-batch-scheduler", "--kube-scheduler-names=" + SCHEDULER_PLUGINS,
                        SPARK_HOME=play.plane.folder + "/spark",
                        KUBERNETES_SERVICE_HOST="127.0.0.1", KUBERNETES_SERVICE_PORT=os.environ["PORT"])


# By the first word of a story's name
INSTALLED = {"js": [install_jobset], "trainjob": [install_jobset, install_trainer], "ray": [install_kuberay],
             "mpi": [install_mpi_operator], "pytorch": [install_training_operator], "spark": [install_spark_operator],
             "vcjob": [install_volcano], "lws": [installer.install_lws], "argo": [install_argo_rollouts]}
STARTED = {"ray": start_kuberay, "mpi": start_mpi_operator, "pytorch": start_training_operator, "spark": start_spark_operator}
