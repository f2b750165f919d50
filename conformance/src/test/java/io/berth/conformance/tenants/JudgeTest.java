package io.berth.conformance.tenants;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The cases of the judge that have once failed. */
@Tag("slow")
final class JudgeTest {
  private static final Main JUDGE = new Main(Path.of("../examples/config"));
  private static final List<Case> CASES = Case.all();

  @ParameterizedTest
  @ValueSource(strings = {
    "gpu-cluster waiting pod metadata.annotations[kai.scheduler/preemption-delay] = 200,000 digits",
    "gpu-cluster waiting pod-group spec.preemptionDelay = 200,000 digits and a unit",
    "gpu-cluster waiting pod-group spec.queue = 200,000 digits and a unit",
    "gpu-cluster bound pod-group spec.priorityClassName = 200,000 digits",
    "gpu-cluster waiting pod spec.volumes[].emptyDir.sizeLimit = 1e99999999",
    "gpu-cluster waiting pod spec.volumes[].emptyDir.sizeLimit = 1e2000000000",
    "gpu-cluster waiting claim spec.devices.requests[].exactly.capacity.requests[memory] = 1e99999999",
    "gpu-cluster fitting pod spec.affinity.podAffinity.requiredDuringSchedulingIgnoredDuringExecution = 240 elements",
    "default waiting pod spec.initContainers = 6000 elements",
    "default bound pod spec.initContainers = 6000 elements",
    "webhook bound pod spec.initContainers = 6000 elements",
    "default waiting pod spec.volumes = 990 elements",
    "gpu-cluster fitting pod metadata.annotations = 6000 entries",
    "gpu-cluster waiting job metadata.annotations = 6000 entries",
    "gpu-cluster waiting pod metadata.annotations[pod-group-name] = control characters",
    "formats bound volcano-group spec.subGroupPolicy = 6000 elements",
    "formats waiting plugins-group spec.minResources = 6000 entries",
    "formats fitting upstream-group spec.schedulingPolicy.gang.minCount = 2147483647",
    "opsche fitting pod spec.overhead[memory] = 1e2000000000"})
  void theObjectHurtsNoOtherTeam(String name) throws InterruptedException {
    Case given = CASES.stream().filter(each -> each.toString().equals(name)).findFirst().orElseThrow();
    assertThat(JUDGE.faultsOf(given)).isEmpty();
  }

  /** No API server accepts the quantity "1.2.3", so it passes the bounds, and throws where it is hashed or read. */
  @ParameterizedTest
  @CsvSource({"GPU_CLUSTER, POD, WAITING, /spec/containers/0/env/0/valueFrom/resourceFieldRef, divisor",
    "OPSCHE, REPLICA_SET, BOUND, /spec/template/spec/containers/0/resources/requests, memory"})
  void anExceptionForOnePodLeavesTheOtherTeamsAlone(Case.Target target, Kind kind, Case.Role role, String parent, String field)
      throws InterruptedException {
    var broken = new Case(target, kind, role, new Extreme("invalid", object -> object.withObject(parent).put(field, "1.2.3")));
    assertThat(JUDGE.faultsOf(broken)).anyMatch(fault -> fault.startsWith("an exception"))
        .noneMatch(fault -> fault.startsWith("other teams see") || fault.contains("in a row") || fault.contains("has ended"));
  }
}
