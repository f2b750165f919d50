package main

import (
	"bytes"
	"encoding/json"
	"os"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// faults are the delays and failures of the node's devices. They are read from a JSON file at each use, so a story can change them.
type faults struct {
	Prepare        metav1.Duration `json:"prepare"`        // the time that the DRA driver takes to prepare a claim
	Unprepare      metav1.Duration `json:"unprepare"`      // and to unprepare it
	Attach         metav1.Duration `json:"attach"`         // from an allocation until its binding condition is true
	AttachFailures int             `json:"attachFailures"` // so many allocations get the failure condition instead
	PrepareFails   bool            `json:"prepareFails"`
	UnprepareFails bool            `json:"unprepareFails"`
	Away           bool            `json:"away"`          // the driver does not run
	Unhealthy      bool            `json:"unhealthy"`     // the driver reports its devices as unhealthy, and does not taint them
	AllocateFails  bool            `json:"allocateFails"` // the device plugin of nvidia.com/gpu fails, so the kubelet refuses such pods
}

func currentFaults() (current faults) {
	if *faultsFile != "" {
		decoder := json.NewDecoder(bytes.NewReader(must(os.ReadFile(*faultsFile))))
		decoder.DisallowUnknownFields()
		check(decoder.Decode(&current))
	}
	return current
}
