package io.berth.whatif.internal.engine;

import static java.util.Objects.requireNonNullElse;

import io.berth.app.manifest.Manifest;
import io.berth.app.manifest.Problem;
import io.berth.app.manifest.Problems;
import io.berth.app.workload.internal.Workloads;
import io.berth.framework.Profile;
import io.berth.framework.podgroup.PodGroupFit;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.plugins.KaiPodGroups;
import io.berth.resize.plugins.VolcanoPodGroups;
import io.berth.whatif.internal.input.WorkloadNames;
import io.berth.whatif.internal.rules.CustomWorkloads;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobSpec;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The gangs of a simulation: the source for custom workloads, and the facts that answers need. */
public final class SimulatedGangs implements SimulationFeature {
  private static final String ONE_BY_ONE = "is a gang, but its pods are placed one by one";
  private static final List<String> SOURCES = List.of(KaiPodGroups.NAME, VolcanoPodGroups.NAME);

  private final Assembly assembly;
  private final Map<String, Set<String>> sourcesByProfile = new HashMap<>();

  SimulatedGangs(Assembly assembly) {
    this.assembly = assembly;
  }

  /** The controllers of KAI and Volcano would create PodGroups for custom workloads. */
  @Override
  public Profile adapt(Profile profile) {
    Profile.Builder builder = profile.toBuilder();
    Set<String> enabled = SOURCES.stream().filter(builder::isEnabled).collect(Collectors.toSet());
    sourcesByProfile.put(profile.schedulerName(), enabled);
    return enabled.isEmpty() ? profile : builder.enable(WorkloadGangs.NAME, WorkloadGangs::new).build();
  }

  /** Returns the pod's group, if the scheduler knows one. */
  public Optional<PodGroupState> of(Pod pod) {
    return assembly.scheduler().podGroupOf(Workloads.key(pod));
  }

  /** Returns whether the pod is in a group that the name, as users give it, can mean. */
  boolean isMember(Pod pod, String name) {
    return of(pod).filter(group -> WorkloadNames.matches(name, group.root().kind(), group.root().name())).isPresent()
        || (of(pod).isPresent() && pod.getSpec().getSchedulingGroup() != null && WorkloadNames.matches(
            name, "PodGroup", pod.getMetadata().getNamespace() + "/" + pod.getSpec().getSchedulingGroup().getPodGroupName()));
  }

  /** Returns one of these pods for each group that they are in. */
  public Map<PodGroupState, Pod> of(Stream<Pod> pods) {
    Map<PodGroupState, Pod> groups = new LinkedHashMap<>();
    pods.forEach(pod -> of(pod).ifPresent(group -> groups.putIfAbsent(group, pod)));
    return groups;
  }

  /** Returns what a cycle would find for the pending members of the pod's group. */
  public Optional<PodGroupFit> fit(Pod pod) {
    return assembly.scheduler().explainPodGroup(Workloads.key(pod));
  }

  /** Returns the line for {@code --explain}, or nothing for a pod without a group. */
  Optional<String> describe(Pod pod) {
    return of(pod).map(group -> group.root() + " has " + group.placed().size() + " placed and " + group.pending().size()
        + " pending members" + fit(pod).map(SimulatedGangs::describe).orElse(""));
  }

  private static String describe(PodGroupFit fit) {
    return fit.status().isSuccess()
        ? "; nodes have room for " + fit.placed().size() + (fit.placement().isEmpty() ? "" : " in " + fit.placement())
        : "; " + fit.status().message();
  }

  /** Warns of each object that asks for a gang, if pods of it are to be placed by a profile without the source. */
  void warnOfIgnored(List<Manifest> input, List<Pod> toPlace, Function<Pod, Stream<String>> owners, Problems problems) {
    Map<String, Manifest> gangs = new HashMap<>();
    input.stream().filter(manifest -> isGang(manifest.object()) || hasGangPolicy(manifest.object()))
        .forEach(manifest -> gangs.put(manifest.subject(), manifest));
    Set<String> reported = new HashSet<>();
    for (Pod pod : gangs.isEmpty() ? List.<Pod>of() : toPlace) {
      String namespace = pod.getMetadata().getNamespace();
      String group = "PodGroup " + namespace + "/" + pod.getMetadata().getAnnotations().get(KaiPodGroup.ANNOTATION);
      Manifest gang = Stream.concat(Stream.of(group), owners.apply(pod)).map(gangs::get).filter(Objects::nonNull).findFirst().orElse(null);
      Set<String> enabled = sourcesByProfile.get(requireNonNullElse(pod.getSpec().getSchedulerName(), Profile.DEFAULT_SCHEDULER_NAME));
      Manifest byLabel = gangs.get("PodGroup " + namespace + "/" + pod.getMetadata().getLabels().get(KaiPodGroup.ANNOTATION));
      if (gang == null && byLabel != null && reported.add(byLabel.subject())) {
        String advice = "give its pods " + KaiPodGroup.ANNOTATION + " as an annotation, not as a label";
        problems.warning(advice, new Problem(byLabel.origin(), byLabel.subject(), "", ONE_BY_ONE, advice));
      }
      if (gang == null || enabled == null) {
        continue;
      }
      if (hasGangPolicy(gang.object())) {
        if (pod.getSpec().getSchedulingGroup() == null && reported.add(gang.subject())) {
          String advice = "a simulation ignores spec.scheduling; add a PodGroup, and name it in the template's schedulingGroup";
          problems.warning(advice, new Problem(gang.origin(), gang.subject(), "", ONE_BY_ONE, advice));
        }
        continue;
      }
      String custom = gang.object().getMetadata().getAnnotations().get(Workloads.CUSTOM_SOURCE);
      String subject = custom == null ? gang.subject() : custom.replace("/", " " + namespace + "/");
      List<String> sources = custom == null ? List.of(KaiPodGroups.NAME) : SOURCES;
      if (Collections.disjoint(enabled, sources) && reported.add(subject)) {
        String advice = "enable " + String.join(" or ", sources) + " with --config";
        problems.warning(advice, new Problem(gang.origin(), subject, "", ONE_BY_ONE, advice));
      }
    }
  }

  /** On a cluster, the Job controller creates a PodGroup for such a Job. */
  private static boolean hasGangPolicy(HasMetadata object) {
    return object instanceof Job job && Optional.ofNullable(job.getSpec()).map(JobSpec::getScheduling)
        .map(scheduling -> scheduling.getSchedulingPolicy()).map(policy -> policy.getGang()).isPresent();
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
