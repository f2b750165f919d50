package main

import (
	"context"
	"errors"
	"slices"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	internalapi "k8s.io/cri-api/pkg/apis"
	"k8s.io/klog/v2"
	"k8s.io/kubernetes/pkg/kubelet/cm"
	"k8s.io/kubernetes/pkg/kubelet/cm/admission"
	"k8s.io/kubernetes/pkg/kubelet/cm/dra"
	"k8s.io/kubernetes/pkg/kubelet/cm/resourceupdates"
	"k8s.io/kubernetes/pkg/kubelet/config"
	kubecontainer "k8s.io/kubernetes/pkg/kubelet/container"
	"k8s.io/kubernetes/pkg/kubelet/lifecycle"
	"k8s.io/kubernetes/pkg/kubelet/pluginmanager/cache"
	"k8s.io/kubernetes/pkg/kubelet/status"
)

const plainGPU v1.ResourceName = "nvidia.com/gpu"

// deviceManagers adds upstream's DRA manager to upstream's stub, with the calls of pkg/kubelet/cm/container_manager_linux.go.
type deviceManagers struct {
	cm.ContainerManager
	claims *dra.Manager
}

func (m deviceManagers) Start(ctx context.Context, node *v1.Node, activePods cm.ActivePodsFunc, getNode cm.GetNodeFunc,
	sources config.SourcesReady, statuses status.PodStatusProvider, runtime internalapi.RuntimeService, isolatesStorage bool) error {
	if err := m.claims.Start(ctx, dra.ActivePodsFunc(activePods), dra.GetNodeFunc(getNode), sources); err != nil {
		return err
	}
	return m.ContainerManager.Start(ctx, node, activePods, getNode, sources, statuses, runtime, isolatesStorage)
}

func (m deviceManagers) GetPluginRegistrationHandlers() map[string]cache.PluginHandler {
	return map[string]cache.PluginHandler{"DRAPlugin": m.claims.GetWatcherHandler()}
}

func (m deviceManagers) GetResources(_ context.Context, pod *v1.Pod, container *v1.Container) (*kubecontainer.RunContainerOptions, error) {
	prepared, err := m.claims.GetResources(pod, container)
	if err != nil {
		return nil, err
	}
	return &kubecontainer.RunContainerOptions{CDIDevices: prepared.CDIDevices}, nil
}

func (m deviceManagers) PrepareDynamicResources(ctx context.Context, pod *v1.Pod) error {
	return m.claims.PrepareResources(ctx, pod)
}

func (m deviceManagers) UnprepareDynamicResources(ctx context.Context, pod *v1.Pod) error {
	return m.claims.UnprepareResources(ctx, pod)
}

func (m deviceManagers) PodMightNeedToUnprepareResources(pod types.UID) bool {
	return m.claims.PodMightNeedToUnprepareResources(pod)
}

func (m deviceManagers) UpdateAllocatedResourcesStatus(logger klog.Logger, pod *v1.Pod, status *v1.PodStatus) {
	m.claims.UpdateAllocatedResourcesStatus(logger, pod, status)
}

func (m deviceManagers) Updates() <-chan resourceupdates.Update { return m.claims.Updates() }

func (deviceManagers) GetAllocateResourcesPodAdmitHandler(klog.Logger) lifecycle.PodAdmitHandler {
	return devicePlugin{}
}

// devicePlugin stands in for the device manager and a device plugin. Upstream's code turns its error into the pod's reason and message.
type devicePlugin struct{}

func (devicePlugin) Admit(_ context.Context, request *lifecycle.PodAdmitAttributes) lifecycle.PodAdmitResult {
	var err error
	allocates := request.Operation == lifecycle.AddOperation && slices.ContainsFunc(request.Pod.Spec.Containers, hasPlainGPU)
	if allocates && currentFaults().AllocateFails {
		err = errors.New("the device plugin is broken")
	}
	return admission.GetPodAdmitResult(err)
}

func hasPlainGPU(container v1.Container) bool {
	_, found := container.Resources.Limits[plainGPU]
	return found
}
