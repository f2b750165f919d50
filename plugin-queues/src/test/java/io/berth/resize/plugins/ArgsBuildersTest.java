package io.berth.resize.plugins;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.framework.config.InvalidArgsException;
import io.berth.resize.plugins.FairShareArgs.ReclaimPolicy;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The builders of the arguments for queues. {@code build()} refuses a name or a type that the plugin does not read. */
final class ArgsBuildersTest {
  private static final Duration HOUR = Duration.ofHours(1);

  @Test
  void eachDocumentedArgumentOfQueueCapacityHasASetter() throws IOException {
    QueueCapacityArgs args = QueueCapacityArgs.builder().queueLabel("team").defaultQueue("shared").requireQueue(true)
        .tenantNamespaces(List.of("ml")).extraResources(List.of("google.com/tpu")).nodePoolLabel("pool").preemptAtLimit(false)
        .nodeProvisionTime(HOUR).writeQueueStatus(true).queueStatusInterval(HOUR).foldReports(false).resizesCountNominatedPods(false)
        .build();

    assertThat(args.values().keySet()).containsExactlyInAnyOrderElementsOf(documented("QueueCapacity"))
        .containsExactlyInAnyOrderElementsOf(setters(QueueCapacityArgs.Builder.class));
  }

  @Test
  void eachDocumentedArgumentOfFairShareHasASetter() throws IOException {
    FairShareArgs args = FairShareArgs.builder().reclaim(false).reclaimPolicy(ReclaimPolicy.KAI).defaultReclaimMinRuntime(HOUR)
        .defaultPreemptMinRuntime(HOUR).queuePriorityInQuotaReclaim(true).reclaimerSaturationMultiplier(1.5).reclaimForResizes(false)
        .serversOverrideProtection(false).respectBudgets(true).maxEvictionsPerMinute(5).reportOnly(true).usageWindow(HOUR).kValue(2)
        .build();

    assertThat(args.values().keySet()).containsExactlyInAnyOrderElementsOf(documented("FairShare"))
        .containsExactlyInAnyOrderElementsOf(setters(FairShareArgs.Builder.class));
    assertThat(args.values().get("reclaimPolicy")).isEqualTo("kai");
    assertThat(FairShareArgs.builder().reclaimPolicy(ReclaimPolicy.LEAST_LOST_WORK).build())
        .isEqualTo(new FairShareArgs(Map.of("reclaimPolicy", "leastLostWork")));
  }

  @Test
  void eachSetterOfBackfillSetsTheArgumentOfItsName() {
    BackfillArgs args =
        BackfillArgs.builder().holdAfter(HOUR).progressDeadline(HOUR).lostMemberHold(HOUR).replicaHold(HOUR).newNodeHold(HOUR).build();

    assertThat(args.values().keySet()).containsExactlyInAnyOrderElementsOf(setters(BackfillArgs.Builder.class));
  }

  @Test
  void buildNamesEachInvalidArgumentOnce() {
    assertThatThrownBy(FairShareArgs.builder().usageWindow(HOUR.negated()).maxEvictionsPerMinute(-1)::build)
        .isInstanceOfSatisfying(InvalidArgsException.class, invalid -> assertThat(invalid.problems()).satisfiesExactly(
            problem -> assertThat(problem).contains("usageWindow", "is negative"),
            problem -> assertThat(problem).contains("maxEvictionsPerMinute")));
    assertThatThrownBy(QueueCapacityArgs.builder().queueLabel("not a label")::build).hasMessageContaining("queueLabel");
    assertThatThrownBy(BackfillArgs.builder().progressDeadline(Duration.ZERO)::build).hasMessageContaining("progressDeadline");
  }

  @Test
  void aBuilderDoesNotChangeArgumentsThatItHasBuilt() {
    BackfillArgs.Builder builder = BackfillArgs.builder();
    BackfillArgs first = builder.build();

    assertThat(builder.holdAfter(HOUR).build()).isNotEqualTo(first);
    assertThat(first).isEqualTo(BackfillArgs.DEFAULT);
  }

  private static List<String> setters(Class<?> builder) {
    return Stream.of(builder.getDeclaredMethods())
        .filter(method -> Modifier.isPublic(method.getModifiers()) && method.getParameterCount() == 1).map(Method::getName).toList();
  }

  private static List<String> documented(String plugin) throws IOException {
    return Files.readAllLines(Path.of("../docs/reference/queues.md")).stream()
        .dropWhile(line -> !line.startsWith("| argument of `" + plugin)).skip(1).takeWhile(line -> line.startsWith("|"))
        .flatMap(row -> Pattern.compile("`(\\w+)`").matcher(row.substring(0, row.indexOf('|', 1))).results())
        .map(name -> name.group(1)).toList();
  }
}
