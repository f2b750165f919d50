package oracle

import (
	"context"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"
	batch "k8s.io/api/batch/v1"
	v1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/apimachinery/pkg/util/strategicpatch"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes/fake"
	ktesting "k8s.io/client-go/testing"
	"k8s.io/klog/v2"
	batchdefaults "k8s.io/kubernetes/pkg/apis/batch/v1"
	"k8s.io/kubernetes/pkg/controller"
	jobcontroller "k8s.io/kubernetes/pkg/controller/job"
	jobutil "k8s.io/kubernetes/pkg/controller/job/util"
	"k8s.io/utils/ptr"
)

var jobsSuite = Suite{
	Name: "jobs",
	Describe: `  input: {job, start, seconds, steps: [{at, ...}]}. The Job is created in second 0. A step happens in the middle of its second:
    {pod, status}   the pod is bound, if it has no node, and gets this status
    {pod, delete}   the pod is deleted with its grace period
    {pod, remove}   the pod is deleted at once; containers that still run are killed
    {suspend}       the Job's field is set
  A pod is called INDEX.N, or N without indexes, where N counts the pods of that index from 0.
  expected: {SECOND: {pods, status}}, the active pods and the Job's status at the end of each second that changes them`,
	Case: func(seed int64, i int, st *Stats) (out obj) {
		// The controller waits a second for further events. A millisecond does that too, and keeps each reaction in its second.
		jobcontroller.SyncJobBatchPeriod = time.Millisecond
		utilruntime.ErrorHandlers = []utilruntime.ErrorHandler{func(_ context.Context, err error, msg string, _ ...any) {
			panic(fmt.Sprint("the Job controller failed: ", msg, err))
		}}
		// Inside synctest, the clock is fake, and moves only when all goroutines wait.
		synctest.Test(new(testing.T), func(*testing.T) { out = playJob(newJobStory(newRng("jobs", seed, i), st)) })
		return out
	},
}

// playJob acts and looks only between whole seconds, because the controller's timers end on them.
func playJob(story *jobStory) obj {
	start := time.Now()
	api, stop := startJobController()
	defer stop()
	states, last := obj{}, obj{}
	second := 0
	for finished := false; second < jobStorySeconds && !finished; second++ {
		time.Sleep(500 * time.Millisecond)
		if second == 0 {
			api.createJob(decode[batch.Job](story.job))
		} else {
			story.act(api, second)
		}
		time.Sleep(400 * time.Millisecond)
		if state := api.state(); !reflect.DeepEqual(state, last) {
			states[strconv.Itoa(second)], last = state, state
		}
		finished = jobutil.IsJobFinished(api.job)
		time.Sleep(100 * time.Millisecond)
	}
	for _, c := range api.job.Status.Conditions {
		story.stats.Add("condition " + string(c.Type) + " " + c.Reason)
	}
	story.stats.AddN("pods", len(api.created))
	input := obj{"job": story.job, "start": start.UTC().Format(time.RFC3339), "seconds": second, "steps": story.steps}
	return obj{"input": input, "expected": states}
}

var (
	jobResource = batch.SchemeGroupVersion.WithResource("jobs")
	podResource = v1.SchemeGroupVersion.WithResource("pods")
)

// jobAPI is an API server for one Job and its pods, with graceful deletion and finalizers.
type jobAPI struct {
	tracker ktesting.ObjectTracker

	mu      sync.Mutex // for the controller's requests; the story acts while the controller waits
	version int
	job     *batch.Job
	pods    map[string]*v1.Pod
	created []string // the index of each pod so far
}

func startJobController() (api *jobAPI, stop func()) {
	ctx, cancel := context.WithCancel(klog.NewContext(context.Background(), logr.New(errorSink{})))
	client := fake.NewSimpleClientset()
	api = &jobAPI{tracker: client.Tracker(), pods: map[string]*v1.Pod{}}
	client.PrependReactor("*", "*", api.serve)
	factory := informers.NewSharedInformerFactory(client, 0)
	jobs, err := jobcontroller.NewController(ctx, client, factory.Core().V1().Pods(), factory.Batch().V1().Jobs(), nil, nil)
	utilruntime.Must(err)
	factory.Start(ctx.Done())
	var running sync.WaitGroup
	running.Go(func() { jobs.Run(ctx, 1) })
	return api, func() {
		cancel()
		running.Wait()
		factory.Shutdown()
	}
}

func (a *jobAPI) serve(action ktesting.Action) (bool, runtime.Object, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	switch action.GetVerb() + " " + action.GetResource().Resource {
	case "create pods":
		return true, a.createPod(action.(ktesting.CreateAction).GetObject().(*v1.Pod)), nil
	case "patch pods":
		request := action.(ktesting.PatchAction)
		if a.pods[request.GetName()] == nil {
			return true, nil, apierrors.NewNotFound(podResource.GroupResource(), request.GetName())
		}
		text, err := strategicpatch.StrategicMergePatch(compact(a.pods[request.GetName()]), request.GetPatch(), v1.Pod{})
		utilruntime.Must(err)
		pod := new(v1.Pod)
		utilruntime.Must(json.Unmarshal(text, pod))
		return true, a.storePod(pod), nil
	case "delete pods":
		a.deletePod(action.(ktesting.DeleteAction).GetName(), false)
		return true, nil, nil
	case "update jobs":
		return true, a.storeJob(action.(ktesting.UpdateAction).GetObject().(*batch.Job)), nil
	case "create events", "patch events":
		return true, &v1.Event{}, nil
	}
	return false, nil, nil
}

