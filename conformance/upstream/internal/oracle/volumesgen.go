package oracle

import "fmt"

const (
	volumeHostKey = "kubernetes.io/hostname"
	volumeZoneKey = "topology.kubernetes.io/zone"
	volumeBetaKey = "failure-domain.beta.kubernetes.io/zone"
	ebsZoneKey    = "topology.ebs.csi.aws.com/zone"
	ebsDriver     = "ebs.csi.aws.com"
	diskDriver    = "disk.example.com"
)

var provisionerOfClass = map[string]string{
	"static": "kubernetes.io/no-provisioner", "disk": diskDriver, "ebs": "kubernetes.io/aws-ebs", "immediate": diskDriver,
}

// volumeGen makes the objects of one case. Volumes differ in size and a node has one capacity, because upstream breaks ties at random.
type volumeGen struct {
	*rng
	nodes   int
	serial  int
	storage obj
	changes list
}

// add stores an object, and sometimes also reports a change from it to another draw.
func (g *volumeGen) add(kind string, draw func() obj) {
	o := draw()
	push(g.storage, kind, o)
	if kind != "CSIDriver" && g.chance(0.12) { // Berth's hint for drivers deliberately wakes more pods
		change := pick(g.rng, obj{"new": o}, obj{"old": o, "new": draw()}, obj{"old": o, "new": draw()})
		change["kind"] = kind
		g.changes = append(g.changes, change)
	}
}

func (g *volumeGen) next(prefix string) string {
	g.serial++
	return fmt.Sprintf("%s%d", prefix, g.serial)
}

func (g *volumeGen) node() string { return fmt.Sprintf("n%d", g.Intn(g.nodes)) }

func (g *volumeGen) zone() string { return pick(g.rng, "a", "b") }

func (g *volumeGen) volume(name, class string, claimRef obj) {
	size := fmt.Sprintf("%dMi", g.between(1, 9)*1024+g.serial)
	g.add("PersistentVolume", func() obj {
		meta := obj{"name": name}
		spec := obj{"storageClassName": class, "capacity": obj{"storage": size}, "accessModes": strs("ReadWriteOnce", "ReadWriteOncePod")}
		switch g.weighted(5, 3, 1) {
		case 0:
			spec["csi"] = obj{"driver": diskDriver, "volumeHandle": name}
		case 1:
			spec["awsElasticBlockStore"] = obj{"volumeID": pick(g.rng, "vol-", "aws://a/vol-") + fmt.Sprint(g.Intn(4))}
		}
		if g.chance(0.7) {
			key := pick(g.rng, volumeZoneKey, volumeZoneKey, volumeBetaKey)
			in := pick(g.rng, obj{"key": volumeHostKey, "values": strs(g.node(), g.node())}, obj{"key": key, "values": strs(g.zone())})
			in["operator"] = pick(g.rng, "In", "In", "In", "NotIn")
			spec["nodeAffinity"] = obj{"required": obj{"nodeSelectorTerms": list{obj{"matchExpressions": list{in}}}}}
		}
		if g.chance(0.4) {
			child(meta, "labels")[pick(g.rng, volumeZoneKey, volumeBetaKey)] = pick(g.rng, "a", "b", "a__b")
		}
		if g.chance(0.5) {
			child(meta, "labels")["tier"] = "fast"
		}
		if g.chance(0.1) {
			spec["volumeMode"] = "Block"
		}
		if g.chance(0.1) {
			spec["accessModes"] = strs("ReadOnlyMany")
		}
		if claimRef != nil {
			spec["claimRef"] = claimRef
		}
		return obj{"metadata": meta, "spec": spec, "status": obj{"phase": pick(g.rng, "Available", "Available", "Available", "Released")}}
	})
}

func (g *volumeGen) claim(name, owner string) {
	class := []string{"static", "disk", "ebs", "immediate", "missing"}[g.weighted(8, 8, 3, 1, 1)]
	meta := obj{"name": name, "namespace": "default", "uid": name}
	spec := obj{"storageClassName": class, "accessModes": strs(pick(g.rng, "ReadWriteOnce", "ReadWriteOnce", "ReadWriteOncePod")),
		"resources": obj{"requests": obj{"storage": fmt.Sprintf("%dGi", g.between(1, 6))}}}
	ref := obj{"namespace": "default", "name": name}
	switch g.weighted(10, 10, 2, 2, 1) {
	case 0:
		spec["volumeName"], meta["annotations"] = g.next("pv"), obj{"pv.kubernetes.io/bind-completed": "yes"}
		if g.chance(0.95) {
			g.volume(spec["volumeName"].(string), class, ref)
		}
	case 2:
		meta["annotations"] = obj{"volume.kubernetes.io/selected-node": g.node()}
	case 3:
		g.volume(g.next("pv"), class, ref)
	case 4:
		spec["selector"] = obj{"matchLabels": obj{"tier": "fast"}}
	}
	if owner != "" {
		meta["ownerReferences"] = list{obj{"apiVersion": "v1", "kind": "Pod", "name": owner, "uid": owner, "controller": true}}
	}
	status := obj{"phase": []string{"Pending", "Lost"}[g.weighted(50, 1)]}
	g.add("PersistentVolumeClaim", func() obj { return obj{"metadata": meta, "spec": spec, "status": status} })
}

