package oracle

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	v1 "k8s.io/api/core/v1"
	schedulingapi "k8s.io/api/scheduling/v1beta1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	ktesting "k8s.io/client-go/testing"
	fwk "k8s.io/kube-scheduler/framework"
	"k8s.io/kubernetes/pkg/features"
	"k8s.io/kubernetes/pkg/scheduler"
	"k8s.io/kubernetes/pkg/scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/defaultpreemption"
)

var podGroupsSuite = Suite{
	Name: "podgroups",
	Describe: `  As timeline, recorded with the gates GenericWorkload, TopologyAwareWorkloadScheduling and CompositePodGroup, with these differences
  objects and changes may also be of the kinds PodGroup and CompositePodGroup (scheduling.k8s.io/v1beta1), filled in as by admission
  A failed group is retried by backoff alone, so a step ends when a round of retries changes nothing. Cycles and attempts are not recorded
  case.expected.steps[i].pods[namespace/name]: {node?, terminating?, nominated?}
  case.expected.steps[i].groups[kind/name]: the reason of the group's condition InitiallyScheduled, if it has one
  case.expected.steps[i].greedyMiss: {pods, assignments}, for the step's first search that failed although the group fits. assignments lists
    every way to place it that upstream's filters accept: a node or "" for each of the pods. The search may be the one without all victims
  case.preempts: false for three of five cases, which evict nothing; in the others a pod or group evicts, or tries in vain
  No node and no placement is chosen by lot, and every running member is in a domain of its group. Every script was run twice with the same outcome`,
	Header: func() obj {
		if err := utilfeature.DefaultMutableFeatureGate.Set("GenericWorkload=true,TopologyAwareWorkloadScheduling=true,CompositePodGroup=true"); err != nil {
			panic(err)
		}
		return obj{"profile": profileInfo(), "featureGates": gates()}
	},
	Case:    podGroupsCase,
	Workers: 4,
}

// longestBackoff is above that of a group of twelve pods.
const longestBackoff = 36

func podGroupsCase(seed int64, i int, st *Stats) obj {
	preempts := i%5 >= 3
	theme := placementThemes[(i/5*3+i%5)%len(placementThemes)]
	if preempts {
		theme = groupPreemptionThemes[(i/5*2+i%5-3)%len(groupPreemptionThemes)]
	}
	for try := range 300 {
		s := &groupScript{script: script{r: newRng(fmt.Sprintf("podgroups/%d", try), seed, i)}}
		theme.draw(s)
		s.flush()
		seen := &Stats{}
		played, out, err := playGroups(s.steps, seen)
		if err == nil && (seen.counts["evictions"] > 0) != (preempts && !s.inVain) {
			err = scriptError("evictions are not as the theme wants")
		}
		if err == nil {
			if _, again, e := playGroups(played, &Stats{}); e != nil || !bytes.Equal(compact(out), compact(again)) {
				err = scriptError("two runs differ")
			}
		}
		if err != nil {
			st.Add("left out: " + err.Error())
			continue
		}
		for k, n := range seen.counts {
			st.AddN(k, n)
		}
		st.Add("theme: " + theme.name)
		return obj{"input": obj{"steps": played}, "expected": out, "theme": theme.name, "preempts": preempts}
	}
	panic("no script of this kind has one outcome: " + theme.name)
}

// groupWatch stands between the scheduler and its framework. It notices lots, and checks failed searches.
type groupWatch struct {
	framework.Framework
	l       *live
	st      *Stats
	spoiled error // why the script is of no use
	miss    obj
}

func (w *groupWatch) noteTie(totals []int64, what string) {
	top, n := int64(-1), 0
	for _, total := range totals {
		if total > top {
			top, n = total, 0
		}
		if total == top {
			n++
		}
	}
	if n > 1 {
		w.spoiled = scriptError("a " + what + " is drawn")
	} else if len(totals) > 1 {
		w.st.Add("choices by score of a " + what)
	}
}

func (w *groupWatch) RunScorePlugins(ctx context.Context, state fwk.CycleState, p *v1.Pod, nodes []fwk.NodeInfo) ([]fwk.NodePluginScores, *fwk.Status) {
	scores, status := w.Framework.RunScorePlugins(ctx, state, p, nodes)
	var totals []int64
	for _, s := range scores {
		totals = append(totals, s.TotalScore)
	}
	w.noteTie(totals, "node")
	return scores, status
}

