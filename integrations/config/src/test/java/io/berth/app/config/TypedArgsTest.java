package io.berth.app.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.berth.framework.config.InvalidArgsException;
import io.fabric8.kubernetes.api.model.Quantity;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;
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
}
