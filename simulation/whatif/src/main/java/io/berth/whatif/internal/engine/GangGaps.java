package io.berth.whatif.internal.engine;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Profile;
import io.berth.manifests.Manifest;
import io.berth.manifests.Problem;
import io.berth.manifests.Problems;
import io.berth.objects.internal.AnnotationKeys;
import io.berth.objects.internal.workloads.Jobs;
import io.berth.objects.internal.workloads.KindTrait;
import io.berth.objects.internal.workloads.Operators;
import io.berth.objects.internal.workloads.RayPods;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.plugins.KaiPodGroups;
import io.berth.resize.plugins.VolcanoPodGroups;
import io.berth.resize.queues.JobRules;
import io.berth.whatif.internal.rules.CustomWorkloads;
import io.berth.whatif.internal.rules.GangFormat;
import io.berth.whatif.internal.workload.Workloads;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The warnings of workloads whose pods a cluster would place differently than a simulation, or than their author expects. */
final class GangGaps {
  private static final String ONE_BY_ONE = "is a gang, but its pods are placed one by one";
  private static final String VOLCANO_MINIMUM = "scheduling.volcano.sh/group-min-member";
  private static final String KUEUE_QUEUE = "kueue.x-k8s.io/queue-name";

  private final Map<String, Setup> setups;
  private final Problems problems;
  private final Map<String, Manifest> bySubject = new HashMap<>();
  private final Set<List<String>> reported = new HashSet<>();

  /**
   * The plugins of a profile that concern gangs.
   *
   * @param awaitingOperators the formats whose plugin has the argument that operators need
   */
  record Setup(List<GangFormat> formats, Set<GangFormat> awaitingOperators, boolean hasQueues) {}

  /** Takes the setup of each profile by its name. */
  GangGaps(Map<String, Setup> setups, List<Manifest> input, Problems problems) {
    this.setups = setups;
    this.problems = problems;
    input.forEach(manifest -> bySubject.put(manifest.subject(), manifest));
  }

  /** Checks a pod that is to be placed, given the subjects of itself and its owners. */
  void check(Pod pod, Stream<String> chain) {
    List<Manifest> owners = chain.map(bySubject::get).filter(Objects::nonNull).toList();
    String scheduler = requireNonNullElse(pod.getSpec().getSchedulerName(), Profile.DEFAULT_SCHEDULER_NAME);
    Setup setup = setups.get(scheduler);
    for (Manifest owner : owners) {
      checkOtherSystems(pod, owner);
      String topology = annotations(owner.object()).getOrDefault(CustomWorkloads.TOPOLOGY, "");
      if (!topology.isEmpty() && setup != null && setup.formats.contains(GangFormat.KAI)
          && !bySubject.containsKey("Topology " + topology)) {
        warn(owner, "Topology " + topology + " does not exist, so its pods may wait on a cluster",
            "create it, or correct the annotation " + AnnotationKeys.TOPOLOGY);
      }
      if (label(owner, JobRules.DEFAULT_QUEUE_LABEL) != null && (setup == null || !setup.hasQueues)
          && !pod.getMetadata().getLabels().containsKey(JobRules.DEFAULT_QUEUE_LABEL)) {
        setups.entrySet().stream().filter(other -> other.getValue().hasQueues).map(Map.Entry::getKey).sorted()
            .reduce((one, other) -> one + " or " + other).ifPresent(names -> warnOfUnusedQueue(owner, scheduler, names));
      }
    }
    if (setup != null) {
      checkGang(pod, owners, setup);
    }
  }

  /** Of the schedulers that are not simulated, only kube-scheduler is known to have no queues. */
  private void warnOfUnusedQueue(Manifest owner, String scheduler, String withQueues) {
    String fact = "has a queue, but its pods ask for the scheduler " + scheduler;
    String rename = "set schedulerName to " + withQueues + " in its templates";
    if (setups.containsKey(scheduler) || scheduler.equals(Profile.DEFAULT_SCHEDULER_NAME)) {
      warn(owner, fact + ", which has none", rename + ", as an operator such as KubeRay does itself");
    } else {
      warn(owner, fact + ", which is not simulated", "give that scheduler's file with --config; if the name is wrong, " + rename);
    }
  }

  private void checkOtherSystems(Pod pod, Manifest owner) {
    Map<String, String> ofPod = pod.getMetadata().getAnnotations();
    if (label(owner, KUEUE_QUEUE) != null && !(owner.object() instanceof Pod)) {
      warn(owner, "is for Kueue, which is not simulated", "its pods are placed one by one, without Kueue's quotas and topology");
    }
    if (!annotations(owner.object()).getOrDefault(VOLCANO_MINIMUM, "1").matches("[01]")
        && !ofPod.containsKey(AnnotationKeys.VOLCANO_POD_GROUP)) {
      warn(owner, ONE_BY_ONE,
          "Volcano's controller reads " + VOLCANO_MINIMUM + " only after the pods exist; create a PodGroup, and name it "
              + "in the pod template");
    }
    if (annotations(owner.object()).containsKey(Workloads.CUSTOM_SOURCE) && ofPod.containsKey(CustomWorkloads.NOT_SIMULATED)) {
      warn(owner, requireNonNull(ofPod.get(CustomWorkloads.NOT_SIMULATED)), "");
    }
  }

