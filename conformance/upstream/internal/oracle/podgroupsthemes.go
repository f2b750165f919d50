package oracle

import "fmt"

type groupTheme struct {
	name string
	draw func(*groupScript)
}

// Pods that wait for room across steps differ in priority. Among equals, upstream's order depends on its retries in vain.
var placementThemes = []groupTheme{
	{"gang", func(s *groupScript) {
		n := s.r.between(2, 6)
		s.busy()
		s.next()
		s.join(s.group(&gang{name: "g", minimum: n}), n, s.size(n))
		s.relief()
	}},
	{"elastic members", func(s *groupScript) {
		n := s.r.between(3, 6)
		s.busy()
		s.next()
		s.join(s.group(&gang{name: "g", minimum: s.r.between(1, n-1)}), n, s.size(n-2))
		s.relief()
	}},
	{"basic", func(s *groupScript) {
		n := s.r.between(2, 5)
		s.busy()
		s.next()
		g, milli := s.group(&gang{name: "g", key: pick(s.r, "", "", rackKey)}), s.size(n)
		s.join(g, 1, milli)
		s.workload("single", 0, milli)
		s.join(g, n-1, milli)
	}},
	{"rivals of one priority", func(s *groupScript) {
		n := s.r.between(2, 4)
		s.busy()
		s.next()
		milli := s.size(n + 1)
		rivals := []*gang{s.group(&gang{name: "g", minimum: n}), s.group(&gang{name: "h", minimum: s.r.between(2, n)})}
		for i := range n {
			for _, g := range sample(s.r, rivals, 2) {
				s.join(g, 1, milli)
			}
			if s.r.chance(0.3) {
				s.workload(fmt.Sprint("single-", i), 0, milli)
			}
		}
	}},
	{"priorities", func(s *groupScript) {
		s.busy()
		s.next()
		milli := s.size(4)
		for i, priority := range sample(s.r, []int{10, 20, 30}, 3) {
			if n := s.r.between(1, 4); n == 1 {
				s.workload(fmt.Sprint("single-", i), priority, milli, neverPreempts)
			} else {
				s.join(s.group(&gang{name: fmt.Sprint("g", i), minimum: n, priority: priority, never: true}), n, milli)
			}
		}
		s.relief()
		s.relief()
	}},
	{"quorum", func(s *groupScript) {
		n := s.r.between(3, 5)
		s.busy()
		s.next()
		g, milli := &gang{name: "g", minimum: n}, s.size(n)
		switch s.r.Intn(4) {
		case 0:
			s.join(g, n, milli)
			s.next()
			s.group(g)
		case 1:
			s.join(s.group(g), n-1, milli)
			s.next()
			s.join(g, s.r.between(1, 2), milli)
		case 2:
			s.join(s.group(g), n-s.r.Intn(2), s.size(n-1))
			s.next()
			s.merge("PodGroup", "g", obj{"spec": obj{"schedulingPolicy": obj{"gang": obj{"minCount": n - s.r.between(1, 2)}}}})
		default:
			s.join(s.group(g), n-1, milli)
			s.join(g, 1, milli, gatedBy("later"))
			s.next()
			s.merge("Pod", fmt.Sprint("g-", n-1), obj{"spec": obj{"schedulingGates": nil}})
		}
	}},
	{"bound members", func(s *groupScript) {
		n, bound := s.r.between(2, 5), s.r.between(1, 2)
		s.busy()
		g := s.group(&gang{name: "g", minimum: n, key: pick(s.r, "", "", rackKey, zoneKey)})
		s.run(g, bound, 100*s.r.between(3, 9), pick(s.r, s.nodes...))
		s.next()
		s.join(g, max(1, n-bound+s.r.Intn(2)), s.size(n+1))
		s.relief()
	}},
	{"unequal members", func(s *groupScript) {
		n := s.r.between(2, 4)
		s.racks(s.r.between(2, 4))
		s.next()
		g, milli := s.group(&gang{name: "g", minimum: n - s.r.Intn(2)*s.r.Intn(2)}), s.size(n)
		for range n {
			if s.r.chance(0.2) {
				s.join(g, 1, milli/2, pinned(pick(s.r, s.nodes...)))
			} else {
				s.join(g, 1, milli*s.r.between(5, 14)/10)
			}
		}
		s.relief()
	}},
	{"topology", func(s *groupScript) {
		s.busy()
		for _, name := range []string{"g", "h"} {
			n := s.r.between(2, 4)
			s.next()
			g := s.group(&gang{name: name, minimum: n - s.r.Intn(2), key: pick(s.r, rackKey, rackKey, zoneKey), priority: -s.made, never: true})
			s.join(g, n, s.size(n*s.r.between(2, 4)))
		}
		s.relief()
	}},
	{"affinity", func(s *groupScript) {
		n := s.r.between(2, 4)
		s.busy()
		s.next()
		g, milli := s.group(&gang{name: "g", minimum: n}), s.size(2*n)
		key := pick(s.r, hostnameKey, rackKey, zoneKey)
		switch s.r.Intn(4) {
		case 0:
			s.join(g, n, milli, awayFrom("g", key))
		case 1:
			s.join(g, n, milli, near("g", key))
		case 2:
			s.join(g, n, milli, pick(s.r, near, awayFrom)("web", key))
		default:
			leader := s.r.Intn(n)
			s.join(g, leader, milli, near("leader", key))
			s.join(g, 1, milli, label("app", "leader"))
			s.join(g, n-leader-1, milli, near("leader", key))
		}
		s.relief()
	}},
	{"spread", func(s *groupScript) {
		n := s.r.between(3, 5)
		s.busy()
		s.next()
		g := s.group(&gang{name: "g", minimum: n - s.r.Intn(2), key: pick(s.r, "", "", zoneKey)})
		s.join(g, n, s.size(n+2), spreadOver("g", pick(s.r, hostnameKey, rackKey), obj{"whenUnsatisfiable": pick(s.r, "DoNotSchedule", "DoNotSchedule", "ScheduleAnyway")}))
		s.relief()
	}},
	{"composite", func(s *groupScript) {
		s.busy()
		s.next()
		milli := s.size(4)
		s.joinAll(s.tree(&gang{name: "t"}, false), func() int { return milli * pick(s.r, 10, 10, 10, 7) / 10 })
		s.relief()
	}},
	{"composite with topology", func(s *groupScript) {
		s.busy()
		leaves := s.tree(&gang{name: "t"}, true)
		s.run(leaves[0], s.r.Intn(2)*s.r.Intn(2), 500, s.nodes...)
		s.next()
		milli := s.size(s.r.between(6, 12))
		s.joinAll(leaves, func() int { return milli })
		s.relief()
	}},
	{"invalid and incomplete trees", func(s *groupScript) {
		s.busy()
		s.next()
		root := &gang{name: "t", composite: true, minimum: 2, all: true}
		a, b, milli := root.below("a", 1), root.below("b", 2), s.size(6)
		fault, late := s.r.Intn(8), root
		var spoil []trait
		switch fault {
		case 0:
			a.minimum = 0
		case 1:
			a.all = false
		case 2:
			a.priority = 10
		case 3:
			a.never = true
		case 4:
			spoil = append(spoil, func(g obj) { sub(g, "spec", "workloadRef")["workloadName"] = "other" })
		case 5:
			late = a
		}
		if fault < 6 {
			s.group(root)
		}
		if fault != 5 {
			s.group(a, spoil...)
		}
		s.join(s.group(b), 2, milli)
		s.join(a, 2, milli)
		if fault >= 5 {
			s.next()
			s.group(late)
		}
	}},
}

