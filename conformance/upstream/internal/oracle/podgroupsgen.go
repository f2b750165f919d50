package oracle

import "fmt"

// fixed is the priority of pods that no pod may evict.
const fixed = 1000

// groupScript draws a script with pod groups. Its first step makes the nodes and the running pods.
type groupScript struct {
	script
	nodes   []string
	free    map[string]int // milli-CPUs, as far as the first step takes them
	fillers []string
	// inVain says that preemption has possible victims, but must evict none.
	inVain bool
}

// gang is a PodGroup or a CompositePodGroup of a script. A minimum of 0 is the policy basic.
type gang struct {
	name, parent, key string
	minimum, priority int
	composite         bool
	all, never        bool
	runs              bool // it has had its minimum
	members           int  // made so far
}

func (s *groupScript) next() { s.step(longestBackoff) }

// addNode adds a node. Sizes vary finely, so that scores seldom tie. Racks 0 and 1 are one zone.
func (s *groupScript) addNode(rack, milli int) {
	name := fmt.Sprintf("n%d", len(s.nodes))
	// The label "all" is a topology key that restricts nothing.
	traits := []trait{allocatable("memory", fmt.Sprintf("%dGi", s.r.between(8, 40))), label(zoneKey, fmt.Sprint("z", rack/2)), label("all", "nodes")}
	if s.r.chance(0.93) {
		traits = append(traits, label(rackKey, fmt.Sprint("r", rack)))
	}
	s.node(name, milli, traits...)
	if s.free == nil {
		s.free = map[string]int{}
	}
	s.nodes, s.free[name] = append(s.nodes, name), milli
}

func (s *groupScript) racks(nodes int) {
	racks := s.r.between(2, min(4, nodes))
	for i := range nodes {
		s.addNode(i%racks, 100*s.r.between(20, 50))
	}
}

// workload adds a pod with a start time of its own, whose grace period outlasts the script.
func (s *groupScript) workload(name string, priority, milli int, traits ...trait) {
	slow := func(p obj) { p["spec"].(obj)["terminationGracePeriodSeconds"] = 600 }
	s.pod(name, priority, milli, append(traits, slow, started(s.r.Intn(1000)*100+s.made))...)
}

// somewhere puts a pod on a node with room for it, or returns nil.
func (s *groupScript) somewhere(milli int, among ...string) trait {
	for _, node := range sample(s.r, among, len(among)) {
		if s.free[node] >= milli {
			s.free[node] -= milli
			return on(node)
		}
	}
	return nil
}

func (s *groupScript) filler(priority, milli int, among ...string) bool {
	where := s.somewhere(milli, among...)
	if where != nil {
		name := fmt.Sprint("filler-", len(s.fillers))
		s.fillers = append(s.fillers, name)
		s.workload(name, priority, milli, where, label("app", pick(s.r, "web", "db", "cache")), request("memory", fmt.Sprint(s.r.between(1, 12)*128, "Mi")))
	}
	return where != nil
}

// busy makes a cluster with some pods that stay.
func (s *groupScript) busy() {
	s.racks(s.r.between(3, 6))
	for range s.r.between(1, len(s.nodes)+1) {
		s.filler(fixed, 100*s.r.between(3, 20), s.nodes...)
	}
}

// fillUp leaves little room on most nodes, with pods of which most may be evicted.
func (s *groupScript) fillUp() {
	for _, node := range s.nodes {
		for left := pick(s.r, 0, 0, 0, 1500); s.free[node] > left && s.filler(pick(s.r, 0, 0, 10, 10, 20, fixed), 100*s.r.between(7, 18), node); {
		}
	}
}

func (s *groupScript) budget(app string) {
	allowed := pick(s.r, 0, 0, 1, 2)
	s.change(obj{"create": obj{"apiVersion": "policy/v1", "kind": "PodDisruptionBudget",
		"metadata": obj{"name": app, "namespace": "default", "uid": "uid-budget-" + app},
		"spec":     obj{"minAvailable": 1, "selector": obj{"matchLabels": obj{"app": app}}},
		"status":   obj{"disruptionsAllowed": allowed, "currentHealthy": allowed + 1, "desiredHealthy": 1, "expectedPods": allowed + 1}}})
}

// size draws a request of which about so many fit the free room: sometimes one more, sometimes one fewer.
func (s *groupScript) size(pods int) int {
	want := max(1, pods+pick(s.r, -1, 0, 0, 1, 2))
	for milli := 4000; ; milli -= 100 {
		fit := 0
		for _, free := range s.free {
			fit += free / milli
		}
		if fit >= want || milli == 300 {
			return milli
		}
	}
}

