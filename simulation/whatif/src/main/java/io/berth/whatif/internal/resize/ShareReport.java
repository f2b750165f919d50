package io.berth.whatif.internal.resize;

import io.berth.framework.internal.ControlCharacters;
import io.berth.resize.fairshare.QueueShare;
import io.berth.resize.plugins.Reclaim;
import io.berth.resize.queues.Bound;
import io.berth.resize.queues.Finding;
import io.berth.resize.queues.QueueAccounting;
import io.berth.resize.queues.QueueInfo;
import io.berth.resize.queues.QueueResource;
import io.berth.resize.queues.QueueUsage;
import io.berth.whatif.internal.report.TextTable;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The answer of {@code berth queues}.
 *
 * @param after the queues once the scheduler has come to rest
 * @param shares the division of the input
 * @param before the usage of the input
 * @param orders the first decision between each two queues that competed
 * @param refusals by pod, why it still cannot reclaim
 */
public record ShareReport(
    QueueAccounting after,
    Map<String, QueueShare> shares,
    Map<String, QueueUsage> before,
    List<String> orders,
    List<Reclaim> reclaims,
    Map<String, String> refusals) {

  /** Returns the report for a terminal, with the deciding cause of each pod that cannot reclaim. */
  public String text(Map<String, String> causes) {
    return queueTable() + section("Order", orders) + reclaimTable() + section("Cannot reclaim", grouped(refusals))
        + section("Why they wait", grouped(causes)) + section("Warnings", warnings());
  }

  private static List<String> grouped(Map<String, String> reasonsByPod) {
    Map<String, List<String>> podsByReason = new TreeMap<>();
    reasonsByPod.forEach((pod, reason) -> podsByReason.computeIfAbsent(reason, _ -> new ArrayList<>()).add(pod));
    return podsByReason.entrySet().stream().map(same -> some(same.getValue()) + ": " + same.getKey()).toList();
  }

  private static String some(List<String> pods) {
    return pods.get(0) + (pods.size() > 1 ? " and " + (pods.size() - 1) + " more" : "");
  }

  private static String section(String title, List<String> lines) {
    return lines.isEmpty() ? ""
        : lines.stream().map(ControlCharacters::escapeLine).collect(Collectors.joining("\n", "\n" + title + "\n", "\n"));
  }

  private TextTable queueTable() {
    var table = new TextTable("QUEUE", "RESOURCE", "WEIGHT", "QUOTA", "LIMIT", "SHARE", "IN USE", "WAITING", "AFTERWARDS");
    List<QueueResource> resources = requestedResources();
    for (QueueReport.Row row : QueueReport.rows(after.tree())) {
      for (QueueResource resource : resources) {
        String weight = row.queue().weight(resource).stripTrailingZeros().toPlainString();
        List<String> cells = new ArrayList<>(List.of(resource == resources.get(0) ? row.indentedName() : "", resource.toString(), weight));
        figures(row.queue(), resource).values().forEach(amount -> cells.add(QueueReport.text(resource, amount)));
        table.row(cells.toArray(String[]::new));
      }
    }
    return table;
  }

  /** Returns the resources that some pod requests, or all if there are no requests. */
  private List<QueueResource> requestedResources() {
    List<QueueResource> requested = Stream.of(QueueResource.values())
        .filter(resource -> before.values().stream().anyMatch(usage -> usage.requested().get(resource).signum() > 0)).toList();
    return requested.isEmpty() ? List.of(QueueResource.values()) : requested;
  }

  /** Returns the table's amounts by their names in JSON; {@code null} is unlimited. */
  private Map<String, @Nullable BigDecimal> figures(QueueInfo queue, QueueResource resource) {
    QueueShare share = shares.get(queue.name());
    QueueUsage end = after.tree().usage(queue.name());
    QueueUsage start = before.getOrDefault(queue.name(), end);
    Map<String, @Nullable BigDecimal> figures = new LinkedHashMap<>();
    figures.put("quota", queue.bound(Bound.QUOTA, resource));
    figures.put("limit", queue.bound(Bound.LIMIT, resource));
    figures.put("fairShare", share == null ? BigDecimal.ZERO : share.fairShare().get(resource));
    figures.put("allocated", start.allocated().get(resource));
    figures.put("waiting", start.requested().minus(start.allocated()).get(resource));
    figures.put("allocatedAfterwards", end.allocated().get(resource));
    return figures;
  }

  private String reclaimTable() {
    List<Map<String, String>> victims = victims();
    var table = new TextTable("FROM", "POD", "TO", "FOR", "NODE", "BECAUSE");
    victims.forEach(victim -> table.row(victim.values().toArray(String[]::new)));
    return "\nReclaims\n" + (victims.isEmpty() ? "none\n" : table);
  }

  private List<Map<String, String>> victims() {
    return reclaims.stream().flatMap(reclaim -> reclaim.victims().stream().map(victim -> {
      Map<String, String> entry = new LinkedHashMap<>();
      entry.put("fromQueue", victim.queue());
      entry.put("victim", victim.pod().key());
      entry.put("toQueue", reclaim.queue());
      entry.put("pod", reclaim.pod().key());
      entry.put("node", victim.pod().nodeName());
      entry.put("reason", victim.reason());
      return entry;
    })).toList();
  }

  private List<String> warnings() {
    return after.findings().stream().map(Finding::message).toList();
  }

  /** Returns the report for JSON or YAML. */
  public Map<String, Object> tree() {
    Map<String, Object> tree = new LinkedHashMap<>();
    tree.put("queues", QueueReport.rows(after.tree()).stream().map(row -> entry(row.queue())).toList());
    tree.put("order", orders);
    tree.put("reclaims", victims());
    tree.put("refusals", refusals);
    tree.put("queueWarnings", warnings());
    return tree;
  }

  private Map<String, Object> entry(QueueInfo queue) {
    Map<String, Object> entry = new LinkedHashMap<>();
    entry.put("name", queue.name());
    entry.put("parent", queue.parent());
    entry.put("priority", queue.priority());
    for (QueueResource resource : QueueResource.values()) {
      Map<String, Object> amounts = new LinkedHashMap<>(Map.of("weight", queue.weight(resource).doubleValue()));
      figures(queue, resource).forEach((name, amount) -> {
        if (amount != null) {
          amounts.put(name, resource.format(amount));
        }
      });
      entry.put(resource.key(), amounts);
    }
    return entry;
  }
}
