package oracle

import v1 "k8s.io/api/core/v1"

const (
	jobStorySeconds = 2400
	// After so many steps all pods succeed, so that most stories see the Job's end.
	jobStorySteps = 50
	never         = jobStorySeconds
)

// fate is what happens to a running pod.
type fate int

const (
	succeeds fate = iota
	crashes
	isEvicted
	isDeleted
	losesNode
)

// jobStory draws a Job, and plays its user, the scheduler, the kubelets and the controllers of nodes.
type jobStory struct {
	r       *rng
	stats   *Stats
	job     obj
	steps   list
	weights []int        // of the fates
	waves   map[int]fate // the seconds in which most running pods meet one fate
	toggles map[int]bool // the seconds in which the Job is suspended or resumed
	lives   map[string]*podLife
}

type podLife struct {
	due         int // the second of the pod's next step
	lost        bool
	terminating bool
}

func newJobStory(r *rng, st *Stats) *jobStory {
	s := &jobStory{r: r, stats: st, steps: list{}, waves: map[int]fate{}, toggles: map[int]bool{}, lives: map[string]*podLife{}}
	spec := drawJobSpec(r)
	s.job = obj{"apiVersion": "batch/v1", "kind": "Job", "metadata": obj{"name": "job", "namespace": "default"}, "spec": spec}
	s.weights = []int{pick(r, 1, 3, 8), pick(r, 0, 2, 6), pick(r, 0, 2, 6), pick(r, 0, 0, 1), pick(r, 0, 1, 3)}
	for range r.between(0, 3) {
		s.waves[r.between(5, 200)] = pick(r, crashes, isEvicted, isEvicted, losesNode)
	}
	at := 0
	if spec["suspend"] != nil {
		at = r.between(1, 60)
		s.toggles[at] = true
	}
	for range 2 * pick(r, 0, 0, 0, 1, 2) {
		at += pick(r, r.between(1, 20), r.between(20, 150))
		s.toggles[at] = true
	}
	for field := range spec {
		st.Add("field " + field)
	}
	return s
}

func drawJobSpec(r *rng) obj {
	parallelism := pick(r, 1, 2, 2, 3, 4, 8)
	completions := max(1, parallelism+pick(r, 0, 0, 0, 1, 4, -1))
	pod := obj{"restartPolicy": "Never", "terminationGracePeriodSeconds": 30, "containers": list{obj{"name": "main", "image": "image"}}}
	spec := obj{"parallelism": parallelism, "template": obj{"spec": pod}}
	indexed := r.chance(0.65)
	perIndex := indexed && r.chance(0.6)
	if indexed || r.chance(0.75) {
		spec["completions"] = completions
	}
	if indexed {
		spec["completionMode"] = "Indexed"
		if r.chance(0.2) {
			rule := pick(r, obj{"succeededIndexes": "0"}, obj{"succeededCount": r.between(1, completions)})
			spec["successPolicy"] = obj{"rules": list{rule}}
		}
	}
	if perIndex {
		spec["backoffLimitPerIndex"] = pick(r, 0, 1, 2, 3, 20)
		if r.chance(0.5) {
			spec["maxFailedIndexes"] = r.between(0, min(2, completions))
		}
	}
	if r.chance(0.2) || !perIndex && r.chance(0.6) {
		spec["backoffLimit"] = pick(r, 0, 1, 3, 10, 1000, 1000)
	}
	switch {
	case r.chance(0.45):
		spec["podFailurePolicy"] = obj{"rules": drawFailureRules(r, perIndex)}
	case r.chance(0.4):
		spec["podReplacementPolicy"] = pick(r, "Failed", "Failed", "TerminatingOrFailed")
	case !perIndex && r.chance(0.3):
		pod["restartPolicy"] = "OnFailure"
	}
	if r.chance(0.25) {
		spec["activeDeadlineSeconds"] = r.between(20, 500)
	}
	if r.chance(0.1) {
		spec["suspend"] = true
	}
	return spec
}

func drawFailureRules(r *rng, perIndex bool) list {
	actions := []string{"Ignore", "Ignore", "Ignore", "Count", "FailJob"}
	if perIndex {
		actions = append(actions, "FailIndex", "FailIndex")
	}
	rules := list{}
	for range r.between(1, 3) {
		rule := obj{"action": pick(r, actions...)}
		if r.chance(0.5) {
			rule["onPodConditions"] = list{obj{"type": "DisruptionTarget"}}
		} else {
			codes := obj{"operator": pick(r, "In", "In", "NotIn"), "values": pick(r, list{1}, list{42}, list{137, 143}, list{1, 42})}
			if r.chance(0.3) {
				codes["containerName"] = "main"
			}
			rule["onExitCodes"] = codes
		}
		rules = append(rules, rule)
	}
	return rules
}

