package oracle

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	v1 "k8s.io/api/core/v1"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
)

const rolloutStorySeconds = 2400

// rolloutStory draws a workload, and plays its user, the scheduler and the kubelets.
type rolloutStory struct {
	r       *rng
	stats   *Stats
	kind    string
	nodes   []string
	spec    obj
	image   int
	surges  bool           // of a DaemonSet
	changes map[int]string // what the user does, by second
	slowest int            // the most seconds that a pod takes to stop
	due     map[string]int // the second of a pod's next step, by its UID and stage
	steps   list
}

func newRolloutStory(r *rng, st *Stats) *rolloutStory {
	s := &rolloutStory{r: r, stats: st, image: 1, slowest: pick(r, 3, 30, 30, 180), changes: map[int]string{0: "create"}, due: map[string]int{}}
	s.kind = []string{"Deployment", "StatefulSet", "DaemonSet"}[r.weighted(11, 6, 3)]
	for i := range r.between(2, 4) {
		s.nodes = append(s.nodes, fmt.Sprint("n", i))
	}
	s.spec = obj{"selector": obj{"matchLabels": obj{"app": "app"}}}
	later := s.drawStrategy()
	// Which of its nodes a DaemonSet serves first is left to chance, and matters in a surge.
	if r.chance(0.4) && !s.surges {
		s.changes[99] = "quota"
	}
	at := 100
	s.changes[at] = "image"
	for range r.between(0, 5) {
		at += pick(r, r.between(1, 10), r.between(10, 60), r.between(60, 300))
		if !s.surges {
			s.changes[at] = pick(r, later...)
		}
	}
	st.Add(s.kind)
	return s
}

// drawStrategy returns the changes that the workload can have.
func (s *rolloutStory) drawStrategy() []string {
	r := s.r
	if s.kind == "DaemonSet" {
		limits := obj{"maxUnavailable": pick[any](r, 1, 2, "50%")}
		if s.surges = r.chance(0.3); s.surges {
			limits = obj{"maxSurge": pick[any](r, 1, "50%"), "maxUnavailable": 0}
		}
		s.spec["updateStrategy"] = obj{"type": "RollingUpdate", "rollingUpdate": limits}
		return []string{"undo", "delete"}
	}
	s.spec["replicas"], s.spec["minReadySeconds"] = r.between(1, 6), pick(r, 0, 0, 5, 20)
	rolling := func(limits obj) obj { return obj{"type": "RollingUpdate", "rollingUpdate": limits} }
	changes := []string{"image", "undo", "undo", "scale", "scale", "image and scale", "delete", "fail"}
	if s.kind == "StatefulSet" {
		s.spec["podManagementPolicy"] = pick(r, "OrderedReady", "Parallel")
		s.spec["updateStrategy"] = pick(r, obj{}, obj{}, obj{"type": "Recreate"}, obj{"type": "OnDelete"},
			rolling(obj{"maxUnavailable": pick[any](r, 2, "50%")}), rolling(obj{"partition": r.between(1, 2)}))
		return changes
	}
	s.spec["strategy"] = pick(r, obj{}, obj{"type": "Recreate"}, rolling(obj{"maxSurge": 0, "maxUnavailable": pick[any](r, 1, 1, "50%")}),
		rolling(obj{"maxSurge": pick[any](r, 1, 2, "100%"), "maxUnavailable": r.between(0, 2)}))
	return append(changes, "pause", "minReadySeconds")
}

// isOver leaves time for the slowest pod, and for the longest delay after a refusal, which is 1,000 seconds.
func (s *rolloutStory) isOver(api *appsAPI, second, lastChange int) bool {
	rest := s.slowest + 60
	if api.refusals > 0 {
		rest = 1010
	}
	return second > max(lastChange, slices.Max(slices.Collect(maps.Keys(s.changes))))+rest
}

func (s *rolloutStory) act(api *appsAPI, second int) {
	api.mu.Lock()
	defer api.mu.Unlock()
	var step obj
	if change := s.changes[second]; change != "" {
		s.stats.Add("change " + change)
		step = s.change(api, change, second)
	} else {
		step = s.advanceOnePod(api, second)
	}
	if step != nil {
		step["at"] = second
		s.steps = append(s.steps, asTree(step))
	}
}

