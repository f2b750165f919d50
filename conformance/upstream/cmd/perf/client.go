package main

import (
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/kubernetes/fake"
	ktesting "k8s.io/client-go/testing"
	"k8s.io/client-go/tools/events"
	"k8s.io/klog/v2"
)

// api is the fake client without field management, plus the few things that the scheduler needs from an API server.
type api struct {
	*fake.Clientset
	version     atomic.Int64
	podsWatched chan struct{}
}

func newAPI(objects []runtime.Object) *api {
	a := &api{Clientset: fake.NewSimpleClientset(), podsWatched: make(chan struct{})}
	for _, object := range objects {
		a.apply(change{object: object})
	}
	a.PrependReactor("create", "resourceclaims", a.stampWrite)
	a.PrependReactor("update", "resourceclaims", a.stampWrite)
	a.PrependReactor("list", "nodes", a.listNodes)
	a.watchPodsWithVersions()
	return a
}

// apply changes the store directly, which the client does not record.
func (a *api) apply(c change) {
	if c.delete {
		resource, _ := meta.UnsafeGuessKindToResource(c.object.GetObjectKind().GroupVersionKind())
		m := must(meta.Accessor(c.object))
		check(a.Tracker().Delete(resource, m.GetNamespace(), m.GetName()))
		return
	}
	a.stamp(c.object)
	check(a.Tracker().Add(c.object))
}

// stamp gives an object the next resource version, which the scheduler's assume caches compare, and a name if it has none.
func (a *api) stamp(object runtime.Object) {
	m := must(meta.Accessor(object))
	m.SetResourceVersion(strconv.FormatInt(a.version.Add(1), 10))
	if m.GetName() == "" {
		m.SetName(m.GetGenerateName() + m.GetResourceVersion())
		m.SetUID(types.UID(m.GetName()))
	}
}

func (a *api) stampWrite(action ktesting.Action) (bool, runtime.Object, error) {
	a.stamp(action.(ktesting.CreateAction).GetObject())
	return false, nil, nil
}

// listNodes sorts by name, as an API server does. The scheduler searches nodes in the order of their arrival.
func (a *api) listNodes(action ktesting.Action) (bool, runtime.Object, error) {
	_, list, err := ktesting.ObjectReaction(a.Tracker())(action)
	if err == nil {
		slices.SortFunc(list.(*v1.NodeList).Items, func(x, y v1.Node) int { return strings.Compare(x.Name, y.Name) })
	}
	return true, list, err
}

// watchPodsWithVersions gives each pod event a new resource version. A patch sets none, and the scheduler ignores an update of a
// waiting pod whose version is unchanged, such as the one that names its claim.
func (a *api) watchPodsWithVersions() {
	watched := sync.OnceFunc(func() { close(a.podsWatched) })
	a.PrependWatchReactor("pods", func(action ktesting.Action) (bool, watch.Interface, error) {
		defer watched()
		pods := must(a.Tracker().Watch(action.GetResource(), action.GetNamespace()))
		return true, watch.Filter(pods, func(event watch.Event) (watch.Event, bool) {
			a.stamp(event.Object)
			return event, true
		}), nil
	})
}

// noEvents drops the scheduler's events.
type noEvents struct{}

func (n noEvents) WithLogger(klog.Logger) events.EventRecorderLogger     { return n }
func (noEvents) Eventf(_, _ runtime.Object, _, _, _, _ string, _ ...any) {}
