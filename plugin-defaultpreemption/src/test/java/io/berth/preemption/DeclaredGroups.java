package io.berth.preemption;

import io.berth.framework.PreemptionExtensions;
import io.berth.framework.disruption.VictimGroup;
import io.berth.framework.model.PodInfo;
import io.berth.testkit.PodFixture;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A plugin that declares the victim groups which a test gives it. */
final class DeclaredGroups implements PreemptionExtensions {
  private final List<VictimGroup> groups = new ArrayList<>();

  /** Adds a group whose members are listed with the leaders first, and then from the oldest. */
  void add(String name, int minimum, int leaders, PodFixture... members) {
    groups.add(new VictimGroup(name, infos(members), minimum, leaders));
  }

  void addComposite(String name, int minimum, PodFixture... members) {
    groups.add(new VictimGroup(name, infos(members), minimum, 0, true));
  }

  private static List<PodInfo> infos(PodFixture... pods) {
    return Stream.of(pods).map(PodFixture::info).toList();
  }

  @Override
  public String name() {
    return "DeclaredGroups";
  }

  @Override
  public @Nullable VictimGroup groupOf(PodInfo pod) {
    return groups.stream().filter(group -> group.members().stream().anyMatch(member -> member.uid().equals(pod.uid())))
        .findFirst().orElse(null);
  }
}
