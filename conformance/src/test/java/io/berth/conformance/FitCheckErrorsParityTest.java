package io.berth.conformance;

import io.berth.fit.FitCheck;
import io.berth.fit.FitCheckException;
import io.berth.fit.FitQuestion;
import io.berth.profile.DefaultProfile;
import io.berth.testkit.Fixtures;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodResourceClaimBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** A fit check throws the error with which upstream's allocator ends a whole cycle, and gives no count. */
@Tag("devices")
@Tag("questions")
final class FitCheckErrorsParityTest {
  @ParameterizedTest
  @ValueSource(strings = {"exact-count-sum-exceeds-claim-limit", "too-many-devices-single-request", "too-many-devices-total",
    "with-constraint-not-matching-int-attribute-all-devices"})
  void aQuestionEndsInUpstreamsError(String name) throws IOException {
    Case upstream = recorded(name);
    assertThat(upstream.expected().path("failedAllocationOnNode").asBoolean()).as("only this node fails").isFalse();
    String error = upstream.expected().path("error").asString().replaceFirst("^claim ", "claim default/");
    AllocatorCase input = AllocatorCase.of(upstream.input());
    List<HasMetadata> objects = new ArrayList<>(input.slices());
    objects.addAll(input.classes().values());
    objects.addAll(input.claims());
    objects.add(Fixtures.node(input.nodes().get(0).name()).capacity("pods", "10").obj());
    Pod pod = Fixtures.pod("p").cpu("0")
        .podResourceClaims(new PodResourceClaimBuilder().withName("devices").withResourceClaimName("claim-0").build()).obj();

    try (FitCheck check = FitCheck.builder().profile(DefaultProfile.profile()).load(objects)) {
      assertThatThrownBy(() -> check.ask(FitQuestion.ofPods(List.of(pod)))).isInstanceOf(FitCheckException.class)
          .hasMessageStartingWith("running \"DynamicResources\" filter plugin: " + error);
    }
  }

  private static Case recorded(String name) throws IOException {
    try (CaseFile file = CaseFile.open(Files.newInputStream(Path.of("cases/allocator-upstream.json.gz")))) {
      return Stream.generate(file::next).takeWhile(Objects::nonNull).filter(one -> one.id().equals(name)).findFirst().orElseThrow();
    }
  }
}
