package io.berth.whatif.internal.report;

import io.berth.manifests.internal.HelmHooks;
import io.berth.objects.internal.PodPhases;
import io.berth.whatif.internal.workload.Applier;
import io.berth.whatif.internal.workload.ControlPlane;
import io.berth.whatif.internal.workload.PodHistory.Replica;
import io.berth.whatif.internal.workload.PodStates;
import io.berth.whatif.internal.workload.Workloads;
import io.berth.whatif.result.PodChange;
import io.berth.whatif.result.PodChange.Kind;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The differences between two states of a simulation.
 *
 * @param objects the effect of each applied manifest, by its subject
 * @param written the same by the objects that the user wrote, with a custom workload in place of its Deployments
 */
public record Differences(Map<String, Applier.Result> objects, Map<String, Applier.Result> written, List<PodChange> entries) {

  private static final int MOST_ROWS_OF_A_KIND = 25;
  private static final Pattern WORD_START = Pattern.compile(" (.)");

  /** Returns the pods that are running or pending, or have succeeded. */
  public static Map<Replica, Pod> snapshot(ControlPlane plane) {
    return plane.history().all().stream().filter(Differences::isPresent).collect(Collectors.toMap(replica -> replica, Replica::pod));
  }

  public static Differences since(
      Map<Replica, Pod> baseline, Map<String, Applier.Result> applied, Map<String, String> writtenSubjects, ControlPlane plane) {
    Predicate<Pod> isApplied = pod -> !HelmHooks.isHook(Workloads.root(pod, plane.cluster())) && hasChangedOwner(pod, applied, plane);
    List<PodChange> entries =
        plane.history().all().stream()
            .flatMap(replica -> Stream.ofNullable(entry(baseline.get(replica), replica, isApplied)))
            .sorted(Comparator.comparing(PodChange::kind).thenComparing(PodChange::namespace).thenComparing(PodChange::pod))
            .toList();
    Map<String, Applier.Result> written = new LinkedHashMap<>();
    applied.forEach((subject, result) -> written.merge(writtenSubjects.getOrDefault(subject, subject), result, Differences::combined));
    return new Differences(new LinkedHashMap<>(applied), written, entries);
  }

  /** Returns the changes of the replicas whose workloads the manifests have left as they were. */
  public static Map<Replica, PodChange> ofBystanders(Map<Replica, Pod> baseline, Map<String, Applier.Result> applied, ControlPlane plane) {
    Map<Replica, PodChange> changes = new LinkedHashMap<>();
    for (Replica replica : plane.history().all()) {
      PodChange change = entry(baseline.get(replica), replica, _ -> false);
      if (change != null && !hasChangedOwner(replica.pod(), applied, plane)) {
        changes.put(replica, change);
      }
    }
    return changes;
  }

  /** Returns a copy without these entries. */
  public Differences without(Set<PodChange> dropped) {
    return new Differences(objects, written, entries.stream().filter(entry -> !dropped.contains(entry)).toList());
  }

  private static boolean hasChangedOwner(Pod pod, Map<String, Applier.Result> applied, ControlPlane plane) {
    return plane.owners(pod).anyMatch(owner -> applied.getOrDefault(owner, Applier.Result.UNCHANGED) != Applier.Result.UNCHANGED);
  }

  private static Applier.Result combined(Applier.Result one, Applier.Result other) {
    if (one == Applier.Result.REFUSED || other == Applier.Result.REFUSED) {
      return Applier.Result.REFUSED;
    }
    return one == other ? one : Applier.Result.CONFIGURED;
  }

  private static boolean isPresent(Replica replica) {
    return hasSucceeded(replica.pod()) || (!replica.isGone() && PodStates.isActive(replica.pod()));
  }

  private static boolean hasSucceeded(Pod pod) {
    return PodPhases.of(pod).equals("Succeeded") && !pod.isMarkedForDeletion();
  }

  /** A pod that has done its work counts as if it still ran. If it is new, it counts only for a workload that was applied. */
  private static @Nullable PodChange entry(@Nullable Pod before, Replica replica, Predicate<Pod> isApplied) {
    Pod after = isPresent(replica) ? replica.pod() : null;
    if (before != null && !hasSucceeded(before)) {
      return entry(before, after);
    }
    boolean isNew = after != null && (before == null || !isSame(before, after));
    return isNew && (!hasSucceeded(replica.pod()) || isApplied.test(replica.pod())) ? entry(null, after) : null;
  }

