package oracle

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"
	appsv1 "k8s.io/api/apps/v1"
	v1 "k8s.io/api/core/v1"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/util/flowcontrol"
	"k8s.io/klog/v2"
	podutil "k8s.io/kubernetes/pkg/api/v1/pod"
	"k8s.io/kubernetes/pkg/controller/daemon"
	daemonutil "k8s.io/kubernetes/pkg/controller/daemon/util"
	"k8s.io/kubernetes/pkg/controller/deployment"
	deploymentutil "k8s.io/kubernetes/pkg/controller/deployment/util"
	"k8s.io/kubernetes/pkg/controller/replicaset"
	"k8s.io/kubernetes/pkg/controller/statefulset"
)

var rolloutsSuite = Suite{
	Name: "rollouts",
	Describe: `  input: {nodes, start, seconds, steps: [{at, ...}]}. A second has at most one step, in its middle:
    {apply}               the Deployment, StatefulSet or DaemonSet is created, or gets this spec
    {quota}               from now on, a ResourceQuota allows so many pods
    {pod, node, status}   the pod gets this status, and is bound: to that node, or a DaemonSet's to its own
    {pod, delete}         the pod is deleted with its grace period
    {pod, remove}         the pod is deleted at once
  A pod is named by a description, and pods with the same description are interchangeable.
  expected: {SECOND: {pods, sets}}, the pods and the ReplicaSets at the end of each second that changes them`,
	Case: func(seed int64, i int, st *Stats) (out obj) {
		utilruntime.ErrorHandlers = nil // refusals and conflicts are part of the stories
		synctest.Test(new(testing.T), func(*testing.T) { out = playRollout(newRolloutStory(newRng("rollouts", seed, i), st)) })
		return out
	},
}

func playRollout(story *rolloutStory) obj {
	start := time.Now()
	api := newAppsAPI(story.nodes)
	defer startAppsControllers(api, story.kind)()
	states, last := obj{}, obj{}
	second, lastChange, seen := 0, 0, 0
	for ; second < rolloutStorySeconds && !story.isOver(api, second, lastChange); second++ {
		time.Sleep(500 * time.Millisecond)
		story.act(api, second)
		time.Sleep(402 * time.Millisecond) // retries come at multiples of 5 ms
		if api.version != seen {
			seen = api.version
			if state := rolloutState(api); !reflect.DeepEqual(state, last) {
				states[strconv.Itoa(second)], last, lastChange = state, state, second
			}
		}
		time.Sleep(98 * time.Millisecond)
	}
	story.stats.AddN("refused pods", api.refusals)
	input := obj{"nodes": story.nodes, "start": start.UTC().Format(time.RFC3339), "seconds": second, "steps": story.steps}
	return obj{"input": input, "expected": states}
}

// startAppsControllers gives the Deployment controller the slower client, so that it does not race with the ReplicaSet controller.
func startAppsControllers(api *appsAPI, kind string) (stop func()) {
	ctx, cancel := context.WithCancel(klog.NewContext(context.Background(), logr.Discard()))
	factory := informers.NewSharedInformerFactory(api.reader, 0)
	core, workloads, client := factory.Core().V1(), factory.Apps().V1(), api.client(100*time.Nanosecond)
	var running sync.WaitGroup
	run := func(controller interface{ Run(context.Context, int) }, err error) {
		utilruntime.Must(err)
		running.Go(func() { controller.Run(ctx, 1) })
	}
	switch kind {
	case "Deployment":
		slow := api.client(10 * time.Microsecond)
		run(deployment.NewDeploymentController(ctx, workloads.Deployments(), workloads.ReplicaSets(), core.Pods(), nil, slow))
		run(replicaset.NewReplicaSetController(ctx, workloads.ReplicaSets(), core.Pods(), nil, nil, client, replicaset.BurstReplicas))
	case "StatefulSet":
		run(statefulset.NewStatefulSetController(ctx, core.Pods(), workloads.StatefulSets(), core.PersistentVolumeClaims(),
			workloads.ControllerRevisions(), client), nil)
	default:
		run(daemon.NewDaemonSetsController(ctx, workloads.DaemonSets(), workloads.ControllerRevisions(), core.Pods(), core.Nodes(), client,
			flowcontrol.NewBackOff(time.Second, 15*time.Minute)))
	}
	factory.Start(ctx.Done())
	return func() {
		cancel()
		running.Wait()
		factory.Shutdown()
	}
}

func rolloutState(api *appsAPI) obj {
	pods, sets := []string{}, obj{}
	for _, pod := range objectsOf[*v1.Pod](api) {
		pods = append(pods, describeReplica(api, pod))
	}
	slices.Sort(pods)
	for _, set := range objectsOf[*appsv1.ReplicaSet](api) {
		conditions := []string{}
		for _, c := range set.Status.Conditions {
			conditions = append(conditions, fmt.Sprintf("%s %s %s", c.Type, c.Status, c.Reason))
		}
		sets[set.Spec.Template.Spec.Containers[0].Image] = obj{
			"replicas": *set.Spec.Replicas, "pods": set.Status.Replicas, "ready": set.Status.ReadyReplicas,
			"available": set.Status.AvailableReplicas, "revision": set.Annotations[deploymentutil.RevisionAnnotation],
			"desired": set.Annotations[deploymentutil.DesiredReplicasAnnotation], "conditions": conditions,
		}
	}
	return obj{"pods": strings.Join(pods, ", "), "sets": sets}
}

// describeReplica leaves out the node of a DaemonSet's pod, since that controller visits the nodes in map order.
func describeReplica(api *appsAPI, pod *v1.Pod) string {
	text := imageAndStage(pod)
	switch pod.OwnerReferences[0].Kind {
	case "StatefulSet":
		return pod.Name + " " + text
	case "ReplicaSet":
		text += " of " + pod.CreationTimestamp.UTC().Format("04:05")
		for _, container := range pod.Status.ContainerStatuses {
			text += fmt.Sprintf(" on %s #%d", pod.Spec.NodeName, container.RestartCount)
		}
		return text
	}
	neighbours := []string{}
	for _, other := range objectsOf[*v1.Pod](api) {
		if other.UID != pod.UID && daemonNode(other) == daemonNode(pod) {
			neighbours = append(neighbours, " beside "+imageAndStage(other))
		}
	}
	slices.Sort(neighbours)
	return text + strings.Join(neighbours, "")
}

func daemonNode(pod *v1.Pod) string {
	node, err := daemonutil.GetTargetNodeName(pod)
	utilruntime.Must(err)
	return node
}

func imageAndStage(pod *v1.Pod) string { return pod.Spec.Containers[0].Image + " " + stageOf(pod) }

func stageOf(pod *v1.Pod) string {
	switch {
	case pod.DeletionTimestamp != nil:
		return "Terminating"
	case podutil.IsPodReady(pod):
		return "Ready"
	}
	return string(pod.Status.Phase)
}
