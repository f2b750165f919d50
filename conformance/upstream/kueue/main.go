// Kueue's scheduler and its controllers for quotas and Jobs, without its webhooks or ports. The cluster is that of $KUBECONFIG.
// Claims of the DeviceClass "gpu" are charged as the resource "claimed-gpu".
package main

import (
	"log"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/client-go/kubernetes/scheme"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"
	metrics "sigs.k8s.io/controller-runtime/pkg/metrics/server"
	settings "sigs.k8s.io/kueue/apis/config/v1beta2"
	kueue "sigs.k8s.io/kueue/apis/kueue/v1beta2"
	"sigs.k8s.io/kueue/pkg/cache/queue"
	usage "sigs.k8s.io/kueue/pkg/cache/scheduler"
	"sigs.k8s.io/kueue/pkg/config"
	"sigs.k8s.io/kueue/pkg/controller/core"
	"sigs.k8s.io/kueue/pkg/controller/core/indexer"
	"sigs.k8s.io/kueue/pkg/controller/jobframework"
	"sigs.k8s.io/kueue/pkg/controller/jobs/job"
	"sigs.k8s.io/kueue/pkg/dra"
	"sigs.k8s.io/kueue/pkg/scheduler"
	"sigs.k8s.io/kueue/pkg/scheduler/preemption/expectations"
)

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	ctrl.SetLogger(zap.New())
	must(kueue.AddToScheme(scheme.Scheme))
	must(config.LoadAndValidateFeatureGates("DynamicResourceAllocation=true", nil).ToAggregate())
	must(dra.CreateMapperFromConfiguration([]settings.DeviceClassMapping{{Name: "claimed-gpu", DeviceClassNames: []corev1.ResourceName{"gpu"}}}))
	defaults := &settings.Configuration{}
	settings.SetDefaults_Configuration(defaults)

	manager, err := ctrl.NewManager(ctrl.GetConfigOrDie(), ctrl.Options{Metrics: metrics.Options{BindAddress: "0"}})
	must(err)
	ctx, client, events := ctrl.SetupSignalHandler(), manager.GetClient(), manager.GetEventRecorderFor("kueue")
	must(indexer.Setup(ctx, manager.GetFieldIndexer()))
	must(job.SetupIndexes(ctx, manager.GetFieldIndexer()))

	admitted, retries, preemptions := usage.New(client), queue.NewRequeuer(), expectations.New()
	waiting := queue.NewManager(client, admitted, retries, queue.WithPreemptionExpectations(preemptions))
	_, err = core.SetupControllers(manager, waiting, admitted, defaults, nil, preemptions, nil)
	must(err)
	jobs, err := job.NewReconciler(ctx, client, manager.GetFieldIndexer(), events,
		jobframework.WithCache(admitted), jobframework.WithQueues(waiting), jobframework.WithManagedJobsNamespaceSelector(labels.Everything()))
	must(err)
	must(jobs.SetupWithManager(manager))
	must(manager.Add(retries))
	must(manager.Add(scheduler.New(waiting, admitted, client, events, scheduler.WithPreemptionExpectations(preemptions))))
	must(manager.Start(ctx))
}
