package oracle

import "fmt"

const (
	cpuDriver    = "cpu.example.com"
	socketDriver = "socket.example.com"
	extendedGPU  = "example.com/gpu"
	hugePages    = "hugepages-2Mi"
)

// sizeScript draws the steps of a timeline in which claims take resources of their nodes.
type sizeScript struct {
	script
	nodes, pods, named []string
	containers         map[string]list
	priorities         []int
}

func drawNodeAllocatable(r *rng) list {
	s := &sizeScript{script: script{r: r}, containers: map[string]list{}, priorities: r.Perm(40)}
	gpus := deviceClass("gpu", `device.driver == "gpu.example.com"`)
	gpus["spec"].(obj)["extendedResourceName"] = extendedGPU
	for _, class := range []obj{gpus, deviceClass("core", `device.driver == "cpu.example.com"`), deviceClass("socket", `device.driver == "socket.example.com"`)} {
		s.change(obj{"create": class})
	}
	for range r.between(2, 3) {
		s.nodeWithDevices()
	}
	for range r.between(0, 3) {
		s.boundPod()
	}
	s.pendingPod()
	for range r.between(3, 5) {
		s.step()
		s.randomChange()
		if r.chance(0.3) {
			s.pendingPod()
		}
	}
	s.flush()
	return s.steps
}

func (s *sizeScript) randomChange() {
	switch s.r.weighted(10, 3, 1, 1, 1, 1) {
	case 0:
		s.pendingPod()
	case 1:
		for _, name := range sample(s.r, s.pods, s.r.between(1, 3)) {
			s.change(obj{"of": s.of("Pod", name), "remove": true, "ifThere": true})
		}
		s.touchClass()
	case 2:
		s.merge("Node", pick(s.r, s.nodes...), obj{"status": obj{"allocatable": obj{"cpu": cpu(int64(s.r.between(9000, 14000)))}}})
	case 3:
		name := pick(s.r, s.pods...)
		smaller := copyTree(s.containers[name]).(list)
		requestsOf(smaller[0].(obj))["cpu"] = "10m"
		s.change(obj{"of": s.of("Pod", name), "merge": obj{"spec": obj{"containers": smaller}}, "ifThere": true})
		s.touchClass()
	case 4:
		s.merge("Node", pick(s.r, s.nodes...), obj{"metadata": obj{"annotations": obj{"note": fmt.Sprint(len(s.steps))}}})
	case 5:
		s.nodeWithDevices()
	}
}

func (s *sizeScript) touchClass() {
	s.change(obj{"of": obj{"kind": "DeviceClass", "name": "core"}, "merge": obj{"metadata": obj{"labels": obj{"step": fmt.Sprint(len(s.steps))}}}})
}

func (s *sizeScript) nodeWithDevices() {
	name := fmt.Sprintf("n%d", len(s.nodes))
	s.nodes = append(s.nodes, name)
	threads := pick(s.r, "1", "1", "2", "1500m")
	s.devices(name, cpuDriver, s.r.between(3, 8), func() obj {
		return obj{"nodeAllocatableResources": obj{"cpu": obj{"mapping": obj{"deviceMultiplier": threads}}}}
	})
	s.devices(name, socketDriver, 1, s.socket)
	s.devices(name, gpuDriver, s.r.between(2, 4), s.gpuWithOverhead)
	s.node(name, s.r.between(3000, 9000), allocatable("memory", fmt.Sprintf("%dMi", s.r.between(6000, 16000))),
		allocatable(hugePages, pick(s.r, "64Mi", "1Gi")), func(n obj) {
			if s.r.chance(0.9) {
				n["status"].(obj)["declaredFeatures"] = strs("DRAExtraNodeAllocatableResources")
			}
		})
}

func (s *sizeScript) devices(node, driver string, count int, draw func() obj) {
	published := slice(node+"-"+driver, driver, node, 1)
	for i := range count {
		device := draw()
		device["name"] = fmt.Sprintf("d%d", i)
		push(published["spec"].(obj), "devices", device)
	}
	s.change(obj{"create": published})
}

// socket is a device of which claims take shares.
func (s *sizeScript) socket() obj {
	cpus := obj{"capacityKey": pick(s.r, "cores", "cores", socketDriver+"/cores")}
	if s.r.chance(0.5) {
		cpus["capacityMultiplier"] = pick(s.r, "1", "2", "1250m")
	}
	return obj{"allowMultipleAllocations": true,
		"capacity":                 obj{"cores": obj{"value": "16"}, "memory": obj{"value": "32Gi"}},
		"nodeAllocatableResources": obj{"cpu": obj{"mapping": cpus}, "memory": obj{"mapping": obj{"capacityKey": "memory"}}}}
}

func (s *sizeScript) gpuWithOverhead() obj {
	overhead := func(amounts ...string) obj {
		fields := obj{}
		for _, field := range sample(s.r, []string{"perPod", "perContainer"}, s.r.between(1, 2)) {
			fields[field] = pick(s.r, amounts...)
		}
		return obj{"overhead": fields}
	}
	switch s.r.weighted(2, 4, 2, 1, 1) {
	case 0:
		return obj{}
	case 1:
		return obj{"nodeAllocatableResources": obj{"memory": overhead("512Mi", "1Gi", "3Gi")}}
	case 2:
		return obj{"nodeAllocatableResources": obj{"memory": overhead("256Mi", "2Gi"), "cpu": overhead("100m", "750m")}}
	case 3:
		return obj{"nodeAllocatableResources": obj{hugePages: overhead("32Mi", "128Mi")}}
	}
	both := overhead("200m")
	both["mapping"] = obj{"deviceMultiplier": "500m"}
	return obj{"nodeAllocatableResources": obj{"cpu": both}}
}