// preemptor adds a gang of the highest priority that pods may have without being fixed.
func (s *groupScript) preemptor(g *gang, members int, traits ...trait) {
	g.name, g.priority = "g", 100
	s.next()
	s.join(s.group(g), members, 100*s.r.between(8, 24), traits...)
	s.aftermath()
}

func (s *groupScript) full() {
	s.racks(s.r.between(3, 5))
	s.fillUp()
}

// fullOfGroups makes a cluster whose victims are groups of either disruption mode, trees, and single pods.
func (s *groupScript) fullOfGroups() {
	s.racks(s.r.between(3, 5))
	if s.r.chance(0.5) {
		for _, leaf := range s.tree(&gang{name: "t", priority: pick(s.r, 0, 10), all: s.r.chance(0.6), runs: true}, false) {
			s.run(leaf, s.r.between(1, 2), 100*s.r.between(5, 10), s.nodes...)
		}
	}
	for i := range s.r.between(2, 3) {
		n := s.r.between(1, 4)
		g := s.group(&gang{name: fmt.Sprint("v", i), minimum: s.r.between(0, n), priority: pick(s.r, 0, 10, 10), all: s.r.chance(0.7), runs: true})
		s.run(g, n, 100*s.r.between(6, 14), s.nodes...)
		if s.r.chance(0.2) {
			s.budget(g.name)
		}
	}
	s.fillUp()
}