func (w *groupWatch) RunPlacementScorePlugins(ctx context.Context, state fwk.PodGroupCycleState, group fwk.PodGroupInfo,
	assignments []*fwk.PodGroupAssignments, states []fwk.PlacementCycleState) ([]fwk.PlacementPluginScores, *fwk.Status) {
	scores, status := w.Framework.RunPlacementScorePlugins(ctx, state, group, assignments, states)
	var totals []int64
	for _, s := range scores {
		totals = append(totals, s.TotalScore)
	}
	w.noteTie(totals, "placement")
	return scores, status
}

func (w *groupWatch) RunPodGroupPostFilterPlugins(ctx context.Context, state *framework.CycleState, group fwk.PodGroupInfo,
	search fwk.PodGroupSchedulingFunc) (*fwk.PodGroupPostFilterResult, *fwk.Status) {
	w.st.Add("failed group cycles")
	snapshot := w.MutableSnapshotSharedLister()
	must(snapshot.StartMutations())
	w.checkFailure(group)
	must(snapshot.EndMutations())
	return w.Framework.RunPodGroupPostFilterPlugins(ctx, state, group,
		func(ctx context.Context, state fwk.PodGroupCycleState) (*fwk.PodGroupAssignments, *fwk.Status) {
			found, status := search(ctx, state)
			if !status.IsSuccess() {
				w.st.Add("groups that do not fit without all victims")
				w.checkFailure(group)
			}
			return found, status
		})
}

func (w *groupWatch) checkFailure(group fwk.PodGroupInfo) {
	if w.miss != nil || w.spoiled != nil {
		return
	}
	if w.miss, w.spoiled = allAssignments(w.l, group.(*framework.PodGroupInfo)); w.miss != nil {
		w.st.Add("steps with a greedy miss")
	}
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

// playGroups plays a script, and returns it with the changes that a kubelet made.
func playGroups(steps list, st *Stats) (list, obj, error) {
	l := newLive(typedObject(namespacesFor()[0].(obj)))
	defer l.close()
	w := &groupWatch{Framework: l.fw, l: l, st: st}
	l.sched.Profiles["default-scheduler"] = w
	schedule := l.sched.SchedulePod
	l.sched.SchedulePod = func(ctx context.Context, fw framework.Framework, state fwk.CycleState, p *framework.QueuedPodInfo) (scheduler.ScheduleResult, error) {
		res, err := schedule(ctx, fw, state, p)
		var fit *framework.FitError
		if p.Pod.Spec.SchedulingGroup == nil && errors.As(err, &fit) && l.topCandidates(state, p.Pod, fit) > 1 {
			w.spoiled = scriptError("a node to preempt on is drawn")
		}
		return res, err
	}
	played, out := list{}, list{}
	for k, t := range steps {
		step := t.(obj)
		changes := list{}
		for _, c := range step["changes"].(list) {
			changes = append(changes, l.concrete(c.(obj), st)...)
		}
		if len(changes) == 0 {
			continue
		}
		played = append(played, obj{"advance": step["advance"], "changes": changes})
		if err := l.endBackoffs(step["advance"].(int)); err != nil {
			return nil, nil, err
		}
		l.mu.Lock()
		l.evicted = map[string]bool{}
		l.mu.Unlock()
		w.miss = nil
		for _, c := range changes {
			must(l.apply(c.(obj)))
			if k > 0 { // the first step has no pending pod, so its order does not matter
				if err := l.caughtUp(); err != nil {
					return nil, nil, err
				}
			}
			l.clock.Step(time.Millisecond)
		}
		result, err := w.runToRest()
		if err != nil {
			return nil, nil, err
		}
		if w.miss != nil {
			result["greedyMiss"] = w.miss
		}
		st.AddN("evictions", len(result["evicted"].(list)))
		out = append(out, result)
	}
	return played, obj{"steps": out}, nil
}

// runToRest runs cycles, and retries all failed groups until that changes nothing.
func (w *groupWatch) runToRest() (obj, error) {
	l := w.l
	if err := l.settle(); err != nil {
		return nil, err
	}
	before := compact(l.groupOutcome())
	for range 10 {
		for n := 0; len(l.sched.SchedulingQueue.PodsInActiveQ()) > 0; n++ {
			l.cycle()
			if err := errors.Join(l.settle(), w.spoiled); err != nil {
				return nil, err
			}
			if n == 60 {
				return nil, scriptError("it goes on and on")
			}
		}
		outcome := l.groupOutcome()
		now := compact(outcome)
		if bytes.Contains(now, []byte("SchedulerError")) {
			return nil, scriptError("a running member is in no domain")
		}
		if bytes.Equal(now, before) || len(l.sched.SchedulingQueue.PodsInBackoffQ()) == 0 {
			return outcome, nil
		}
		before = now
		if err := l.endBackoffs(longestBackoff); err != nil {
			return nil, err
		}
	}
	return nil, scriptError("it goes on and on")
}

// endBackoffs lets time pass, and waits until the queue has noticed.
func (l *live) endBackoffs(seconds int) error {
	l.clock.Step(time.Duration(seconds) * time.Second)
	for end := time.Now().Add(10 * time.Second); len(l.sched.SchedulingQueue.PodsInBackoffQ()) > 0; time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			return scriptError("a backoff does not end")
		}
	}
	return nil
}

