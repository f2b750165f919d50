package io.berth.opsche.scenarios;

import static io.berth.testkit.Fixtures.node;
import static io.berth.testkit.Fixtures.pod;
import static io.berth.testkit.Fixtures.priorityClass;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.FeatureGates;
import io.berth.framework.cluster.ClusterEvents;
import io.berth.framework.cluster.EventSink;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchFailure;
import io.berth.opsche.Opsche;
import io.berth.opsche.enforce.PlanState;
import io.berth.opsche.snapshot.Pin;
import io.berth.scheduler.Scheduler;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.controllers.ResourceClaimController;
import io.berth.testkit.DeviceFixtures;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.PodResourceClaim;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceQuotaBuilder;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.node.v1.RuntimeClassBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimTemplateBuilder;
import io.fabric8.kubernetes.api.model.storage.StorageClassBuilder;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A large pod fits only if {@code web} moves, and an object that its replacement needs has gone or changed. */
class ReplacementNeedsScenarioTest {
  private final PlanWorld w = new PlanWorld();

  private static HasMetadata template(long devices) {
    return new ResourceClaimTemplateBuilder().withNewMetadata().withNamespace("default").withName("gpu").endMetadata()
        .withNewSpec().withSpec(DeviceFixtures.claim("any", "gpu", devices).getSpec()).endSpec().build();
  }

  private static RuntimeClassBuilder runtime() {
    return new RuntimeClassBuilder().withNewMetadata().withName("vm").endMetadata().withHandler("vm");
  }

  private static HasMetadata storageClass(String name) {
    return new StorageClassBuilder().withNewMetadata().withName(name).endMetadata().withProvisioner("disks").build();
  }

  private static HasMetadata volumeClaim(String name) {
    return new PersistentVolumeClaimBuilder().withNewMetadata().withNamespace("default").withName(name)
        .withFinalizers("kubernetes.io/pvc-protection").endMetadata().build();
  }

  private InMemoryCluster start() {
    w.gates = w.gates.with(FeatureGates.DRA_PREEMPTION, true);
    w.args.movable(Set.of(Pin.VOLUME_CLAIM));
    InMemoryCluster cluster = w.start(node("n1").cpu("4")).world.cluster();
    ResourceClaimController.on(w.world.time(), cluster).start();
    cluster
        .createAll(List.of(DeviceFixtures.deviceClass("gpu"), DeviceFixtures.slice("n1", "a", "b"), DeviceFixtures.claim("named", "gpu", 1),
            template(1), priorityClass("usual", 0), runtime().build()));
    return cluster;
  }

  private InMemoryCluster startWeb() {
    InMemoryCluster cluster = start();
    w.workload(pod("web").cpu("2").priorityClassName("usual").priority(0).runtimeClassName("vm")
        .podResourceClaims(new PodResourceClaim("own", null, "gpu"), new PodResourceClaim("named", "named", null)), "").after(5);
    return cluster;
  }

  private PlanWorld largePodArrives() {
    w.world.cluster().createAll(List.of(node("n2").cpu("4").obj(), DeviceFixtures.slice("n2", "a", "b")));
    return w.create(pod("alone").cpu("2").on("n2")).after(1).create(pod("large").cpu("4")).settle();
  }

  private void webStaysBecause(String need) {
    assertThat(largePodArrives().evicted()).isEmpty();
    assertThat(w.messageOf("large")).contains("needs a " + need);
  }

  static List<HasMetadata> needed() {
    return List.of(template(1), priorityClass("usual", 0), runtime().build(), DeviceFixtures.deviceClass("gpu"));
  }

