package io.berth.app.internal.simulate.input;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.Ran;
import io.berth.app.internal.simulate.Sample;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Valid input that cannot have the effect which its author expects is reported. */
class IneffectiveInputScenarioTest {
  private static final String ONE_DEVICE = "requests: [{name: r, exactly: {deviceClassName: gpu}}]";

  private static Ran withLabel(String ofOwner, String ofPods, String podSpec) {
    return new Sample().node("n1", "a").add("{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: known}, value: 5}")
        .add("{apiVersion: scheduling.run.ai/v2, kind: Queue, metadata: {name: q}, spec: {}}").add("""
            {apiVersion: apps/v1, kind: Deployment, metadata: {name: web, labels: {kai.scheduler/queue: q, %s}}, spec: {replicas: 3,
             selector: {matchLabels: {app: web}}, template: {metadata: {labels: {app: web, %s}},
             spec: {schedulerName: berth, containers: [{name: c, image: x}], %s}}}}""".formatted(ofOwner, ofPods, podSpec))
        .simulate("--config=../examples/config/gpu-cluster.yaml", "--fail-on=guesses");
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"priorityClassName: gone, '', ''", "'', priorityClassName: gone, ''",
    "priorityClassName: gone, '', priorityClassName: known"})
  void aMissingClassInALabelIsOneGuessForTheWorkload(String ofOwner, String ofPods, String podSpec) {
    Ran ran = withLabel(ofOwner, ofPods, podSpec);

    assertThat(ran.status()).isEqualTo(5);
    assertThat(ran.out()).containsOnlyOnce("Deployment default/web: priority class \"gone\" does not exist");
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"semi-preemptible, non-preemptible", "nonpreemptible, preemptible"})
  void aPreemptibilityThatDoesNotWorkAsNamedIsAWarning(String value, String effect) {
    Ran ran = withLabel("kai.scheduler/preemptibility: " + value, "", "");

    assertThat(ran.status()).isZero();
    assertThat(ran.err()).containsOnlyOnce(value + "\" of the label kai.scheduler/preemptibility makes all pods " + effect);
  }

  @Test
  void labelsThatWorkOrAreOverriddenGetNoWarning() {
    Ran ran = withLabel("priorityClassName: known, kai.scheduler/preemptibility: non-preemptible", "priorityClassName: gone", "");

    assertThat(ran.status()).isZero();
    assertThat(ran.err()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"true, resourceClaimTemplateName", "false, resourceClaimTemplateName", "true, resourceClaimName", "false, resourceClaimName"})
  void aPodThatNamesItsNodeDoesNotRunWithoutItsDevices(boolean ofWorkload, String field) {
    String spec = "nodeName: n1, resourceClaims: [{name: c, " + field + ": gpu}]";
    Sample input = new Sample().node("n1", "a").devices(ONE_DEVICE)
        .add("{apiVersion: resource.k8s.io/v1, kind: ResourceClaim, metadata: {name: gpu}, spec: {devices: {" + ONE_DEVICE + "}}}");

    Ran ran = (ofWorkload ? input.workload("Deployment", "pinned", "", 1, spec) : input.pod("pinned", 1, "", spec))
        .simulate("--fail-on=no,pending,guesses");

    assertThat(ran.status()).isEqualTo(5);
    assertThat(ran.out()).contains(ofWorkload ? "Incomplete workloads" : "Guessed or left out", "only a scheduler allocates its claim c",
        ": 0 placed");
  }
}
