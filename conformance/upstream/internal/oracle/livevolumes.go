package oracle

import (
	"fmt"
	"sort"

	v1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	ktesting "k8s.io/client-go/testing"
	"k8s.io/component-helpers/storage/volume"
)

// updateVolumeObject is the API server's update of a volume or claim: the resource version must be the latest.
func (l *live) updateVolumeObject(a ktesting.Action) (bool, runtime.Object, error) {
	in := a.(ktesting.UpdateAction).GetObject().DeepCopyObject()
	m := in.(metav1.Object)
	l.mu.Lock()
	defer l.mu.Unlock()
	was, err := l.api.Get(a.GetResource(), m.GetNamespace(), m.GetName())
	if err != nil {
		return true, nil, err
	}
	if m.GetResourceVersion() != was.(metav1.Object).GetResourceVersion() {
		return true, nil, apierrors.NewConflict(a.GetResource().GroupResource(), m.GetName(), nil)
	}
	return true, in, l.store(a.GetResource(), in)
}

// stored returns the API server's objects of a kind, sorted by name.
func stored[T metav1.Object](l *live, kind string) []T {
	all, err := l.api.List(resources[kind], resources[kind].GroupVersion().WithKind(kind), "")
	if err != nil {
		panic(err)
	}
	var items []T
	_ = meta.EachListItem(all, func(o runtime.Object) error {
		items = append(items, o.(T))
		return nil
	})
	sort.Slice(items, func(i, j int) bool { return items[i].GetName() < items[j].GetName() })
	return items
}

// unsettledStorage names a kind of storage object whose informer is behind the API server.
func (l *live) unsettledStorage() string {
	for kind := range storageKinds {
		informer, err := l.factory.ForResource(resources[kind])
		if err != nil {
			panic(err)
		}
		known, _ := informer.Lister().List(labels.Everything())
		versions := map[string]bool{}
		for _, o := range known {
			versions[o.(metav1.Object).GetResourceVersion()] = true
		}
		there := stored[metav1.Object](l, kind)
		for _, o := range there {
			delete(versions, o.GetResourceVersion())
		}
		if len(versions) > 0 || len(known) != len(there) {
			return "a " + kind
		}
	}
	return ""
}

// volumeBindings returns for each claim the volume that names it, or else its selected node.
func (l *live) volumeBindings() obj {
	bindings := obj{}
	for _, c := range stored[*v1.PersistentVolumeClaim](l, "PersistentVolumeClaim") {
		if node := c.Annotations[volume.AnnSelectedNode]; node != "" {
			bindings[c.Name] = obj{"node": node}
		}
	}
	for _, v := range stored[*v1.PersistentVolume](l, "PersistentVolume") {
		if v.Spec.ClaimRef != nil {
			bindings[v.Spec.ClaimRef.Name] = obj{"volume": v.Name}
		}
	}
	return bindings
}

// waitingForVolumes finds the pods whose PreBind has made its writes and waits for the volume controller.
func (l *live) waitingForVolumes() map[types.UID]bool {
	found := map[types.UID]bool{}
	bindings := l.volumeBindings()
	unbound := map[string]bool{}
	for _, c := range stored[*v1.PersistentVolumeClaim](l, "PersistentVolumeClaim") {
		unbound[c.Name] = c.Spec.VolumeName == ""
	}
	for _, p := range l.pods() {
		waits, written := false, true
		for _, name := range claimNames(&p) {
			waits = waits || unbound[name]
			written = written && bindings[name] != nil
		}
		if waits && written && l.fw.GetPodInPreBind(p.UID) != nil {
			found[p.UID] = true
		}
	}
	return found
}

func claimNames(p *v1.Pod) (names []string) {
	for _, v := range p.Spec.Volumes {
		if v.PersistentVolumeClaim != nil {
			names = append(names, v.PersistentVolumeClaim.ClaimName)
		}
	}
	return names
}

// volumeController returns the changes that the controllers of storage would make now. They attach and detach volumes, and bind claims
// to the volumes that name them. They provision the other volumes, or with "fail" give one selected node back to the scheduler.
func (l *live) volumeController(mode string) list {
	s := &script{changes: list{}}
	claims := stored[*v1.PersistentVolumeClaim](l, "PersistentVolumeClaim")
	l.attachments(s, claims)
	bindings := l.volumeBindings()
	for _, c := range claims {
		binding, _ := bindings[c.Name].(obj)
		name, _ := binding["volume"].(string)
		node, _ := binding["node"].(string)
		switch {
		case c.Spec.VolumeName != "" || binding == nil && *c.Spec.StorageClassName != "immediate":
			continue
		case node != "" && mode == "fail":
			s.merge("PersistentVolumeClaim", c.Name, obj{"metadata": obj{"annotations": obj{volume.AnnSelectedNode: nil}}})
			return s.changes
		case name == "":
			name = "made-" + c.Name
			made := s.volume(name, *c.Spec.StorageClassName, 9999, volumeZoneKey, zoneOf(node))
			made["csi"] = obj{"driver": diskDriver, "volumeHandle": name}
			made["claimRef"] = obj{"namespace": c.Namespace, "name": c.Name, "uid": string(c.UID)}
		}
		s.merge("PersistentVolumeClaim", c.Name,
			obj{"metadata": obj{"annotations": obj{volume.AnnBindCompleted: "yes"}}, "spec": obj{"volumeName": name}})
	}
	return s.changes
}

func (l *live) attachments(s *script, claims []*v1.PersistentVolumeClaim) {
	volumeOf := map[string]string{}
	for _, c := range claims {
		volumeOf[c.Name] = c.Spec.VolumeName
	}
	wanted := obj{}
	for _, p := range l.pods() {
		for _, claim := range claimNames(&p) {
			if p.Spec.NodeName != "" {
				wanted[fmt.Sprint(volumeOf[claim], "-", p.Spec.NodeName)] =
					obj{"attacher": diskDriver, "nodeName": p.Spec.NodeName, "source": obj{"persistentVolumeName": volumeOf[claim]}}
			}
		}
	}
	for _, a := range stored[*storagev1.VolumeAttachment](l, "VolumeAttachment") {
		if wanted[a.Name] == nil {
			s.delete("VolumeAttachment", a.Name)
		}
		delete(wanted, a.Name)
	}
	for _, name := range sortedKeys(wanted) {
		s.storage("VolumeAttachment", name, obj{"spec": wanted[name]})
	}
}
