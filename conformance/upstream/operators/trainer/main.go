// The controllers and webhooks of Kubeflow Trainer. The cluster is that of $KUBECONFIG.
// The webhooks listen on loopback, with the certificate of the API server. Nothing else listens.
package main

import (
	"flag"
	"log"

	configapi "github.com/kubeflow/trainer/v2/pkg/apis/config/v1alpha1"
	trainer "github.com/kubeflow/trainer/v2/pkg/apis/trainer/v1alpha1"
	"github.com/kubeflow/trainer/v2/pkg/config"
	"github.com/kubeflow/trainer/v2/pkg/controller"
	"github.com/kubeflow/trainer/v2/pkg/runtime/core"
	"github.com/kubeflow/trainer/v2/pkg/webhooks"
	"k8s.io/client-go/kubernetes/scheme"
	ctrl "sigs.k8s.io/controller-runtime"
	options "sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"
	metrics "sigs.k8s.io/controller-runtime/pkg/metrics/server"
	"sigs.k8s.io/controller-runtime/pkg/webhook"
	jobset "sigs.k8s.io/jobset/api/jobset/v1alpha2"
	plugins "sigs.k8s.io/scheduler-plugins/apis/scheduling/v1alpha1"
	volcano "volcano.sh/apis/pkg/apis/scheduling/v1beta1"
)

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	server := webhook.Options{Host: "127.0.0.1", CertName: "apiserver.crt", KeyName: "apiserver.key"}
	flag.IntVar(&server.Port, "port", 9443, "the port of the webhooks")
	flag.StringVar(&server.CertDir, "cert-dir", "certs", "the folder of the API server's certificate")
	flag.Parse()
	ctrl.SetLogger(zap.New())
	must(configapi.AddToScheme(scheme.Scheme))
	must(trainer.AddToScheme(scheme.Scheme))
	must(jobset.AddToScheme(scheme.Scheme))
	must(plugins.AddToScheme(scheme.Scheme))
	must(volcano.AddToScheme(scheme.Scheme))
	_, defaults, err := config.Load(scheme.Scheme, "")
	must(err)

	rest, stop := ctrl.GetConfigOrDie(), ctrl.SetupSignalHandler()
	config.ApplyClientConnection(rest, &defaults)
	manager, err := ctrl.NewManager(rest, ctrl.Options{Metrics: metrics.Options{BindAddress: "0"}, WebhookServer: webhook.NewServer(server)})
	must(err)
	runtimes, err := core.New(stop, manager.GetClient(), manager.GetFieldIndexer(), &defaults)
	must(err)
	_, err = controller.SetupControllers(manager, runtimes, options.Options{}, nil)
	must(err)
	_, err = webhooks.Setup(manager, runtimes)
	must(err)
	must(manager.Start(stop))
}
