package main

import (
	"fmt"
	"slices"
	"strings"
)

// mode is one kind of load. benchmarks/METHODS.md describes each.
type mode struct {
	name, title   string
	pods, warmups int  // the defaults: pods of a run, and runs that are not counted
	cold          bool // each run has a new scheduler and an empty cluster
	waiting       bool // the scheduler is paused while the pods are created, and their creation does not count
	shippedLimits bool // kube-scheduler has its default limit on requests; Berth has none by default
	claims, gangs bool
}

var modes = []mode{
	{name: "cold", title: "a new scheduler and its first pods", pods: 2000, cold: true},
	{name: "created", title: "pods as they are created", pods: 2500, warmups: 7},
	{name: "waiting", title: "pods that already wait", pods: 1000, warmups: 1, waiting: true},
	{name: "claims", title: "waiting pods with a claim each", pods: 500, warmups: 3, waiting: true, claims: true},
	{name: "shipped", title: "pods as they are created, with each side's default limits", pods: 1000, warmups: 1, shippedLimits: true},
	{name: "gangs", title: "waiting gangs of eight, Berth with GpuCluster", pods: 480, warmups: 5, waiting: true, gangs: true},
}

// selectModes returns the named modes. A negative number keeps each mode's default.
func selectModes(names string, pods, warmups int) ([]mode, error) {
	var selected []mode
	for _, name := range strings.Split(names, ",") {
		i := slices.IndexFunc(modes, func(m mode) bool { return m.name == name })
		if i < 0 {
			return nil, fmt.Errorf("unknown mode %q", name)
		}
		m := modes[i]
		if pods >= 0 {
			m.pods = pods
		}
		if warmups >= 0 && !m.cold {
			m.warmups = warmups
		}
		selected = append(selected, m)
	}
	return selected, nil
}

// checkRoom fails unless the pods of all runs fit. Only the mode cold deletes pods.
func checkRoom(selected []mode, sizes []int, runs int) error {
	for i, size := range sizes {
		all := 0
		for _, m := range selected {
			pods := m.pods * (m.warmups + (i+1)*runs)
			if m.cold {
				pods = m.pods
			}
			all += pods + 1 // with the pod that shows that the scheduler has started
			if all > size*podsPerNode || (m.claims || m.gangs) && pods > size*gpusPerNode {
				return fmt.Errorf("the pods of the mode %s do not fit on %d nodes; ask for more nodes, or for fewer pods or runs", m.name, size)
			}
		}
	}
	return nil
}
