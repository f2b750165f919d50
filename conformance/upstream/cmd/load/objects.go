package main

import (
	"fmt"
	"strings"

	v1 "k8s.io/api/core/v1"
	resourceapi "k8s.io/api/resource/v1"
	schedulingapi "k8s.io/api/scheduling/v1beta1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

const (
	podsPerNode = 110
	gpusPerNode = 8
	gangSize    = 8
	teams       = 10
	driver      = "gpu.example.com"
	gpu         = "nvidia.com/gpu"
)

// The admission plugin TaintNodesByCondition must be off.
func (c *cluster) createNode(m mode, i int) {
	room := v1.ResourceList{
		"cpu": resource.MustParse("32"), "memory": resource.MustParse("256Gi"), "pods": *resource.NewQuantity(podsPerNode, resource.DecimalSI),
	}
	if m.gangs {
		room[gpu] = *resource.NewQuantity(gpusPerNode, resource.DecimalSI)
	}
	labels := map[string]string{v1.LabelHostname: nodeName(i), v1.LabelTopologyZone: fmt.Sprintf("zone-%d", i%10)}
	ready := []v1.NodeCondition{{Type: v1.NodeReady, Status: v1.ConditionTrue}}
	mustExist(c.client.CoreV1().Nodes().Create(ctx, &v1.Node{
		ObjectMeta: metav1.ObjectMeta{Name: nodeName(i), Labels: labels},
		Status:     v1.NodeStatus{Capacity: room, Allocatable: room, Conditions: ready},
	}, metav1.CreateOptions{}))
}

func nodeName(i int) string { return fmt.Sprintf("node-%d", i) }

// installDriver publishes the devices of all nodes, and their class.
func (c *cluster) installDriver() {
	isOfDriver := resourceapi.DeviceSelector{CEL: &resourceapi.CELDeviceSelector{Expression: fmt.Sprintf("device.driver == %q", driver)}}
	mustExist(c.client.ResourceV1().DeviceClasses().Create(ctx, &resourceapi.DeviceClass{
		ObjectMeta: metav1.ObjectMeta{Name: driver},
		Spec:       resourceapi.DeviceClassSpec{Selectors: []resourceapi.DeviceSelector{isOfDriver}},
	}, metav1.CreateOptions{}))
	var devices []resourceapi.Device
	for i := range gpusPerNode {
		devices = append(devices, resourceapi.Device{Name: fmt.Sprintf("gpu-%d", i)})
	}
	inParallel(c.nodes, func(i int) {
		node := nodeName(i)
		pool := resourceapi.ResourcePool{Name: node, ResourceSliceCount: 1}
		mustExist(c.client.ResourceV1().ResourceSlices().Create(ctx, &resourceapi.ResourceSlice{
			ObjectMeta: metav1.ObjectMeta{Name: node},
			Spec:       resourceapi.ResourceSliceSpec{Driver: driver, NodeName: &node, Pool: pool, Devices: devices},
		}, metav1.CreateOptions{}))
	})
}

// installQueues creates the chart's CRDs and a queue for each team, and lets the scheduler use every kind.
func (c *cluster) installQueues(crds string) {
	for _, crd := range strings.Split(read(crds), "---\n")[1:] {
		c.post("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", crd)
	}
	c.post("/apis/rbac.authorization.k8s.io/v1/clusterrolebindings", `{metadata: {name: load},
		roleRef: {kind: ClusterRole, name: cluster-admin}, subjects: [{kind: User, name: "system:kube-scheduler"}]}`)
	const queues = "/apis/scheduling.run.ai/v2/queues"
	c.await("the CRD of queues is not served", func() bool { return c.client.RESTClient().Get().AbsPath(queues).Do(ctx).Error() == nil })
	for team := range teams {
		c.post(queues, fmt.Sprintf(`{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: team-%d}, spec: {resources: {
			cpu: {quota: -1, limit: -1}, memory: {quota: -1, limit: -1}, gpu: {quota: %d, limit: -1, overQuotaWeight: 1}}}}`,
			team, c.nodes*gpusPerNode/teams))
	}
}

func (c *cluster) post(path, yaml string) {
	body := []byte(strings.ReplaceAll(yaml, "\t", " "))
	mustExist(c.client.RESTClient().Post().AbsPath(path).SetHeader("Content-Type", "application/yaml").Body(body).DoRaw(ctx))
}

func mustExist(_ any, err error) {
	if !apierrors.IsAlreadyExists(err) {
		must(err)
	}
}

// createNamedObjects creates the claim or the pod group that the i-th pod of a run names, unless another pod does.
func (c *cluster) createNamedObjects(m mode, namespace string, i int) {
	if m.claims {
		request := resourceapi.DeviceRequest{Name: "gpu", Exactly: &resourceapi.ExactDeviceRequest{DeviceClassName: driver}}
		mustExist(c.client.ResourceV1().ResourceClaims(namespace).Create(ctx, &resourceapi.ResourceClaim{
			ObjectMeta: metav1.ObjectMeta{Name: podName(i)},
			Spec:       resourceapi.ResourceClaimSpec{Devices: resourceapi.DeviceClaim{Requests: []resourceapi.DeviceRequest{request}}},
		}, metav1.CreateOptions{}))
	}
	if m.gangs && i%gangSize == 0 {
		gang := &schedulingapi.GangSchedulingPolicy{MinCount: int32(min(gangSize, m.pods-i))}
		mustExist(c.client.SchedulingV1beta1().PodGroups(namespace).Create(ctx, &schedulingapi.PodGroup{
			ObjectMeta: metav1.ObjectMeta{Name: gangName(i)},
			Spec:       schedulingapi.PodGroupSpec{SchedulingPolicy: schedulingapi.PodGroupSchedulingPolicy{Gang: gang}},
		}, metav1.CreateOptions{}))
	}
}

func podName(i int) string { return fmt.Sprintf("pod-%d", i) }

func gangName(pod int) string { return fmt.Sprintf("gang-%d", pod/gangSize) }

func (c *cluster) createPod(m mode, namespace string, i int) {
	resources := v1.ResourceRequirements{Requests: v1.ResourceList{"cpu": resource.MustParse("100m"), "memory": resource.MustParse("128Mi")}}
	pod := &v1.Pod{ObjectMeta: metav1.ObjectMeta{Name: podName(i), Labels: map[string]string{"app": "load"}}}
	if m.claims {
		pod.Spec.ResourceClaims = []v1.PodResourceClaim{{Name: "gpu", ResourceClaimName: new(podName(i))}}
		resources.Claims = []v1.ResourceClaim{{Name: "gpu"}}
	}
	if m.gangs {
		pod.Labels["kai.scheduler/queue"] = fmt.Sprintf("team-%d", i/gangSize%teams)
		pod.Spec.SchedulingGroup = &v1.PodSchedulingGroup{PodGroupName: new(gangName(i))}
		resources.Limits = v1.ResourceList{gpu: resource.MustParse("1")}
	}
	pod.Spec.Containers = []v1.Container{{Name: "c", Image: "registry.example/pause", Resources: resources}}
	_, err := c.client.CoreV1().Pods(namespace).Create(ctx, pod, metav1.CreateOptions{})
	must(err)
}

func (c *cluster) createNamespace() string {
	namespace, err := c.client.CoreV1().Namespaces().Create(ctx,
		&v1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "load-"}}, metav1.CreateOptions{})
	must(err)
	return namespace.Name
}

func (c *cluster) deletePods() {
	pods, err := c.client.CoreV1().Pods(metav1.NamespaceAll).List(ctx, metav1.ListOptions{})
	must(err)
	inParallel(len(pods.Items), func(i int) {
		must(c.client.CoreV1().Pods(pods.Items[i].Namespace).Delete(ctx, pods.Items[i].Name, *metav1.NewDeleteOptions(0)))
	})
}
