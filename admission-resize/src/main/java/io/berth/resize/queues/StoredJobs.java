package io.berth.resize.queues;

import static java.util.Objects.requireNonNull;

import io.berth.objects.internal.state.StateFormat;
import io.berth.objects.internal.state.StoredParts;
import io.fabric8.kubernetes.api.model.ConfigMap;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The jobs that the next leader may be unable to derive, as a part of the stored state: those of the pods that have lost the owner
 * which names their queue, and those of the placed pods of deleted or custom owners. The list of a custom kind can fail while the API server
 * works. A stored job counts only where its owner cannot be read.
 *
 * <p>It also has the {@linkplain CoreHistory#decisions decisions} on the cores of semi-preemptible gangs.
 */
final class StoredJobs {
  private static final String PART = "jobs";
  /** The jobs whose class never preempts. A further field of the first part would make the states of earlier versions invalid. */
  private static final String NON_PREEMPTING_PART = "nonPreemptingJobs";
  private static final String CORES_PART = "gangCores";
  private static final Set<String> BUILT_IN = Set.of("v1", "apps/v1", "batch/v1");

  private final QueueAccounting accounting;

  /** The values that an owner has given to its pods. */
  private record Values(OwnerRef owner, String queue, int priority, boolean preemptible) {
    PodJob asJob(boolean neverPreempts) {
      String source = "stored for " + owner;
      return new PodJob(new Membership("", false, queue, preemptible, null), priority, neverPreempts, PodJob.Role.WORKER,
          Owners.Chain.NONE, owner, "", false, new PodJob.Sources(source, source, source, source), Map.of(), null);
    }
  }

  /** A job with the UIDs of its pods. */
  private record Stored(Values job, List<String> pods) {}

  /** A pod, by its UID, that is in the core of its gang or was refused. */
  private record Decision(String pod, boolean inCore) {}

  StoredJobs(QueueAccounting accounting) {
    this.accounting = accounting;
  }

  /** Only a lost owner is stored at once. The pods of custom owners come and go too often, and {@link UnassignedPods} covers the latest. */
  void addTo(StoredParts state) {
    state.add(PART, Stored.class, () -> save(false), entries -> restore(entries, false));
    state.add(NON_PREEMPTING_PART, Stored.class, () -> save(true), entries -> restore(entries, true));
    state.add(CORES_PART, Decision.class, this::saveCores, this::restoreCores);
    accounting.kept.onNewEntry(state::changed);
    accounting.cores.onNewDecision(state::changed);
  }

  /** Parses a scheduler's state, and returns the change that gives its jobs to another accounting. */
  static Consumer<QueueAccounting> in(ConfigMap state) {
    List<Stored> entries = StateFormat.entriesIn(state, PART, Stored.class);
    List<Stored> nonPreempting = StateFormat.entriesIn(state, NON_PREEMPTING_PART, Stored.class);
    List<Decision> decisions = StateFormat.entriesIn(state, CORES_PART, Decision.class);
    return accounting -> {
      new StoredJobs(accounting).restore(entries, false);
      new StoredJobs(accounting).restore(nonPreempting, true);
      new StoredJobs(accounting).restoreCores(decisions);
    };
  }

  private List<Decision> saveCores() {
    return accounting.cores.decisions().entrySet().stream().map(entry -> new Decision(entry.getKey(), entry.getValue())).toList();
  }

  private void restoreCores(List<Decision> decisions) {
    Map<String, Boolean> byUid = new HashMap<>();
    decisions.forEach(decision -> byUid.put(decision.pod, decision.inCore));
    accounting.cores.restore(byUid);
  }

  /** The kept jobs come last, so that they are the last to be left out. */
  private List<Stored> save(boolean neverPreempts) {
    Map<Values, List<String>> byJob = new LinkedHashMap<>();
    accounting.allPods().stream().filter(pod -> isAtRisk(pod) && accounting.job(pod).classNeverPreempts() == neverPreempts)
        .sorted(Comparator.comparing((QueuePod pod) -> accounting.job(pod).isKept()).thenComparing(QueuePod::key))
        .forEachOrdered(pod -> byJob.computeIfAbsent(valuesOf(accounting.job(pod)), job -> new ArrayList<>()).add(pod.uid()));
    return byJob.entrySet().stream().map(entry -> new Stored(entry.getKey(), entry.getValue())).toList();
  }

  private boolean isAtRisk(QueuePod pod) {
    PodJob job = accounting.job(pod);
    return job.isKept() || (pod.placed() && job.queueOwner() != null && !job.owners().owners().stream().allMatch(this::canBeReadAgain));
  }

  private boolean canBeReadAgain(Owners.Owner owner) {
    return BUILT_IN.contains(owner.ref().apiVersion()) && accounting.owners().exists(owner.ref());
  }

  private static Values valuesOf(PodJob job) {
    return new Values(requireNonNull(job.queueOwner()), job.membership().queue(), job.priority(), job.membership().preemptible());
  }

  private void restore(List<Stored> entries, boolean neverPreempts) {
    if (entries.isEmpty()) {
      return;
    }
    Map<String, Values> byUid = new HashMap<>();
    entries.forEach(entry -> entry.pods.forEach(uid -> byUid.put(uid, entry.job)));
    for (QueuePod pod : accounting.allPods()) {
      Values stored = byUid.get(pod.uid());
      if (stored != null) {
        accounting.setJob(pod.key(), accounting.job(pod).after(stored.asJob(neverPreempts), pod.placed()));
      }
    }
  }
}
