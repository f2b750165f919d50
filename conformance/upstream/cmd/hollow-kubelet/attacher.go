package main

import (
	"context"
	"slices"
	"time"

	resourceapi "k8s.io/api/resource/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/klog/v2"
)

// The binding condition of the driver's devices, and their failure condition.
const (
	attached     = driverName + "/attached"
	attachFailed = driverName + "/attach-failed"
)

// runAttacher is the driver's controller. It gives each allocation on this node one of the two conditions.
func runAttacher(ctx context.Context, client kubernetes.Interface) {
	failures := 0
	for range time.Tick(time.Second) {
		claims, err := client.ResourceV1().ResourceClaims("").List(ctx, metav1.ListOptions{})
		if err != nil {
			klog.Warning("driver: ", err)
			continue
		}
		current := currentFaults()
		for _, claim := range claims.Items {
			switch {
			case !awaitsCondition(&claim):
			case failures < current.AttachFailures:
				if setCondition(ctx, client, &claim, attachFailed) {
					failures++
					klog.Info("driver: failed to attach ", claim.Name)
				}
			case time.Since(claim.Status.Allocation.AllocationTimestamp.Time) >= current.Attach.Duration:
				if setCondition(ctx, client, &claim, attached) {
					klog.Info("driver: attached ", claim.Name)
				}
			}
		}
	}
}

func awaitsCondition(claim *resourceapi.ResourceClaim) bool {
	isLocal := func(allocated resourceapi.DeviceRequestAllocationResult) bool { return allocated.Pool == *name }
	return claim.Status.Allocation != nil && len(claim.Status.Devices) == 0 &&
		slices.ContainsFunc(claim.Status.Allocation.Devices.Results, isLocal)
}

// setCondition returns whether the condition was written. After a conflict, the next round reads the claim again.
func setCondition(ctx context.Context, client kubernetes.Interface, claim *resourceapi.ResourceClaim, condition string) bool {
	conditions := []metav1.Condition{{Type: condition, Status: metav1.ConditionTrue, Reason: "Reported", LastTransitionTime: metav1.Now()}}
	for _, allocated := range claim.Status.Allocation.Devices.Results {
		claim.Status.Devices = append(claim.Status.Devices,
			resourceapi.AllocatedDeviceStatus{Driver: allocated.Driver, Pool: allocated.Pool, Device: allocated.Device, Conditions: conditions})
	}
	_, err := client.ResourceV1().ResourceClaims(claim.Namespace).UpdateStatus(ctx, claim, metav1.UpdateOptions{})
	if err != nil {
		klog.Warning("driver: ", err)
	}
	return err == nil
}
