package io.berth.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.framework.EnqueueExtensions;
import io.berth.framework.PluginFactory;
import io.berth.framework.Profile;
import io.berth.framework.cluster.Informer;
import io.berth.framework.cluster.ResourceEventHandler;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchScope;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.selector.Selector;
import io.berth.plugins.DefaultPlugins;
import io.berth.scheduler.Scheduler;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.SampleObjects;
import io.berth.simulator.VirtualTime;
import io.berth.simulator.record.ClusterRecorder;
import io.berth.simulator.record.PluginInputs;
import io.berth.simulator.record.RecordingReader;
import io.berth.testkit.FakeHandle;
import io.berth.testkit.FakeInformer;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceClass;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class NarrowedWatchScenarioTest {
  private static final ResourceKind<ConfigMap> MAPS = ResourceKind.of(ConfigMap.class);
  private static final WatchScope<ConfigMap> SCOPE = MAPS.inNamespace("ops").named("quota").matching(Selector.ofLabels(Map.of("on", "y")));

  private final VirtualTime time = VirtualTime.create();
  private final InMemoryCluster cluster = InMemoryCluster.on(time);
  private final List<String> events = new ArrayList<>();

  private record Listens(String name) implements EnqueueExtensions {
    @Override
    public List<ClusterEventWithHint<?>> eventsToRegister() {
      return List.of(MAPS.on(ActionType.ALL));
    }
  }

  private <T extends HasMetadata> PluginFactory reader(WatchScope<T> scope) {
    return handle -> {
      Informer<T> informer = handle.informer(scope);
      informer.addHandler(
          new ResourceEventHandler<>() {
            @Override
            public void onAdd(T object) {
              events.add("add, now " + informer.list().size());
            }

            @Override
            public void onUpdate(T oldObject, T newObject) {
              events.add("update, now " + informer.list().size());
            }

            @Override
            public void onDelete(T object, boolean finalStateUnknown) {
              events.add("delete, now " + informer.list().size());
            }
          });
      return new Listens("Reader");
    };
  }

  private static ConfigMap map(String namespace, String name, String on) {
    return new ConfigMapBuilder().withNewMetadata().withNamespace(namespace).withName(name).addToLabels("on", on).endMetadata().build();
  }

  private Scheduler started(Profile.Builder profile) {
    Scheduler scheduler = Scheduler.builder().cluster(cluster).profile(profile.build()).singleThreaded(time, time.executor()).build();
    scheduler.start();
    time.run();
    return scheduler;
  }

  private void checkEvents(Consumer<ConfigMap> create, Consumer<ConfigMap> update, Consumer<ConfigMap> delete) {
    List<ConfigMap> all = List.of(map("dev", "quota", "y"), map("ops", "other", "y"), map("ops", "quota", "y"));
    all.forEach(create);
    update.accept(map("ops", "quota", "y").edit().addToData("a", "b").build());
    Stream.of("n", "still-n", "y").forEach(on -> update.accept(map("ops", "quota", on)));
    all.forEach(delete);
    time.run();
    assertThat(events).containsExactly("add, now 1", "update, now 1", "delete, now 0", "add, now 1", "delete, now 0");
  }

  @Test
  void onlyTheScopeIsWatchedAlthoughEventsOfTheKindAreRegistered() {
    try (Scheduler scheduler = started(DefaultPlugins.builder("s").enable("Reader", reader(SCOPE)))) {
      assertThat(scheduler.watches()).contains(SCOPE).doesNotContain(MAPS.all());
      checkEvents(cluster::create, cluster::update, cluster::remove);
    }
  }

  @Test
  void anotherPluginsWholeWatchDoesNotWidenTheLister() {
    try (Scheduler scheduler = started(DefaultPlugins.builder("s").enable("Reader", reader(SCOPE)).enable("B", h -> new Listens("B")))) {
      assertThat(scheduler.watches()).contains(SCOPE, MAPS.all());
      checkEvents(cluster::create, cluster::update, cluster::remove);
    }
  }

  @Test
  void theFakeHandleReportsTheSameEvents() {
    var handle = new FakeHandle();
    reader(SCOPE).create(handle);
    FakeInformer<ConfigMap> maps = handle.objects(MAPS);
    checkEvents(maps::add, maps::update, maps::delete);
  }

  @Test
  void aScopeOfNodesNeedsNoSecondWatch() {
    WatchScope<Node> one = ResourceKind.NODES.named("n1");
    cluster.createAll(List.of(SampleObjects.node("n0", "1", "1Gi"), SampleObjects.node("n1", "1", "1Gi")));
    try (Scheduler scheduler = started(DefaultPlugins.builder("s").enable("Reader", reader(one)))) {
      assertThat(scheduler.watches()).doesNotContain(one);
      assertThat(events).containsExactly("add, now 1");
    }
  }

  @Tag("slow")
  @Test
  void aReplayInATestPlaysThePluginsObjects() throws Exception {
    var file = new ByteArrayOutputStream();
    ConfigMap quota = cluster.create(map("ops", "quota", "y"));
    var options = new ClusterRecorder.Options(false, true);
    var recorder = ClusterRecorder.start(cluster, time::now, Runnable::run, file, options, PluginInputs.of(List.of(SCOPE)));
    time.advance(Duration.ofSeconds(1));
    cluster.remove(quota);
    time.run();
    recorder.end();
    Replay.of(RecordingReader.read(new ByteArrayInputStream(file.toByteArray()))).using("Reader", reader(SCOPE)).run();
    assertThat(events).containsExactly("add, now 1", "delete, now 0");
  }

  @Test
  void kindsAreReadFromClassesAndInvalidScopesAreRefused() {
    assertThat(ResourceKind.of(Node.class)).isEqualTo(ResourceKind.NODES);
    assertThat(ResourceKind.of(DeviceClass.class)).isEqualTo(ResourceKind.DEVICE_CLASSES);
    assertThat(SCOPE).hasToString("configmaps.v1 named quota in namespace ops with labels on=y");
    assertThatThrownBy(() -> ResourceKind.of(GenericKubernetesResource.class)).hasMessageContaining("@Group and @Version");
    assertThatThrownBy(() -> ResourceKind.NODES.inNamespace("ops")).hasMessageContaining("cluster-scoped");
    assertThatThrownBy(() -> MAPS.named("")).hasMessageContaining("is empty");
    assertThatThrownBy(() -> MAPS.matching(Selector.nothing())).hasMessageContaining("matches nothing");
  }
}
