package io.berth.scheduler;

import static io.berth.scheduler.GangCluster.gang;
import static io.berth.scheduler.GangCluster.member;
import static io.berth.scheduler.GangCluster.members;
import static io.berth.testkit.Fixtures.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.Cancellation;
import io.berth.framework.CycleState;
import io.berth.framework.NodeToStatus;
import io.berth.framework.PostFilterPlugin;
import io.berth.framework.PostFilterResult;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.PodGroupPostFilterPlugin;
import io.berth.framework.podgroup.PodGroupState;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A profile can take a plugin out of PodGroupPostFilter, and leave it its PostFilter for other pods. */
@Tag("gangs")
class GroupPostFilterScenarioTest {
  private static final String NAME = "Helper";

  private final Set<String> helped = new HashSet<>();

  private final class Helper implements PostFilterPlugin, PodGroupPostFilterPlugin {
    @Override
    public String name() {
      return NAME;
    }

    @Override
    public CompletionStage<PostFilterResult> postFilter(CycleState state, PodInfo pod, NodeToStatus statuses, Cancellation cancellation) {
      helped.add(pod.name());
      return CompletableFuture.completedStage(PostFilterResult.unschedulable());
    }

    @Override
    public PostFilterResult podGroupPostFilter(PodGroupState group, List<PodInfo> members) {
      helped.add("a gang");
      return PostFilterResult.unschedulable();
    }
  }

  /** Leaves a whole gang, the extra member of a running gang, and a pod of no group without a node. */
  private void overfill(GangCluster cluster) {
    cluster.nodesWithCpus(1).add(gang("running", 1), member("running", 0).obj()).add(member("running", 1).obj())
        .add(gang("waiting", 2)).add(members("waiting", 2)).add(pod("single").cpu("1").obj());
  }

  @Test
  void aPluginIsCalledForGroupsAndForPods() {
    overfill(new GangCluster(new Helper()));

    assertThat(helped).containsExactlyInAnyOrder("a gang", "running-1", "single");
  }

  @Test
  void aPluginThatIsDisabledForGroupsIsCalledOnlyForPodsOfNoGroup() {
    overfill(new GangCluster(profile -> profile.disableAtPodGroupPostFilter(NAME), new Helper()));

    assertThat(helped).containsExactly("single");
  }
}
