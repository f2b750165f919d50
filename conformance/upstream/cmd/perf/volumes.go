package main

import (
	"context"
	"fmt"

	v1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/utils/ptr"
)

const diskDriver = "disk.example.com"

func diskName(i int) string { return fmt.Sprintf("disk-%06d", i) }

// createDisks gives each node an attach limit of 25, and each pod a claim that is bound to a zonal volume.
func createDisks(ctx context.Context, client kubernetes.Interface, nodes, pods int) {
	must := func(_ any, err error) {
		if err != nil {
			panic(err)
		}
	}
	for i := range nodes {
		name := node(i).Name
		driver := storagev1.CSINodeDriver{Name: diskDriver, NodeID: name, Allocatable: &storagev1.VolumeNodeResources{Count: ptr.To(int32(25))}}
		must(client.StorageV1().CSINodes().Create(ctx, &storagev1.CSINode{
			ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: storagev1.CSINodeSpec{Drivers: []storagev1.CSINodeDriver{driver}},
		}, metav1.CreateOptions{}))
	}
	size := v1.ResourceList{"storage": resource.MustParse("1Gi")}
	modes := []v1.PersistentVolumeAccessMode{v1.ReadWriteOnce}
	for i := range pods {
		name := diskName(i)
		zone := v1.NodeSelectorRequirement{Key: v1.LabelTopologyZone, Operator: "In", Values: []string{fmt.Sprintf("zone-%d", i%min(nodes, 10))}}
		must(client.CoreV1().PersistentVolumes().Create(ctx, &v1.PersistentVolume{
			ObjectMeta: metav1.ObjectMeta{Name: name},
			Spec: v1.PersistentVolumeSpec{
				Capacity: size, AccessModes: modes, ClaimRef: &v1.ObjectReference{Namespace: "default", Name: name},
				PersistentVolumeSource: v1.PersistentVolumeSource{CSI: &v1.CSIPersistentVolumeSource{Driver: diskDriver, VolumeHandle: name}},
				NodeAffinity: &v1.VolumeNodeAffinity{Required: &v1.NodeSelector{
					NodeSelectorTerms: []v1.NodeSelectorTerm{{MatchExpressions: []v1.NodeSelectorRequirement{zone}}},
				}},
			},
		}, metav1.CreateOptions{}))
		must(client.CoreV1().PersistentVolumeClaims("default").Create(ctx, &v1.PersistentVolumeClaim{
			ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: "default", Annotations: map[string]string{"pv.kubernetes.io/bind-completed": "yes"}},
			Spec:       v1.PersistentVolumeClaimSpec{VolumeName: name, AccessModes: modes, Resources: v1.VolumeResourceRequirements{Requests: size}},
		}, metav1.CreateOptions{}))
	}
}
