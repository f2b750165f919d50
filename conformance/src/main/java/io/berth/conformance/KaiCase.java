package io.berth.conformance;

import io.berth.framework.resource.EffectiveRequests;
import io.berth.framework.resource.ResourceName;
import io.berth.framework.resource.Resources;
import io.berth.resize.admission.DeltaRule;
import io.berth.resize.admission.ResizeAdmission;
import io.berth.resize.admission.ResizeDecision;
import io.berth.resize.admission.ResizePolicy;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.queues.Block;
import io.berth.resize.queues.Bound;
import io.berth.resize.queues.CapacityCheck;
import io.berth.resize.queues.QueueAccounting;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueuePod;
import io.berth.resize.queues.QueueResource;
import io.fabric8.kubernetes.api.model.Pod;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Runs one KAI case: builds its queues and pods as objects, feeds them to the accounting, and compares the answer. */
final class KaiCase {
  private static final EffectiveRequests RULE = EffectiveRequests.perContainer();
  private static final String JOB = "job";

  private final JsonNode data;
  private final QueueAccounting accounting = new QueueAccounting();
  private final List<Mismatch> mismatches = new ArrayList<>();

  KaiCase(JsonNode data) {
    this.data = data;
  }

  Verdict effectiveRequest() {
    Resources effective = RULE.of(KaiPods.pod(data, data, JOB)).onNode();
    expect("effectiveCpu", data.required("effectiveCpu").asLong(), effective.get(ResourceName.CPU));
    if (data.has("effectiveMemoryBytes")) {
      expect("effectiveMemoryBytes", data.get("effectiveMemoryBytes").asLong(), effective.get(ResourceName.MEMORY));
    }
    return Verdict.of(mismatches);
  }

  Verdict capacity(Bound bound) {
    List<JsonNode> path = data.has("path") ? List.copyOf(data.get("path").values()) : List.of(data.required("queue"));
    for (int i = 0; i < path.size(); i++) {
      JsonNode level = path.get(i);
      KaiQueue queue = KaiQueue.of(name(level), i + 1 < path.size() ? name(path.get(i + 1)) : "");
      for (QueueResource resource : QueueResource.values()) {
        queue = queue.withLimit(resource.key(), figure(level.path("limit"), resource, -1).doubleValue())
            .withQuota(resource.key(), figure(level.path("quota"), resource, bound == Bound.QUOTA ? 0 : -1).doubleValue());
      }
      accounting.putQueue(queue);
      fill(name(level), Bound.QUOTA, amounts(level.path("allocatedNonPreemptible")));
      fill(name(level), Bound.LIMIT, amounts(level.path("allocated")));
    }
    group(JOB, name(path.get(0)), data.path("preemptible").asBoolean(bound == Bound.LIMIT));
    Block block = new CapacityCheck(accounting).blockOf(QueuePod.of(KaiPods.requesting(JOB, amounts(data.required("ask")), ""), RULE));
    expect("fits", data.required("fits").asBoolean(), block == null);
    if (block != null) {
      expect("blockedBy", data.path("blockedBy").asString(block.queue()), block.queue());
      String named = Stream.of(QueueResource.values()).filter(resource -> block.message().contains(resource + " " + bound))
          .map(QueueResource::key).findFirst().orElse(block.message());
      expect("firstNamed", data.path("firstNamed").asString(named), named);
    }
    return Verdict.of(mismatches);
  }

  Verdict resize(DeltaRule rule) {
    JsonNode queue = data.path("queue");
    accounting.putQueue(KaiQueue.of(name(queue), "")
        .withLimit("cpu", queue.path("cpuLimit").asDouble(-1)).withLimit("memory", queue.path("memoryLimitMB").asDouble(-1))
        .withQuota("cpu", queue.path("cpuQuota").asDouble(-1)).withQuota("memory", queue.path("memoryQuotaMB").asDouble(-1)));
    group(JOB, name(queue), data.path("preemptible").asBoolean(true));
    Pod old = KaiPods.pod(data.required("old"), data.get("old"), JOB);
    accounting.put(old, RULE);
    for (Bound bound : List.of(Bound.QUOTA, Bound.LIMIT)) {
      String figure = bound.usageName();
      fill(name(queue), bound, QueueAmounts.of(queue.path("cpu" + figure).asLong(0), queue.path("memory" + figure + "Bytes").asLong(0)));
    }
    ResizePolicy policy = ResizePolicy.defaults().withDeltaRule(rule)
        .withValidateQuota(data.path("validateQuota").asBoolean(true)).withBlockUpsizeOnBoundedQueues(data.path("strict").asBoolean(false));
    Pod proposed = KaiPods.pod(data.required("new"), data.get("old"), JOB);
    ResizeDecision decision = new ResizeAdmission(accounting, RULE, policy).review(old, proposed);
    expect("allowed", data.required("allowed").asBoolean(), decision.allowed());
    if (data.hasNonNull("delta")) {
      expect("delta", QueueAmounts.of(data.at("/delta/cpu").asLong(0), data.at("/delta/memoryBytes").asLong(0)), decision.delta());
    }
    return Verdict.of(mismatches);
  }

  /** Adds a running pod that brings one usage figure to the given total. KAI's tables set totals freely, so the pod may be negative. */
  private void fill(String queue, Bound bound, QueueAmounts total) {
    String name = queue + "-" + bound;
    group(name, queue, bound == Bound.LIMIT);
    accounting.put(KaiPods.requesting(name, total.minus(bound.used(accounting.tree().usage(queue))), "node"), RULE);
  }

  private void group(String name, String queue, boolean preemptible) {
    accounting.putPodGroup(KaiPodGroup.of("default", name, queue).withPreemptibility(preemptible ? "preemptible" : "non-preemptible"));
  }

  private static String name(JsonNode queue) {
    return queue.path("name").asString("queue");
  }

  private QueueAmounts amounts(JsonNode figures) {
    long bytes = figure(figures, QueueResource.MEMORY, 0).movePointRight(6).longValueExact();
    return QueueAmounts.of(figure(figures, QueueResource.CPU, 0).longValueExact(), bytes).plusGpus(figure(figures, QueueResource.GPU, 0));
  }

  /** Figures are a triple of CPU, memory and GPU, or one number for the case's {@code resource}. */
  private BigDecimal figure(JsonNode figures, QueueResource resource, int otherwise) {
    JsonNode figure = figures.isArray() ? figures.path(List.of(QueueResource.values()).indexOf(resource)) : figures;
    boolean applies = figures.isArray() || data.path("resource").asString("gpu").startsWith(resource.key());
    return applies && figure.isNumber() ? figure.decimalValue() : BigDecimal.valueOf(otherwise);
  }

  private void expect(String field, Object expected, Object actual) {
    if (!expected.equals(actual)) {
      mismatches.add(new Mismatch(field, expected.toString(), actual.toString()));
    }
  }
}