func (s *groupScript) group(g *gang, traits ...trait) *gang {
	kind, count := "PodGroup", "minCount"
	if g.composite {
		kind, count = "CompositePodGroup", "minGroupCount"
	}
	spec := obj{"priority": g.priority, "preemptionPolicy": "PreemptLowerPriority", "disruptionMode": obj{"single": obj{}},
		"schedulingPolicy": obj{"basic": obj{}}, "workloadRef": obj{"workloadName": "work", "templateName": g.name}}
	o := obj{"apiVersion": "scheduling.k8s.io/v1beta1", "kind": kind, "spec": spec,
		"metadata": obj{"name": g.name, "namespace": "default", "uid": "uid-group-" + g.name}}
	if g.minimum > 0 {
		spec["schedulingPolicy"] = obj{"gang": obj{count: g.minimum}}
	}
	if g.parent != "" {
		spec["parentCompositePodGroupName"] = g.parent
	}
	if g.key != "" {
		spec["schedulingConstraints"] = obj{"topology": list{obj{"key": g.key}}}
	}
	if g.all {
		spec["disruptionMode"] = obj{"all": obj{}}
	}
	if g.never {
		neverPreempts(o)
	}
	if g.runs {
		o["status"] = obj{"conditions": list{obj{"type": kind + "InitiallyScheduled", "status": "True", "reason": "Scheduled", "message": "",
			"lastTransitionTime": stamp(0)}}}
	}
	for _, t := range traits {
		t(o)
	}
	s.change(obj{"create": o})
	return g
}

// below returns a child that agrees with its parent.
func (g *gang) below(name string, minimum int) *gang {
	return &gang{name: g.name + name, parent: g.name, minimum: minimum, priority: g.priority, never: g.never, all: g.all, runs: g.runs}
}

// join adds members. Their names are in the order of their arrival.
func (s *groupScript) join(g *gang, count, milli int, traits ...trait) {
	for range count {
		own := []trait{label("app", g.name), request("memory", "512Mi"), func(p obj) { p["spec"].(obj)["schedulingGroup"] = obj{"podGroupName": g.name} }}
		if g.never {
			own = append(own, neverPreempts)
		}
		s.workload(fmt.Sprintf("%s-%d", g.name, g.members), g.priority, milli, append(own, traits...)...)
		g.members++
	}
}

// run adds members that are bound, as far as there is room.
func (s *groupScript) run(g *gang, count, milli int, among ...string) {
	for range count {
		if where := s.somewhere(milli, among...); where != nil {
			s.join(g, 1, milli, where)
		}
	}
}

// tree adds a composite group with two or three children, of which one may be composite too, and returns its leaves.
func (s *groupScript) tree(root *gang, keys bool) []*gang {
	children := pick(s.r, 2, 2, 3)
	root.composite, root.minimum = true, pick(s.r, children, children, children-1, 0)
	if keys {
		root.key = pick(s.r, zoneKey, zoneKey, "")
	}
	s.group(root)
	var leaves []*gang
	for i := range children {
		child := root.below(string(rune('a'+i)), s.r.between(min(1, root.minimum), 2))
		child.all = root.all || s.r.chance(0.4)
		if keys && s.r.chance(0.7) {
			child.key = rackKey
		}
		if child.composite = i == 0 && children == 2 && s.r.chance(0.4); child.composite {
			s.group(child)
			leaves = append(leaves, s.group(child.below("x", 1)), s.group(child.below("y", s.r.between(1, 2))))
		} else {
			leaves = append(leaves, s.group(child))
		}
	}
	return leaves
}

// joinAll gives each leaf its minimum, and some of them one member more.
func (s *groupScript) joinAll(leaves []*gang, milli func() int) {
	for _, leaf := range leaves {
		s.join(leaf, max(1, leaf.minimum)+pick(s.r, 0, 0, 1), milli())
	}
}

// relief adds a step that brings room: a node comes, or a pod goes.
func (s *groupScript) relief() {
	s.next()
	if len(s.fillers) > 0 && s.r.chance(0.5) {
		s.remove(s.fillers[0])
		s.fillers = s.fillers[1:]
	} else {
		s.addNode(s.r.Intn(3), 100*s.r.between(20, 60))
	}
}

// aftermath lets the victims go, at once or one ahead. Before that, a pod may ask for the room that is held.
func (s *groupScript) aftermath() {
	if s.r.chance(0.3) {
		s.next()
		s.workload("intruder", 50, 100*s.r.between(3, 12), neverPreempts)
	}
	if s.r.chance(0.3) {
		s.next()
		s.finish(1)
	}
	s.next()
	s.finish(0)
}
