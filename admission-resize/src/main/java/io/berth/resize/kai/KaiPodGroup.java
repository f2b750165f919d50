package io.berth.resize.kai;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.berth.framework.cluster.ResourceKind;
import io.berth.objects.internal.AnnotationKeys;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Kind;
import io.fabric8.kubernetes.model.annotation.Plural;
import io.fabric8.kubernetes.model.annotation.Version;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.annotation.JsonDeserialize;

/** KAI's {@code PodGroup}: one job in a queue. Mutable like every fabric8 object; the {@code with} methods return copies. */
@Group("scheduling.run.ai")
@Version("v2alpha2")
@Kind("PodGroup")
@Plural("podgroups")
@JsonDeserialize(using = ValueDeserializer.None.class)
@com.fasterxml.jackson.databind.annotation.JsonDeserialize // the same for fabric8 7
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
@SuppressWarnings("serial") // written as JSON only
public final class KaiPodGroup implements HasMetadata, Namespaced {
  /** The kind, for informers and writes. */
  public static final ResourceKind<KaiPodGroup> KIND =
      new ResourceKind<>("scheduling.run.ai", "v2alpha2", "podgroups", "PodGroup", true, KaiPodGroup.class);

  /** The annotation by which a pod names its group, in the pod's namespace. */
  public static final String ANNOTATION = AnnotationKeys.KAI_POD_GROUP;

  /** The annotation of a pod's owner that makes its pods a gang with this minimum, without a PodGroup. */
  public static final String MIN_MEMBER = AnnotationKeys.MIN_MEMBER;

  private ObjectMeta metadata = new ObjectMeta();
  private Spec spec = Spec.UNSET;
  private @Nullable Status status;

  /**
   * The settings of a group.
   *
   * @param queue the leaf queue that is charged
   * @param preemptibility {@code preemptible}, {@code non-preemptible} or {@code semi-preemptible}; if unset, the priority decides
   * @param priorityClassName the class whose value decides an unset preemptibility
   * @param minMember the number of pods that the job needs; an eviction leaves that many or none
   * @param minSubGroup the number of subgroups that the job needs; all if unset
   * @param subGroups each with {@code name}, and optionally {@code parent}, minimums and a topology constraint
   * @param topologyConstraint {@code topology}, {@code requiredTopologyLevel} and {@code preferredTopologyLevel}
   * @param safeToDisrupt false if no plan may move the group's pods
   * @param stalenessGracePeriod how long the gang may stay below its minimum
   * @param preemptionDelay how long the job waits before it evicts other pods
   * @param markUnschedulable has no effect in Berth
   * @param schedulingBackoff has no effect in Berth
   */
  @JsonIgnoreProperties(ignoreUnknown = true)
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record Spec(
      @Nullable String queue,
      @Nullable String preemptibility,
      @Nullable String priorityClassName,
      @Nullable Integer minMember,
      @Nullable Integer minSubGroup,
      @Nullable List<Map<String, Object>> subGroups,
      @Nullable Map<String, Object> topologyConstraint,
      @Nullable Boolean safeToDisrupt,
      @Nullable String stalenessGracePeriod,
      @Nullable String preemptionDelay,
      @Nullable Boolean markUnschedulable,
      @Nullable Integer schedulingBackoff) {
    private static final Spec UNSET = new Spec(null, null, null, null, null, null, null);

    /** Creates a spec with the job's queue and shape, and no other setting. */
    public Spec(@Nullable String queue, @Nullable String preemptibility, @Nullable String priorityClassName, @Nullable Integer minMember,
        @Nullable Integer minSubGroup, @Nullable List<Map<String, Object>> subGroups, @Nullable Map<String, Object> topologyConstraint) {
      this(queue, preemptibility, priorityClassName, minMember, minSubGroup, subGroups, topologyConstraint, null, null, null, null, null);
    }

    private Spec with(@Nullable String mode, @Nullable Integer pods) {
      return new Spec(queue, mode, priorityClassName, pods, minSubGroup, subGroups, topologyConstraint, safeToDisrupt, stalenessGracePeriod,
          preemptionDelay, markUnschedulable, schedulingBackoff);
    }
  }

  /**
   * The part of a group's status that Berth reads.
   *
   * @param schedulingState written by KAI's scheduler
   */
  @JsonIgnoreProperties(ignoreUnknown = true)
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record Status(@Nullable SchedulingState schedulingState) {}

  /**
   * The scheduler's state of a group.
   *
   * @param corePods the names of the non-preemptible pods of a semi-preemptible group
   */
  @JsonIgnoreProperties(ignoreUnknown = true)
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record SchedulingState(@Nullable List<String> corePods) {}

  /** Creates an empty object, for decoders. */
  public KaiPodGroup() {}

  /** Returns a group in a queue, with all other fields unset. */
  public static KaiPodGroup of(String namespace, String name, String queue) {
    var group = new KaiPodGroup();
    group.metadata.setNamespace(namespace);
    group.metadata.setName(name);
    group.spec = new Spec(queue, null, null, null, null, null, null);
    return group;
  }

  /** Returns a copy with another {@link Spec#preemptibility}. */
  public KaiPodGroup withPreemptibility(String mode) {
    return withSpec(spec.with(mode, spec.minMember));
  }

  /** Returns a copy with another {@link Spec#minMember}. */
  public KaiPodGroup withMinMember(int pods) {
    return withSpec(spec.with(spec.preemptibility, pods));
  }

  /** Returns a copy whose status names these {@link SchedulingState#corePods}. */
  public KaiPodGroup withCorePods(String... names) {
    KaiPodGroup copy = withSpec(spec);
    copy.status = new Status(new SchedulingState(List.of(names)));
    return copy;
  }

  /** Returns whether plans may move the group's pods: unless {@code spec.safeToDisrupt} or KAI's annotation is false. */
  @JsonIgnore
  public boolean isSafeToDisrupt() {
    return !Boolean.FALSE.equals(spec.safeToDisrupt)
        && (metadata.getAnnotations() == null || !"false".equals(metadata.getAnnotations().get(AnnotationKeys.SAFE_TO_DISRUPT)));
  }

  /** Returns a copy with another spec. */
  public KaiPodGroup withSpec(Spec other) {
    var copy = new KaiPodGroup();
    copy.metadata = new ObjectMetaBuilder(metadata).build();
    copy.spec = other;
    copy.status = status;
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
    return status;
  }

  /** Replaces the status. */
  public void setStatus(@Nullable Status status) {
    this.status = status;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof KaiPodGroup that
        && metadata.equals(that.metadata) && spec.equals(that.spec) && Objects.equals(status, that.status);
  }

  @Override
  public int hashCode() {
    return Objects.hash(metadata, spec, status);
  }

  @Override
  public String toString() {
    return "PodGroup " + metadata.getNamespace() + "/" + metadata.getName() + " " + spec;
  }
}