  private void checkGang(Pod pod, List<Manifest> owners, Setup setup) {
    String prefix = "PodGroup " + pod.getMetadata().getNamespace() + "/";
    Manifest gang = Stream.concat(Stream.ofNullable(bySubject.get(prefix + pod.getMetadata().getAnnotations().get(KaiPodGroup.ANNOTATION))),
        owners.stream()).filter(manifest -> isGang(manifest.object()) || Jobs.hasGangPolicy(manifest.object())).findFirst().orElse(null);
    Manifest byLabel = bySubject.get(prefix + pod.getMetadata().getLabels().get(KaiPodGroup.ANNOTATION));
    if (gang == null) {
      if (byLabel != null && isGang(byLabel.object())) {
        warn(byLabel, ONE_BY_ONE, "give its pods " + KaiPodGroup.ANNOTATION + " as an annotation, not as a label");
      }
    } else if (Jobs.hasGangPolicy(gang.object())) { // on a cluster, the Job controller creates a PodGroup for it
      if (pod.getSpec().getSchedulingGroup() == null) {
        warn(gang, ONE_BY_ONE, "a simulation ignores spec.scheduling; add a PodGroup, and name it in the template's schedulingGroup");
      }
    } else if (!annotations(gang.object()).containsKey(Workloads.CUSTOM_SOURCE) && !setup.formats.contains(GangFormat.KAI)) {
      warn(gang, ONE_BY_ONE, "enable " + KaiPodGroups.NAME + " with --config");
    } else if (setup.formats.isEmpty()) {
      warn(gang, ONE_BY_ONE, "enable " + KaiPodGroups.NAME + " or " + VolcanoPodGroups.NAME + " with --config");
    } else if (gang.object() instanceof Job job && needsMorePodsThanItRuns(job)) {
      warn(gang, "can never start, since its minimum is above its parallelism", "raise that, or lower " + KaiPodGroup.MIN_MEMBER);
    }
  }

  private static boolean needsMorePodsThanItRuns(Job job) {
    String minimum = annotations(job).getOrDefault(KaiPodGroup.MIN_MEMBER, "");
    return !annotations(job).containsKey(Workloads.CUSTOM_SOURCE) && minimum.matches("\\d{1,9}")
        && Integer.parseInt(minimum) > requireNonNullElse(job.getSpec().getParallelism(), 1);
  }

  /** Checks a pod that is in a gang by a workload rule alone. On a cluster, a controller must declare that gang. */
  void checkRuledGang(Pod pod, Stream<String> chain, String kind) {
    String scheduler = requireNonNullElse(pod.getSpec().getSchedulerName(), Profile.DEFAULT_SCHEDULER_NAME);
    Setup setup = requireNonNull(setups.get(scheduler));
    GangFormat format = GangFormat.of(kind, scheduler, setup.formats);
    boolean awaits = setup.awaitingOperators.contains(format);
    chain.map(bySubject::get).filter(owner -> owner != null && annotations(owner.object()).containsKey(Workloads.CUSTOM_SOURCE))
        .forEach(owner -> {
          if (!format.serves(kind)) {
            warn(owner, "is a gang only in a simulation", "no controller gives it a PodGroup that " + format.plugin() + " reads");
          } else if (format == GangFormat.KAI && !awaits && !annotations(owner.object()).containsKey(CustomWorkloads.ANNOTATED_MINIMUM)) {
            warn(owner, "is a gang only in a simulation",
                Operators.lossOf(kind) != null ? "give it a queue"
                    : "for berth run, set the argument waitForPodGrouper of " + format.plugin());
          } else if (format != GangFormat.KAI && RayPods.ownsKind(kind) && !scheduler.equals(format.schedulerOfKubeRay())) {
            warn(owner, "asks for the scheduler " + scheduler + ", but KubeRay overwrites that with " + format.schedulerOfKubeRay(),
                "use that name in the profile and the templates");
          } else if (format == GangFormat.VOLCANO && !awaits && Operators.kindHas(kind, KindTrait.AWAITS_VOLCANO_PHASE)) {
            warn(owner, "gets pods only in a simulation", "for berth run, set the argument writePhase of " + format.plugin());
          }
        });
  }

  /** Repeats a warning of the scheduler, which begins with its object. */
  void repeat(String message) {
    String[] parts = message.split(": ", 2);
    Manifest manifest = bySubject.get(parts[0]);
    if (manifest == null) {
      problems.guess(parts[1], new Problem(null, parts[0], "", parts[1], ""));
    } else {
      warn(manifest, parts[1], "");
    }
  }

  /** The Deployment of a custom workload is named as that workload. */
  private void warn(Manifest manifest, String what, String advice) {
    String subject = Workloads.writtenSubject(manifest);
    if (reported.add(List.of(subject, what))) {
      problems.guess(advice.isEmpty() ? what : advice, new Problem(manifest.origin(), subject, "", what, advice));
    }
  }

  private static Map<String, String> annotations(HasMetadata object) {
    return requireNonNullElse(object.getMetadata().getAnnotations(), Map.of());
  }

  private static @Nullable String label(Manifest manifest, String key) {
    return requireNonNullElse(manifest.object().getMetadata().getLabels(), Map.<String, String>of()).get(key);
  }

  private static boolean isGang(HasMetadata object) {
    if (object instanceof KaiPodGroup group) {
      KaiPodGroup.Spec spec = group.getSpec();
      return requireNonNullElse(spec.minMember(), 1) > 1 || !requireNonNullElse(spec.subGroups(), List.of()).isEmpty();
    }
    Map<String, String> annotations = requireNonNullElse(object.getMetadata().getAnnotations(), Map.of());
    return !(object instanceof Pod) && Stream.of(KaiPodGroup.MIN_MEMBER, CustomWorkloads.TOTAL_MINIMUM)
        .anyMatch(key -> !annotations.getOrDefault(key, "1").matches("[01]"));
  }
}
