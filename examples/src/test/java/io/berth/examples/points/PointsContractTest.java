package io.berth.examples.points;

import io.berth.framework.Handle;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.testkit.FakeHandle;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import io.berth.testkit.contract.PermitContract;
import io.berth.testkit.contract.PlacementContract;
import io.berth.testkit.contract.PodGroupSourceContract;
import io.berth.testkit.contract.PreBindContract;
import io.berth.testkit.contract.PreEnqueueContract;
import io.berth.testkit.contract.PreFilterContract;
import io.berth.testkit.contract.QueueSortContract;
import io.berth.testkit.contract.ReserveContract;
import io.berth.testkit.contract.ScoreContract;
import io.berth.testkit.contract.VictimContract;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Nested;

/** The samples pass the kits that their Javadoc names. */
final class PointsContractTest {
  @Nested
  final class InteractiveFirstKit extends QueueSortContract<InteractiveFirst> {
    @Override
    protected InteractiveFirst create(Handle handle) {
      return new InteractiveFirst();
    }

    @Override
    protected PodFixture shapePod(PodFixture pod, RandomGenerator random) {
      return random.nextBoolean() ? pod.label("interactive", "a") : pod;
    }
  }

  @Nested
  final class OnHoldKit extends PreEnqueueContract<OnHold> {
    @Override
    protected OnHold create(Handle handle) {
      return new OnHold();
    }

    @Override
    protected PodFixture shapePod(PodFixture pod, RandomGenerator random) {
      return random.nextBoolean() ? pod.label("hold", "a") : pod;
    }
  }

  @Nested
  final class AllowedRacksKit extends PreFilterContract<AllowedRacks> {
    @Override
    protected AllowedRacks create(Handle handle) {
      return new AllowedRacks();
    }

    @Override
    protected PodFixture shapePod(PodFixture pod, RandomGenerator random) {
      return random.nextBoolean() ? pod.label("racks", "a") : pod;
    }

    @Override
    protected NodeFixture shapeNode(NodeFixture node, RandomGenerator random) {
      return node.label("rack", random.nextBoolean() ? "a" : "b");
    }
  }

  @Nested
  final class PreferredRackKit extends ScoreContract<PreferredRack> {
    @Override
    protected PreferredRack create(Handle handle) {
      return new PreferredRack();
    }

    @Override
    protected PodFixture shapePod(PodFixture pod, RandomGenerator random) {
      return random.nextBoolean() ? pod.label("preferred-rack", "a") : pod;
    }

    @Override
    protected NodeFixture shapeNode(NodeFixture node, RandomGenerator random) {
      return node.label("rack", random.nextBoolean() ? "a" : "b");
    }
  }

  @Nested
  final class QuietNodesKit extends ScoreContract<QuietNodes> {
    @Override
    protected QuietNodes create(Handle handle) {
      return new QuietNodes(handle);
    }
  }

  @Nested
  final class FewestBindingsKit extends ReserveContract<FewestBindings> {
    @Override
    protected FewestBindings create(Handle handle) {
      return new FewestBindings();
    }

    @Override
    protected Object books(FewestBindings plugin) {
      return plugin.binding.toString();
    }
  }

  @Nested
  final class OnePerSecondKit extends PermitContract<OnePerSecond> {
    @Override
    protected OnePerSecond create(Handle handle) {
      return new OnePerSecond(handle);
    }

    @Override
    protected PodFixture shapePod(PodFixture pod, RandomGenerator random) {
      return random.nextBoolean() ? pod.label("herd", "a") : pod;
    }
  }

  @Nested
  final class RegisterPodKit extends PreBindContract<RegisterPod> {
    @Override
    protected RegisterPod create(Handle handle) {
      return new RegisterPod(handle, (pod, node) -> {});
    }

    @Override
    protected PodFixture shapePod(PodFixture pod, RandomGenerator random) {
      return random.nextBoolean() ? pod.label("register", "a") : pod;
    }
  }

  @Nested
  final class PairsKit extends PodGroupSourceContract<Pairs> {
    @Override
    protected Pairs create(Handle handle) {
      return new Pairs();
    }

    @Override
    protected PodFixture shapePod(PodFixture pod, RandomGenerator random) {
      return random.nextBoolean() ? pod.label("pair", "a") : pod;
    }
  }

  @Nested
  final class OneRackKit extends PlacementContract<OneRack> {
    @Override
    protected OneRack create(Handle handle) {
      return new OneRack();
    }

    @Override
    protected NodeFixture shapeNode(NodeFixture node, RandomGenerator random) {
      return node.label("rack", random.nextBoolean() ? "a" : "b");
    }
  }

  @Nested
  final class SpareNodeKit extends PlacementContract<SpareNode> {
    @Override
    protected SpareNode create(Handle handle) {
      return new SpareNode();
    }
  }

  @Nested
  final class FewestNodesKit extends PlacementContract<FewestNodes> {
    @Override
    protected FewestNodes create(Handle handle) {
      return new FewestNodes();
    }
  }

  @Nested
  final class ScratchDisksKit extends VictimContract<ScratchDisks> {
    @Override
    protected ScratchDisks create(Handle handle) {
      return new ScratchDisks(handle);
    }

    @Override
    protected void allocate(FakeHandle handle, PodInfo pod) {
      handle.objects(ResourceKind.of(ConfigMap.class)).add(diskOf(pod));
    }

    @Override
    protected void release(FakeHandle handle, PodInfo pod) {
      handle.objects(ResourceKind.of(ConfigMap.class)).delete(diskOf(pod));
    }

    private ConfigMap diskOf(PodInfo pod) {
      return new ConfigMapBuilder().withNewMetadata().withNamespace("scratch").withName(pod.uid()).endMetadata()
          .addToData("namespace", pod.namespace()).addToData("pod", pod.name()).addToData("node", pod.nodeName()).build();
    }
  }
}
