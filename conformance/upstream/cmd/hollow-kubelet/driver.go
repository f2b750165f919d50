package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"sync"
	"time"

	resourceapi "k8s.io/api/resource/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	"k8s.io/dynamic-resource-allocation/kubeletplugin"
	"k8s.io/dynamic-resource-allocation/resourceslice"
	"k8s.io/klog/v2"
)

const driverName = "gpu.example.com"

// driver is a DRA driver on upstream's kubeletplugin, as slow and as broken as the node's faults say. It shares the kubelet's process, but
// the two talk only through their sockets. The stories in conformance/judges/kubelet read its log.
type driver struct {
	client kubernetes.Interface
	sync.Mutex
	claimByDevice map[string]types.UID // outlasts the driver's absence, as a real driver's checkpoint does
}

// runDriver keeps the driver registered with the kubelet, except while it is away. The kubelet removes the slices of an absent driver.
func runDriver(ctx context.Context, client kubernetes.Interface) {
	d := &driver{client: client, claimByDevice: map[string]types.UID{}}
	var helper *kubeletplugin.Helper
	for range time.Tick(time.Second) {
		switch away := currentFaults().Away; {
		case away && helper != nil:
			helper.Stop()
			helper = nil
			klog.Info("driver: stopped")
		case !away && helper == nil:
			helper = d.start(ctx)
			klog.Info("driver: started")
		}
	}
}

func (d *driver) start(ctx context.Context) *kubeletplugin.Helper {
	data, registry := *root+"/plugins/"+driverName, *root+"/plugins_registry"
	check(errors.Join(os.MkdirAll(data, 0o750), os.MkdirAll(registry, 0o750)))
	helper := must(kubeletplugin.Start(ctx, d, kubeletplugin.DriverName(driverName), kubeletplugin.NodeName(*name),
		kubeletplugin.KubeClient(d.client), kubeletplugin.PluginDataDirectoryPath(data), kubeletplugin.RegistrarDirectoryPath(registry),
		kubeletplugin.Serialize(false)))
	pool := resourceslice.Pool{Slices: []resourceslice.Slice{{Devices: publishedDevices()}}}
	check(helper.PublishResources(ctx, resourceslice.DriverResources{Pools: map[string]resourceslice.Pool{*name: pool}}))
	return helper
}

func publishedDevices() []resourceapi.Device {
	published := make([]resourceapi.Device, *devices)
	for i := range published {
		published[i].Name = fmt.Sprint("gpu-", i)
		if *bindingConditions {
			published[i].BindingConditions = []string{attached}
			published[i].BindingFailureConditions = []string{attachFailed}
		}
	}
	return published
}

func (d *driver) PrepareResourceClaims(_ context.Context,
	claims []*resourceapi.ResourceClaim) (map[types.UID]kubeletplugin.PrepareResult, error) {
	results := map[types.UID]kubeletplugin.PrepareResult{}
	for _, claim := range claims {
		results[claim.UID] = d.prepare(claim)
	}
	return results, nil
}

// prepare takes the devices before its delay, and unprepare frees them after its own, so that any overlap of two claims shows.
func (d *driver) prepare(claim *resourceapi.ResourceClaim) (result kubeletplugin.PrepareResult) {
	current := currentFaults()
	if current.PrepareFails {
		klog.Info("driver: failed to prepare ", claim.Name)
		return kubeletplugin.PrepareResult{Err: errors.New("the device does not answer")}
	}
	for _, allocated := range claim.Status.Allocation.Devices.Results {
		d.take(allocated.Device, claim)
		result.Devices = append(result.Devices,
			kubeletplugin.Device{Requests: []string{allocated.Request}, PoolName: allocated.Pool, DeviceName: allocated.Device})
	}
	time.Sleep(current.Prepare.Duration)
	klog.Info("driver: prepared ", claim.Name)
	return result
}

func (d *driver) take(device string, claim *resourceapi.ResourceClaim) {
	d.Lock()
	defer d.Unlock()
	if holder, isTaken := d.claimByDevice[device]; isTaken && holder != claim.UID {
		klog.Errorf("driver: two claims have %s: %s and %s", device, holder, claim.UID)
	}
	d.claimByDevice[device] = claim.UID
}

func (d *driver) UnprepareResourceClaims(_ context.Context, claims []kubeletplugin.NamespacedObject) (map[types.UID]error, error) {
	results := map[types.UID]error{}
	for _, claim := range claims {
		results[claim.UID] = d.unprepare(claim)
	}
	return results, nil
}

func (d *driver) unprepare(claim kubeletplugin.NamespacedObject) error {
	current := currentFaults()
	if current.UnprepareFails {
		klog.Info("driver: failed to unprepare ", claim.Name)
		return errors.New("the device does not answer")
	}
	klog.Info("driver: unpreparing ", claim.Name)
	time.Sleep(current.Unprepare.Duration)
	d.Lock()
	defer d.Unlock()
	maps.DeleteFunc(d.claimByDevice, func(_ string, holder types.UID) bool { return holder == claim.UID })
	klog.Info("driver: unprepared ", claim.Name)
	return nil
}

func (*driver) WatchHealthStatus(ctx context.Context, reports chan<- kubeletplugin.DeviceHealthReport) error {
	for {
		health := kubeletplugin.HealthStatusHealthy
		if currentFaults().Unhealthy {
			health = kubeletplugin.HealthStatusUnhealthy
		}
		var report kubeletplugin.DeviceHealthReport
		for _, device := range publishedDevices() {
			report.Devices = append(report.Devices,
				kubeletplugin.DeviceHealth{PoolName: *name, DeviceName: device.Name, Health: health, LastUpdated: time.Now()})
		}
		select {
		case <-ctx.Done():
			return nil
		case reports <- report:
			time.Sleep(2 * time.Second)
		}
	}
}

func (*driver) HandleError(_ context.Context, err error, message string) {
	if !errors.Is(err, kubeletplugin.ErrRecoverable) {
		klog.Exitf("driver: %s: %v", message, err)
	}
	klog.Warningf("driver: %s: %v", message, err)
}