var groupPreemptionThemes = []groupTheme{
	{"gang preempts", func(s *groupScript) {
		n := s.r.between(2, 4)
		s.full()
		s.preemptor(&gang{minimum: n}, n)
	}},
	{"elastic or basic group preempts", func(s *groupScript) {
		n := s.r.between(2, 5)
		s.full()
		s.preemptor(&gang{minimum: s.r.Intn(n)}, n)
	}},
	{"budgets", func(s *groupScript) {
		n := s.r.between(2, 4)
		s.full()
		for _, app := range sample(s.r, []string{"web", "db", "cache"}, s.r.between(1, 2)) {
			s.budget(app)
		}
		s.preemptor(&gang{minimum: n}, n)
	}},
	{"gang preempts groups", func(s *groupScript) {
		n := s.r.between(2, 4)
		s.fullOfGroups()
		s.preemptor(&gang{minimum: n}, n)
	}},
	{"pod preempts groups", func(s *groupScript) {
		s.fullOfGroups()
		s.next()
		s.workload("single", 100, 100*s.r.between(8, 30))
		s.aftermath()
	}},
	{"gang with topology preempts", func(s *groupScript) {
		n := s.r.between(2, 3)
		pick(s.r, s.full, s.fullOfGroups)()
		s.preemptor(&gang{minimum: n, key: pick(s.r, rackKey, zoneKey)}, n+s.r.Intn(2))
	}},
	{"composite preempts", func(s *groupScript) {
		s.full()
		s.next()
		milli := 100 * s.r.between(6, 14)
		s.joinAll(s.tree(&gang{name: "t", priority: 100}, s.r.chance(0.4)), func() int { return milli })
		s.aftermath()
	}},
	{"unequal or bound members preempt", func(s *groupScript) {
		n := s.r.between(2, 4)
		s.racks(s.r.between(3, 4))
		g := s.group(&gang{name: "g", minimum: n, priority: 100})
		s.run(g, s.r.Intn(3), 800, s.nodes...)
		s.fillUp()
		s.next()
		for range max(1, n-g.members) {
			s.join(g, 1, 100*s.r.between(6, 32))
		}
		s.aftermath()
	}},
	{"gang with affinity or spread preempts", func(s *groupScript) {
		n := s.r.between(2, 3)
		s.full()
		key := pick(s.r, hostnameKey, rackKey)
		s.preemptor(&gang{minimum: n}, n, pick(s.r, awayFrom("g", key), awayFrom("web", key), near("g", rackKey), spreadOver("g", key)))
	}},
	{"preemption is refused or in vain", func(s *groupScript) {
		n := s.r.between(3, 5)
		s.inVain = true
		s.full()
		s.next()
		g := s.group(&gang{name: "g", minimum: n, priority: pick(s.r, 5, 15, 100), never: s.r.chance(0.3), key: pick(s.r, "", rackKey)})
		s.join(g, n, 100*s.r.between(18, 35))
	}},
}
