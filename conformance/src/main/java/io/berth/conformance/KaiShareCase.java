package io.berth.conformance;

import static java.util.Objects.requireNonNull;

import io.berth.queues.internal.fairshare.Division;
import io.berth.queues.internal.fairshare.ReclaimCheck;
import io.berth.resize.fairshare.QueueRank;
import io.berth.resize.fairshare.QueueShare;
import io.berth.resize.fairshare.ShareAmounts;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.queues.QueueAccounting;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueueInfo;
import io.berth.resize.queues.QueueResource;
import io.berth.resize.queues.QueueUsage;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Runs one KAI case on division, queue order or reclaim. Plain fields are about GPUs; others have a prefix, as in {@code cpuQuota}. */
final class KaiShareCase {
  private static final BigDecimal PLENTY = BigDecimal.TEN.pow(30);

  private final JsonNode data;
  private final QueueResource main;
  private final Map<String, JsonNode> queues = new LinkedHashMap<>();
  private final Map<String, QueueShare> shares = new HashMap<>();

  KaiShareCase(JsonNode data) {
    this.data = data;
    String resource = data.path("resource").asString("gpu");
    main = Stream.of(QueueResource.values()).filter(each -> resource.startsWith(each.key())).findFirst().orElseThrow();
    data.path("queues").forEach(queue -> queues.put(queue.required("name").asString(), queue));
  }

  Verdict division() {
    var accounting = new QueueAccounting();
    queues.keySet().forEach(name -> accounting.putQueue(object(name)));
    Division division = Division.of(name -> ShareAmounts.of(resource -> figure(queue(name), "request", resource, PLENTY)))
        .withPastUsage(name -> figures(queue(name), "usage"), data.path("k").asDecimal(BigDecimal.ZERO));
    shares.putAll(division.divide(accounting.tree(), figures(data, "total")));
    List<Mismatch> mismatches = new ArrayList<>();
    data.required("share").properties()
        .forEach(share -> compare("share of " + share.getKey(), share.getValue(), share(share.getKey()).fairShare().get(main), mismatches));
    if (data.hasNonNull("left")) {
      BigDecimal given = shares.values().stream().filter(share -> share.queue().parent().isEmpty())
          .map(share -> share.fairShare().get(main)).reduce(BigDecimal.ZERO, BigDecimal::add);
      compare("left", data.get("left"), data.get("total").decimalValue().subtract(given).max(BigDecimal.ZERO), mismatches);
    }
    return Verdict.of(mismatches);
  }

  private void compare(String field, JsonNode expected, BigDecimal actual, List<Mismatch> mismatches) {
    if (expected.decimalValue().subtract(actual).abs().compareTo(data.path("tolerance").asDecimal(BigDecimal.ZERO)) > 0) {
      mismatches.add(new Mismatch(field, expected.toString(), actual.toPlainString()));
    }
  }

  Verdict queueOrder() {
    return expect("first", QueueRank.compare(rank("left"), rank("right")) < 0 ? "left" : "right");
  }

  /** KAI compares all three resources, so the cluster has each of them unless the case says otherwise. */
  private QueueRank rank(String side) {
    JsonNode queue = data.required(side);
    queues.put(side, queue);
    ShareAmounts total = ShareAmounts.of(resource -> figure(data, "total", resource, PLENTY));
    return new QueueRank(share(side), figures(queue, "allocated"), requests(queue.path("job")), total);
  }

  Verdict reclaimEntry() {
    return expect("may", check().entryRefusal() == null);
  }

  /** Checks the rule for each victim and, if asked, the rule for the result. */
  Verdict reclaim(boolean withResult) {
    ReclaimCheck check = check();
    boolean allowed = true;
    for (JsonNode victim : data.required("victims")) {
      QueueShare queue = share(victim.required("queue").asString());
      allowed &= check.mayTakeFrom(queue);
      check = check.afterTaking(queue, requests(victim));
    }
    return expect("may", allowed && (!withResult || check.isBalanced()));
  }

  private ReclaimCheck check() {
    JsonNode asker = data.required("asker");
    Function<String, QueueUsage> usage =
        name -> new QueueUsage(amounts(name, "allocated"), amounts(name, "allocatedNonPreemptible"), QueueAmounts.ZERO);
    return ReclaimCheck.of(share(asker.required("queue").asString()), requests(asker), asker.path("preemptible").asBoolean(true), usage)
        .withSaturationMultiplier(data.path("saturationMultiplier").asDecimal(BigDecimal.ONE));
  }

  private Verdict expect(String field, Object actual) {
    String expected = data.required(field).asString();
    return Verdict.of(expected.equals(actual.toString()) ? List.of() : List.of(new Mismatch(field, expected, actual.toString())));
  }

  private JsonNode queue(String name) {
    return requireNonNull(queues.get(name), () -> "the case has no queue " + name);
  }

  private QueueShare share(String name) {
    QueueShare share = shares.get(name);
    if (share == null) {
      QueueInfo info = QueueInfo.of(object(name));
      ShareAmounts given = figures(queue(name), "fairShare");
      ShareAmounts fairShare = ShareAmounts.of(resource -> given.get(resource).signum() < 0 ? PLENTY : given.get(resource));
      share = new QueueShare(info, info.parent().isEmpty() ? null : share(info.parent()), fairShare);
      shares.put(name, share);
    }
    return share;
  }

  private KaiQueue object(String name) {
    JsonNode fields = queue(name);
    KaiQueue queue = KaiQueue.of(name, fields.path("parent").asString("")).withPriority(fields.path("priority").asInt(0));
    for (QueueResource resource : QueueResource.values()) {
      queue = queue.withQuota(resource.key(), specUnit(figures(fields, "quota").get(resource), resource))
          .withLimit(resource.key(), specUnit(figure(fields, "limit", resource, BigDecimal.ONE.negate()), resource))
          .withWeight(resource.key(), figures(fields, "weight").get(resource).doubleValue());
    }
    queue.getMetadata().setCreationTimestamp(Instant.ofEpochSecond(fields.path("created").asLong(0)).toString());
    return queue;
  }

  private static double specUnit(BigDecimal amount, QueueResource resource) {
    return amount.movePointLeft(resource == QueueResource.MEMORY ? 6 : 0).doubleValue();
  }

  private QueueAmounts amounts(String queue, String field) {
    ShareAmounts all = figures(queue(queue), field);
    return QueueAmounts.of(all.get(QueueResource.CPU).longValueExact(), all.get(QueueResource.MEMORY).longValueExact())
        .plusGpus(all.get(QueueResource.GPU));
  }

  private static ShareAmounts requests(JsonNode job) {
    return ShareAmounts.of(resource -> job.path(resource.key()).asDecimal(BigDecimal.ZERO));
  }

  private ShareAmounts figures(JsonNode node, String field) {
    return ShareAmounts.of(resource -> figure(node, field, resource, BigDecimal.ZERO));
  }

  private BigDecimal figure(JsonNode node, String field, QueueResource resource, BigDecimal otherwise) {
    JsonNode value = node.path(resource == main ? field : resource.key() + Character.toUpperCase(field.charAt(0)) + field.substring(1));
    return value.isNumber() ? value.decimalValue() : otherwise;
  }
}
