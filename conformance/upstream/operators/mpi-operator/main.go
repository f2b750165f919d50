// The controller of the MPI Operator, with that operator's flags and without its ports. The cluster is that of $KUBECONFIG.
package main

import (
	"flag"
	"log"

	"github.com/kubeflow/mpi-operator/cmd/mpi-operator/app/options"
	mpi "github.com/kubeflow/mpi-operator/pkg/client/clientset/versioned"
	mpischeme "github.com/kubeflow/mpi-operator/pkg/client/clientset/versioned/scheme"
	mpiinformers "github.com/kubeflow/mpi-operator/pkg/client/informers/externalversions"
	"github.com/kubeflow/mpi-operator/pkg/controller"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/scheme"
	ctrl "sigs.k8s.io/controller-runtime"
	plugins "sigs.k8s.io/scheduler-plugins/pkg/generated/clientset/versioned"
	volcano "volcano.sh/apis/pkg/client/clientset/versioned"
)

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	settings := options.NewServerOption()
	settings.AddFlags(flag.CommandLine)
	flag.Parse()
	must(mpischeme.AddToScheme(scheme.Scheme))
	rest, stop := ctrl.GetConfigOrDie(), ctrl.SetupSignalHandler()

	// The controller writes the format whose client it gets.
	var forVolcano volcano.Interface
	var forPlugins plugins.Interface
	if settings.GangSchedulingName == options.GangSchedulerVolcano {
		forVolcano = volcano.NewForConfigOrDie(rest)
	} else if settings.GangSchedulingName != "" {
		forPlugins = plugins.NewForConfigOrDie(rest)
	}
	client, jobClient := kubernetes.NewForConfigOrDie(rest), mpi.NewForConfigOrDie(rest)
	builtIn := informers.NewSharedInformerFactoryWithOptions(client, 0, informers.WithNamespace(settings.Namespace))
	custom := mpiinformers.NewSharedInformerFactoryWithOptions(jobClient, 0, mpiinformers.WithNamespace(settings.Namespace))
	core := builtIn.Core().V1()
	jobs, err := controller.NewMPIJobController(stop, client, jobClient, forVolcano, forPlugins, core.ConfigMaps(), core.Secrets(),
		core.Services(), builtIn.Batch().V1().Jobs(), core.Pods(), builtIn.Scheduling().V1().PriorityClasses(),
		custom.Kubeflow().V2beta1().MPIJobs(), settings)
	must(err)
	builtIn.Start(stop.Done())
	custom.Start(stop.Done())
	if jobs.PodGroupCtrl != nil {
		jobs.PodGroupCtrl.StartInformerFactory(stop.Done())
	}
	must(jobs.Run(settings.Threadiness, stop.Done()))
}
