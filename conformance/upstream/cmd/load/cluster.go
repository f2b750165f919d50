package main

import (
	"context"
	"fmt"
	"path/filepath"
	"syscall"
	"time"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/util/workqueue"
)

const (
	creators = 16
	patience = 5 * time.Minute
)

var ctx = context.Background()

// cluster is a control plane with one scheduler.
type cluster struct {
	name, dir, command string
	client             *kubernetes.Clientset
	scheduler          *process
	nodes              int
}

// result has the figures of one run.
type result struct {
	podsPerSecond      float64
	toLastBinding, cpu cpuMillis          // per pod; the second counts until all is idle
	requests           map[string]float64 // per pod
	memory             residentMiB
	// The scheduler's processor time since its start: at its first binding, and after this run.
	startSeconds, lifetimeSeconds float64
}

func connect(dir, command string) *cluster {
	config, err := clientcmd.BuildConfigFromFlags("", filepath.Join(dir, "kubeconfig"))
	must(err)
	config.QPS, config.ContentType = -1, runtime.ContentTypeProtobuf
	config.WarningHandlerWithContext = rest.NoWarnings{}
	return &cluster{name: filepath.Base(dir), dir: dir, command: command, client: kubernetes.NewForConfigOrDie(config)}
}

func inParallel(count int, task func(int)) { workqueue.ParallelizeUntil(ctx, creators, count, task) }

// prepare adds nodes up to the size, and whatever else the mode needs.
func (c *cluster) prepare(m mode, size int, crds string) {
	inParallel(size-c.nodes, func(i int) { c.createNode(m, c.nodes+i) })
	c.nodes = size
	if m.claims {
		c.installDriver()
	}
	if m.gangs {
		c.installQueues(crds)
	}
	if !m.cold {
		c.useScheduler(m)
		c.awaitIdle()
	}
}

// run creates pods in a new namespace. The clock stops at the last binding; processor time and requests count until all is idle.
func (c *cluster) run(m mode) result {
	if m.cold {
		c.deletePods()
		c.useScheduler(m)
		defer c.stopScheduler()
	}
	namespace := c.createNamespace()
	watching, stop := context.WithCancel(ctx)
	defer stop()
	bindings := c.watchBindings(watching, namespace, m.pods)
	createPods := func() { inParallel(m.pods, func(i int) { c.createPod(m, namespace, i) }) }
	release := createPods
	if m.waiting {
		inParallel(m.pods, func(i int) { c.createNamedObjects(m, namespace, i) })
		c.awaitIdle()
		c.signal(syscall.SIGSTOP)
		createPods()
		c.awaitIdle()
		release = func() { c.signal(syscall.SIGCONT) }
	}
	requestsBefore := c.requests()
	before := c.cpu()
	start := time.Now()
	release()
	last := c.awaitBindings(bindings, m.pods)
	atLastBinding := c.cpu()
	after := c.awaitIdle()
	n := float64(m.pods)
	requests := c.requests()
	for request := range requests {
		requests[request] = (requests[request] - requestsBefore[request]) / n
	}
	for _, own := range []string{"POST pods", "LIST podtemplates"} {
		delete(requests, own)
	}
	return result{
		podsPerSecond: n / last.Sub(start).Seconds(),
		toLastBinding: atLastBinding.perPodSince(before, n), cpu: after.perPodSince(before, n),
		requests: requests, memory: c.resident(),
		startSeconds: c.scheduler.startMillis / 1000, lifetimeSeconds: after.scheduler / 1000,
	}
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

// awaitBindings returns the time of the last one.
func (c *cluster) awaitBindings(bindings <-chan time.Time, pods int) (last time.Time) {
	for bound := range pods {
		select {
		case last = <-bindings:
		case <-time.After(patience):
			must(fmt.Errorf("%s bound %d of %d pods, and none for %v; see scheduler.log in %s", c.name, bound, pods, patience, c.dir))
		}
	}
	return last
}

func (c *cluster) await(failure string, condition func() bool) {
	for start := time.Now(); !condition(); time.Sleep(100 * time.Millisecond) {
		if time.Since(start) > patience {
			must(fmt.Errorf("%s; see the logs in %s", failure, c.dir))
		}
	}
}
