package oracle

import (
	"fmt"
	"slices"
	"sync"
)

// volumesTimelineCase draws scripts until one has the same outcome in every run. The first run writes the controller's changes into it.
// The others run side by side, because upstream's PreBind looks at its claims only once a second.
func volumesTimelineCase(seed int64, i int, st *Stats) obj {
	for try := range 200 {
		steps := drawVolumesTimeline(newRng(fmt.Sprintf("volumes/timeline/%d", try), seed, i))
		seen := &Stats{}
		out, err := runScript(steps, seen, false)
		if err != nil {
			st.Add("timeline left out: " + err.Error())
			continue
		}
		differs := make([]bool, timelineRuns-1)
		var runs sync.WaitGroup
		for run := range differs {
			runs.Go(func() {
				again, err := runScript(copyTree(steps).(list), &Stats{}, false)
				differs[run] = err != nil || string(compact(again)) != string(compact(out))
			})
		}
		runs.Wait()
		if slices.Contains(differs, true) {
			st.Add("timeline left out: two runs differ")
			continue
		}
		for k, n := range seen.counts {
			st.AddN("timeline: "+k, n)
		}
		return obj{"input": obj{"steps": steps}, "expected": out}
	}
	panic("no timeline with volumes has one outcome")
}

// volumeScript draws the steps of a timeline with volumes.
type volumeScript struct {
	script
	nodes, pods, exclusive []string
}

func drawVolumesTimeline(r *rng) list {
	s := &volumeScript{script: script{r: r}}
	for i := range r.between(2, 3) {
		name := fmt.Sprintf("n%d", i)
		s.nodes = append(s.nodes, name)
		s.node(name, 4000+3100*i, label(volumeZoneKey, zoneOf(name)))
		s.storage("CSINode", name, obj{"spec": s.drivers(name, r.between(0, 2))})
	}
	for _, class := range []string{"static", "disk", "immediate"} {
		mode := map[bool]string{false: "WaitForFirstConsumer", true: "Immediate"}[class == "immediate"]
		s.storage("StorageClass", class, obj{"provisioner": provisionerOfClass[class], "volumeBindingMode": mode})
	}
	for range r.between(0, 2) {
		s.localVolume()
	}
	s.podWithClaims()
	for range r.between(3, 4) {
		s.step()
		for range r.between(1, 3) {
			s.randomChange()
		}
		if r.chance(0.75) {
			s.controller(pick(r, "bind", "bind", "bind", "fail"))
		}
	}
	s.controller("bind")
	s.controller("bind")
	return s.steps
}

// zoneOf returns the zone of a node, and for no node the zone of immediate volumes.
func zoneOf(node string) string {
	if node == "n1" {
		return "b"
	}
	return "a"
}

func (s *volumeScript) controller(mode string) {
	s.flush()
	s.steps = append(s.steps, obj{"advance": 30, "controller": mode})
}

func (s *volumeScript) randomChange() {
	switch node := pick(s.r, s.nodes...); s.r.weighted(5, 2, 1, 2) {
	case 0:
		s.podWithClaims()
	case 1:
		s.localVolume()
	case 2:
		s.merge("CSINode", node, obj{"spec": s.drivers(node, s.r.between(1, 3))})
	case 3:
		s.change(obj{"of": s.of("Pod", pick(s.r, s.pods...)), "delete": true, "ifThere": true})
	}
}

func (s *volumeScript) drivers(node string, limit int) obj {
	return obj{"drivers": list{obj{"name": diskDriver, "nodeID": node, "allocatable": obj{"count": limit}}}}
}

// localVolume adds a volume of a size that no other one has, because upstream breaks ties at random.
func (s *volumeScript) localVolume() {
	s.made++
	s.volume(fmt.Sprintf("pv%d", s.made), "static", s.r.between(2, 4)*1024+s.made, volumeHostKey, pick(s.r, s.nodes...))
}

func (s *volumeScript) podWithClaims() {
	name := fmt.Sprintf("p%d", len(s.pods))
	s.pods = append(s.pods, name)
	volumes := list{}
	for i := range 1 + s.r.weighted(3, 1) {
		claim := fmt.Sprintf("%s-%d", name, i)
		if i == 0 && len(s.exclusive) > 0 && s.r.chance(0.3) {
			claim = pick(s.r, s.exclusive...)
		} else {
			mode := pick(s.r, "ReadWriteOnce", "ReadWriteOnce", "ReadWriteOncePod")
			if mode == "ReadWriteOncePod" {
				s.exclusive = append(s.exclusive, claim)
			}
			s.storage("PersistentVolumeClaim", claim, obj{"spec": obj{"accessModes": strs(mode),
				"storageClassName": pick(s.r, "static", "static", "disk", "disk", "disk", "immediate"),
				"resources":        obj{"requests": obj{"storage": fmt.Sprintf("%dMi", s.r.between(1, 2)*1024+i)}}}})
		}
		volumes = append(volumes, obj{"name": claim, "persistentVolumeClaim": obj{"claimName": claim}})
	}
	s.pod(name, pick(s.r, 0, 0, 0, 10), 700, func(p obj) { p["spec"].(obj)["volumes"] = volumes })
}

// storage adds an object of a storage kind.
func (s *script) storage(kind, name string, o obj) {
	meta := s.of(kind, name)
	delete(meta, "kind")
	meta["uid"] = "uid-" + name
	o["kind"], o["metadata"] = kind, meta
	s.change(obj{"create": o})
}

// volume adds a volume for the nodes with a label, and returns its spec.
func (s *script) volume(name, class string, mebibytes int, key, value string) obj {
	term := obj{"matchExpressions": list{obj{"key": key, "operator": "In", "values": strs(value)}}}
	spec := obj{"storageClassName": class, "capacity": obj{"storage": fmt.Sprintf("%dMi", mebibytes)},
		"accessModes": strs("ReadWriteOnce", "ReadWriteOncePod"), "nodeAffinity": obj{"required": obj{"nodeSelectorTerms": list{term}}}}
	s.storage("PersistentVolume", name, obj{"spec": spec, "status": obj{"phase": "Available"}})
	return spec
}
