package oracle

import (
	"slices"
	"sort"

	v1 "k8s.io/api/core/v1"
	"k8s.io/klog/v2"
	fwk "k8s.io/kube-scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/framework"
)

// A script whose exhaustive search goes beyond these limits is drawn again.
const (
	mostAssignments = 400
	mostSearchSteps = 3000
)

// exhaustive tries every node, and no node, for each pending member. Upstream's filters judge each step.
type exhaustive struct {
	l        *live
	snapshot fwk.MutableSnapshotSharedLister
	root     *framework.PodGroupInfo
	nodes    []fwk.NodeInfo
	pods     []*v1.Pod
	chosen   []string            // the nodes of the first pods; "" for none
	running  map[string][]string // the nodes of the running members, by leaf
	found    list
	steps    int
}

// allAssignments returns every way to place at least one pending member of a tree, or nil if there is none. The snapshot must be open
// for mutations.
func allAssignments(l *live, root *framework.PodGroupInfo) (obj, error) {
	e := &exhaustive{l: l, snapshot: l.fw.MutableSnapshotSharedLister(), root: root, running: map[string][]string{}}
	nodes, err := e.snapshot.NodeInfos().List()
	must(err)
	e.nodes = slices.Clone(nodes)
	sort.Slice(e.nodes, func(i, j int) bool { return e.nodes[i].Node().Name < e.nodes[j].Node().Name })
	for _, n := range e.nodes {
		for _, p := range n.GetPods() {
			e.running[leafOf(p.GetPod())] = append(e.running[leafOf(p.GetPod())], n.Node().Name)
		}
	}
	// A member with an affinity comes after those that it may need.
	e.pods = slices.Clone(root.GetAllUnscheduledPods())
	follows := func(p *v1.Pod) bool { return p.Spec.Affinity != nil && p.Spec.Affinity.PodAffinity != nil }
	sort.Slice(e.pods, func(i, j int) bool {
		a, b := e.pods[i], e.pods[j]
		return follows(b) && !follows(a) || follows(a) == follows(b) && a.Name < b.Name
	})
	e.search()
	if e.steps > mostSearchSteps || len(e.found) > mostAssignments {
		return nil, scriptError("too many assignments to try")
	}
	if len(e.found) == 0 {
		return nil, nil
	}
	names := list{}
	for _, p := range e.pods {
		names = append(names, p.Namespace+"/"+p.Name)
	}
	return obj{"pods": names, "assignments": e.found}, nil
}

func leafOf(p *v1.Pod) string {
	if p.Spec.SchedulingGroup == nil {
		return ""
	}
	return *p.Spec.SchedulingGroup.PodGroupName
}

func (e *exhaustive) search() {
	if tree := e.judge(e.root); !tree.reachable || tree.broken || e.steps > mostSearchSteps {
		return
	} else if len(e.chosen) == len(e.pods) {
		if tree.grows {
			e.found = append(e.found, strs(e.chosen...))
		}
		return
	}
	e.steps++
	next := func(node string) {
		e.chosen = append(e.chosen, node)
		e.search()
		e.chosen = e.chosen[:len(e.chosen)-1]
	}
	p, state := e.pods[len(e.chosen)], framework.NewCycleState()
	var fit []string
	if only, s, _ := e.l.fw.RunPreFilterPlugins(e.l.ctx, state, p); s.IsSuccess() {
		for _, n := range e.nodes {
			name := n.Node().Name
			now, err := e.snapshot.NodeInfos().Get(name)
			must(err)
			if (only.AllNodes() || only.NodeNames.Has(name)) && e.l.fw.RunFilterPluginsWithNominatedPods(e.l.ctx, state, p, now).IsSuccess() {
				fit = append(fit, name)
			}
		}
	}
	for _, node := range fit {
		placed := p.DeepCopy()
		placed.Spec.NodeName = node
		info, err := framework.NewPodInfo(placed)
		must(err)
		must(e.snapshot.AddPod(info, node))
		next(node)
		must(e.snapshot.RemovePod(klog.FromContext(e.l.ctx), placed, node))
	}
	next("")
}

// subtree is the state of a group under the choices so far.
type subtree struct {
	nodes     []string // of running and chosen members
	grows     bool     // a pending member has a node
	reachable bool     // the minimum is met if all members that are not decided yet get a node
	broken    bool     // this group or one below grows outside its domain, or without its minimum
}

func (e *exhaustive) judge(g *framework.PodGroupInfo) subtree {
	var t subtree
	count, key := 0, ""
	if leaf := g.GetPodGroup(); leaf != nil {
		t.nodes = slices.Clone(e.running[leaf.Name])
		for i, p := range e.pods {
			if leafOf(p) == leaf.Name && i >= len(e.chosen) {
				count++
			} else if leafOf(p) == leaf.Name && e.chosen[i] != "" {
				t.nodes, t.grows = append(t.nodes, e.chosen[i]), true
			}
		}
		count += len(t.nodes)
		if c := leaf.Spec.SchedulingConstraints; c != nil {
			key = c.Topology[0].Key
		}
	} else if c := g.GetCompositePodGroup().Spec.SchedulingConstraints; c != nil {
		key = c.Topology[0].Key
	}
	for _, child := range g.Children() {
		c := e.judge(child)
		t.nodes, t.grows, t.broken = append(t.nodes, c.nodes...), t.grows || c.grows, t.broken || c.broken
		if c.reachable {
			count++
		}
	}
	t.reachable = count >= g.GetMinCount()
	t.broken = t.broken || t.grows && (!t.reachable || key != "" && !e.inOneDomain(t.nodes, key))
	return t
}

func (e *exhaustive) inOneDomain(nodes []string, key string) bool {
	domains := map[string]bool{}
	for _, n := range e.nodes {
		if slices.Contains(nodes, n.Node().Name) {
			domains[n.Node().Labels[key]] = true
		}
	}
	return len(domains) == 1 && !domains[""]
}
