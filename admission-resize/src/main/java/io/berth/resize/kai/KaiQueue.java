package io.berth.resize.kai;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.berth.framework.cluster.ResourceKind;
import io.berth.objects.internal.CompleteStatus;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Kind;
import io.fabric8.kubernetes.model.annotation.Plural;
import io.fabric8.kubernetes.model.annotation.Version;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.annotation.JsonDeserialize;

/** KAI's cluster-scoped {@code Queue}. Mutable like every fabric8 object; the {@code with} methods return copies. */
@Group("scheduling.run.ai")
@Version("v2")
@Kind("Queue")
@Plural("queues")
@CompleteStatus
@JsonDeserialize(using = ValueDeserializer.None.class)
@com.fasterxml.jackson.databind.annotation.JsonDeserialize // the same for fabric8 7
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
@SuppressWarnings("serial") // written as JSON only
public final class KaiQueue implements HasMetadata {
  /** The kind, for informers and writes. */
  public static final ResourceKind<KaiQueue> KIND = new ResourceKind<>("scheduling.run.ai", "v2", "queues", "Queue", false, KaiQueue.class);

  /** The value of a quota or limit that does not bound anything. */
  public static final double UNLIMITED = -1;

  private ObjectMeta metadata = new ObjectMeta();
  private Spec spec = Spec.UNSET;
  /** The whole status in one field, since the simulated API server copies that field to update a status. */
  private @Nullable StoredStatus status;

  /**
   * The settings of a queue.
   *
   * @param parentQueue the parent's name; unset or empty for a root
   * @param displayName the name in scheduler messages
   * @param priority higher is served first; 100 if unset
   * @param resources the bounds, by the keys {@code cpu}, {@code memory} and {@code gpu}
   * @param preemptMinRuntime how long a job is protected from preemption
   * @param reclaimMinRuntime how long a job is protected from reclaim
   * @param consolidationMinRuntime how long KAI protects a job from consolidation
   */
  @JsonIgnoreProperties(ignoreUnknown = true)
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record Spec(
      @Nullable String parentQueue,
      @Nullable String displayName,
      @Nullable Integer priority,
      @Nullable Map<String, Share> resources,
      @Nullable String preemptMinRuntime,
      @Nullable String reclaimMinRuntime,
      @Nullable String consolidationMinRuntime) {
    private static final Spec UNSET = new Spec(null, null, null, null, null, null, null);

    /** Returns the settings of one resource, all unset if the resource is missing. */
    public Share share(String resource) {
      return requireNonNullElse(resources == null ? null : resources.get(resource), new Share(null, null, null));
    }
  }

  /**
   * The settings of one resource: CPU in thousandths of a core, memory in 10<sup>6</sup> bytes, GPUs in devices. Unset means 0.
   *
   * @param quota the guaranteed amount, which bounds non-preemptible pods
   * @param limit the bound for all pods
   * @param overQuotaWeight the queue's weight when a surplus is divided
   */
  @JsonIgnoreProperties(ignoreUnknown = true)
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record Share(@Nullable Double quota, @Nullable Double limit, @Nullable Double overQuotaWeight) {}

  /**
   * The usage of a queue and its descendants, as ordinary resource lists: cores and bytes.
   *
   * @param allocated the requests of pods that have a node
   * @param allocatedNonPreemptible the non-preemptible part of {@code allocated}
   * @param requested the requests of all pods, pending ones included
   * @param childQueues the names of the children
   * @param conditions {@code OverQuota} and {@code Orphan}
   */
  @JsonIgnoreProperties(ignoreUnknown = true)
  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  public record Status(
      @Nullable Map<String, Quantity> allocated,
      @Nullable Map<String, Quantity> allocatedNonPreemptible,
      @Nullable Map<String, Quantity> requested,
      @Nullable List<String> childQueues,
      @Nullable List<Condition> conditions) {}

  /**
   * A condition of a queue.
   *
   * @param type the condition's name
   * @param status {@code True}, {@code False} or {@code Unknown}
   * @param reason the cause in one word
   * @param message the cause in a sentence
   * @param lastProbeTime when the condition was last checked
   * @param lastTransitionTime when {@code status} last changed
   */
  @JsonIgnoreProperties(ignoreUnknown = true)
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record Condition(
      String type,
      String status,
      @Nullable String reason,
      @Nullable String message,
      @Nullable String lastProbeTime,
      @Nullable String lastTransitionTime) {}

  /** Creates an empty object, for decoders. */
  public KaiQueue() {}

  /**
   * Returns a queue whose quotas and limits are all set to {@link #UNLIMITED}. An empty parent makes it a root. A manifest must spell
   * those values out, because a bound that it omits is 0.
   */
  public static KaiQueue of(String name, String parent) {
    var open = new Share(UNLIMITED, UNLIMITED, 1.0);
    var queue = new KaiQueue();
    queue.metadata.setName(name);
    queue.spec = new Spec(parent, null, null, new TreeMap<>(Map.of("cpu", open, "memory", open, "gpu", open)), null, null, null);
    return queue;
  }

  /** Returns a copy with another limit for {@code cpu}, {@code memory} or {@code gpu}, in the units of {@link Share}. */
  public KaiQueue withLimit(String resource, double limit) {
    Share old = spec.share(resource);
    return withShare(resource, new Share(old.quota(), limit, old.overQuotaWeight()));
  }

