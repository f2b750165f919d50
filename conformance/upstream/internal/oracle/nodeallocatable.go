package oracle

import (
	"fmt"
	"strings"

	v1 "k8s.io/api/core/v1"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	fwk "k8s.io/kube-scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/framework"
)

var nodeAllocatableSuite = Suite{
	Name: "nodeallocatable",
	Describe: `  As timeline, recorded with the feature gate DRANodeAllocatableResources, with claims, slices and classes, and with these additions
  case.expected.steps[i].first: the step's first cycle: {pod, filter: {node: status of the first plugin that rejects it}, scores: {node: {plugin: score}}}
    scores has the two plugins for resources, on the nodes that fit, and only if several do
  case.expected.steps[i].extra[namespace/name]: status.extraNodeAllocatableResources of every pod that has it
  Victims linger. Each step that removes or shrinks a bound pod also updates a DeviceClass, since upstream would not retry its pods otherwise`,
	Header: func() obj {
		if err := utilfeature.DefaultMutableFeatureGate.Set("DRANodeAllocatableResources=true"); err != nil {
			panic(err)
		}
		return obj{"profile": profileInfo(), "featureGates": gates()}
	},
	Case:    nodeAllocatableCase,
	Workers: 6,
}

// nodeAllocatableCase draws scripts until one has the same outcome twice.
func nodeAllocatableCase(seed int64, i int, st *Stats) obj {
	for try := range 200 {
		steps := drawNodeAllocatable(newRng(fmt.Sprintf("nodeallocatable/%d", try), seed, i))
		seen := &Stats{}
		out, err := runScript(steps, seen, false, &sizeWitness{st: seen})
		if err != nil {
			st.Add("left out: " + err.Error())
			continue
		}
		again, err := runScript(steps, &Stats{}, false, &sizeWitness{st: &Stats{}})
		if err != nil || string(compact(again)) != string(compact(out)) {
			st.Add("left out: two runs differ")
			continue
		}
		for k, n := range seen.counts {
			st.AddN(k, n)
		}
		return obj{"input": obj{"steps": steps}, "expected": out}
	}
	panic("no script with node resources has one outcome")
}

// sizeWitness records what depends on the size of a pod with claims.
type sizeWitness struct {
	st    *Stats
	first obj
}

func (w *sizeWitness) searched(l *live, p *v1.Pod) {
	if w.first != nil {
		return
	}
	nodes, err := l.fw.SnapshotSharedLister().NodeInfos().List()
	state := framework.NewCycleState()
	if _, s, _ := l.fw.RunPreFilterPlugins(l.ctx, state, p); err != nil || !s.IsSuccess() {
		w.first = obj{}
		return
	}
	filter := obj{}
	var fit []fwk.NodeInfo
	for _, node := range nodes {
		s := l.fw.RunFilterPluginsWithNominatedPods(l.ctx, state, p, node)
		if s.IsSuccess() {
			fit = append(fit, node)
			continue
		}
		filter[node.Node().Name] = statusTree(s)
		w.st.Add(fmt.Sprintf("%s: %s %.32s", s.Plugin(), strings.TrimPrefix(s.Code().String(), "UnschedulableAnd"), s.Message()))
	}
	w.first = obj{"pod": p.Namespace + "/" + p.Name, "filter": filter, "scores": resourceScores(l, state, p, fit)}
}

func resourceScores(l *live, state fwk.CycleState, p *v1.Pod, fit []fwk.NodeInfo) obj {
	out := obj{}
	if len(fit) < 2 || !l.fw.RunPreScorePlugins(l.ctx, state, p, fit).IsSuccess() {
		return out
	}
	scores, _ := l.fw.RunScorePlugins(l.ctx, state, p, fit)
	for _, node := range scores {
		for _, one := range node.Scores {
			if strings.HasPrefix(one.Name, "NodeResources") {
				child(out, node.Name)[one.Name] = one.Score
			}
		}
	}
	return out
}

func (w *sizeWitness) stepEnded(l *live, result obj) {
	if len(w.first) > 0 {
		result["first"] = w.first
	}
	w.first = nil
	extra := obj{}
	for _, p := range l.pods() {
		if entries := p.Status.ExtraNodeAllocatableResources; len(entries) > 0 {
			extra[p.Namespace+"/"+p.Name] = asTree(entries)
			w.st.Add(fmt.Sprintf("a status with %d entries", len(entries)))
		}
	}
	result["extra"] = extra
}
