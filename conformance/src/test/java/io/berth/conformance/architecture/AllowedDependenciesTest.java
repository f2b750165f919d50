package io.berth.conformance.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.conformance.compatibility.MavenModule;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The dependencies that each module's POM may declare. */
class AllowedDependenciesTest {
  /**
   * A module, then what it may depend on. A name without a colon is a module of Berth, {@code *} matches any text, and {@code :test} limits
   * an entry to tests. The first row applies to every module. An indented line continues the row above.
   */
  private static final String TABLE = """
      (all)                     framework-api kubernetes-objects io.fabric8:kubernetes-model-* org.jspecify:jspecify org.slf4j:slf4j-api
                                testkit:test test-sweep:test test-gangs:test org.junit.jupiter:*:test org.assertj:*:test
      framework-api
      kubernetes-objects        tools.jackson.core:* com.fasterxml.jackson.core:jackson-databind
      scheduler-services
      testkit                   scheduler-services org.junit.jupiter:* org.assertj:assertj-core tools.jackson.core:jackson-databind
      scheduler                 scheduler-services
      plugins-default           scheduler-services
      plugin-defaultpreemption  scheduler-services scenario-runner:test scheduler:test simulator:test plugins-default:test
      plugin-dynamicresources   scheduler-services dev.cel:cel com.google.protobuf:protobuf-java
                                scenario-runner:test scheduler:test simulator:test plugins-default:test plugin-defaultpreemption:test
      plugin-opsche             scheduler-services tools.jackson.core:*
                                scenario-runner:test scheduler:test simulator:test default-profile:test plugin*:test
      resize-accounting         *.jackson.core:jackson-databind
      plugin-queues             scheduler-services resize-accounting *.jackson.core:* io.fabric8:kubernetes-client-api:test
                                scenario-runner:test scheduler:test simulator:test default-profile:test plugin*:test
      default-profile           plugins-default plugin-defaultpreemption plugin-dynamicresources
      fit-check                 scheduler scheduler-services tools.jackson.core:*
                                default-profile:test plugin*:test resize-accounting:test simulator:test
      cluster-fabric8           io.fabric8:kubernetes-client* io.fabric8:kubernetes-httpclient-vertx-5 io.vertx:vertx-core
                                *.jackson.core:* com.google.protobuf:protobuf-java io.fabric8:mockwebserver:test
                                fit-check:test plugins-default:test
      admission-webhook         resize-accounting plugin-queues io.vertx:vertx-core tools.jackson.core:*
      metrics-micrometer        io.micrometer:*
      solver-cpsat              plugin-opsche com.google.ortools:ortools-java
      manifests                 resize-accounting plugin-queues plugin-dynamicresources tools.jackson.core:*
                                org.apache.commons:commons-compress org.apache.commons:commons-text commons-io:commons-io
                                org.snakeyaml:snakeyaml-engine io.fabric8:kubernetes-client-api:test
      config                    manifests plugins-default default-profile plugin-dynamicresources plugin-opsche plugin-queues
                                scheduler fit-check info.picocli:picocli tools.jackson.core:*
      simulator                 de.siegmar:fastcsv commons-io:commons-io tools.jackson.core:*
      whatif                    manifests config scheduler simulator plugins-default plugin-* resize-accounting
                                scheduler-services tools.jackson.core:* dev.cel:cel org.snakeyaml:snakeyaml-engine
      scenario-runner           testkit scheduler scheduler-services simulator plugins-default org.junit.jupiter:* org.assertj:assertj-core
      testkit-scenario          scenario-runner testkit scheduler simulator default-profile plugin-dynamicresources
                                manifests config whatif org.junit.jupiter:* org.assertj:assertj-core
      testkit-server            simulator io.fabric8:kubernetes-client io.fabric8:mockwebserver io.fabric8:zjsonpatch tools.jackson.core:*
      test-sweep
      test-gangs                scenario-runner testkit simulator org.assertj:assertj-core
      bom
      bom-modules
      distribution              app
      app                       *:*
      examples                  *:*
      conformance               *:*
      benchmarks                *:*
      """;

  private final Map<String, List<String>> rows = rows();
  private final List<MavenModule> modules = MavenModule.allIn(Path.of(".."));

  @Test
  void everyModuleHasARow() {
    assertThat(Stream.concat(Stream.of("(all)"), modules.stream().map(MavenModule::name)))
        .containsExactlyInAnyOrderElementsOf(rows.keySet());
  }

  @Test
  void everyDependencyIsInItsModulesRow() {
    assertThat(modules).allSatisfy(module -> assertThat(refused(module)).as("not allowed in %s", module.name()).isEmpty());
  }

  @Test
  void aPluginMayUseNeitherTheEngineNorTheClientNorTheTestkitOutsideTests() {
    List<String> refused = List.of("io.berth:berth-scheduler", "io.fabric8:kubernetes-client:test", "io.berth:berth-testkit");
    List<String> allowed = List.of("io.berth:berth-testkit:test", "dev.cel:cel", "dev.cel:cel:test");
    var plugin = new MavenModule("plugin-dynamicresources", Path.of(""), Stream.concat(allowed.stream(), refused.stream()).toList());

    assertThat(refused(plugin)).isEqualTo(refused);
  }

  @Test
  void noModuleLiesInsideAnother() {
    for (MavenModule outer : modules) {
      assertThat(modules).filteredOn(module -> module.folder().startsWith(outer.folder())).containsExactly(outer);
    }
  }

  private List<String> refused(MavenModule module) {
    List<String> patterns = Stream.of("(all)", module.name())
        .flatMap(name -> rows.getOrDefault(name, List.of()).stream())
        .map(AllowedDependenciesTest::pattern)
        .toList();
    return module.dependencies().stream().filter(dependency -> patterns.stream().noneMatch(dependency::matches)).toList();
  }

  private static String pattern(String entry) {
    boolean ofBerth = !entry.replace(":test", "").contains(":");
    return ((ofBerth ? "io.berth:berth-" : "") + entry).replace(".", "\\.").replace("*", "[^:]*") + "(:test)?";
  }

  private static Map<String, List<String>> rows() {
    Map<String, List<String>> rows = new TreeMap<>();
    for (String row : TABLE.replace("\n ", " ").lines().toList()) {
      List<String> words = new ArrayList<>(List.of(row.split(" +")));
      rows.put(words.remove(0), words);
    }
    return rows;
  }
}