func (g *volumeGen) pod(name, node string, claims []string) obj {
	volumes := list{}
	for _, claim := range sample(g.rng, claims, g.between(0, 2)) {
		volumes = append(volumes, obj{"name": claim, "persistentVolumeClaim": obj{"claimName": claim}})
	}
	if len(volumes) > 0 && g.chance(0.03) {
		volumes = append(volumes, obj{"name": "gone", "persistentVolumeClaim": obj{"claimName": "gone"}})
	}
	if len(volumes) > 0 && g.chance(0.2) { // never alone: Berth's hint for attachments deliberately wakes such pods too
		volumes = append(volumes, obj{"name": "tmp", "ephemeral": obj{}})
		if g.chance(0.9) {
			g.claim(name+"-tmp", name)
		}
	}
	if g.chance(0.5) {
		id, readOnly := fmt.Sprint(g.Intn(2)), g.chance(0.5)
		inline := pick(g.rng, obj{"awsElasticBlockStore": obj{"volumeID": "vol-" + id}},
			obj{"gcePersistentDisk": obj{"pdName": id, "readOnly": readOnly}}, obj{"iscsi": obj{"iqn": id, "readOnly": readOnly}},
			obj{"rbd": obj{"monitors": strs(id), "pool": "p", "image": "i", "readOnly": readOnly}}, obj{"csi": obj{"driver": diskDriver}})
		inline["name"] = "inline"
		volumes = append(volumes, inline)
	}
	return obj{"metadata": obj{"name": name, "namespace": "default", "uid": name},
		"spec": obj{"nodeName": node, "containers": list{obj{"name": "c", "image": "i"}}, "volumes": volumes}}
}

func (g *volumeGen) nodeWithStorage(name string) obj {
	labels := obj{volumeHostKey: name}
	for _, key := range sample(g.rng, []string{volumeZoneKey, volumeBetaKey, ebsZoneKey}, g.between(0, 3)) {
		labels[key] = g.zone()
	}
	if g.chance(0.85) {
		g.add("CSINode", func() obj {
			drivers := list{}
			for _, driver := range sample(g.rng, []string{diskDriver, ebsDriver}, g.between(1, 2)) {
				drivers = append(drivers, obj{"name": driver, "nodeID": name, "allocatable": obj{"count": g.between(0, 4)}})
			}
			migrated := obj{"storage.alpha.kubernetes.io/migrated-plugins": pick(g.rng, "", "kubernetes.io/aws-ebs")}
			return obj{"metadata": obj{"name": name, "annotations": migrated}, "spec": obj{"drivers": drivers}}
		})
	}
	if g.chance(0.85) {
		g.add("CSIStorageCapacity", func() obj {
			o := obj{"metadata": obj{"name": name, "namespace": "default"}, "storageClassName": "disk",
				"nodeTopology": obj{"matchLabels": obj{volumeHostKey: name}}, "capacity": fmt.Sprintf("%dGi", g.between(1, 20))}
			if g.chance(0.3) {
				o["maximumVolumeSize"] = "3Gi"
			}
			return o
		})
	}
	return obj{"metadata": obj{"name": name, "labels": labels}}
}

func volumesInput(r *rng) obj {
	g := &volumeGen{rng: r, nodes: r.between(2, 5), storage: obj{}, changes: list{}}
	nodes, pods := list{}, list{}
	for i := range g.nodes {
		nodes = append(nodes, g.nodeWithStorage(fmt.Sprintf("n%d", i)))
	}
	for _, class := range sortedKeys(provisionerOfClass) {
		g.add("StorageClass", func() obj {
			o := obj{"metadata": obj{"name": class}, "provisioner": provisionerOfClass[class], "volumeBindingMode": "WaitForFirstConsumer"}
			if class == "immediate" {
				o["volumeBindingMode"] = "Immediate"
			}
			if g.chance(0.25) {
				o["allowedTopologies"] = list{obj{"matchLabelExpressions": list{obj{"key": volumeZoneKey, "values": strs(g.zone())}}}}
			}
			return o
		})
	}
	g.add("CSIDriver", func() obj {
		return obj{"metadata": obj{"name": diskDriver}, "spec": obj{"storageCapacity": g.chance(0.7), "preventPodSchedulingIfMissing": g.chance(0.3)}}
	})
	for range g.between(2, 10) {
		g.volume(g.next("pv"), pick(r, "static", "static", "static", "disk"), nil)
	}
	var claims []string
	for range g.between(3, 6) {
		claims = append(claims, g.next("claim"))
		g.claim(claims[len(claims)-1], "")
	}
	for range g.between(0, 3) {
		o := obj{"metadata": obj{"name": g.next("attachment")}, "spec": obj{"attacher": pick(r, diskDriver, diskDriver, ebsDriver),
			"nodeName": g.node(), "source": obj{"persistentVolumeName": fmt.Sprintf("pv%d", g.between(1, g.serial))}}}
		push(g.storage, "VolumeAttachment", o)
		g.changes = append(g.changes, obj{"kind": "VolumeAttachment", "old": o})
	}
	for range g.between(0, 5) {
		pods = append(pods, g.pod(g.next("pod"), g.node(), claims))
	}
	pod := g.pod("incoming", "", claims)
	return obj{"nodes": nodes, "pods": pods, "pod": pod, "storage": g.storage, "changes": g.changes}
}
