package io.berth.app.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.fasterxml.jackson.annotation.JsonAnySetter;
import io.berth.framework.config.InvalidArgsException;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.NodeAffinity;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.Toleration;
import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;

final class TypedArgsTest {
  enum Mode {
    STRICT,
    LENIENT
  }

  record Pool(int size, Quantity memory) {
    Pool {
      if (size < 0) {
        throw new IllegalArgumentException("size " + size + " is negative");
      }
    }
  }

  record Args(URI url, Duration timeout, Mode mode, boolean dry, double share, Optional<String> label, List<Pool> pools) {}

  static final class Bean {
    public int retries = 3;
    public String team = "none";
  }

  private static <A> A read(String json, Class<A> type) {
    return TypedArgs.read("MyArgs", JsonMapper.shared().readValue(json.replace('\'', '"'), new TypeReference<Map<String, ?>>() {}), type);
  }

  private static List<String> problems(String json) {
    return catchThrowableOfType(InvalidArgsException.class, () -> read(json, Args.class)).problems();
  }

  @Test
  void readsRecordsWithKubernetesValueSyntax() {
    List<Pool> pools = List.of(new Pool(0, new Quantity("2Gi")), new Pool(1, new Quantity("5")));
    String json = "{'url': 'urn:a', 'timeout': '1m30s', 'mode': 'Strict', 'share': 1, 'pools': [{'memory':'2Gi'}, {'size':1, 'memory':5}]}";
    assertThat(read(json, Args.class))
        .isEqualTo(new Args(URI.create("urn:a"), Duration.ofSeconds(90), Mode.STRICT, false, 1, Optional.empty(), pools));
  }

  @Test
  void beansKeepTheirDefaults() {
    Bean bean = read("{'team': 'red'}", Bean.class);
    assertThat(bean.retries).isEqualTo(3);
    assertThat(bean.team).isEqualTo("red");
  }

  @Test
  void reportsAllProblemsWithTheirPaths() {
    assertThat(
        problems(
            "{'kind': 'Other', 'url': 'a b', 'timeout': 5, 'mode': 'fast', 'dry': 'true', "
                + "'pools': [3, {'size': 1.5, 'memory': '2 GB'}, {'sise': 1}, {'size': 99999999999, 'memory': {}}]}"))
        .containsExactlyInAnyOrder(
            "kind: \"Other\" should be \"MyArgs\" or absent",
            "url: \"a b\" should be a valid URI",
            "timeout: 5 should be a duration such as 500ms or 1m30s",
            "mode: \"fast\" should be one of STRICT, LENIENT",
            "dry: \"true\" should be true or false",
            "pools[0]: 3 should be an object",
            "pools[1].size: 1.5 should be a whole number",
            "pools[1].memory: \"2 GB\" should be a quantity such as 500m or 2Gi",
            "pools[2].sise: unknown field; known: memory, size",
            "pools[3].size: 99999999999 is out of range",
            "pools[3].memory: an object should be a quantity such as 500m or 2Gi");
  }

  @Test
  void reportsTheConstructorsMessageAtItsObject() {
    assertThat(problems("{'pools': [{}, {'size': -1}]}")).containsExactly("pools[1]: size -1 is negative");
  }

  record Required(List<String> nodes) {
    Required {
      Objects.requireNonNull(nodes, "nodes");
    }
  }

  @Test
  void aMisspeltRequiredFieldIsReportedAsUnknown() {
    assertThatThrownBy(() -> read("{'node': ['a']}", Required.class))
        .hasMessageContaining("node: unknown field; known: nodes");
  }

  /** Like a data class of Kotlin, it has no constructor that Jackson can choose. */
  static final class NoRecord {
    final int count;

    NoRecord(int count, int step) {
      this.count = count * step;
    }

    NoRecord(int count, int step, int offset) {
      this(count + offset, step);
    }
  }

  @Test
  void aClassThatCannotBeCreatedIsBlamedInsteadOfTheFile() {
    assertThatThrownBy(() -> TypedArgs.read("OwnArgs", Map.of("count", 1), NoRecord.class))
        .hasMessageContainingAll("the fault is in the class", "NoRecord", "@JvmRecord");
  }

