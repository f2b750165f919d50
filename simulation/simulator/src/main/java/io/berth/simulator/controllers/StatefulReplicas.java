package io.berth.simulator.controllers;

import io.berth.framework.cluster.ResourceKind;
import io.berth.objects.internal.Beans;
import io.berth.objects.internal.PodPhases;
import io.berth.objects.internal.workloads.OwnerReferences;
import io.berth.simulator.internal.ObjectKey;
import io.berth.simulator.internal.PodRules;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimVolumeSource;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSetStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The ordinals of a StatefulSet during one reconciliation. An index counts from the first ordinal.
 *
 * <p>Source: pkg/controller/statefulset (stateful_set_control.go, stateful_set_utils.go), v1.38.0-rc.0.
 */
final class StatefulReplicas {
  private static final Pattern ORDINAL = Pattern.compile(".*-([0-9]{1,10})");

  private final StatefulSet set;
  private final StatefulSetSpec spec;
  private final Revisions revisions;
  private final OwnedPods pods;
  private final Sync sync;
  private final int replicas;
  private final long start;
  private final boolean ordered;
  private final boolean onDelete;
  private final boolean recreate;
  private final int partition;
  private final int maxUnavailable;
  private final String updateRevision;
  private final String currentRevision;

  StatefulReplicas(StatefulSet set, Revisions revisions, OwnedPods pods, Sync sync) {
    this.set = set;
    this.revisions = revisions;
    this.pods = pods;
    this.sync = sync;
    spec = set.getSpec();
    replicas = Objects.requireNonNullElse(spec.getReplicas(), 1);
    start = spec.getOrdinals() == null ? 0 : Objects.requireNonNullElse(spec.getOrdinals().getStart(), 0);
    ordered = !"Parallel".equals(spec.getPodManagementPolicy());
    var strategy = spec.getUpdateStrategy();
    onDelete = strategy != null && "OnDelete".equals(strategy.getType());
    recreate = strategy != null && "Recreate".equals(strategy.getType());
    var rolling = strategy == null || onDelete || recreate ? null : strategy.getRollingUpdate();
    partition = rolling == null ? 0 : Math.max(0, Objects.requireNonNullElse(rolling.getPartition(), 0));
    IntOrString limit = rolling == null ? null : rolling.getMaxUnavailable();
    maxUnavailable = limit == null ? 1 : Math.max(1, Rollout.share(limit, Math.max(0, replicas - partition), false));
    updateRevision = revisions.of(spec.getTemplate());
    currentRevision = Optional.ofNullable(set.getStatus()).map(StatefulSetStatus::getCurrentRevision).orElse(updateRevision);
  }

  /** Takes the next step: scaling comes before the rollout, and an ordered set scales up before it scales down. */
  void manage() {
    List<Pod> toRecreate = recreate ? pods.of(set).stream().filter(pod -> !revisions.of(pod).equals(updateRevision)).toList() : List.of();
    if (!toRecreate.isEmpty()) {
      pods.delete(set, toRecreate.stream().filter(this::mayDelete).toList(), sync);
    } else if (scale() && !onDelete) {
      rollOut();
    }
  }

  private boolean scale() {
    return ordered ? fillOrdinals() && removeCondemned() : removeCondemned() && fillOrdinals();
  }

  /** Creates missing pods and deletes finished ones; returns whether the later steps may run. */
  private boolean fillOrdinals() {
    List<Integer> missing = new ArrayList<>();
    List<Pod> finished = new ArrayList<>();
    boolean blocked = false;
    for (int index = 0; index < replicas && !blocked; index++) {
      Pod pod = at(index);
      if (pod == null) {
        missing.add(index);
      } else if (PodPhases.isFinished(pod) && mayDelete(pod)) {
        finished.add(pod);
      }
      blocked = ordered ? !isAvailable(pod) : missing.size() == OwnedPods.BURST;
    }
    pods.create(set, missing.size(), i -> newPod(missing.get(i)), sync);
    pods.delete(set, finished, sync);
    return !blocked && finished.isEmpty() && missing.isEmpty(); // a refused pod stops the rollout
  }

  /** Deletes the pods outside the ordinals, highest first; returns whether the rollout may run. */
  private boolean removeCondemned() {
    List<Pod> condemned =
        pods.of(set).stream().filter(this::isCondemned).sorted(Comparator.comparingLong(StatefulReplicas::ordinal).reversed()).toList();
    if (ordered && !condemned.isEmpty() && !isAvailable(condemned.get(0)) && !condemned.stream().skip(1).allMatch(this::isAvailable)) {
      return false; // of several unavailable pods, the lowest must recover first
    }
    pods.delete(set, condemned.stream().limit(ordered ? 1 : condemned.size()).filter(this::mayDelete).toList(), sync);
    return !ordered || condemned.isEmpty();
  }