// newPod returns a name, and a priority that no other pod has, since upstream orders equal victims by the real time.
func (s *sizeScript) newPod() (string, int) {
	name := fmt.Sprintf("p%d", len(s.pods))
	s.pods = append(s.pods, name)
	return name, s.priorities[len(s.pods)]
}

func (s *sizeScript) withEntry(p obj) {
	amounts := obj{"cpu": cpu(int64(s.r.between(5, 20) * 100))}
	p["status"].(obj)["extraNodeAllocatableResources"] = list{obj{"containerName": "", "requests": amounts, "limits": copyTree(amounts)}}
}

func (s *sizeScript) boundPod() {
	name, priority := s.newPod()
	s.pod(name, priority-20, s.r.between(1, 10)*100, lingers, on(pick(s.r, s.nodes...)), func(p obj) {
		if s.r.chance(0.7) {
			s.withEntry(p)
		}
		s.containers[name] = copyTree(p["spec"].(obj)["containers"]).(list)
	})
}

func (s *sizeScript) pendingPod() {
	name, priority := s.newPod()
	entries := list{}
	for i := range s.r.weighted(2, 7, 2) {
		entries = append(entries, obj{"name": fmt.Sprintf("c%d", i), "resourceClaimName": s.claim(fmt.Sprintf("%s-%d", name, i), i == 0)})
	}
	s.pod(name, priority, 0, lingers, func(p obj) {
		spec := p["spec"].(obj)
		if len(entries) > 0 {
			spec["resourceClaims"] = entries
		}
		s.drawContainers(spec, len(entries))
		s.containers[name] = copyTree(spec["containers"]).(list)
		switch s.r.weighted(16, 2, 1, 1) {
		case 1:
			spec["resources"] = obj{"requests": obj{"cpu": pick(s.r, "3", "4", "6")}}
		case 2:
			spec["resources"] = obj{"limits": obj{"cpu": pick(s.r, "2", "4")}}
		case 3:
			spec["resources"] = obj{"limits": obj{hugePages: "64Mi"}}
		}
		if s.r.chance(0.1) {
			spec["overhead"] = obj{"cpu": "250m"}
		}
		if s.r.chance(0.1) {
			s.withEntry(p) // as a failed attempt leaves it
		}
	})
}

func (s *sizeScript) drawContainers(spec obj, claims int) {
	spec["containers"] = list{}
	for i := range 1 + s.r.weighted(3, 1) {
		push(spec, "containers", s.container(fmt.Sprintf("main%d", i), claims))
	}
	for i := range s.r.weighted(4, 2, 1) {
		c := s.container(fmt.Sprintf("init%d", i), claims)
		if s.r.chance(0.4) {
			c["restartPolicy"] = "Always"
		}
		push(spec, "initContainers", c)
	}
	if s.r.chance(0.12) {
		c := spec["containers"].(list)[0].(obj)
		requestsOf(c)[extendedGPU] = "1"
		sub(c, "resources", "limits")[extendedGPU] = "1"
	}
}

func (s *sizeScript) container(name string, claims int) obj {
	c := obj{"name": name, "image": "web:1.4"}
	if s.r.chance(0.6) {
		requestsOf(c)["cpu"] = cpu(int64(s.r.between(1, 12) * 100))
		requestsOf(c)["memory"] = pick(s.r, "300Mi", "1Gi", "2Gi")
		if s.r.chance(0.5) {
			sub(c, "resources")["limits"] = obj{"cpu": "1500m", "memory": pick(s.r, "2Gi", "4Gi")}
		}
	}
	for i := range claims {
		if use := (obj{"name": fmt.Sprintf("c%d", i)}); s.r.chance(0.75) {
			if s.r.chance(0.3) {
				use["request"] = "r0"
			}
			push(sub(c, "resources"), "claims", use)
		}
	}
	return c
}

// claim creates a claim and returns its name, or returns that of an earlier pod's.
func (s *sizeScript) claim(name string, mayShare bool) string {
	if mayShare && len(s.named) > 0 && s.r.chance(0.12) {
		return pick(s.r, s.named...)
	}
	requests := list{}
	for i := range 1 + s.r.weighted(3, 1) {
		request := obj{"name": fmt.Sprintf("r%d", i)}
		if s.r.chance(0.15) {
			many, few := s.wanted("core"), s.wanted("gpu")
			many["name"], few["name"], many["count"] = "many", "few", 5
			request["firstAvailable"] = list{many, few}
		} else {
			wanted := s.wanted(pick(s.r, "core", "core", "socket", "gpu", "gpu"))
			if s.r.chance(0.05) {
				wanted["adminAccess"] = true
			}
			request["exactly"] = wanted
		}
		requests = append(requests, request)
	}
	if mayShare {
		s.named = append(s.named, name)
	}
	s.change(obj{"create": obj{"apiVersion": "resource.k8s.io/v1", "kind": "ResourceClaim",
		"metadata": obj{"name": name, "namespace": "default", "uid": "uid-claim-" + name}, "spec": obj{"devices": obj{"requests": requests}}}})
	return name
}

func (s *sizeScript) wanted(class string) obj {
	wanted := obj{"deviceClassName": class, "allocationMode": "ExactCount", "count": 1}
	switch class {
	case "core":
		wanted["count"] = s.r.between(1, 3)
	case "socket":
		wanted["capacity"] = obj{"requests": obj{"cores": pick(s.r, "1", "2", "2500m"), "memory": pick(s.r, "1Gi", "5Gi")}}
	}
	return wanted
}
