// The PyTorchJob controller of Kubeflow's training operator, without its webhooks or ports. The cluster is that of $KUBECONFIG.
package main

import (
	"flag"
	"log"

	kubeflow "github.com/kubeflow/training-operator/pkg/apis/kubeflow.org/v1"
	"github.com/kubeflow/training-operator/pkg/config"
	"github.com/kubeflow/training-operator/pkg/controller.v1/common"
	"github.com/kubeflow/training-operator/pkg/controller.v1/pytorch"
	"k8s.io/client-go/kubernetes/scheme"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"
	metrics "sigs.k8s.io/controller-runtime/pkg/metrics/server"
	plugins "sigs.k8s.io/scheduler-plugins/apis/scheduling/v1alpha1"
	volcano "volcano.sh/apis/pkg/apis/scheduling/v1beta1"
	"volcano.sh/apis/pkg/client/clientset/versioned"
)

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	scheduler := flag.String("gang-scheduler-name", "volcano", "volcano, the name of a scheduler for the PodGroups of scheduler-plugins, or empty")
	namespace := flag.String("namespace", "", "the only namespace to watch")
	flag.Parse()
	ctrl.SetLogger(zap.New())
	config.Config.PyTorchInitContainerImage = config.PyTorchInitContainerImageDefault
	config.Config.PyTorchInitContainerMaxTries = config.PyTorchInitContainerMaxTriesDefault
	must(kubeflow.AddToScheme(scheme.Scheme))
	must(volcano.AddToScheme(scheme.Scheme))
	must(plugins.AddToScheme(scheme.Scheme))
	options := ctrl.Options{Metrics: metrics.Options{BindAddress: "0"}}
	if *namespace != "" {
		options.Cache.DefaultNamespaces = map[string]cache.Config{*namespace: {}}
	}
	manager, err := ctrl.NewManager(ctrl.GetConfigOrDie(), options)
	must(err)
	gangs := common.GenSchedulerPluginsSetupFunc(manager.GetClient(), *scheduler)
	if *scheduler == "volcano" {
		gangs = common.GenVolcanoSetupFunc(versioned.NewForConfigOrDie(manager.GetConfig()))
	} else if *scheduler == "" {
		gangs = common.GenNonGangSchedulerSetupFunc()
	}
	must(pytorch.NewReconciler(manager, gangs).SetupWithManager(manager, 1))
	must(manager.Start(ctrl.SetupSignalHandler()))
}
