package io.berth.app.internal.simulate.devices;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Cases;
import io.berth.app.internal.simulate.Ran;
import org.junit.jupiter.api.Test;

class DevicePoolCasesTest {

  @Test
  void anIncompleteNewGenerationOnAnotherNodeLeavesThePodPending() {
    Ran ran = Cases.simulate("dra-old-generation", "in.yaml");

    assertThat(ran.out()).contains("0 placed, 1 pending", "cannot allocate all claims");
  }

  @Test
  void aClassWithAnExtendedResourceRequestLeavesThePodPendingWithThatReason() {
    Ran ran = Ran.withStdin("""
        apiVersion: v1
        kind: Node
        metadata: {name: n1}
        status: {allocatable: {cpu: "4", pods: "110"}}
        ---
        apiVersion: resource.k8s.io/v1
        kind: DeviceClass
        metadata: {name: gpu}
        spec: {extendedResourceName: example.com/gpu, extendedResourceRequest: {capacity: {requests: {memory: 1Gi}}}}
        ---
        apiVersion: v1
        kind: Pod
        metadata: {name: p}
        spec: {containers: [{name: c, image: x, resources: {limits: {example.com/gpu: 1}}}]}
        """, "simulate", "-");

    assertThat(ran.out()).contains("0 placed, 1 pending", "extendedResourceRequest");
  }
}