  private static @Nullable PodChange entry(@Nullable Pod before, @Nullable Pod after) {
    Pod pod = before == null ? after : before;
    Kind change = change(before, after);
    if (pod == null || change == null) {
      return null;
    }
    String replacement = after == null || isSame(pod, after) ? "" : after.getMetadata().getName();
    return new PodChange(change, pod.getMetadata().getNamespace(), pod.getMetadata().getName(), replacement, node(before), node(after));
  }

  private static @Nullable Kind change(@Nullable Pod before, @Nullable Pod after) {
    if (after == null) {
      return Kind.REMOVED;
    } else if (before == null) {
      return PodStates.isBound(after) ? Kind.ADDED : Kind.DOES_NOT_FIT;
    } else if (node(before).equals(node(after))) {
      return isSame(before, after) ? null : PodStates.isBound(after) ? Kind.REPLACED : Kind.DOES_NOT_FIT;
    } else if (!PodStates.isBound(after)) {
      return Kind.NO_LONGER_FITS;
    }
    return PodStates.isBound(before) ? Kind.MOVED : Kind.NOW_FITS;
  }

  private static boolean isSame(Pod one, Pod other) {
    return one.getMetadata().getUid().equals(other.getMetadata().getUid());
  }

  private static String node(@Nullable Pod pod) {
    return pod == null ? "" : PodStates.node(pod);
  }

  /** Returns the section for people; {@link #tree} has what it cuts short. */
  String text() {
    var text = new StringBuilder("Changes\n");
    for (Applier.Result result : Applier.Result.values()) {
      List<String> subjects = written.keySet().stream().filter(subject -> written.get(subject) == result).toList();
      if (!subjects.isEmpty()) {
        text.append(word(result)).append(": ").append(TableReport.names(subjects)).append('\n');
      }
    }
    return text.append(entries.isEmpty() ? "No pod changes.\n" : table()).append('\n').toString();
  }

  private String table() {
    var table = new TextTable("CHANGE", "NAMESPACE", "POD", "NODE");
    Map<Kind, Integer> counts = new EnumMap<>(Kind.class);
    for (PodChange entry : entries) {
      if (counts.merge(entry.kind(), 1, Integer::sum) <= MOST_ROWS_OF_A_KIND) {
        String to = entry.to().isEmpty() && entry.kind() != Kind.REMOVED ? "(pending)" : entry.to();
        table.row(word(entry.kind()), entry.namespace(), arrow(entry.pod(), entry.replacement()), arrow(entry.from(), to));
      }
    }
    var totals = new StringJoiner(", ");
    counts.forEach((change, count) -> totals.add(count + " " + (count == 1 ? word(change) : plural(word(change)))));
    return table + "Pods: " + totals + (Collections.max(counts.values()) > MOST_ROWS_OF_A_KIND ? "; -o json lists them all\n" : "\n");
  }

  private static String plural(String verb) {
    return verb.replace("fits", "fit").replace("does", "do");
  }

  private static String arrow(String from, String to) {
    return Stream.of(from, to).filter(name -> !name.isEmpty()).distinct().collect(Collectors.joining(" -> "));
  }

  private static String word(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  /** Returns {@code noLongerFits} for {@code NO_LONGER_FITS}. */
  private static String key(Kind kind) {
    return WORD_START.matcher(word(kind)).replaceAll(match -> match.group(1).toUpperCase(Locale.ROOT));
  }

  Map<String, Object> tree() {
    return ReportTree.map(
        "objects", objects.entrySet().stream().map(e -> ReportTree.map("object", e.getKey(), "result", word(e.getValue()))).toList(),
        "pods", entries.stream().map(Differences::tree).toList());
  }

  private static Map<String, Object> tree(PodChange e) {
    return ReportTree.map(
        "change", key(e.kind()), "namespace", e.namespace(), "pod", e.pod(), "replacement", e.replacement(),
        "from", e.from(), "to", e.to());
  }
}
