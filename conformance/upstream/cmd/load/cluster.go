package main

import (
	"context"
	"fmt"
	"path/filepath"
	"time"

	v1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/util/workqueue"
)

const (
	podsPerNode = 110
	creators    = 16
	patience    = time.Minute
)

var ctx = context.Background()

// cluster is a control plane with one scheduler.
type cluster struct {
	name, dir string
	client    *kubernetes.Clientset
	nodes     int
}

// result has the figures of one run. Processor time and requests are per pod.
type result struct {
	podsPerSecond float64
	cpu           cpuMillis
	requests      map[string]float64
	memory        residentMiB
}

func connect(name, dir string) *cluster {
	config, err := clientcmd.BuildConfigFromFlags("", filepath.Join(dir, "kubeconfig"))
	must(err)
	config.QPS, config.ContentType = -1, runtime.ContentTypeProtobuf
	return &cluster{name: name, dir: dir, client: kubernetes.NewForConfigOrDie(config)}
}

// grow adds ready nodes up to the size. The admission plugin TaintNodesByCondition must be off.
func (c *cluster) grow(size int) {
	room := v1.ResourceList{
		"cpu": resource.MustParse("32"), "memory": resource.MustParse("256Gi"), "pods": *resource.NewQuantity(podsPerNode, resource.DecimalSI),
	}
	workqueue.ParallelizeUntil(ctx, creators, size-c.nodes, func(i int) {
		name := fmt.Sprintf("node-%d", c.nodes+i)
		labels := map[string]string{v1.LabelHostname: name, v1.LabelTopologyZone: fmt.Sprintf("zone-%d", (c.nodes+i)%10)}
		ready := []v1.NodeCondition{{Type: v1.NodeReady, Status: v1.ConditionTrue}}
		_, err := c.client.CoreV1().Nodes().Create(ctx, &v1.Node{
			ObjectMeta: metav1.ObjectMeta{Name: name, Labels: labels},
			Status:     v1.NodeStatus{Capacity: room, Allocatable: room, Conditions: ready},
		}, metav1.CreateOptions{})
		if !apierrors.IsAlreadyExists(err) {
			must(err)
		}
	})
	c.nodes = size
	c.awaitIdle()
}

// run creates pods in a new namespace. The clock stops at the last binding; processor time and requests count until all is idle.
func (c *cluster) run(pods int) result {
	namespace, err := c.client.CoreV1().Namespaces().Create(ctx,
		&v1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "load-"}}, metav1.CreateOptions{})
	must(err)
	watching, stop := context.WithCancel(ctx)
	defer stop()
	bindings := c.watchBindings(watching, namespace.Name, pods)
	requestsBefore := c.requests()
	before := c.cpu()
	start := time.Now()
	workqueue.ParallelizeUntil(ctx, creators, pods, func(i int) {
		_, err := c.client.CoreV1().Pods(namespace.Name).Create(ctx, pod(i), metav1.CreateOptions{})
		must(err)
	})
	var last time.Time
	for bound := range pods {
		select {
		case last = <-bindings:
		case <-time.After(patience):
			must(fmt.Errorf("%s bound %d of %d pods, and none for %v; see scheduler.log in %s", c.name, bound, pods, patience, c.dir))
		}
	}
	after := c.awaitIdle()
	n := float64(pods)
	requests := c.requests()
	for request := range requests {
		requests[request] = (requests[request] - requestsBefore[request]) / n
	}
	for _, own := range []string{"POST pods", "LIST podtemplates"} {
		delete(requests, own)
	}
	cpu := cpuMillis{(after.scheduler - before.scheduler) / n, (after.apiServer - before.apiServer) / n, (after.etcd - before.etcd) / n}
	return result{n / last.Sub(start).Seconds(), cpu, requests, c.resident()}
}

// watchBindings returns a channel with the time at which each binding is seen.
func (c *cluster) watchBindings(watching context.Context, namespace string, pods int) <-chan time.Time {
	bindings := make(chan time.Time, pods)
	bound := fields.OneTermNotEqualSelector("spec.nodeName", "")
	_, informer := cache.NewInformerWithOptions(cache.InformerOptions{
		ListerWatcher: cache.NewListWatchFromClient(c.client.CoreV1().RESTClient(), "pods", namespace, bound),
		ObjectType:    &v1.Pod{},
		Handler:       cache.ResourceEventHandlerFuncs{AddFunc: func(any) { bindings <- time.Now() }},
	})
	go informer.RunWithContext(watching)
	cache.WaitForCacheSync(watching.Done(), informer.HasSynced)
	return bindings
}

func pod(i int) *v1.Pod {
	requests := v1.ResourceList{"cpu": resource.MustParse("100m"), "memory": resource.MustParse("128Mi")}
	return &v1.Pod{
		ObjectMeta: metav1.ObjectMeta{Name: fmt.Sprintf("pod-%d", i), Labels: map[string]string{"app": "load"}},
		Spec: v1.PodSpec{
			Containers: []v1.Container{{Name: "c", Image: "registry.example/pause", Resources: v1.ResourceRequirements{Requests: requests}}},
		},
	}
}
