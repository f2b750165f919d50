package io.berth.testkit.contract;

import static io.berth.testkit.contract.AuthorsMistakesTest.failures;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.EnqueueExtensions;
import io.berth.framework.Handle;
import io.berth.framework.NominatingInfo;
import io.berth.framework.PostFilterResult;
import io.berth.framework.Snapshot;
import io.berth.framework.Status;
import io.berth.framework.cluster.Informer;
import io.berth.framework.cluster.ResourceEventHandler;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.disruption.EvictionCause;
import io.berth.framework.disruption.RoomListener;
import io.berth.framework.disruption.RoomRequest;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.event.EventResource;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.Placement;
import io.berth.framework.podgroup.PlacementFeasiblePlugin;
import io.berth.framework.podgroup.PlacementGeneratePlugin;
import io.berth.framework.podgroup.PlacementScorePlugin;
import io.berth.framework.podgroup.PodGroupFit;
import io.berth.framework.podgroup.PodGroupInfo;
import io.berth.framework.podgroup.PodGroupPostFilterPlugin;
import io.berth.framework.podgroup.PodGroupSource;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.testkit.Fixtures;
import io.fabric8.kubernetes.api.model.Namespace;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The kits for pod groups pass a correct plugin, and fail the same plugin with one mistake, naming the remedy. */
@Tag("gangs")
final class PodGroupMistakesTest {
  enum Mistake {
    NONE,
    UNREPORTED_CHANGE,
    LINK_READS_OBJECTS,
    TREE_OF_EACH_POD,
    ROOT_AS_LEAF,
    SCORE_TOO_HIGH,
    COUNTS_PLACEMENTS,
    NO_NODE_EVENT,
    NO_REASON,
    ROOM_FOR_ONE,
    ROOM_AGAIN
  }

