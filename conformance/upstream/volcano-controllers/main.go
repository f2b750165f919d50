// Volcano's controllers for Jobs and PodGroups, without its scheduler, webhooks or ports. The cluster is that of $KUBECONFIG.
package main

import (
	"context"
	"log"
	"os"

	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"
	"volcano.sh/apis/pkg/client/clientset/versioned"
	"volcano.sh/apis/pkg/client/informers/externalversions"
	"volcano.sh/volcano/pkg/controllers/framework"
	_ "volcano.sh/volcano/pkg/controllers/job"
	_ "volcano.sh/volcano/pkg/controllers/podgroup"
)

func main() {
	config, err := clientcmd.BuildConfigFromFlags("", os.Getenv("KUBECONFIG"))
	if err != nil {
		log.Fatal(err)
	}
	core, volcano := kubernetes.NewForConfigOrDie(config), versioned.NewForConfigOrDie(config)
	options := &framework.ControllerOption{
		Config:                  config,
		KubeClient:              core,
		VolcanoClient:           volcano,
		SharedInformerFactory:   informers.NewSharedInformerFactory(core, 0),
		VCSharedInformerFactory: externalversions.NewSharedInformerFactory(volcano, 0),
		SchedulerNames:          []string{"volcano"},
		InheritOwnerAnnotations: true,
		WorkerNum:               1,
		WorkerThreadsForPG:      1,
		MaxRequeueNum:           15,
	}
	framework.ForeachController(func(controller framework.Controller) {
		if err := controller.Initialize(options); err != nil {
			log.Fatal(err)
		}
		go controller.Run(context.Background().Done())
	})
	select {}
}