func (a *jobAPI) nextVersion() string {
	a.version++
	return strconv.Itoa(a.version)
}

func (a *jobAPI) createJob(job *batch.Job) {
	batchdefaults.SetObjectDefaults_Job(job)
	job.UID, job.ResourceVersion = "job", a.nextVersion()
	job.Spec.Template.Labels = map[string]string{batch.ControllerUidLabel: "job"}
	job.Spec.Selector = &metav1.LabelSelector{MatchLabels: job.Spec.Template.Labels}
	a.job = job
	utilruntime.Must(a.tracker.Create(jobResource, job, job.Namespace))
}

// storeJob goes through JSON, which cuts times to seconds.
func (a *jobAPI) storeJob(job *batch.Job) *batch.Job {
	if job.ResourceVersion != a.job.ResourceVersion {
		panic("the Job was written from an old version")
	}
	job = decode[batch.Job](asTree(job).(obj))
	job.ResourceVersion = a.nextVersion()
	a.job = job
	utilruntime.Must(a.tracker.Update(jobResource, job, job.Namespace))
	return job.DeepCopy()
}

func (a *jobAPI) suspend(on bool) {
	synctest.Wait() // the controller reacts at once, and must know all earlier steps by then
	job := a.job.DeepCopy()
	job.Spec.Suspend = &on
	job.Generation++
	a.storeJob(job)
}

func (a *jobAPI) createPod(pod *v1.Pod) *v1.Pod {
	pod = pod.DeepCopy()
	index := pod.Annotations[batch.JobCompletionIndexAnnotation]
	earlier := 0
	for _, each := range a.created {
		if each == index {
			earlier++
		}
	}
	a.created = append(a.created, index)
	pod.Name = strconv.Itoa(earlier)
	if index != "" {
		pod.Name = index + "." + pod.Name
	}
	pod.Namespace, pod.UID, pod.ResourceVersion = a.job.Namespace, types.UID(pod.Name), a.nextVersion()
	pod.CreationTimestamp, pod.Status.Phase = wholeSecond(), v1.PodPending
	a.pods[pod.Name] = pod
	utilruntime.Must(a.tracker.Create(podResource, pod, pod.Namespace))
	return pod.DeepCopy()
}

func (a *jobAPI) storePod(pod *v1.Pod) *v1.Pod {
	pod.ResourceVersion = a.nextVersion()
	a.pods[pod.Name] = pod
	utilruntime.Must(a.tracker.Update(podResource, pod, pod.Namespace))
	if isRemoved(pod) && len(pod.Finalizers) == 0 {
		delete(a.pods, pod.Name)
		utilruntime.Must(a.tracker.Delete(podResource, pod.Namespace, pod.Name))
	}
	return pod.DeepCopy()
}

// deletePod also fails a pod without a node, which the pod garbage collector does within 20 seconds.
func (a *jobAPI) deletePod(name string, atOnce bool) {
	pod := a.pods[name].DeepCopy()
	grace := *pod.Spec.TerminationGracePeriodSeconds
	if pod.Spec.NodeName == "" {
		pod.Status.Phase = v1.PodFailed
	}
	if atOnce || hasEnded(pod) {
		grace = 0
	}
	pod.DeletionTimestamp, pod.DeletionGracePeriodSeconds = &metav1.Time{Time: wholeSecond().Add(time.Duration(grace) * time.Second)}, &grace
	a.storePod(pod)
}

func (a *jobAPI) state() obj {
	pods := obj{}
	for name, pod := range a.pods {
		if controller.IsPodActive(pod) {
			pods[name] = pod.Annotations[batch.JobIndexFailureCountAnnotation] + "/" + pod.Annotations[batch.JobIndexIgnoredFailureCountAnnotation]
		}
	}
	s := a.job.Status
	conditions := []string{}
	for _, c := range s.Conditions {
		conditions = append(conditions, fmt.Sprintf("%s %s %s", c.Type, c.Status, c.Reason))
	}
	slices.Sort(conditions)
	started := ""
	if s.StartTime != nil {
		started = s.StartTime.UTC().Format(time.RFC3339)
	}
	return obj{"pods": pods, "status": obj{
		"active": s.Active, "ready": ptr.Deref(s.Ready, 0), "terminating": ptr.Deref(s.Terminating, 0), "succeeded": s.Succeeded, "failed": s.Failed,
		"completedIndexes": s.CompletedIndexes, "failedIndexes": ptr.Deref(s.FailedIndexes, ""), "startTime": started, "conditions": conditions,
	}}
}

func wholeSecond() metav1.Time { return metav1.NewTime(time.Now().Truncate(time.Second)) }

func hasEnded(pod *v1.Pod) bool {
	return pod.Status.Phase == v1.PodSucceeded || pod.Status.Phase == v1.PodFailed
}

// isRemoved is true of a pod that only a finalizer keeps.
func isRemoved(pod *v1.Pod) bool { return ptr.Deref(pod.DeletionGracePeriodSeconds, 1) == 0 }
