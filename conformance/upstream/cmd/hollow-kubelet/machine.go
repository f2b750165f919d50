package main

import (
	"cmp"
	"os"
	"sync"

	cadvisorapi "github.com/google/cadvisor/lib/model"
	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	"k8s.io/klog/v2"
	cadvisortest "k8s.io/kubernetes/pkg/kubelet/cadvisor/testing"
	"k8s.io/kubernetes/pkg/kubelet/cm"
	"k8s.io/kubernetes/pkg/kubelet/cm/dra"
)

// machine reports the CPUs and memory that the flags ask for.
type machine struct{ cadvisortest.Fake }

func (*machine) MachineInfo(klog.Logger) (*cadvisorapi.MachineInfo, error) {
	return &cadvisorapi.MachineInfo{NumCores: *cpus, MemoryCapacity: *gib << 30}, nil
}

// containerManager is upstream's stub with devices, ephemeral storage and cgroups for pods.
type containerManager struct {
	cm.ContainerManager
	pods *podCgroups
}

func newContainerManager(client kubernetes.Interface) containerManager {
	plainGPUs := v1.ResourceList{}
	if *gpus > 0 {
		plainGPUs[plainGPU] = *resource.NewQuantity(*gpus, resource.DecimalSI)
	}
	stub := cm.NewStubContainerManagerWithDevicePluginResource(plainGPUs)
	check(os.MkdirAll(*root, 0o750))
	managers := deviceManagers{stub, must(dra.NewManager(klog.Background(), client, *root))}
	cgroups := &podCgroups{PodContainerManager: stub.NewPodContainerManager(), byPod: map[types.UID]*cm.ResourceConfig{}}
	return containerManager{managers, cgroups}
}

func (m containerManager) NewPodContainerManager() cm.PodContainerManager { return m.pods }

func (containerManager) AllocationMode(name v1.ResourceName) cm.ResourceAllocationMode {
	if *staticCPU && name == v1.ResourceCPU {
		return cm.ResourceAllocationModeExclusive
	}
	return cm.ResourceAllocationModeShared
}

func (containerManager) GetCapacity(klog.Logger, bool) v1.ResourceList {
	return v1.ResourceList{v1.ResourceEphemeralStorage: resource.MustParse("100Gi")}
}

// podCgroups keeps each pod's cgroup in a map. Upstream's stub returns "not implemented", with which no resize ends.
type podCgroups struct {
	cm.PodContainerManager
	sync.Mutex
	byPod map[types.UID]*cm.ResourceConfig
}

func (p *podCgroups) GetPodCgroupConfig(pod *v1.Pod, name v1.ResourceName) (*cm.ResourceConfig, error) {
	p.Lock()
	defer p.Unlock()
	cgroup := p.cgroupOf(pod)
	if name == v1.ResourceCPU {
		return &cm.ResourceConfig{CPUShares: cgroup.CPUShares, CPUQuota: cgroup.CPUQuota, CPUPeriod: cgroup.CPUPeriod}, nil
	}
	return &cm.ResourceConfig{Memory: cgroup.Memory}, nil
}

func (p *podCgroups) SetPodCgroupConfig(_ klog.Logger, pod *v1.Pod, changes *cm.ResourceConfig) error {
	p.Lock()
	defer p.Unlock()
	apply(changes, p.cgroupOf(pod))
	return nil
}

func (p *podCgroups) cgroupOf(pod *v1.Pod) *cm.ResourceConfig {
	const period = 100000 // microseconds; the kubelet's default
	if p.byPod[pod.UID] == nil {
		unlimited := &cm.ResourceConfig{Memory: new(int64(-1)), CPUQuota: new(int64(-1)), CPUPeriod: new(uint64(period))}
		apply(cm.ResourceConfigForPod(pod, true, period, false, ""), unlimited)
		p.byPod[pod.UID] = unlimited
	}
	return p.byPod[pod.UID]
}

func apply(changes, cgroup *cm.ResourceConfig) {
	cgroup.Memory = cmp.Or(changes.Memory, cgroup.Memory)
	cgroup.CPUShares = cmp.Or(changes.CPUShares, cgroup.CPUShares)
	cgroup.CPUQuota = cmp.Or(changes.CPUQuota, cgroup.CPUQuota)
}