// act takes the steps of one second.
func (s *jobStory) act(api *jobAPI, second int) {
	wave, isWave := s.waves[second]
	for _, name := range sortedKeys(api.pods) {
		pod := api.pods[name]
		if isRemoved(pod) {
			continue
		}
		life := s.lives[name]
		if life == nil {
			life = &podLife{due: second + pick(s.r, 0, 0, 0, 1, 2, s.r.between(3, 60))}
			s.lives[name] = life
		}
		if pod.DeletionTimestamp != nil && !life.terminating {
			life.terminating, life.due = true, second+pick(s.r, 0, s.r.between(1, 28), 29, 29)
			if life.lost {
				life.due = second + pick(s.r, s.r.between(1, 60), s.r.between(60, 400), s.r.between(60, 400), never)
			}
		}
		p := podActor{s, api, pod.DeepCopy(), life, second}
		if isWave && pod.Status.Phase == v1.PodRunning && !life.terminating && !life.lost && s.r.chance(0.85) {
			p.meet(wave)
		} else if life.due <= second {
			p.goOn()
		}
	}
	if s.toggles[second] {
		on := !*api.job.Spec.Suspend
		s.steps = append(s.steps, obj{"at": second, "suspend": on})
		api.suspend(on)
	}
}

// podActor takes the steps of one pod in one second.
type podActor struct {
	*jobStory
	api    *jobAPI
	pod    *v1.Pod
	life   *podLife
	second int
}

func (p podActor) goOn() {
	calm := len(p.steps) > jobStorySteps
	switch {
	case hasEnded(p.pod):
		p.delete("a finished pod is deleted")
	case p.life.terminating:
		p.terminate()
	case p.life.lost:
		p.evict("a lost node's pod is evicted")
	case p.pod.Status.Phase == v1.PodRunning && calm:
		p.meet(succeeds)
	case p.pod.Status.Phase == v1.PodRunning:
		p.meet(fate(p.r.weighted(p.weights...)))
	case !calm && p.r.chance(0.04):
		p.delete("a pending pod is deleted")
	case !calm && p.r.chance(0.04):
		p.pod.Status.Phase, p.pod.Status.Reason = v1.PodFailed, "OutOfcpu"
		p.report("a kubelet rejects a pod")
		p.life.due = never
	default:
		p.pod.Status.Phase = v1.PodRunning
		p.pod.Status.ContainerStatuses = []v1.ContainerStatus{{Name: "main"}}
		p.setCondition(v1.PodReady, v1.ConditionTrue)
		p.report("a pod starts")
		p.life.due = p.second + pick(p.r, p.r.between(1, 10), p.r.between(10, 200))
	}
}

func (p podActor) meet(f fate) {
	switch {
	case f == succeeds:
		p.exit(0)
		p.report("a pod succeeds")
	case f == crashes && p.pod.Spec.RestartPolicy == v1.RestartPolicyOnFailure:
		p.pod.Status.ContainerStatuses[0].RestartCount++
		p.report("a container restarts")
		p.life.due = p.second + p.r.between(1, 60)
	case f == crashes:
		p.exit(pick[int32](p.r, 1, 1, 2, 42, 137))
		p.report("a pod fails")
	case f == isEvicted:
		p.evict("a pod is evicted")
	case f == isDeleted:
		p.delete("a running pod is deleted")
	case f == losesNode:
		p.setCondition(v1.PodReady, v1.ConditionFalse)
		p.report("a pod's node is lost")
		p.life.lost, p.life.due = true, p.second+pick(p.r, 5, 30, 300)
	}
}

func (p podActor) terminate() {
	switch {
	case p.life.lost && p.r.chance(0.7):
		p.pod.Status.Phase = v1.PodFailed
		p.report("a lost node's pod is collected")
	case p.r.chance(0.35):
		p.exit(pick[int32](p.r, 0, 143))
		p.report("a terminating pod exits: " + string(p.pod.Status.Phase))
	default:
		p.exit(137)
		p.api.storePod(p.pod)
		p.stats.Add("step: a terminating pod is killed")
	}
	p.record("remove", true)
	p.api.deletePod(p.pod.Name, true)
}

func (p podActor) exit(code int32) {
	p.pod.Status.Phase = v1.PodFailed
	if code == 0 {
		p.pod.Status.Phase = v1.PodSucceeded
	}
	p.pod.Status.ContainerStatuses[0].State.Terminated = &v1.ContainerStateTerminated{ExitCode: code, FinishedAt: wholeSecond()}
	p.setCondition(v1.PodReady, v1.ConditionFalse)
	p.life.due = p.second + pick(p.r, never, never, never, p.r.between(1, 30))
}

func (p podActor) evict(what string) {
	p.setCondition(v1.DisruptionTarget, v1.ConditionTrue)
	p.report(what)
	p.record("delete", true)
	p.api.deletePod(p.pod.Name, false)
}

func (p podActor) delete(what string) {
	p.stats.Add("step: " + what)
	p.record("delete", true)
	p.api.deletePod(p.pod.Name, false)
}

func (p podActor) setCondition(kind v1.PodConditionType, status v1.ConditionStatus) {
	next := v1.PodCondition{Type: kind, Status: status, LastTransitionTime: wholeSecond()}
	for i, c := range p.pod.Status.Conditions {
		if c.Type == kind {
			if c.Status != status {
				p.pod.Status.Conditions[i] = next
			}
			return
		}
	}
	p.pod.Status.Conditions = append(p.pod.Status.Conditions, next)
}

// report writes the pod's status.
func (p podActor) report(what string) {
	p.stats.Add("step: " + what)
	p.pod.Spec.NodeName = "node"
	p.record("status", asTree(p.pod.Status))
	p.api.storePod(p.pod)
}

func (p podActor) record(verb string, value any) {
	p.steps = append(p.steps, obj{"at": p.second, "pod": p.pod.Name, verb: value})
}
