package oracle

import (
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	v1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/client-go/kubernetes/fake"
	ktesting "k8s.io/client-go/testing"
	appsdefaults "k8s.io/kubernetes/pkg/apis/apps/v1"
)

type apiObject interface {
	runtime.Object
	metav1.Object
}

// appsAPI is an API server for one workload, with conflicts, generations, graceful deletion and a quota of pods.
type appsAPI struct {
	reader *fake.Clientset

	mu       sync.Mutex // for the controllers' requests; the story acts while they wait
	version  int
	objects  map[string]apiObject // by resource and name
	pods     int                  // created so far
	quota    int
	refusals int
}

func newAppsAPI(nodes []string) *appsAPI {
	a := &appsAPI{reader: fake.NewSimpleClientset(), objects: map[string]apiObject{}, quota: math.MaxInt}
	for _, name := range nodes {
		utilruntime.Must(a.reader.Tracker().Add(&v1.Node{ObjectMeta: metav1.ObjectMeta{Name: name}}))
	}
	return a
}

// objectsOf returns the objects of one type, oldest first.
func objectsOf[T apiObject](a *appsAPI) (all []T) {
	for _, each := range a.objects {
		if object, ok := each.(T); ok {
			all = append(all, object)
		}
	}
	slices.SortFunc(all, func(one, other T) int { return strings.Compare(string(one.GetUID()), string(other.GetUID())) })
	return all
}

// client answers a write after this time, so that the informers have seen it by then.
func (a *appsAPI) client(latency time.Duration) *fake.Clientset {
	client := fake.NewSimpleClientset()
	client.PrependReactor("*", "*", func(action ktesting.Action) (bool, runtime.Object, error) {
		if action.GetResource().Resource == "events" {
			return true, &v1.Event{}, nil
		}
		if action.GetVerb() == "get" || action.GetVerb() == "list" {
			return ktesting.ObjectReaction(a.reader.Tracker())(action)
		}
		client.Unlock() // the fake clock stands still while another request waits for this lock
		defer client.Lock()
		if request, ok := action.(ktesting.CreateAction); ok { // a StatefulSet's parallel requests arrive by ordinal
			ordinal, _ := strconv.Atoi(request.GetObject().(apiObject).GetLabels()[appsv1.PodIndexLabel])
			time.Sleep(time.Duration(1 + ordinal))
		}
		object, err := a.write(action)
		time.Sleep(latency)
		return true, object, err
	})
	return client
}

func (a *appsAPI) write(action ktesting.Action) (runtime.Object, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	switch action.GetVerb() {
	case "create":
		return a.create(action.GetResource(), action.(ktesting.CreateAction).GetObject().(apiObject))
	case "update":
		return a.update(action.GetResource(), action.(ktesting.UpdateAction).GetObject().(apiObject))
	case "delete":
		return nil, a.delete(action.GetResource(), action.(ktesting.DeleteAction).GetName(), false)
	}
	panic(fmt.Sprint("unexpected request: ", action))
}

func (a *appsAPI) create(resource schema.GroupVersionResource, object apiObject) (runtime.Object, error) {
	if a.objects[resource.Resource+"/"+object.GetName()] != nil {
		return nil, apierrors.NewAlreadyExists(resource.GroupResource(), object.GetName())
	}
	object.SetUID(types.UID(fmt.Sprintf("object-%06d", a.version)))
	if pod, ok := object.(*v1.Pod); ok {
		if len(slices.DeleteFunc(objectsOf[*v1.Pod](a), hasEnded)) >= a.quota {
			a.refusals++
			return nil, apierrors.NewForbidden(resource.GroupResource(), pod.Name, errors.New("exceeded quota"))
		}
		a.pods++
		pod.UID, pod.Status.Phase = types.UID(fmt.Sprintf("%03d", a.pods)), v1.PodPending
	}
	if object.GetName() == "" {
		object.SetName(object.GetGenerateName() + string(object.GetUID()))
	}
	object.SetNamespace("default")
	object.SetGeneration(1)
	object.SetCreationTimestamp(wholeSecond())
	return a.store(resource, object), a.reader.Tracker().Create(resource, object, "default")
}

func (a *appsAPI) update(resource schema.GroupVersionResource, object apiObject) (runtime.Object, error) {
	old := a.objects[resource.Resource+"/"+object.GetName()]
	switch {
	case old == nil:
		return nil, apierrors.NewNotFound(resource.GroupResource(), object.GetName())
	case old.GetResourceVersion() != object.GetResourceVersion():
		return nil, apierrors.NewConflict(resource.GroupResource(), object.GetName(), errors.New("modified"))
	case slices.Equal(compact(old), compact(object)):
		return object, nil
	case specOf(old).IsValid() && !reflect.DeepEqual(specOf(old).Interface(), specOf(object).Interface()):
		object.SetGeneration(old.GetGeneration() + 1)
	}
	return a.store(resource, object), a.reader.Tracker().Update(resource, object, "default")
}

func specOf(object runtime.Object) reflect.Value {
	return reflect.ValueOf(object).Elem().FieldByName("Spec")
}

func (a *appsAPI) store(resource schema.GroupVersionResource, object apiObject) runtime.Object {
	a.version++
	object.SetResourceVersion(strconv.Itoa(a.version))
	a.objects[resource.Resource+"/"+object.GetName()] = object
	return object.DeepCopyObject()
}

func (a *appsAPI) delete(resource schema.GroupVersionResource, name string, atOnce bool) error {
	pod, ok := a.objects[resource.Resource+"/"+name].(*v1.Pod)
	if !ok || atOnce || pod.Spec.NodeName == "" || hasEnded(pod) {
		a.version++
		delete(a.objects, resource.Resource+"/"+name)
		return a.reader.Tracker().Delete(resource, "default", name)
	}
	if pod.DeletionTimestamp != nil {
		return nil
	}
	pod = pod.DeepCopy()
	grace := pod.Spec.TerminationGracePeriodSeconds
	pod.DeletionTimestamp, pod.DeletionGracePeriodSeconds = &metav1.Time{Time: wholeSecond().Add(time.Duration(*grace) * time.Second)}, grace
	_, err := a.update(resource, pod)
	return err
}

// apply creates the workload, or replaces its spec.
func (a *appsAPI) apply(manifest obj) (err error) {
	kind, scheme := manifest["kind"].(string), runtime.NewScheme()
	utilruntime.Must(appsdefaults.AddToScheme(scheme))
	var object apiObject
	switch kind {
	case "Deployment":
		object = decode[appsv1.Deployment](manifest)
	case "StatefulSet":
		object = decode[appsv1.StatefulSet](manifest)
	default:
		object = decode[appsv1.DaemonSet](manifest)
	}
	scheme.Default(object)
	resource := appsv1.SchemeGroupVersion.WithResource(strings.ToLower(kind) + "s")
	if old := a.objects[resource.Resource+"/"+object.GetName()]; old != nil {
		next := old.DeepCopyObject()
		specOf(next).Set(specOf(object))
		_, err = a.update(resource, next.(apiObject))
	} else {
		_, err = a.create(resource, object)
	}
	return err
}
