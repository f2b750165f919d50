package main

import (
	"fmt"
	"maps"
	"runtime"
	"slices"
)

// report prints a column for each cluster, and then the ratios of each pair.
func report(m mode, clusters []*cluster, results [][]result) {
	row := func(label, format string, value func(result) float64) {
		fmt.Printf("%-48s", label)
		for _, runs := range results {
			fmt.Printf("%24s", summary(format, len(runs), func(i int) float64 { return value(runs[i]) }))
		}
		fmt.Println()
	}
	fmt.Printf("%-48s", "")
	for _, c := range clusters {
		fmt.Printf("%24s", c.name)
	}
	fmt.Println()
	if m.cold {
		row("scheduler's processor s: the start", "%.2f", func(r result) float64 { return r.startSeconds })
		row("scheduler's processor s: the start and all pods", "%.2f", func(r result) float64 { return r.lifetimeSeconds })
	}
	row("pods a second", "%.0f", func(r result) float64 { return r.podsPerSecond })
	row("processor ms a pod: scheduler", "%.2f", func(r result) float64 { return r.cpu.scheduler })
	row("processor ms a pod: API server", "%.2f", func(r result) float64 { return r.cpu.apiServer })
	row("processor ms a pod: etcd", "%.2f", func(r result) float64 { return r.cpu.etcd })
	row("processor ms a pod: all three", "%.2f", func(r result) float64 { return r.cpu.total() })
	row("processor ms a pod: all three, to last binding", "%.2f", func(r result) float64 { return r.toLastBinding.total() })
	row("resident MiB of the scheduler, idle", "%.0f", func(r result) float64 { return r.memory.now })
	row("resident MiB of the scheduler, peak", "%.0f", func(r result) float64 { return r.memory.peak })
	for _, request := range frequentRequests(m, results) {
		row("requests a pod: "+request, "%.2f", func(r result) float64 { return r.requests[request] })
	}
	for first := range clusters {
		for second := first + 1; second < len(clusters); second++ {
			fmt.Printf("\n%-48s%24s%24s\n", clusters[first].name+" to "+clusters[second].name, "ratio", "control plane's limit")
			printRatios(m, results[first], results[second])
		}
	}
}

// frequentRequests leaves out the API server's own housekeeping, and renewed watches.
func frequentRequests(m mode, results [][]result) []string {
	requests := map[string]bool{}
	for _, r := range slices.Concat(results...) {
		for request, perPod := range r.requests {
			if perPod >= 0.01 && perPod*float64(m.pods) >= 10 {
				requests[request] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(requests))
}

// printRatios compares the runs of each round. A limit is the ratio if the first scheduler took no processor time for the same requests.
func printRatios(m mode, first, second []result) {
	line := func(label string, columns ...func(a, b result) float64) {
		fmt.Printf("%-48s", label)
		for _, ratio := range columns {
			fmt.Printf("%24s", summary("%.2f", len(first), func(i int) float64 { return ratio(first[i], second[i]) }))
		}
		fmt.Println()
	}
	millisPerSecond := float64(1000 * runtime.NumCPU())
	line("pods a second",
		func(a, b result) float64 { return a.podsPerSecond / b.podsPerSecond },
		func(a, b result) float64 { return millisPerSecond / a.toLastBinding.controlPlane() / b.podsPerSecond })
	line("pods a processor second of all three",
		func(a, b result) float64 { return b.cpu.total() / a.cpu.total() },
		func(a, b result) float64 { return b.cpu.total() / a.cpu.controlPlane() })
	if m.cold {
		line("scheduler's processor s: the start and all pods", func(a, b result) float64 { return a.lifetimeSeconds / b.lifetimeSeconds })
	}
}

// summary formats the median and the range of n values.
func summary(format string, n int, value func(int) float64) string {
	values := make([]float64, n)
	for i := range values {
		values[i] = value(i)
	}
	slices.Sort(values)
	return fmt.Sprintf(format+" ("+format+"-"+format+")", (values[(n-1)/2]+values[n/2])/2, values[0], values[n-1])
}
