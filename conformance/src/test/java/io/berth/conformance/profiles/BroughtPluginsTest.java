package io.berth.conformance.profiles;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.berth.app.config.GpuCluster;
import io.berth.app.config.PluginRegistry;
import io.berth.app.config.SchedulerConfiguration;
import io.berth.framework.FeatureGates;
import io.berth.framework.PluginFactory;
import io.berth.framework.Profile;
import io.berth.profile.DefaultProfile;
import io.berth.resize.plugins.FairShare;
import io.berth.resize.plugins.KaiPodGroups;
import io.berth.resize.plugins.QueueCapacity;
import io.berth.resize.plugins.VolcanoPodGroups;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The plugins and gates that a profile gets with those that it names. */
@Tag("queues")
class BroughtPluginsTest {
  private static final List<String> GPU_CLUSTER =
      List.of("QueueCapacity", "FairShare", "KaiPodGroups", "Backfill", "StaleGangEviction", "GpuPacking", "GpuCluster");
  private static final PluginFactory MINE = handle -> () -> "Mine";

  @TempDir private Path folder;
  private final List<String> warnings = new ArrayList<>();
  private PluginRegistry registry = PluginRegistry.builtIn().plugin("Mine", MINE).offByDefault("Mine");

  private Profile read(String enabled, String disabled, String pluginConfig) throws IOException {
    return read("{plugins: {multiPoint: {enabled: [%s], disabled: [%s]}}, pluginConfig: [%s]}"
        .formatted(named(enabled), named(disabled), pluginConfig));
  }

  private Profile read(String profile) throws IOException {
    Path file = Files.writeString(folder.resolve("config.yaml"), """
        apiVersion: kubescheduler.config.k8s.io/v1
        kind: KubeSchedulerConfiguration
        profiles: [%s]
        """.formatted(profile));
    return SchedulerConfiguration.load(file, registry, warnings::add).profiles().get(0);
  }

  private static String named(String plugins) {
    return plugins.replaceAll("[\\w*]+", "{name: '$0'}");
  }

  private static List<String> added(Profile profile) {
    return profile.plugins().stream().map(Profile.EnabledPlugin::name).filter(name -> !DefaultProfile.names().contains(name)).toList();
  }

  private static String defaultQueueOf(Profile profile) {
    return QueueCapacity.jobRules(List.of(profile)).defaultQueue(profile.schedulerName());
  }

  @ParameterizedTest
  @ValueSource(strings = {"GpuCluster", "GpuCluster, FairShare, QueueCapacity", "Backfill, GpuCluster"})
  void gpuClusterStandsForSixPlugins(String enabled) throws IOException {
    assertThat(added(read(enabled, "", ""))).isEqualTo(GPU_CLUSTER);
    assertThat(added(DefaultProfile.builder("berth").enable(GpuCluster.NAME, GpuCluster.factory()).build())).isEqualTo(GPU_CLUSTER);
  }

  @Test
  void theOrderOfTheQueuePluginsDoesNotMatterAndOtherPluginsKeepTheirPlaces() throws IOException {
    assertThat(added(read("Backfill, Mine, FairShare, QueueCapacity", "", "")))
        .containsExactly("QueueCapacity", "Mine", "FairShare", "KaiPodGroups", "Backfill", "StaleGangEviction");
  }

  @Test
  void aBroughtPluginTakesItsArgumentsUnderItsOwnName() throws IOException {
    assertThat(defaultQueueOf(read("GpuCluster", "", "{name: QueueCapacity, args: {defaultQueue: q}}"))).isEqualTo("q");
    assertThat(warnings).isEmpty();
    assertThatThrownBy(() -> read("QueueCapacity", "", "{name: StaleGangEviction, args: {period: 1m}}")).hasMessageContaining("period");
    assertThatThrownBy(() -> read("GpuCluster", "", "{name: GpuCluster, args: {defaultQueue: q}}")).hasMessageContaining("its own plugin");
  }

