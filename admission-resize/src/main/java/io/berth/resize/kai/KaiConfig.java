package io.berth.resize.kai;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.berth.framework.cluster.ResourceKind;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Kind;
import io.fabric8.kubernetes.model.annotation.Plural;
import io.fabric8.kubernetes.model.annotation.Version;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.annotation.JsonDeserialize;

/** The resize settings of KAI's cluster-scoped {@code Config}. Its other fields are ignored. */
@Group("kai.scheduler")
@Version("v1")
@Kind("Config")
@Plural("configs")
@JsonDeserialize(using = ValueDeserializer.None.class)
@com.fasterxml.jackson.databind.annotation.JsonDeserialize // the same for fabric8 7
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
@SuppressWarnings("serial") // written as JSON only
public final class KaiConfig implements HasMetadata {
  /** The kind, for informers. */
  public static final ResourceKind<KaiConfig> KIND = new ResourceKind<>("kai.scheduler", "v1", "configs", "Config", false, KaiConfig.class);

  /** The name of the one object that KAI reads. */
  public static final String NAME = "kai-config";

  private ObjectMeta metadata = new ObjectMeta();
  @JsonProperty private @Nullable Spec spec;

  @JsonIgnoreProperties(ignoreUnknown = true)
  record Spec(@Nullable Admission admission) {}

  @JsonIgnoreProperties(ignoreUnknown = true)
  record Admission(@Nullable InPlacePodResize inPlacePodResize) {}

  /**
   * The fields of {@code spec.admission.inPlacePodResize}.
   *
   * @param validateQuota whether resizes are checked; true if unset
   * @param blockUpsizeOnBoundedQueues whether all growth under a finite bound is refused; false if unset
   */
  @JsonIgnoreProperties(ignoreUnknown = true)
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record InPlacePodResize(@Nullable Boolean validateQuota, @Nullable Boolean blockUpsizeOnBoundedQueues) {}

  /** Creates an empty object, for decoders. */
  public KaiConfig() {}

  /** Returns the object named {@link #NAME} with these settings. */
  public static KaiConfig of(InPlacePodResize settings) {
    var config = new KaiConfig();
    config.metadata.setName(NAME);
    config.spec = new Spec(new Admission(settings));
    return config;
  }

  /** Returns the resize settings, all unset if the object has none. */
  public InPlacePodResize inPlacePodResize() {
    return Optional.ofNullable(spec).map(Spec::admission).map(Admission::inPlacePodResize).orElse(new InPlacePodResize(null, null));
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
}