func (l *live) groupOutcome() obj {
	pods, groups := obj{}, obj{}
	for _, p := range l.pods() {
		one := obj{}
		if p.Spec.NodeName != "" {
			one["node"] = p.Spec.NodeName
		}
		if p.DeletionTimestamp != nil {
			one["terminating"] = true
		}
		if p.Status.NominatedNodeName != "" {
			one["nominated"] = p.Status.NominatedNodeName
		}
		pods[p.Namespace+"/"+p.Name] = one
	}
	note := func(key string, conditions []metav1.Condition) {
		for _, c := range conditions {
			groups[key] = c.Reason
		}
	}
	for _, g := range l.podGroups() {
		note("PodGroup/"+g.Name, g.Status.Conditions)
	}
	for _, g := range l.compositePodGroups() {
		note("CompositePodGroup/"+g.Name, g.Status.Conditions)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	return obj{"evicted": strs(sortedKeys(l.evicted)...), "pods": pods, "groups": groups}
}

func (l *live) podGroups() []schedulingapi.PodGroup {
	return listOf(l, "PodGroup", func(x *schedulingapi.PodGroupList) []schedulingapi.PodGroup { return x.Items })
}

func (l *live) compositePodGroups() []schedulingapi.CompositePodGroup {
	return listOf(l, "CompositePodGroup", func(x *schedulingapi.CompositePodGroupList) []schedulingapi.CompositePodGroup { return x.Items })
}

// patchGroup applies a patch with the stock reactor, and adds the new resource version without which informers ignore it.
func (l *live) patchGroup(a ktesting.Action) (bool, runtime.Object, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	_, o, err := ktesting.ObjectReaction(l.api)(a)
	if err != nil {
		return true, nil, err
	}
	return true, o, l.store(a.GetResource(), o)
}

// unsettledGroups names a group whose latest version the scheduler lacks, or whose evictions are under way.
func (l *live) unsettledGroups() string {
	if !utilfeature.DefaultFeatureGate.Enabled(features.GenericWorkload) {
		return ""
	}
	preempts := func(g metav1.Object) bool {
		for _, pl := range l.fw.PreEnqueuePlugins() {
			if d, ok := pl.(*defaultpreemption.DefaultPreemption); ok {
				return d.Executor.IsPodGroupRunningPreemption(g.GetUID())
			}
		}
		return false
	}
	for _, g := range l.podGroups() {
		if got, err := l.sched.Cache.PodGroups().Get(g.Namespace, g.Name); err != nil || got.ResourceVersion != g.ResourceVersion || preempts(&g) {
			return "a pod group"
		}
	}
	for _, g := range l.compositePodGroups() {
		if got, err := l.sched.Cache.CompositePodGroups().Get(g.Namespace, g.Name); err != nil || got.ResourceVersion != g.ResourceVersion || preempts(&g) {
			return "a composite pod group"
		}
	}
	return ""
}