  record Selecting(LabelSelector nodes, List<Toleration> tolerations, NodeAffinity affinity, ResourceRequirements size) {}

  @Test
  void unknownFieldsInKubernetesTypesAreReportedAtEveryDepth() {
    String json =
        "{'nodes': {'matchLabel': {'tier': 'gold'}, 'matchExpressions': [{'key': 'a', 'op': 'In'}]}, 'tolerations': [{'kye': 'a'}],"
            + " 'affinity': {'requiredDuringSchedulingIgnoredDuringExecution': {'terms': []}}}";

    assertThat(catchThrowableOfType(InvalidArgsException.class, () -> read(json, Selecting.class)).problems()).containsExactlyInAnyOrder(
        "nodes.matchLabel: unknown field; known: matchExpressions, matchLabels",
        "nodes.matchExpressions[0].op: unknown field; known: key, operator, values",
        "tolerations[0].kye: unknown field; known: effect, key, operator, tolerationSeconds, value",
        "affinity.requiredDuringSchedulingIgnoredDuringExecution.terms: unknown field; known: nodeSelectorTerms");
  }

  @Test
  void correctKubernetesTypesAreRead() {
    Selecting args = read("{'nodes': {'matchLabels': {'tier': 'gold'}}, 'size': {'requests': {'cpu': '1'}}}", Selecting.class);

    assertThat(args.nodes().getMatchLabels()).containsEntry("tier", "gold");
    assertThat(args.size().getRequests()).containsEntry("cpu", new Quantity("1"));
  }

  static final class Collecting {
    public GenericKubernetesResource object = new GenericKubernetesResource();
    final Map<String, Object> rest = new HashMap<>();

    @JsonAnySetter
    void collect(String name, Object value) {
      rest.put(name, value);
    }
  }

  @Test
  void aClassThatExistsToCollectFieldsKeepsThem() {
    Collecting args = read("{'own': 1, 'object': {'apiVersion': 'example.com/v1', 'kind': 'Pool', 'spec': {}}}", Collecting.class);

    assertThat(args.rest).containsOnlyKeys("own");
    assertThat(args.object.getAdditionalProperties()).containsOnlyKeys("spec");
  }

  /** The parameter's name is not that of a field, as in a class that is compiled without the names of parameters. */
  public static final class OneParameter {
    final int size;

    public OneParameter(int arg0) {
      size = arg0;
    }
  }

  record Outer(OneParameter inner) {}

  @Test
  void aClassWithAOneParameterConstructorIsNamedWithTheRemedy() {
    assertThatThrownBy(() -> read("{'size': 1}", OneParameter.class)).hasMessageContainingAll("$OneParameter", "make it a record");
    assertThatThrownBy(() -> read("{'inner': {'size': 1}}", Outer.class)).hasMessageContainingAll("inner: ", "$OneParameter", "a record");
  }

  @Tag("slow")
  @Test
  void aRecordInAClosedModuleIsNamedWithTheRemedy(@TempDir Path folder) throws IOException, ClassNotFoundException {
    Path module = Files.writeString(folder.resolve("module-info.java"), "module closed {}");
    Path source = Files.writeString(folder.resolve("Args.java"), "package mine; public record Args(int size) {}");
    Path classes = folder.resolve("classes");
    assertThat(ToolProvider.findFirst("javac").orElseThrow().run(System.out, System.err, "-d", classes + "", module + "", source + ""))
        .isZero();
    var modules = ModuleLayer.boot().configuration().resolve(ModuleFinder.of(classes), ModuleFinder.of(), Set.of("closed"));
    Class<?> type = ModuleLayer.boot().defineModulesWithOneLoader(modules, getClass().getClassLoader()).findLoader("closed")
        .loadClass("mine.Args");

    assertThatThrownBy(() -> read("{'size': 1}", type)).hasMessageContainingAll("mine.Args", "add \"opens mine;\"");
  }
}
