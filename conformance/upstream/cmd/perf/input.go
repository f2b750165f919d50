package main

import (
	"bufio"
	"encoding/json"
	"os"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/kubernetes/scheme"
)

// input is a workload as the class Input of the module benchmarks writes it. The exported fields are its first line.
type input struct {
	Gates           []string
	AllFit          bool // otherwise a run ends when each pod is bound or unschedulable
	ClaimController bool
	Backlog         bool  // the cluster is full, and the clock starts when all pods have had a cycle
	Goal            int64 // the number of bindings that ends a run

	cluster  []runtime.Object
	pending  []*v1.Pod // before the measured ones. They come after the cluster, since each bound pod that is added rescans them
	measured []*v1.Pod
	changes  map[int64][]change // by the number of bound pods at which they are made
}

type change struct {
	delete bool
	object runtime.Object
}

func read(path string) *input {
	file := must(os.Open(path))
	defer file.Close()
	lines := json.NewDecoder(bufio.NewReaderSize(file, 1<<20))
	in := &input{changes: map[int64][]change{}}
	check(lines.Decode(in))
	for lines.More() {
		var line struct {
			Role, APIVersion, Kind string
			After                  int64
			Object                 json.RawMessage
		}
		check(lines.Decode(&line))
		object := must(scheme.Scheme.New(schema.FromAPIVersionAndKind(line.APIVersion, line.Kind)))
		check(json.Unmarshal(line.Object, object))
		switch line.Role {
		case "cluster":
			if pod, ok := object.(*v1.Pod); ok && pod.Spec.NodeName == "" {
				in.pending = append(in.pending, pod)
			} else {
				in.cluster = append(in.cluster, object)
			}
		case "measured":
			in.measured = append(in.measured, object.(*v1.Pod))
		default:
			in.changes[line.After] = append(in.changes[line.After], change{line.Role == "delete", object})
		}
	}
	return in
}