  static List<HasMetadata> changed() {
    return List.of(template(2), priorityClass("usual", -1),
        runtime().withNewOverhead().addToPodFixed("cpu", new Quantity("1")).endOverhead().build(),
        runtime().withNewScheduling().addToNodeSelector("vm", "yes").endScheduling().build());
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("needed")
  void aDeletedObjectKeepsThePod(HasMetadata object) {
    startWeb().delete(object);

    webStaysBecause(object.getKind() + " that does not exist");
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("changed")
  void aChangedObjectKeepsThePod(HasMetadata object) {
    startWeb().delete(object);
    w.world.cluster().create(object);

    webStaysBecause(object.getKind() + " that has changed");
  }

  private static HasMetadata quota(String resource, String hard, String used) {
    var quota = new ResourceQuotaBuilder().withNewMetadata().withNamespace("default").withName("team").endMetadata()
        .withNewSpec().addToHard(resource, new Quantity(hard)).endSpec();
    return (used.isEmpty() ? quota : quota.withNewStatus().addToUsed(resource, new Quantity(used)).endStatus()).build();
  }

  /** The quota is created last, since it would refuse the large pod too. */
  private PlanWorld largePodWaitsBeside(HasMetadata quota) {
    w.world.cluster()
        .createAll(List.of(node("n2").cpu("4").obj(), DeviceFixtures.slice("n2", "a", "b"), pod("alone").cpu("2").on("n2").obj(),
            pod("large").namespace("other").cpu("4").obj(), quota));
    return w.settle();
  }

  @ParameterizedTest
  @CsvSource({"requests.cpu, 3, ''", "requests.cpu, 4, 5", "limits.memory, 1Ti, ''", "gpu.deviceclass.resource.k8s.io/devices, 1, ''"})
  void aQuotaThatWouldRefuseTheReplacementKeepsThePod(String resource, String hard, String used) {
    startWeb();

    assertThat(largePodWaitsBeside(quota(resource, hard, used)).evicted()).isEmpty();
  }

  @Test
  void aQuotaThatIsExactlyFullLetsThePodMove() {
    startWeb();

    assertThat(largePodWaitsBeside(quota("requests.cpu", "4", "")).evicted()).hasSize(1);
  }

  @Test
  void objectsThatAreCreatedAgainUnchangedLetThePodMove() {
    InMemoryCluster cluster = startWeb();
    needed().forEach(cluster::delete);
    cluster.createAll(needed());

    assertThat(largePodArrives().nodesOf("web")).containsExactly("n2");
    assertThat(w.nodesOf("large")).containsExactly("n1");
  }

  @Test
  void aNewSchedulerKeepsThePodAlthoughItHasNeverSeenATemplate() {
    startWeb().delete(template(1));
    w.world.replaceScheduler();

    webStaysBecause("ResourceClaimTemplate that does not exist");
  }

  @ParameterizedTest
  @CsvSource({"true, true, DISCARDED", "false, true, EVICTING", "true, false, EVICTING"})
  void aPodMovesIfTemplatesAreForbiddenOrItsOwnerIsAbsentToo(boolean mayRead, boolean hasOwner, PlanState expected) {
    InMemoryCluster cluster = startWeb();
    w.world.crashScheduler();
    cluster.delete(template(1));
    cluster.createAll(List.of(node("n2").cpu("4").obj(), DeviceFixtures.slice("n2", "a", "b")));
    ClusterEvents watches = new ClusterEvents() {
      @Override
      public <T extends HasMetadata> ClusterEvents.Watch watch(ResourceKind<T> kind, EventSink<T> sink) {
        if (kind.equals(ResourceKind.RESOURCE_CLAIM_TEMPLATES) && !mayRead) {
          sink.interrupted(new WatchFailure(kind, WatchFailure.Reason.FORBIDDEN, "no role"));
        } else if (kind.equals(ResourceKind.REPLICA_SETS) && !hasOwner) {
          sink.synced();
        } else {
          return cluster.watch(kind, sink);
        }
        return () -> {};
      }
    };
    try (Scheduler scheduler = Scheduler.builder().cluster(cluster).watches(watches).featureGates(w.gates)
        .profile(w.world.profiles().get(0)).singleThreaded(w.world.time(), w.world.time().executor()).build()) {
      scheduler.start();
      scheduler.plugin(Opsche.class).submit(Map.of("default/web-0", "n2"));

      assertThat(w.after(1).states()).endsWith(expected);
    }
  }

  @ParameterizedTest
  @CsvSource({"sandbox, EVICTING", "other, DISCARDED"})
  void aReplacementHasOnlyTheTolerationsThatItsRuntimeClassGivesNow(String key, PlanState expected) {
    InMemoryCluster cluster = start();
    w.workload(pod("web").cpu("2").runtimeClassName("vm"), "n1");
    cluster.update(cluster.pod("web-0").edit().editSpec().addNewToleration(null, "sandbox", "Exists", null, null).endSpec().build());
    cluster.delete(runtime().build());
    cluster.create(runtime().withNewScheduling().addToTolerations(new Toleration(null, key, "Exists", null, null)).endScheduling().build());
    cluster.create(node("n2").cpu("4").obj().edit().editOrNewSpec().addNewTaint("NoSchedule", "sandbox", null, null).endSpec().build());
    w.after(5).plugin.submit(Map.of("default/web-0", "n2"));

    assertThat(w.after(1).states()).as(w::firstEnd).endsWith(expected);
  }

  @ParameterizedTest
  @CsvSource({"false, EVICTING", "true, DISCARDED"})
  void aTolerationIsAWebhooksUnlessASelectorShowsThatTheClassHasLostItsRules(boolean hasSelector, PlanState expected) {
    InMemoryCluster cluster = start();
    w.workload(pod("web").cpu("2").runtimeClassName("vm").terminationGracePeriodSeconds(0), "n1");
    var admitted = cluster.pod("web-0").edit().editMetadata().withName("web-1").withUid(null).withResourceVersion(null).endMetadata()
        .editSpec().addNewToleration(null, "sandbox", "Exists", null, null).withTerminationGracePeriodSeconds(30L)
        .withNodeSelector(hasSelector ? Map.of("vm", "yes") : Map.of()).endSpec().build();
    cluster.delete(cluster.pod("web-0"));
    cluster.create(admitted);
    cluster.update(cluster.get(ResourceKind.REPLICA_SETS, "default", "web").edit().editMetadata() // so its template cannot have changed
        .addToOwnerReferences(new OwnerReference("apps/v1", null, true, "Deployment", "web", "1")).endMetadata().build());
    cluster.create(node("n2").cpu("4").label("vm", "yes").obj().edit()
        .editOrNewSpec().addNewTaint("NoSchedule", "sandbox", null, null).endSpec().build());
    w.after(5).plugin.submit(Map.of("default/web-1", "n2"));

    assertThat(w.after(1).states()).as(w::firstEnd).endsWith(expected);
  }

  @Test
  void aDeletedResourceClaimKeepsThePod() {
    startWeb().delete(DeviceFixtures.claim("named", "gpu", 1));

    webStaysBecause("ResourceClaim that is being deleted");
  }

  @Test
  void aDeletedVolumeClaimKeepsThePod() {
    start().create(volumeClaim("data"));
    w.workload(pod("web").cpu("2").pvc("data"), "n1").world.cluster().delete(volumeClaim("data"));

    webStaysBecause("PersistentVolumeClaim that is being deleted");
  }

  @Test
  void anEphemeralVolumeWithoutItsClassKeepsThePod() {
    start().createAll(List.of(volumeClaim("web-0-scratch"), storageClass("new")));
    w.workload(pod("web").cpu("2").volumes(new VolumeBuilder().withName("scratch").withNewEphemeral().withNewVolumeClaimTemplate()
        .withNewSpec().withStorageClassName("old").endSpec().endVolumeClaimTemplate().endEphemeral().build()), "n1");

    webStaysBecause("StorageClass that does not exist");
  }
}
