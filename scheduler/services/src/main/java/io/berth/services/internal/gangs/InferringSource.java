package io.berth.services.internal.gangs;

import io.berth.framework.model.PodInfo;
import io.berth.objects.internal.workloads.GangSpec;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A source of pod groups that infers some gangs from the specs of workloads. In their trees, the kind of each leaf names its role. */
public interface InferringSource {
  /**
   * The facts of an inferred gang that its tree does not show.
   *
   * @param neededRoles the roles of the member's {@linkplain Waves wave}, and those that it has waited for. Empty if there is one wave
   */
  record Inference(Set<String> neededRoles, GangSpec.Loss loss) {}

  /** Returns the facts for a member, or {@code null} if its gang is declared. */
  @Nullable Inference inferenceOf(PodInfo member);
}
