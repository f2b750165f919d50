package io.berth.services.internal.ports;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Handle;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.base.FailureSigner;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The waiting pods that follow an earlier pod with the same {@linkplain FailureSigner signature}. For the scheduling thread. */
public final class Followers {
  private Function<String, @Nullable PodInfo> leaderByUid = uid -> null;

  private Followers() {}

  /** Returns those of the handle's scheduler. */
  public static Followers of(Handle handle) {
    return handle.shared(Followers.class, Followers::new);
  }

  /** Sets the scheduling queue's function from the UID of a follower to its leader. */
  public void connect(Function<String, @Nullable PodInfo> leaders) {
    leaderByUid = leaders;
  }

  /** Returns the equal pod that waits before this one and is retried in its place, or {@code null}. */
  public @Nullable PodInfo leaderOf(PodInfo pod) {
    return leaderByUid.apply(pod.uid());
  }

  /**
   * Returns the pods, with each follower replaced by its leader. Activate these when an obstacle has gone that is the same for equal pods.
   * A follower that is activated itself has an attempt of its own, and may meet the next obstacle there.
   */
  public List<PodInfo> orTheirLeaders(Collection<PodInfo> pods) {
    Map<String, PodInfo> byUid = new LinkedHashMap<>();
    pods.stream().map(pod -> requireNonNullElse(leaderOf(pod), pod)).forEach(pod -> byUid.putIfAbsent(pod.uid(), pod));
    return List.copyOf(byUid.values());
  }
}
