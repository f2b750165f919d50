package io.berth.conformance.custom;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static java.util.function.UnaryOperator.identity;

import io.berth.framework.EnqueueExtensions;
import io.berth.framework.Handle;
import io.berth.framework.PluginFactory;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.Profile;
import io.berth.framework.cluster.Lister;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import java.util.List;

/** A plugin that does nothing. Each test adds the extension point whose promise it checks. */
class Probe implements EnqueueExtensions {
  static final String NAME = "Probe";
  private static final ResourceKind<ConfigMap> SWITCHES = ResourceKind.of(ConfigMap.class);

  final Handle handle;
  private final Lister<ConfigMap> switches;

  Probe(Handle handle) {
    this.handle = handle;
    switches = handle.lister(SWITCHES);
  }

  /** Returns the full cluster of a remedy with the plugin. */
  static Scenario in(Remedy remedy, PluginFactory plugin) {
    return remedy.cluster(scenario -> scenario.using(NAME, plugin), identity());
  }

  /** Returns the same with pods that have just asked for room. */
  static Scenario asked(Remedy remedy, PluginFactory plugin) {
    return in(remedy, plugin).arrives(remedy.winners(identity()));
  }

  /** Returns the same with the plugin in a second profile, which no pod uses. */
  static Scenario inAnotherProfile(Remedy remedy, PluginFactory plugin) {
    return remedy.cluster(identity(), identity()).when("another profile has the plugin", stage -> {
      Profile.Builder other = Profile.builder("other").enable(NAME, plugin);
      stage.world().profiles().get(0).plugins().forEach(each -> other.enable(each.name(), each.factory()));
      stage.crashScheduler().world().addProfile(other.build());
      stage.startScheduler();
    }).after(ofMinutes(20)).arrives(remedy.winners(identity()));
  }

  /** Checks that no pod is evicted before the plugin's event, and that the pods get their room soon after it. */
  static void evictsOnlyAfterTheEvent(Remedy remedy, PluginFactory plugin) {
    asked(remedy, plugin).after(ofMinutes(1)).then(Remedy::evictedNothing)
        .when("the switch opens", Probe::open).after(ofSeconds(30)).then(remedy.startedAfterEvicting(remedy.pods())).run();
  }

  /** Returns the cluster of {@link #asked} for a plugin that throws. */
  static Scenario broken(Remedy remedy, PluginFactory plugin) {
    return remedy.cluster(scenario -> scenario.using(NAME, plugin), identity()).allowPluginExceptions()
        .arrives(remedy.winners(identity()));
  }

  /** Creates an object, which is the plugin's only event. */
  static void open(Stage stage) {
    stage.create(new ConfigMapBuilder().withNewMetadata().withNamespace("default").withName("open").endMetadata().build());
  }

  final boolean isOpen() {
    return switches.get("default", "open") != null;
  }

  final PreemptionEligibility eligibleIfOpen() {
    return isOpen() ? PreemptionEligibility.ELIGIBLE : PreemptionEligibility.notEligible("the switch is closed");
  }

  static ClusterEventWithHint<ConfigMap> opening() {
    return SWITCHES.on(ActionType.ADD);
  }

  @Override
  public final String name() {
    return NAME;
  }

  @Override
  public List<ClusterEventWithHint<?>> eventsToRegister() {
    return List.of(opening());
  }
}
