package io.berth.queues.internal.formats;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.berth.framework.cluster.ResourceKind;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Kind;
import io.fabric8.kubernetes.model.annotation.Plural;
import io.fabric8.kubernetes.model.annotation.Version;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.annotation.JsonDeserialize;

/** A custom resource of which a source of pod groups reads a few fields of the spec, as a JSON parser returns them. */
@com.fasterxml.jackson.databind.annotation.JsonDeserialize // on fabric8 7, overrides the deserializer that all resources inherit
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
@SuppressWarnings("serial") // written as JSON only
public abstract class SpecObject implements HasMetadata {
  private ObjectMeta metadata = new ObjectMeta();
  private Map<String, Object> spec = Map.of();
  private @Nullable Map<String, Object> status;

  /** KAI's {@code Topology}: the node labels of the levels, the widest first. */
  @Group("kai.scheduler")
  @Version("v1alpha1")
  @Kind("Topology")
  @Plural("topologies")
  @JsonDeserialize(using = ValueDeserializer.None.class)
  public static final class KaiTopology extends SpecObject {
    /** The kind. */
    public static final ResourceKind<KaiTopology> KIND = ResourceKind.of(KaiTopology.class);
  }

  /** Volcano's {@code PodGroup}. */
  @Group("scheduling.volcano.sh")
  @Version("v1beta1")
  @Kind("PodGroup")
  @Plural("podgroups")
  @JsonDeserialize(using = ValueDeserializer.None.class)
  public static final class VolcanoPodGroup extends SpecObject implements Namespaced {
    /** The kind. */
    public static final ResourceKind<VolcanoPodGroup> KIND = ResourceKind.of(VolcanoPodGroup.class);
  }

  /** The {@code PodGroup} of scheduler-plugins. */
  @Group("scheduling.x-k8s.io")
  @Version("v1alpha1")
  @Kind("PodGroup")
  @Plural("podgroups")
  @JsonDeserialize(using = ValueDeserializer.None.class)
  public static final class SchedulerPluginsPodGroup extends SpecObject implements Namespaced {
    /** The kind. */
    public static final ResourceKind<SchedulerPluginsPodGroup> KIND = ResourceKind.of(SchedulerPluginsPodGroup.class);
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

  /** Returns the spec; empty if the object has none. */
  public Map<String, Object> getSpec() {
    return spec;
  }

  /** Replaces the spec. */
  public void setSpec(@Nullable Map<String, Object> spec) {
    this.spec = requireNonNullElse(spec, Map.of());
  }

  /** Returns the status, or {@code null} if none was written. */
  public @Nullable Map<String, Object> getStatus() {
    return status;
  }

  /** Replaces the status. */
  public void setStatus(@Nullable Map<String, Object> status) {
    this.status = status;
  }

  @Override
  public final boolean equals(@Nullable Object other) {
    return other instanceof SpecObject that && getApiVersion().equals(that.getApiVersion()) && metadata.equals(that.metadata)
        && spec.equals(that.spec) && Objects.equals(status, that.status);
  }

  @Override
  public final int hashCode() {
    return Objects.hash(metadata, spec);
  }
}