  /** Makes a gang of each namespace with the label {@code size}, keeps it on SSDs, and holds room for it there. */
  private static final class NamespaceGangs
      implements
        PodGroupSource,
        PlacementGeneratePlugin,
        PlacementFeasiblePlugin,
        PlacementScorePlugin,
        PodGroupPostFilterPlugin,
        EnqueueExtensions {
    private final Handle handle;
    private final Mistake mistake;
    private final Informer<Namespace> namespaces;
    private int scored;

    NamespaceGangs(Handle handle, Mistake mistake) {
      this.handle = handle;
      this.mistake = mistake;
      namespaces = handle.informer(ResourceKind.NAMESPACES);
      if (mistake != Mistake.UNREPORTED_CHANGE) {
        namespaces.addHandler(ResourceEventHandler.onChange(it -> handle.podGroups().changed(name(), it.getMetadata().getName())));
      }
    }

    @Override
    public String name() {
      return "NamespaceGangs";
    }

    @Override
    public @Nullable String groupKeyOf(PodInfo pod) {
      return mistake == Mistake.LINK_READS_OBJECTS && namespaces.get("", pod.namespace()) == null ? null : pod.namespace();
    }

    @Override
    public Resolution resolve(PodInfo pod) {
      Namespace namespace = namespaces.get("", pod.namespace());
      if (namespace == null) {
        return Resolution.NONE;
      }
      int size = mistake == Mistake.TREE_OF_EACH_POD ? pod.priority() : Integer.parseInt(namespace.getMetadata().getLabels().get("size"));
      PodGroupInfo leaf = PodGroupInfo.builder("part", "all").minPods(size).build();
      PodGroupInfo root = PodGroupInfo.builder("Namespace", pod.namespace()).children(List.of(leaf), 1).build();
      return new Resolution.Member(root, mistake == Mistake.ROOT_AS_LEAF ? root : leaf);
    }

    @Override
    public List<Placement> generatePlacements(PodGroupInfo group, Placement parent, Snapshot snapshot) {
      return List.of(new Placement("ssd", parent.nodes().stream().filter(name -> "ssd".equals(snapshot.node(name).labels().get("disk")))
          .toList()));
    }

    @Override
    public Status placementFeasible(PodGroupInfo group, Placement placement, List<PodInfo> placed) {
      return placed.size() < 4 ? Status.SUCCESS : Status.unschedulable(mistake == Mistake.NO_REASON ? "" : "the gang is too large");
    }

    @Override
    public long scorePlacement(PodGroupInfo group, Placement placement, List<PodInfo> placed, Snapshot snapshot) {
      return mistake == Mistake.SCORE_TOO_HIGH ? 101 : mistake == Mistake.COUNTS_PLACEMENTS ? scored++ : placed.size();
    }

    @Override
    public List<ClusterEventWithHint<?>> eventsToRegister() {
      return mistake == Mistake.NO_NODE_EVENT ? List.of() : List.of(ClusterEventWithHint.of(EventResource.NODE, ActionType.ALL));
    }

    @Override
    public PostFilterResult podGroupPostFilter(PodGroupState group, List<PodInfo> members) {
      if (mistake == Mistake.ROOM_AGAIN) {
        handle.room().reservations().forEach(earlier -> earlier.abandon("the gang is tried again"));
      }
      PodGroupFit fit = handle.planning().trial(trial -> group.search(trial, members, node -> 0));
      if (fit.status().isSuccess() && handle.room().reservationOf(members.get(0)) == null) {
        RoomRequest.Builder request = RoomRequest.builder(name(), EvictionCause.PREEMPTION);
        fit.placed().stream().limit(mistake == Mistake.ROOM_FOR_ONE ? 1 : members.size())
            .forEach(pod -> request.place(pod.withNodeName(""), pod.nodeName()));
        handle.room().open(request.build(), new RoomListener() {});
      }
      return new PostFilterResult(fit.status(), NominatingInfo.NOOP);
    }
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"Source", "Placement", "PostFilter"})
  void aCorrectPluginPasses(String kit) throws ReflectiveOperationException {
    assertThat(failures(kit(kit, Mistake.NONE))).isEmpty();
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      Source     | UNREPORTED_CHANGE  | call handle.podGroups().changed
      Source     | LINK_READS_OBJECTS | must not depend on other objects
      Source     | TREE_OF_EACH_POD   | must get the same tree
      Source     | ROOT_AS_LEAF       | belongs to a leaf
      Placement  | SCORE_TOO_HIGH     | must return 0 to 100
      Placement  | COUNTS_PLACEMENTS  | count pods in Reserve
      Placement  | NO_NODE_EVENT      | but does not wake it
      Placement  | NO_REASON          | placementFeasible must give a reason
      PostFilter | ROOM_FOR_ONE       | in one RoomRequest
      PostFilter | ROOM_AGAIN         | reservationOf first
      """)
  void aMistakeIsFound(String kit, Mistake mistake, String message) throws ReflectiveOperationException {
    assertThat(failures(kit(kit, mistake), failure -> failure.contains(message)))
        .anySatisfy(failure -> assertThat(failure).contains(message));
  }

  private static PluginContract<NamespaceGangs> kit(String name, Mistake mistake) {
    return switch (name) {
      case "Source" -> new PodGroupSourceContract<>() {
        @Override
        protected NamespaceGangs create(Handle handle) {
          return new NamespaceGangs(handle, mistake);
        }

        @Override
        protected List<Namespace> otherObjects(RandomGenerator random) {
          return List.of(Fixtures.namespace("default", "size", Integer.toString(random.nextInt(1, 4))));
        }
      };
      case "Placement" -> new PlacementContract<>() {
        @Override
        protected NamespaceGangs create(Handle handle) {
          return new NamespaceGangs(handle, mistake);
        }
      };
      default -> new PodGroupPostFilterContract<>() {
        @Override
        protected NamespaceGangs create(Handle handle) {
          return new NamespaceGangs(handle, mistake);
        }
      };
    };
  }
}