func (s *rolloutStory) change(api *appsAPI, change string, second int) obj {
	switch change {
	case "quota":
		api.quota = len(objectsOf[*v1.Pod](api)) + pick(s.r, 0, 0, 1)
		return obj{"quota": api.quota}
	case "delete", "fail":
		return s.disturbOnePod(api, change)
	case "image":
		s.image++
	case "undo":
		if s.image--; s.image == 0 {
			s.image = 2
		}
	case "scale":
		s.spec["replicas"] = s.r.between(0, 8)
	case "image and scale":
		s.image, s.spec["replicas"] = s.image+1, s.r.between(1, 8)
	case "pause":
		s.spec["paused"], s.changes[second+s.r.between(1, 100)] = true, "resume"
	case "resume":
		s.spec["paused"] = false
	case "minReadySeconds":
		s.spec["minReadySeconds"] = s.r.between(0, 30)
	}
	s.spec["template"] = obj{"metadata": obj{"labels": obj{"app": "app"}},
		"spec": obj{"terminationGracePeriodSeconds": 300, "containers": list{obj{"name": "main", "image": fmt.Sprint("v", s.image)}}}}
	manifest := obj{"apiVersion": "apps/v1", "kind": s.kind, "metadata": obj{"name": "app", "namespace": "default"}, "spec": s.spec}
	utilruntime.Must(api.apply(manifest))
	return obj{"apply": manifest}
}

func (s *rolloutStory) disturbOnePod(api *appsAPI, change string) obj {
	pods := objectsOf[*v1.Pod](api)
	for _, pod := range sample(s.r, pods, len(pods)) {
		if stageOf(pod) != "Ready" {
			continue
		}
		if change == "fail" {
			return s.report(api, pod, "Failed", "False")
		}
		return s.deletePod(api, pod, "delete")
	}
	return nil
}

func (s *rolloutStory) advanceOnePod(api *appsAPI, second int) obj {
	for _, pod := range objectsOf[*v1.Pod](api) {
		stage := stageOf(pod)
		longest := map[string]int{"Pending": 4, "Running": 12, "Terminating": s.slowest}[stage]
		if longest == 0 {
			continue
		}
		key := string(pod.UID) + stage
		if s.due[key] == 0 {
			s.due[key] = second + s.r.between(0, longest)
		}
		switch {
		case second < s.due[key]:
		case stage == "Pending":
			return s.report(api, pod, "Running", "False")
		case stage == "Running":
			return s.report(api, pod, "Running", "True")
		default:
			return s.deletePod(api, pod, "remove")
		}
	}
	return nil
}

func (s *rolloutStory) deletePod(api *appsAPI, pod *v1.Pod, how string) obj {
	step := obj{"pod": describeReplica(api, pod), how: true}
	utilruntime.Must(api.delete(podResource, pod.Name, how == "remove"))
	return step
}

// report gives older pods more restarts. That settles the ties in the order of deletions, which a cluster leaves to random UIDs.
func (s *rolloutStory) report(api *appsAPI, pod *v1.Pod, phase, ready string) obj {
	serial, err := strconv.Atoi(string(pod.UID))
	utilruntime.Must(err)
	status := obj{"phase": phase, "containerStatuses": list{obj{"name": "main", "restartCount": 999 - serial}},
		"conditions": list{obj{"type": "Ready", "status": ready, "lastTransitionTime": time.Now().UTC().Format(time.RFC3339)}}}
	step := obj{"pod": describeReplica(api, pod), "status": status}
	pod = pod.DeepCopy()
	pod.Status = *decode[v1.PodStatus](status)
	if s.kind == "DaemonSet" {
		pod.Spec.NodeName = daemonNode(pod)
	} else if pod.Spec.NodeName == "" {
		pod.Spec.NodeName = pick(s.r, s.nodes...)
		step["node"] = pod.Spec.NodeName
	}
	_, err = api.update(podResource, pod)
	utilruntime.Must(err)
	return step
}