  private void rollOut() {
    long allowed = maxUnavailable - IntStream.range(partition, replicas).filter(index -> !isAvailable(at(index))).count();
    List<Pod> outdated = new ArrayList<>();
    for (int index = replicas - 1; index >= partition; index--) {
      Pod pod = at(index);
      if (pod == null || !mayDelete(pod) || revisions.of(pod).equals(updateRevision)) {
        continue;
      }
      if (!isAvailable(pod)) {
        outdated.add(pod); // replacing it disrupts nothing
      } else if (allowed > 0) {
        outdated.add(pod);
        allowed--;
      }
    }
    pods.delete(set, outdated, sync);
  }

  StatefulSetStatus status() {
    List<Pod> all = pods.of(set);
    List<Pod> active = OwnedPods.active(all);
    int ready = (int) active.stream().filter(PodRules::isReady).count();
    int updated = count(active, updateRevision);
    String current = all.size() == replicas && updated == replicas && ready == replicas ? updateRevision : currentRevision;
    StatefulSetStatus status = set.getStatus() == null ? new StatefulSetStatus() : Beans.shallow(set.getStatus());
    status.setReplicas(all.size());
    status.setReadyReplicas(ready);
    status.setAvailableReplicas((int) active.stream().filter(this::isAvailable).count());
    status.setUpdateRevision(updateRevision);
    status.setUpdatedReplicas(updated);
    status.setCurrentRevision(current);
    status.setCurrentReplicas(count(active, current));
    status.setObservedGeneration(set.getMetadata().getGeneration());
    return status;
  }

  private int count(List<Pod> active, String revision) {
    return (int) active.stream().filter(pod -> revisions.of(pod).equals(revision)).count();
  }

  private Pod newPod(int index) {
    String revision = index < partition ? currentRevision : updateRevision;
    String name = name(index);
    Pod pod = Owned.pod(revisions.template(revision, spec.getTemplate()), set, ResourceKind.STATEFUL_SETS);
    pod.getMetadata().setName(name);
    Owned.addLabel(pod, Revisions.LABEL, revision);
    Owned.addLabel(pod, "statefulset.kubernetes.io/pod-name", name);
    Owned.addLabel(pod, "apps.kubernetes.io/pod-index", Long.toString(start + index));
    pod.setSpec(Beans.shallow(pod.getSpec()));
    pod.getSpec().setHostname(name);
    pod.getSpec().setSubdomain(spec.getServiceName());
    pod.getSpec().setVolumes(volumes(name, pod.getSpec().getVolumes()));
    return pod;
  }

  /** Each claim template becomes a volume, which replaces the pod template's volume of that name. */
  private List<Volume> volumes(String podName, List<Volume> ofTemplate) {
    Map<String, Volume> volumes = new LinkedHashMap<>();
    for (PersistentVolumeClaim claim : spec.getVolumeClaimTemplates()) {
      var volume = new Volume();
      volume.setName(claim.getMetadata().getName());
      volume.setPersistentVolumeClaim(new PersistentVolumeClaimVolumeSource(volume.getName() + "-" + podName, null));
      volumes.put(volume.getName(), volume);
    }
    ofTemplate.forEach(volume -> volumes.putIfAbsent(volume.getName(), volume));
    return List.copyOf(volumes.values());
  }

  private String name(int index) {
    return set.getMetadata().getName() + "-" + (start + index);
  }

  private @Nullable Pod at(int index) {
    return pods.get(new ObjectKey(set.getMetadata().getNamespace(), name(index)));
  }

  private boolean isAvailable(@Nullable Pod pod) {
    return pod != null && sync.isAvailable(pod, spec.getMinReadySeconds());
  }

  private boolean mayDelete(Pod pod) {
    return !PodRules.isTerminating(pod) && OwnerReferences.isControlledBy(pod, set);
  }

  private boolean isCondemned(Pod pod) {
    long ordinal = ordinal(pod);
    return ordinal >= 0 && (ordinal < start || ordinal >= start + replicas);
  }

  private static long ordinal(Pod pod) {
    Matcher name = ORDINAL.matcher(pod.getMetadata().getName());
    return name.matches() ? Long.parseLong(name.group(1)) : -1;
  }
}