  /** Returns a copy with another quota for {@code cpu}, {@code memory} or {@code gpu}, in the units of {@link Share}. */
  public KaiQueue withQuota(String resource, double quota) {
    Share old = spec.share(resource);
    return withShare(resource, new Share(quota, old.limit(), old.overQuotaWeight()));
  }

  /** Returns a copy with another over-quota weight for {@code cpu}, {@code memory} or {@code gpu}. */
  public KaiQueue withWeight(String resource, double weight) {
    Share old = spec.share(resource);
    return withShare(resource, new Share(old.quota(), old.limit(), weight));
  }

  /** Returns a copy with another priority. */
  public KaiQueue withPriority(int priority) {
    return withSpec(new Spec(spec.parentQueue(), spec.displayName(), priority, spec.resources(),
        spec.preemptMinRuntime(), spec.reclaimMinRuntime(), spec.consolidationMinRuntime()));
  }

  /** Returns a copy with other minimum run times, such as {@code 10m}; {@code null} is unset. */
  public KaiQueue withMinRuntimes(@Nullable String preempt, @Nullable String reclaim) {
    return withSpec(new Spec(spec.parentQueue(), spec.displayName(), spec.priority(), spec.resources(),
        preempt, reclaim, spec.consolidationMinRuntime()));
  }

  /** Returns a copy with another status. */
  public KaiQueue withStatus(@Nullable Status other) {
    return copy(spec, StoredStatus.of(other, fairShare(), summary()));
  }

  /** Returns a copy with another status, {@link #fairShare} and {@link #summary}. */
  public KaiQueue withStatus(Status other, @Nullable Map<String, Quantity> fairShare, @Nullable Map<String, Quantity> summary) {
    return copy(spec, StoredStatus.of(other, fairShare, summary));
  }

  private KaiQueue withShare(String resource, Share share) {
    Map<String, Share> shares = new TreeMap<>(requireNonNullElse(spec.resources(), Map.of()));
    shares.put(resource, share);
    return withSpec(new Spec(spec.parentQueue(), spec.displayName(), spec.priority(), shares,
        spec.preemptMinRuntime(), spec.reclaimMinRuntime(), spec.consolidationMinRuntime()));
  }

  private KaiQueue withSpec(Spec other) {
    return copy(other, status);
  }

  private KaiQueue copy(Spec newSpec, @Nullable StoredStatus newStatus) {
    var copy = new KaiQueue();
    copy.metadata = new ObjectMetaBuilder(metadata).build();
    copy.spec = newSpec;
    copy.status = newStatus;
    return copy;
  }

  @Override
  public ObjectMeta getMetadata() {
    return metadata;
  }

  @Override
  public void setMetadata(ObjectMeta metadata) {
    this.metadata = metadata;
  }

  /** Does nothing: the version is fixed. */
  @Override
  public void setApiVersion(String version) {}

  /** Returns the spec, with all fields unset if the object has none. */
  public Spec getSpec() {
    return spec;
  }

  /** Replaces the spec. */
  public void setSpec(@Nullable Spec spec) {
    this.spec = requireNonNullElse(spec, Spec.UNSET);
  }

  /** Returns the status, or {@code null} if none was written. */
  public @Nullable Status getStatus() {
    return status == null
        ? null
        : new Status(status.allocated, status.allocatedNonPreemptible, status.requested, status.childQueues, status.conditions);
  }

  /** Returns {@code status.fairShare} as a resource list, or {@code null}. Berth writes this field, and KAI's schema drops it. */
  public @Nullable Map<String, Quantity> fairShare() {
    return status == null ? null : status.fairShare;
  }

  /**
   * Returns {@code status.summary}, or {@code null}. It has the figures that {@code kubectl get queues} prints, such as {@code gpuUsed} and
   * {@code cpuShare}, in the units of {@link Share}. Berth writes this field, and KAI's schema drops it.
   */
  public @Nullable Map<String, Quantity> summary() {
    return status == null ? null : status.summary;
  }

  /** The status as it is stored, with Berth's own fields beside the fields of {@link Status}. */
  @JsonIgnoreProperties(ignoreUnknown = true)
  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  record StoredStatus(
      @Nullable Map<String, Quantity> allocated,
      @Nullable Map<String, Quantity> allocatedNonPreemptible,
      @Nullable Map<String, Quantity> requested,
      @Nullable List<String> childQueues,
      @Nullable List<Condition> conditions,
      @Nullable Map<String, Quantity> fairShare,
      @Nullable Map<String, Quantity> summary) {
    static @Nullable StoredStatus of(
        @Nullable Status status, @Nullable Map<String, Quantity> fairShare, @Nullable Map<String, Quantity> summary) {
      return status == null
          ? null
          : new StoredStatus(status.allocated, status.allocatedNonPreemptible, status.requested, status.childQueues, status.conditions,
              fairShare, summary);
    }
  }

  @JsonProperty("status")
  @Nullable StoredStatus storedStatus() {
    return status;
  }

  @JsonProperty("status")
  void storedStatus(@Nullable StoredStatus stored) {
    status = stored;
  }

  /** Replaces the status. */
  public void setStatus(@Nullable Status status) {
    this.status = StoredStatus.of(status, fairShare(), summary());
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof KaiQueue that
        && metadata.equals(that.metadata) && spec.equals(that.spec) && Objects.equals(status, that.status);
  }

  @Override
  public int hashCode() {
    return Objects.hash(metadata, spec, status);
  }

  @Override
  public String toString() {
    return "Queue " + metadata.getName() + " " + spec;
  }
}
