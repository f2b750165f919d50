package io.berth.whatif.internal.plan;

import io.berth.framework.resource.ResourceName;
import io.berth.objects.internal.Plurals;
import io.berth.objects.internal.gpus.GpuNames;
import io.berth.opsche.plan.Step;
import io.berth.opsche.snapshot.Pin;
import io.berth.opsche.snapshot.PodDevices;
import io.berth.opsche.snapshot.SnapshotNode;
import io.berth.opsche.snapshot.SnapshotPod;
import io.berth.whatif.internal.report.Guesses;
import io.berth.whatif.internal.report.Markup;
import io.berth.whatif.internal.timeline.AmountText;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A report as one HTML file without scripts: the tables, and a bar for each resource of each node before and after the plan. */
public final class PlanPage {
  private static final int MAX_UNCHANGED_NODES = 200;
  private static final Comparator<ResourceName> GPUS_FIRST =
      Comparator.comparing((ResourceName name) -> !GpuNames.USUAL.isResource(name)).thenComparing(Comparator.naturalOrder());

  private final StringBuilder html = new StringBuilder();
  private final PlanReport report;
  private final Map<String, Step> steps;
  private final Map<String, List<Step>> arrivals;
  private final Set<SnapshotNode> emptied;
  private final Set<String> touched;
  private final Set<ResourceName> resources = new TreeSet<>(GPUS_FIRST);

  private PlanPage(PlanReport report) {
    this.report = report;
    steps = report.played().steps().stream().collect(Collectors.toMap(step -> step.pod().uid(), step -> step));
    arrivals = report.played().arrivals().stream().collect(Collectors.groupingBy(Step::to));
    emptied = Set.copyOf(report.emptied());
    touched = report.played().nodes();
    report.snapshot().pods().forEach(pod -> resources.addAll(pod.info().resources().incoming().names()));
  }

  public static String of(String title, PlanReport report, Guesses guesses) {
    var page = new PlanPage(report);
    page.body(guesses);
    return Markup.fill("plan.html", Map.of("title", Markup.escaped(title), "body", page.html.toString()));
  }

  private void body(Guesses guesses) {
    element("h1", report.headline());
    report.notes().forEach(note -> element("p", note));
    html.append(guesses.html());
    report.tables().forEach(this::table);
    List<SnapshotNode> others = report.snapshot().nodes().stream().filter(node -> !isAffected(node)).toList();
    nodes("Nodes in the plan", report.snapshot().nodes().stream().filter(this::isAffected).toList());
    String shown = others.size() > MAX_UNCHANGED_NODES ? " (the first " + MAX_UNCHANGED_NODES + " of " + others.size() + ")" : "";
    nodes("Unchanged nodes" + shown, others.stream().limit(MAX_UNCHANGED_NODES).toList());
  }

  private boolean isAffected(SnapshotNode node) {
    return touched.contains(node.name()) || emptied.contains(node);
  }

  private void table(List<List<String>> rows) {
    html.append("<div class=table tabindex=0><table>");
    for (int i = 0; i < rows.size(); i++) {
      String tag = i == 0 ? "th" : "td";
      html.append("<tr>");
      rows.get(i).forEach(cell -> element(tag, cell));
      html.append("</tr>\n");
    }
    html.append("</table></div>\n");
  }

  private void nodes(String heading, List<SnapshotNode> nodes) {
    if (!nodes.isEmpty()) {
      element("h2", heading);
      html.append(isAffected(nodes.get(0)) ? "<div class=nodes>" : "<div class=\"nodes unchanged\">");
      nodes.forEach(this::node);
      html.append("</div>\n");
    }
  }

  private void node(SnapshotNode node) {
    html.append(emptied.contains(node) ? "<section class=emptied>" : "<section>");
    html.append("<details><summary>");
    element("h3", node.name() + (node.unusable() == null ? "" : " " + node.unusable()));
    List<SnapshotPod> staying = node.pods().stream().filter(pod -> !steps.containsKey(pod.uid())).toList();
    element("small", Plurals.count(staying.size(), "pod") + (staying.size() == 1 ? " stays" : " stay"));
    html.append("</summary>");
    names(staying);
    html.append("</details>");
    if (isAffected(node)) {
      List.of("", "before", "after").forEach(column -> element("small", column));
    }
    row(node, "devices " + node.devices().size(), (long) node.devices().size() * PodDevices.WHOLE,
        pod -> pod.devices().held().values().stream().mapToLong(Integer::longValue).sum(),
        pod -> pod.devices().demands().stream().mapToLong(PodDevices.Demand::leastTotal).sum());
    for (ResourceName name : resources) {
      long capacity = node.allocatable().get(name);
      row(node, name + " " + AmountText.forPeople(name, capacity), capacity, pod -> pod.holds().get(name), pod -> pod.requests().get(name));
    }
    Stream<SnapshotPod> arriving = arrivals.getOrDefault(node.name(), List.of()).stream().map(Step::pod);
    names(Stream.concat(node.pods().stream().filter(pod -> steps.containsKey(pod.uid())), arriving).toList());
    html.append("</section>\n");
  }

  /** Lists pods by their whole names, since a bar has room for few. */
  private void names(List<SnapshotPod> pods) {
    if (!pods.isEmpty()) {
      html.append("<div class=pods>");
      pods.forEach(pod -> html.append("<i class=" + styleOf(pod) + ">" + Markup.escaped(fateOf(pod)) + "</i>"));
      html.append("</div>");
    }
  }

  private void row(SnapshotNode node, String label, long capacity, ToLongFunction<SnapshotPod> held, ToLongFunction<SnapshotPod> needed) {
    if (capacity == 0) {
      return;
    }
    List<SnapshotPod> staying = node.pods().stream().filter(pod -> !steps.containsKey(pod.uid())).toList();
    Runnable openBar = () -> {
      html.append("<div class=bar style=\"--pods:" + (node.pods().size() + arrivals.getOrDefault(node.name(), List.of()).size()) + "\">");
      staying.forEach(pod -> segment(pod, held.applyAsLong(pod), capacity));
    };
    element("small", label);
    openBar.run();
    node.pods().stream().filter(pod -> steps.containsKey(pod.uid())).forEach(pod -> segment(pod, held.applyAsLong(pod), capacity));
    html.append("</div>");
    if (isAffected(node)) {
      openBar.run();
      arrivals.getOrDefault(node.name(), List.of()).forEach(step -> segment(step.pod(), needed.applyAsLong(step.pod()), capacity));
      html.append("</div>");
    }
  }

  private void segment(SnapshotPod pod, long amount, long capacity) {
    if (amount == 0) {
      return;
    }
    html.append(String.format(Locale.ROOT, "<i class=%s style=\"width:%.2f%%\" title=\"%s\"><span>%s</span></i>",
        styleOf(pod), 100.0 * amount / capacity, Markup.escaped(fateOf(pod)), Markup.escaped(pod.info().name())));
  }

  private String styleOf(SnapshotPod pod) {
    Step step = steps.get(pod.uid());
    if (step == null) {
      return pod.pin() == null ? "stays" : "pinned";
    }
    return step.isMove() ? "moved" : step.isPlacement() ? "placed" : "evicted";
  }

  private String fateOf(SnapshotPod pod) {
    Step step = steps.get(pod.uid());
    Pin pin = pod.pin();
    return step != null ? step.toString() : pod + " " + (pin == null ? "stays" : pin.description());
  }

  private void element(String tag, String text) {
    html.append('<').append(tag).append('>').append(Markup.escaped(text)).append("</").append(tag).append('>');
  }
}
