package io.berth.examples.points;

import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupInfo;
import io.berth.framework.podgroup.PodGroupSource;
import org.jspecify.annotations.Nullable;

/** Makes a gang with a minimum of two from the pods of a namespace that have the same label {@code pair}. */
public final class Pairs implements PodGroupSource {
  @Override
  public String name() {
    return "Pairs";
  }

  @Override
  public @Nullable String groupKeyOf(PodInfo pod) {
    String pair = pod.labels().get("pair");
    return pair == null ? null : pod.namespace() + "/" + pair;
  }

  @Override
  public Resolution resolve(PodInfo pod) {
    String key = groupKeyOf(pod);
    if (key == null) {
      return Resolution.NONE;
    }
    PodGroupInfo gang = PodGroupInfo.builder("Pair", key).minPods(2).build();
    return new Resolution.Member(gang, gang);
  }
}
