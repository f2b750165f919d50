package oracle

import (
	"fmt"

	v1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/client-go/informers"
	"k8s.io/klog/v2"
	fwk "k8s.io/kube-scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/framework"
)

var volumesSuite = Suite{
	Name: "volumes",
	Describe: `  case.input: {nodes, pods (assigned), storage: {KIND: objects}, pod (to schedule), changes: [{kind, old?, new?}]}
  case.expected.preFilter[plugin], filter[node][plugin] (failures only): {code, reasons}, each volume plugin by itself
  case.expected.score[node]: VolumeBinding's score on the nodes that it passes
  case.expected.wakes[i]: the volume plugins whose hints retry the pod after changes[i]
  Every eleventh case is a script, in the format of the suite timeline, with these additions:
  case.input.steps[i].controller: the step's changes are those of a volume controller, fitted to upstream's decisions
  case.expected.steps[i].pods[namespace/name].binding: the pod waits in PreBind for its volumes
  case.expected.steps[i].bindings[claim]: {volume} that names the claim, or else its selected {node}`,
	Header: func() obj { return obj{"profile": profileInfo(), "featureGates": gates()} },
	Case:   volumesCase,
}

var volumePlugins = []string{"VolumeRestrictions", "NodeVolumeLimits", "VolumeBinding", "VolumeZone"}

// storageKind decodes and stores the objects of one kind.
type storageKind struct {
	resource fwk.EventResource
	decode   func(obj) any
	add      func(informers.SharedInformerFactory, any) error
}

func decoder[T any](tree obj) any { return decode[T](tree) }

type sharedInformers = informers.SharedInformerFactory

var storageKinds = map[string]storageKind{
	"PersistentVolumeClaim": {fwk.PersistentVolumeClaim, decoder[v1.PersistentVolumeClaim], func(f sharedInformers, o any) error {
		return f.Core().V1().PersistentVolumeClaims().Informer().GetStore().Add(o)
	}},
	"PersistentVolume": {fwk.PersistentVolume, decoder[v1.PersistentVolume], func(f sharedInformers, o any) error {
		return f.Core().V1().PersistentVolumes().Informer().GetStore().Add(o)
	}},
	"StorageClass": {fwk.StorageClass, decoder[storagev1.StorageClass], func(f sharedInformers, o any) error {
		return f.Storage().V1().StorageClasses().Informer().GetStore().Add(o)
	}},
	"CSINode": {fwk.CSINode, decoder[storagev1.CSINode], func(f sharedInformers, o any) error {
		return f.Storage().V1().CSINodes().Informer().GetStore().Add(o)
	}},
	"CSIDriver": {fwk.CSIDriver, decoder[storagev1.CSIDriver], func(f sharedInformers, o any) error {
		return f.Storage().V1().CSIDrivers().Informer().GetStore().Add(o)
	}},
	"CSIStorageCapacity": {fwk.CSIStorageCapacity, decoder[storagev1.CSIStorageCapacity], func(f sharedInformers, o any) error {
		return f.Storage().V1().CSIStorageCapacities().Informer().GetStore().Add(o)
	}},
	"VolumeAttachment": {fwk.VolumeAttachment, decoder[storagev1.VolumeAttachment], func(f sharedInformers, o any) error {
		return f.Storage().V1().VolumeAttachments().Informer().GetStore().Add(o)
	}},
}

func volumesCase(seed int64, i int, st *Stats) obj {
	if i%11 == 10 {
		return volumesTimelineCase(seed, i, st)
	}
	in := volumesInput(newRng("volumes", seed, i))
	pod := decode[v1.Pod](in["pod"].(obj))
	w := newWorld(cluster{nodes: decodeAll[v1.Node](in["nodes"].(list)), pods: decodeAll[v1.Pod](in["pods"].(list)), incoming: pod})
	defer w.close()
	for name, objects := range in["storage"].(obj) {
		for _, o := range objects.(list) {
			if err := storageKinds[name].add(w.fw.SharedInformerFactory(), storageKinds[name].decode(o.(obj))); err != nil {
				panic(err)
			}
		}
	}
	state := framework.NewCycleState()
	preFilter, filter, score := obj{}, obj{}, obj{}
	for _, name := range volumePlugins {
		_, s := w.plugins[name].(fwk.PreFilterPlugin).PreFilter(w.ctx, state, pod, w.nodes)
		preFilter[name] = statusTree(s)
		st.Add(fmt.Sprintf("PreFilter %s: %s", name, s.Code()))
		if !s.IsSuccess() {
			continue
		}
		for _, node := range w.nodes {
			if s := w.plugins[name].(fwk.FilterPlugin).Filter(w.ctx, state, pod, node); !s.IsSuccess() {
				child(filter, node.Node().Name)[name] = statusTree(s)
				st.Add(fmt.Sprintf("Filter %s: %.50s", name, s.Message()))
			} else if scorer, ok := w.plugins[name].(fwk.ScorePlugin); ok {
				points, _ := scorer.Score(w.ctx, state, pod, node)
				score[node.Node().Name] = points
				st.Add(fmt.Sprintf("score above 0: %t", points > 0))
			}
		}
	}
	wakes := list{}
	for _, change := range in["changes"].(list) {
		wakes = append(wakes, w.wakes(pod, change.(obj)))
	}
	return obj{"input": in, "expected": obj{"preFilter": preFilter, "filter": filter, "score": score, "wakes": wakes}}
}

// wakes returns the volume plugins that would retry the pod after a change.
func (w *world) wakes(pod *v1.Pod, change obj) list {
	kind := storageKinds[change["kind"].(string)]
	var before, after any
	action := fwk.Update
	if o, ok := change["old"].(obj); ok {
		before = kind.decode(o)
	} else {
		action = fwk.Add
	}
	if o, ok := change["new"].(obj); ok {
		after = kind.decode(o)
	} else {
		action = fwk.Delete
	}
	names := list{}
	for _, name := range volumePlugins {
		events, _ := w.plugins[name].(fwk.EnqueueExtensions).EventsToRegister(w.ctx)
		for _, e := range events {
			if e.Event.Resource != kind.resource || e.Event.ActionType&action == 0 {
				continue
			}
			hint := fwk.Queue
			if e.QueueingHintFn != nil {
				hint, _ = e.QueueingHintFn(klog.FromContext(w.ctx), pod, before, after)
			}
			if hint == fwk.Queue {
				names = append(names, name)
			}
		}
	}
	return names
}
