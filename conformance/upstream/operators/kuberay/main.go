// KubeRay's controllers of RayClusters, RayJobs and RayServices. The cluster is that of $KUBECONFIG. Nothing listens.
// No Ray runs, so a stand-in answers for its dashboard, and the operator talks to the API server alone:
// a job runs until its cluster's RayJob has the annotation judge.example.com/job-status, and an application runs when its cluster is ready.
package main

import (
	"context"
	"flag"
	"log"

	config "github.com/ray-project/kuberay/ray-operator/apis/config/v1alpha1"
	rayv1 "github.com/ray-project/kuberay/ray-operator/apis/ray/v1"
	"github.com/ray-project/kuberay/ray-operator/controllers/ray"
	"github.com/ray-project/kuberay/ray-operator/controllers/ray/batchscheduler"
	"github.com/ray-project/kuberay/ray-operator/controllers/ray/utils"
	"github.com/ray-project/kuberay/ray-operator/controllers/ray/utils/dashboardclient"
	"github.com/ray-project/kuberay/ray-operator/controllers/ray/utils/types"
	"k8s.io/apiserver/pkg/util/feature"
	"k8s.io/client-go/kubernetes/scheme"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	metrics "sigs.k8s.io/controller-runtime/pkg/metrics/server"
	gateway "sigs.k8s.io/gateway-api/apis/v1"
)

type dashboard struct {
	utils.FakeRayDashboardClient
	api     client.Client
	cluster *rayv1.RayCluster
}

func (d *dashboard) GetMultiApplicationStatus(context.Context) (map[string]*types.ServeApplicationStatus, error) {
	status := rayv1.ApplicationStatusEnum.DEPLOYING
	if d.cluster.Status.ReadyWorkerReplicas >= d.cluster.Status.DesiredWorkerReplicas && d.cluster.Status.DesiredWorkerReplicas > 0 {
		status = rayv1.ApplicationStatusEnum.RUNNING
	}
	return map[string]*types.ServeApplicationStatus{"app": {Status: status}}, nil
}

func (d *dashboard) GetJobInfo(ctx context.Context, _ string) (*types.RayJobInfo, error) {
	var job rayv1.RayJob
	err := d.api.Get(ctx, client.ObjectKey{Namespace: d.cluster.Namespace, Name: d.cluster.Labels[utils.RayOriginatedFromCRNameLabelKey]}, &job)
	if status := job.Annotations["judge.example.com/job-status"]; status != "" {
		return &types.RayJobInfo{JobStatus: rayv1.JobStatus(status)}, nil
	}
	return &types.RayJobInfo{JobStatus: rayv1.JobStatusRunning}, err
}

type standIn struct{}

func (standIn) GetDashboardClient(_ context.Context, m manager.Manager) func(*rayv1.RayCluster, string) (dashboardclient.RayDashboardClientInterface, error) {
	return func(cluster *rayv1.RayCluster, _ string) (dashboardclient.RayDashboardClientInterface, error) {
		return &dashboard{api: m.GetClient(), cluster: cluster}, nil
	}
}

func (standIn) GetHttpProxyClient(manager.Manager) func(string, string, string, int) utils.RayHttpProxyClientInterface {
	return func(string, string, string, int) utils.RayHttpProxyClientInterface {
		return &utils.FakeRayHttpProxyClient{IsHealthy: true}
	}
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	var settings config.Configuration
	flag.StringVar(&settings.BatchScheduler, "batch-scheduler", "", "volcano, kai-scheduler or scheduler-plugins")
	gates := flag.String("feature-gates", "", "KubeRay's feature gates")
	namespace := flag.String("namespace", "default", "the only namespace to watch")
	flag.Parse()
	ctrl.SetLogger(zap.New())
	must(feature.DefaultMutableFeatureGate.Set(*gates))
	must(rayv1.AddToScheme(scheme.Scheme))
	must(gateway.Install(scheme.Scheme))

	rest, stop := ctrl.GetConfigOrDie(), ctrl.SetupSignalHandler()
	rest.QPS, rest.Burst = float32(config.DefaultQPS), config.DefaultBurst
	options := ctrl.Options{Metrics: metrics.Options{BindAddress: "0"}}
	options.Cache.DefaultNamespaces = map[string]cache.Config{*namespace: {}}
	m, err := ctrl.NewManager(rest, options)
	must(err)
	batch, err := batchscheduler.NewSchedulerManager(stop, settings, rest, m.GetClient())
	must(err)
	batch.AddToScheme(m.GetScheme())
	must(ray.NewReconciler(m, ray.RayClusterReconcilerOptions{BatchSchedulerManager: batch}).SetupWithManager(m, 1))
	must(ray.NewRayServiceReconciler(stop, m, standIn{}).SetupWithManager(m, 1))
	must(ray.NewRayJobReconciler(stop, m, ray.RayJobReconcilerOptions{BatchSchedulerManager: batch}, standIn{}).SetupWithManager(m, 1))
	must(m.Start(stop))
}
