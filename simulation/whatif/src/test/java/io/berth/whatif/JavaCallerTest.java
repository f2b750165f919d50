package io.berth.whatif;

import io.berth.resize.plugins.Reclaim;
import io.berth.resize.queues.QueueResource;
import io.berth.whatif.internal.report.Wording;
import io.berth.whatif.result.QueueShares;
import io.berth.whatif.result.SimulationResult;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The forms of input, the questions and the messages that a program needs. */
class JavaCallerTest {
  private static final Path MANIFESTS = Path.of("../../examples/manifests");
  private static final Pattern OPTION = Pattern.compile("(?<=[\" ])--[a-z][a-z-]+");
  private static final Node NODE = new NodeBuilder().withNewMetadata().withName("n1").endMetadata()
      .withNewStatus().addToAllocatable("cpu", new Quantity("4")).addToAllocatable("pods", new Quantity("9")).endStatus().build();

  private static Pod pod(String name, String cpu) {
    return new PodBuilder().withNewMetadata().withName(name).endMetadata().withNewSpec().addNewContainer().withName("main").withImage("i")
        .withNewResources().addToRequests("cpu", new Quantity(cpu)).endResources().endContainer().endSpec().build();
  }

  private static Pod train(String cpu) {
    return pod("train", cpu).edit().editMetadata().withNamespace("ml").endMetadata()
        .editSpec().editFirstContainer().editResources().addToRequests("memory", new Quantity("4Gi")).endResources().endContainer()
        .endSpec()
        .build();
  }

  @Test
  void questionsTakeANodeOrAPod() {
    assertThat(WhatIf.of(List.of(NODE)).headroom(pod("p", "1500m")).replicas()).isEqualTo(2);
    assertThat(WhatIf.of(List.of(pod("a", "3"), pod("b", "3"))).nodesNeeded(NODE).nodes()).isEqualTo(2);
  }

  @Test
  void aStreamIsReadOnceAndServesManyQuestions() throws IOException {
    WhatIf cluster;
    try (InputStream in = Files.newInputStream(MANIFESTS.resolve("gangs/cluster.yaml"))) {
      cluster = WhatIf.of(in);
    }

    assertThat(cluster.run().nodes()).hasSize(2).isEqualTo(cluster.run().nodes());
    assertThatThrownBy(() -> cluster.apply(new ByteArrayInputStream("kind: [".getBytes(UTF_8))).run())
        .isInstanceOf(InvalidInputException.class).hasMessageStartingWith("stream:1");
  }

  @Test
  void queuesGivesSharesAndReclaims() {
    QueueShares queues = WhatIf.of(MANIFESTS.resolve("fair-share")).queues();

    assertThat(queues.shares().get("vision").fairShare().get(QueueResource.GPU)).isEqualByComparingTo("8");
    assertThat(queues.usage().get("research").allocated().get(QueueResource.GPU)).isEqualByComparingTo("6");
    assertThat(queues.reclaims()).extracting(Reclaim::queue).contains("vision", "students");
    assertThat(queues.toString()).startsWith("QUEUE ");
    assertThatThrownBy(() -> WhatIf.of(List.of(NODE)).queues()).hasMessageStartingWith("the input has no Queue");
  }

  @Test
  void checkResizeGivesTheWebhooksDecision() {
    WhatIf cluster = WhatIf.of(MANIFESTS.resolve("queues"));

    assertThat(cluster.checkResize(train("4")).message()).isEqualTo("resize allowed for pod ml/train: it grows by CPU 1");
    assertThat(cluster.checkResize(train("5")).allowed()).isFalse();
    assertThat(cluster.checkResize(train("5")).decision().message()).contains("research");
    assertThatThrownBy(() -> cluster.checkResize(pod("other", "1"))).hasMessageStartingWith("there is no pod default/other");
    assertThatIllegalStateException().isThrownBy(() -> cluster.apply(List.of(NODE)).checkResize(train("4")));
  }

  @Test
  void messagesNameMethods() {
    Pod foreign = pod("p", "1").edit().editSpec().withSchedulerName("mine").endSpec().build();
    SimulationResult result = WhatIf.of(List.of(NODE, foreign)).run();

    assertThat(List.of(result.pending().get(0).message(), result.toString()))
        .allSatisfy(text -> assertThat(text).contains("SchedulerConfiguration.ofDefaults(names)").doesNotContain("--"));
    assertThatThrownBy(() -> WhatIf.of(List.of(NODE)).headroom("olld")).hasMessageStartingWith("headroom(\"olld\"): there is no such");
    assertThatThrownBy(() -> WhatIf.of(List.of(NODE, pod("p", "-1"))).run()).hasMessageStartingWith("object 2: Pod default/p");
  }

  /** Replays, pages and kubectl's scripts are not reached through {@code WhatIf}, or are no messages. */
  @Test
  void everyOptionInAMessageHasAJavaWording() throws IOException {
    List<String> unworded = new ArrayList<>();
    for (String module : List.of(".", "../../integrations/manifests", "../../integrations/config")) {
      try (Stream<Path> files = Files.walk(Path.of(module, "src/main/java"))) {
        for (Path file : files.filter(path -> path.toString().matches("(?!.*(replay|Page|Kubectl|Option|Wording)).*\\.java")).toList()) {
          Files.readAllLines(file).stream().filter(line -> line.contains("\"") && !line.strip().matches("(/?\\*|//).*"))
              .flatMap(line -> OPTION.matcher(line).results()).map(MatchResult::group)
              .filter(option -> !option.equals("--force") && Wording.JAVA.of(option + " price=x:").startsWith("--"))
              .forEach(option -> unworded.add(file.getFileName() + ": " + option));
        }
      }
    }
    assertThat(unworded).as("add a rule to Wording").isEmpty();
  }
}