  @Test
  void inJavaTheArgumentsGoByPluginName() {
    PluginFactory factory = GpuCluster.factory(Map.of("QueueCapacity", Map.of("defaultQueue", "q")));

    assertThat(defaultQueueOf(DefaultProfile.builder("berth").enable(GpuCluster.NAME, factory).build())).isEqualTo("q");
    assertThatThrownBy(() -> GpuCluster.factory(Map.of("OPSche", Map.of()))).hasMessageContaining("has no plugin OPSche");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "{name: QueueCapacity, args: {foldReports: false}}"})
  void aFileKeepsTheArgumentsOfARegisteredPreset(String pluginConfig) throws IOException {
    registry = registry.with(GpuCluster.NAME, args -> GpuCluster.factory(Map.of("QueueCapacity", Map.of("defaultQueue", "q"))));

    assertThat(defaultQueueOf(read("", "", pluginConfig))).isEqualTo("q");
  }

  @Test
  void theFileAlsoAppliesToWhatAPluginOfSinglePointsBrings() throws IOException {
    String points = "preFilter: {enabled: [{name: QueueCapacity}]}, multiPoint: {disabled: [{name: QueueCapacity}%s]}";

    assertThat(added(read("{plugins: {" + points.formatted(", {name: StaleGangEviction}") + "}}")))
        .containsExactly("QueueCapacity", "KaiPodGroups");
    assertThatThrownBy(
        () -> read("{plugins: {" + points.formatted("") + "}, pluginConfig: [{name: StaleGangEviction, args: {period: 1m}}]}"))
        .hasMessageContaining("period");
  }

  @Test
  void aPluginCanBeEnabledBeforeABroughtOne() {
    Profile profile = Profile.builder("berth").enable(GpuCluster.NAME, GpuCluster.factory())
        .enableBefore(QueueCapacity.NAME, new Profile.EnabledPlugin("Mine", MINE, 1)).build();

    assertThat(added(profile)).startsWith("Mine").endsWith(GPU_CLUSTER.toArray(String[]::new));
  }

  @Test
  void aPluginThatIsEnabledByNameWinsBeforeAndAfterThePreset() {
    PluginFactory own = QueueCapacity.factory(Map.of("defaultQueue", "q"));

    assertThat(List.of(DefaultProfile.builder("a").enable(QueueCapacity.NAME, own).enable(GpuCluster.NAME, GpuCluster.factory()).build(),
        DefaultProfile.builder("b").enable(GpuCluster.NAME, GpuCluster.factory()).enable(QueueCapacity.NAME, own).build()))
        .allSatisfy(profile -> assertThat(defaultQueueOf(profile)).isEqualTo("q"));
  }

  @Test
  void aBroughtPluginCanBeDisabledByNameButNotByTheStar() throws IOException {
    assertThat(added(read("GpuCluster", "Backfill, GpuPacking", "").toBuilder().build()))
        .containsExactly("QueueCapacity", "FairShare", "KaiPodGroups", "StaleGangEviction", "GpuCluster");
    assertThat(added(read("GpuCluster", "*", ""))).isEqualTo(GPU_CLUSTER);
  }

  @Test
  void aBroughtPluginGoesWithTheLastPluginThatBringsIt() {
    Profile both = DefaultProfile.builder("berth").enable(QueueCapacity.NAME, QueueCapacity.factory())
        .enable(VolcanoPodGroups.NAME, VolcanoPodGroups.factory()).build();
    Profile volcano = both.toBuilder().disable(QueueCapacity.NAME).build();
    Profile plain = volcano.toBuilder().disable(VolcanoPodGroups.NAME).build();

    assertThat(added(volcano)).containsExactly("VolcanoPodGroups", "StaleGangEviction");
    assertThat(added(plain)).isEmpty();
    assertThat(Profile.featureGates(List.of(plain), FeatureGates.defaults()).enabled(FeatureGates.DRA_PREEMPTION)).isFalse();
  }

  @Test
  void aWrapperThatReplacesAPluginKeepsWhatThatBrings() {
    Profile wrapped = DefaultProfile.builder("berth").enable(QueueCapacity.NAME, QueueCapacity.factory())
        .replace(QueueCapacity.NAME, handle -> QueueCapacity.factory().create(handle)).enable(FairShare.NAME, FairShare.factory())
        .disable("ImageLocality").build();

    assertThat(added(wrapped)).contains(KaiPodGroups.NAME);
    assertThat(Profile.featureGates(List.of(wrapped), FeatureGates.defaults()).enabled(FeatureGates.DRA_PREEMPTION)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"QueueCapacity, true", "Backfill, true", "VolcanoPodGroups, true", "SchedulerPluginsPodGroups, true", "OPSche, true",
    "GpuCluster, true", "GpuPacking, false", "StaleGangEviction, false", "Mine, false"})
  void theTwoGatesOfPreemptionFollowAnyProfile(String plugin, boolean on) throws IOException {
    FeatureGates gates = Profile.featureGates(List.of(DefaultProfile.profile(), read(plugin, "", "")), FeatureGates.defaults());

    assertThat(gates.enabled(FeatureGates.DRA_PREEMPTION)).isEqualTo(on);
    assertThat(gates.enabled(FeatureGates.PREEMPTION_WAITS_FOR_TERMINATING_PODS)).isEqualTo(on);
  }

  @Test
  void aGateThatIsTurnedOffStaysOff() throws IOException {
    FeatureGates gates = Profile.featureGates(List.of(read("GpuCluster", "", "")), FeatureGates.parse("DRAPreemption=false"));

    assertThat(gates.enabled(FeatureGates.DRA_PREEMPTION)).isFalse();
    assertThat(gates.enabled(FeatureGates.PREEMPTION_WAITS_FOR_TERMINATING_PODS)).isTrue();
  }
}
