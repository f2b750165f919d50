package io.berth.whatif.internal.workload;

import io.berth.framework.cluster.ResourceKind;
import io.berth.manifests.internal.GeneratedNames;
import io.berth.objects.internal.workloads.OwnerReferences;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.RefusedException;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Creates the pods of controllers and records refusals. A generated name depends only on the workload and on the number of its earlier
 * pods, because scripts and command lines refer to such names.
 */
final class PodCreator {
  private static final int HASH_LETTERS = 9;

  /** How often each replica that bypasses the scheduler may be created between two changes by the user. */
  private static final int ATTEMPTS_PER_REPLICA = 3;

  private final InMemoryCluster cluster;
  private final SharedInformers informers;
  private final InjectedContainers injected;
  private final OperatorPods operators;
  private final KubeletAdmission kubelet;
  private final RefusedPods refused;
  private final GeneratedNames names = new GeneratedNames();
  private final Map<String, String> unusedNames = new HashMap<>();
  private final Map<String, String> refusals = new HashMap<>();
  private final Map<String, String> knownRefusals = new HashMap<>();
  private final Map<String, Integer> boundAtCreation = new HashMap<>();

  PodCreator(InMemoryCluster cluster, SharedInformers informers, InjectedContainers injected, OperatorPods operators,
      KubeletAdmission kubelet, RefusedPods refused) {
    this.operators = operators;
    this.refused = refused;
    this.kubelet = kubelet;
    this.injected = injected;
    this.informers = informers;
    this.cluster = cluster;
  }

  static String templateHash(Deployment deployment, int revision) {
    return GeneratedNames.hash(Workloads.key(deployment) + (revision == 0 ? "" : "/" + revision), HASH_LETTERS);
  }

  /** Returns the stored pod, or null if it is refused. */
  @Nullable Pod create(Pod draft) {
    String owner = Objects.requireNonNull(OwnerReferences.controllerOf(draft)).getUid();
    String prefix = draft.getMetadata().getNamespace() + "/" + draft.getMetadata().getGenerateName();
    String name = Objects.requireNonNullElseGet(draft.getMetadata().getName(), () -> unusedNames.computeIfAbsent(prefix, p -> name(draft)));
    Pod named = Fields.with(operators.complete(injected.addTo(draft)), "metadata.name", name);
    String refusal = PodStates.isBound(draft) ? checkNodeName(named, owner) : knownRefusals.get(owner);
    if (refusal == null) {
      try {
        Pod pod = cluster.create(named);
        unusedNames.remove(prefix);
        refusals.remove(owner);
        refused.created(owner, pod);
        if (PodStates.isBound(pod)) {
          boundAtCreation.merge(owner, 1, Integer::sum);
        }
        return pod;
      } catch (RefusedException e) {
        refusal = String.valueOf(e.getMessage());
      }
    }
    refusals.put(owner, refusal);
    refused.refused(owner, named);
    return null;
  }

  private String name(Pod draft) {
    String namespace = draft.getMetadata().getNamespace();
    Predicate<String> taken = name -> !informers.withPrefix(ResourceKind.PODS, namespace + "/" + name).isEmpty();
    return names.next("Pod/" + namespace, draft.getMetadata().getGenerateName(), taken);
  }

  /** On a cluster, a template with a {@code nodeName} can make its controller create pods without end. */
  private @Nullable String checkNodeName(Pod pod, String owner) {
    String node = PodStates.node(pod);
    if (cluster.node(node) == null) {
      return "its template names node " + node + ", which is not in the input";
    }
    long limit = ATTEMPTS_PER_REPLICA * Math.max(1L, Workloads.replicas(Workloads.root(pod, cluster)));
    boolean loops = boundAtCreation.getOrDefault(owner, 0) >= limit;
    return loops ? "its template names node " + node + ", from which its pods are removed again and again" : kubelet.refusal(pod);
  }

  /** Refuses all further pods of the controllers with these UIDs, each with its message. */
  void refuse(Map<String, String> messages) {
    knownRefusals.putAll(messages);
  }

  /** Returns why the workload's latest pod was refused, if it was. */
  @Nullable String refusal(HasMetadata workload) {
    return refusals.get(workload.getMetadata().getUid());
  }

  /** Returns why this pod has just been refused. */
  String refusalOf(Pod draft) {
    return Objects.requireNonNull(refusals.get(Objects.requireNonNull(OwnerReferences.controllerOf(draft)).getUid()));
  }

  /** Allows further attempts after a change by the user. A refusal stands until its controller retries, which can take 17 minutes. */
  void reset() {
    boundAtCreation.clear();
  }
}
