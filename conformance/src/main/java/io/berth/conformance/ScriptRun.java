package io.berth.conformance;

import io.berth.framework.FeatureGates;
import io.berth.framework.Profile;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.podgroup.CompositePodGroup;
import io.berth.scheduler.PendingPod;
import io.berth.simulator.RecordedEvent;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimConsumerReference;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimStatus;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Plays the steps of one script to the complete scheduler, and reports each step in the format of the case files. */
final class ScriptRun implements AutoCloseable {

  private static final Duration TICK = Duration.ofMillis(1);
  private static final int MOST_CYCLES = 60;

  private final SteppedScheduler scheduler;
  private final ScriptedChanges changes;
  private final Map<String, Set<String>> rejectedBy = new TreeMap<>();

  ScriptRun(Profile profile, FeatureGates gates) {
    scheduler = new SteppedScheduler(profile, gates);
    changes = new ScriptedChanges(scheduler.cluster(), SteppedScheduler.EPOCH);
    namespace("default", Map.of());
    namespace("team-a", Map.of("team", "a", "env", "prod"));
    namespace("team-b", Map.of("team", "b", "env", "dev"));
    scheduler.settle();
  }

  private void namespace(String name, Map<String, String> labels) {
    ObjectNode tree = KubeObjects.object().put("kind", "Namespace");
    ObjectNode all = tree.putObject("metadata").put("name", name).putObject("labels");
    all.put("kubernetes.io/metadata.name", name);
    labels.forEach(all::put);
    changes.create(tree);
  }

  ObjectNode step(JsonNode step) {
    return step(step, _ -> {});
  }

  ObjectNode step(JsonNode step, Consumer<SteppedScheduler> beforeCycles) {
    int eventsBefore = scheduler.cluster().events().size();
    scheduler.advance(Duration.ofSeconds(step.path("advance").asInt()));
    for (JsonNode change : step.path("changes")) {
      changes.apply(change);
      scheduler.settle();
      scheduler.advance(TICK);
    }
    beforeCycles.accept(scheduler);
    ObjectNode result = KubeObjects.object();
    ArrayNode cycles = result.putArray("cycles");
    while (scheduler.offers() && cycles.size() < MOST_CYCLES) {
      scheduler.advance(TICK);
      SteppedScheduler.Cycle cycle = scheduler.cycle();
      cycles.add(cycle.pod());
      rejectedBy.put(cycle.pod(), cycle.rejectedBy());
      scheduler.settle();
    }
    result.set("evicted", KubeObjects.strings(evicted(eventsBefore)));
    ObjectNode pods = result.putObject("pods");
    scheduler.pods().forEach(pod -> pods.set(key(pod), fate(pod)));
    scheduler.check();
    ObjectNode bindings = volumeBindings();
    return bindings.isEmpty() ? result : result.set("bindings", bindings);
  }

  /** Returns for each volume claim the volume that names it, or else its selected node. */
  private ObjectNode volumeBindings() {
    ObjectNode bindings = KubeObjects.object();
    for (PersistentVolumeClaim claim : scheduler.cluster().list(ResourceKind.of(PersistentVolumeClaim.class))) {
      Optional.ofNullable(claim.getMetadata().getAnnotations()).map(all -> all.get("volume.kubernetes.io/selected-node"))
          .ifPresent(node -> bindings.putObject(claim.getMetadata().getName()).put("node", node));
    }
    for (PersistentVolume volume : scheduler.cluster().list(ResourceKind.of(PersistentVolume.class))) {
      Optional.ofNullable(volume.getSpec().getClaimRef())
          .ifPresent(claim -> bindings.putObject(claim.getName()).put("volume", volume.getMetadata().getName()));
    }
    return bindings;
  }

  /** Returns the reason of each pod group's condition, by {@code kind/name}. */
  ObjectNode groups() {
    ObjectNode groups = KubeObjects.object();
    for (ResourceKind<?> kind : List.of(ScriptedChanges.POD_GROUPS, CompositePodGroup.KIND)) {
      scheduler.cluster().list(kind).forEach(group -> KubeObjects.tree(group).at("/status/conditions")
          .forEach(condition -> groups.set(kind.kind() + "/" + group.getMetadata().getName(), condition.path("reason"))));
    }
    return groups;
  }

  /** Returns the devices and consumers of every claim. */
  ObjectNode claims() {
    ObjectNode claims = KubeObjects.object();
    for (ResourceClaim claim : scheduler.cluster().list(ResourceKind.RESOURCE_CLAIMS)) {
      ObjectNode one = claims.putObject(key(claim));
      ResourceClaimStatus status = claim.getStatus();
      if (status != null && status.getAllocation() != null) {
        status.getAllocation().getDevices().getResults()
            .forEach(result -> one.withArray("devices").add(result.getDriver() + "/" + result.getPool() + "/" + result.getDevice()));
        status.getReservedFor().stream().map(ResourceClaimConsumerReference::getName).sorted()
            .forEach(name -> one.withArray("reservedFor").add(name));
      }
    }
    return claims;
  }

  /** Returns a field of the status of every pod that has it. */
  ObjectNode podStatuses(String field) {
    ObjectNode values = KubeObjects.object();
    scheduler.pods().forEach(pod -> KubeObjects.tree(pod).path("status").optional(field).ifPresent(value -> values.set(key(pod), value)));
    return values;
  }

  /** Returns the message of every queued pod whose condition PodScheduled is false. */
  ObjectNode messages() {
    ObjectNode messages = KubeObjects.object();
    for (Pod pod : scheduler.pods()) {
      pod.getStatus().getConditions().stream()
          .filter(condition -> condition.getType().equals("PodScheduled") && condition.getStatus().equals("False"))
          .filter(condition -> !scheduler.isBinding(key(pod)))
          .forEach(condition -> messages.put(key(pod), condition.getMessage()));
    }
    return messages;
  }

  private Set<String> evicted(int eventsBefore) {
    return scheduler.cluster().events().stream()
        .skip(eventsBefore)
        .filter(event -> event.reason().equals("Preempted"))
        .map(RecordedEvent::regarding)
        // A victim that waits in PreBind gets the event too, but goes back to the queue instead of being deleted.
        .filter(victim -> scheduler.pods().stream().noneMatch(pod -> key(pod).equals(victim) && !pod.isMarkedForDeletion()))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private ObjectNode fate(Pod pod) {
    ObjectNode fate = KubeObjects.object();
    String node = pod.getSpec().getNodeName();
    if (node != null && !node.isEmpty()) {
      fate.put("node", node);
      if (pod.getMetadata().getDeletionTimestamp() != null) {
        fate.put("terminating", true);
      }
      return fate;
    }
    if (scheduler.isBinding(key(pod))) {
      return fate.put("binding", true);
    }
    PendingPod waiting = scheduler.waiting(key(pod));
    fate.put("in", waiting.place().name().toLowerCase(Locale.ROOT));
    fate.put("attempts", waiting.attempts());
    Set<String> plugins = rejectedBy.getOrDefault(key(pod), Set.of());
    if (waiting.attempts() > 0 && !plugins.isEmpty()) {
      fate.set("rejectedBy", KubeObjects.strings(plugins));
    }
    String nominated = pod.getStatus().getNominatedNodeName();
    if (nominated != null && !nominated.isEmpty()) {
      fate.put("nominated", nominated);
    }
    return fate;
  }

  private static String key(HasMetadata object) {
    return object.getMetadata().getNamespace() + "/" + object.getMetadata().getName();
  }

  @Override
  public void close() {
    scheduler.close();
  }
}
