package io.berth.app.internal.simulate.input;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.app.internal.simulate.DumpCommand;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchScope;
import io.berth.manifests.ManifestReader;
import io.berth.manifests.Problems;
import io.berth.whatif.internal.rules.WorkloadRules;
import io.berth.whatif.internal.workload.OmittedValues;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Plants a text in every string field of the dumped kinds. Each text is the name of its field, such as {@code Container.image}. */
@Tag("recordings")
final class DumpedTextTest {
  private static final String AMOUNT = "amount.";

  private final WorkloadRules rules = WorkloadRules.read(List.of(), new Problems());
  private final OmittedValues omitted = new OmittedValues(List.of(), rules::fieldsReadOf);

  private static Stream<Map<String, Object>> plantedObjects() {
    return Stream.concat(ManifestReader.builtInKinds().stream(), DumpCommand.ofBuiltInPlugins().stream().map(WatchScope::kind))
        .filter(kind -> kind.type() != GenericKubernetesResource.class).distinct().map(kind -> typed(kind, plantedBean(kind.type())));
  }

  private static Map<String, Object> typed(ResourceKind<?> kind, Map<String, Object> fields) {
    Map<String, Object> object = new LinkedHashMap<>(fields);
    object.putAll(Map.of("apiVersion", kind.apiVersion(), "kind", kind.kind()));
    return object;
  }

  private static Map<String, Object> plantedBean(Class<?> type) {
    Map<String, Object> object = new LinkedHashMap<>();
    for (Class<?> owner = type; owner != null; owner = owner.getSuperclass()) {
      String prefix = type.getName().replaceFirst(".*\\.", "").replaceFirst("^SpecObject\\$", "").replace("$", "") + ".";
      for (Field field : owner.getDeclaredFields()) {
        String name = field.getName().replace("_", "");
        boolean isData = !Modifier.isStatic(field.getModifiers()) && !name.equals("additionalProperties");
        if (isData) {
          object.put(name, planted(field.getGenericType(), prefix + name));
        }
      }
    }
    return object;
  }

  private static Object planted(Type type, String field) {
    if (type instanceof ParameterizedType generic) {
      Object value = planted(List.of(generic.getActualTypeArguments()).getLast(), field);
      return generic.getRawType() == Map.class ? Map.of("any", value) : List.of(value);
    } else if (type == String.class || type == IntOrString.class) {
      return field;
    } else if (type == Object.class) { // free JSON may look like the fields that are kept elsewhere
      return Map.of("name", field, "key", field, "metadata", Map.of("labels", Map.of("a", field)));
    } else if (type == Quantity.class) {
      return AMOUNT + field;
    }
    return type instanceof Class<?> bean && bean.getName().startsWith("io.") ? plantedBean(bean) : 1;
  }

  private static Stream<String> texts(@Nullable Object tree) {
    return switch (tree) {
      case Map<?, ?> object -> texts(object.values());
      case Collection<?> values -> values.stream().flatMap(DumpedTextTest::texts);
      case String text -> Stream.of(text);
      case null, default -> Stream.empty();
    };
  }

  private Set<String> keptOf(Stream<Map<String, Object>> objects) {
    return new TreeSet<>(
        objects.map(omitted::omitFrom).flatMap(DumpedTextTest::texts).filter(text -> text.matches("[A-Z]\\w+\\.\\w+")).toList());
  }

  /** Returns the fields that the file lists below this heading. */
  private static List<String> listed(String heading) throws IOException {
    return Files.readAllLines(Path.of("src/test/resources/dump/kept-text.txt")).stream()
        .dropWhile(line -> !line.startsWith("# " + heading)).dropWhile(line -> line.startsWith("#")).takeWhile(line -> !line.isEmpty())
        .map(line -> List.of(line.split(":? ", -1)))
        .flatMap(words -> words.stream().skip(1).map(field -> words.getFirst() + "." + field)).toList();
  }

  @Test
  void aDumpKeepsTheTextOfExactlyTheListedFields() throws IOException {
    assertThat(keptOf(plantedObjects())).containsExactlyInAnyOrderElementsOf(listed("All kinds"));
  }

  @Test
  void aCustomWorkloadKeepsOnlyListedFieldsOfItsTemplatesAndNoUnknownOnes() throws IOException {
    Map<String, Object> part = Map.of("template", plantedBean(PodTemplateSpec.class), "message", "Custom.message",
        "settings", Map.of("url", "Custom.settings"), "env", List.of(Map.of("value", "Custom.env")), "args", List.of("Custom.args"));
    Map<String, Object> object = Map.of("metadata", plantedBean(ObjectMeta.class), "spec", Map.of("worker", part), "status", part);

    Set<String> kept = keptOf(rules.kindsAnd(List.of()).stream().map(kind -> typed(kind, object)));

    assertThat(kept).contains("Container.image", "Toleration.key", "ObjectMeta.labels");
    listed("All kinds").forEach(kept::remove);
    assertThat(kept).containsExactlyInAnyOrderElementsOf(listed("Custom workloads"));
  }

  @Test
  void aDumpKeepsCrashesAndAMissingSandboxWithoutTheirMessages() {
    Map<String, Object> crash = Map.of("terminated", Map.of("exitCode", 137, "startedAt", "2026-03-02T09:30:00Z", "message", "hunter2"));
    Map<String, Object> status = Map.of(
        "conditions", List.of(Map.of("type", "PodReadyToStartContainers", "status", "False", "message", "hunter2")),
        "containerStatuses", List.of(Map.of("name", "c", "lastState", crash, "restartCount", 2)));

    assertThat(omitted.omitFrom(typed(ResourceKind.PODS, Map.of("status", status)))).asString().doesNotContain("hunter2")
        .contains("type=PodReadyToStartContainers", "status=False", "exitCode=137", "startedAt=2026-03-02T09:30:00Z", "restartCount=2");
  }

  /** A placeholder is no valid amount, so the dump could not be read. */
  @Test
  void noAmountIsOmitted() {
    assertThat(plantedObjects()).isNotEmpty().allSatisfy(object -> assertThat(texts(omitted.omitFrom(object)))
        .containsAll(texts(object).filter(text -> text.startsWith(AMOUNT)).toList()));
  }

  @ParameterizedTest
  @CsvSource(textBlock = """
      kubectl.kubernetes.io/restartedAt,          2026-03-02T09:30:00+01:00, true
      checksum/config,                            9f86d081,                  true
      pod-group-name,                             train,                     true
      berth.io/simulated-run-time,                19m,                       true
      controller.kubernetes.io/pod-deletion-cost, -5,                        true
      example.com/pin,                            1234,                      false
      kubernetes.io/change-cause,                 kubectl set env A=b,       false
      kai.scheduler/top-owner-metadata,           name: train,               false
      """)
  void anAnnotationKeepsItsTextOnlyIfItIsReadOrStartsARollout(String key, String value, boolean isKept) {
    Map<String, Object> template = Map.of("metadata", Map.of("annotations", Map.of(key, value)));
    Map<String, Object> deployment = Map.of("apiVersion", "apps/v1", "kind", "Deployment", "spec", Map.of("template", template));

    assertThat(omitted.omitFrom(deployment)).asString().contains(key + "=" + (isKept ? value : "<omitted 1>"));
  }

  /** The parts in brackets are omitted. */
  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      Pod                 | PodScheduled      | SchedulerError        | [admission webhook "vault" denied the request: hush]
      Pod                 | PodScheduled      | Unschedulable         | 0/3 nodes are available: [1 token hush expired, ]2 Insufficient cpu.
      Pod                 | PodScheduled      | Unschedulable         | [hush; ]room is held for this job on nodes a, b and 2 more; [hush]
      Pod                 | PodScheduled      | Unschedulable         | [hush; ]the queue's limit is held for this job
      Pod                 | DisruptionTarget  | PreemptionByScheduler | berth: preempting to accommodate a higher priority pod
      Pod                 | DisruptionTarget  | ByOperator            | [login with hush has failed]
      Pod                 | PodResizePending  | Deferred              | Node didn't have enough resource: cpu
      Pod                 | Ready             | Deferred              | [hush]
      ReplicaSet          | ReplicaFailure    | FailedCreate          | [admission webhook "policy" denied PASSWORD=hush]
      ReplicaSet          | ReplicaFailure    | FailedCreate          | [pods "web" is forbidden: exceeded ]quota[: hush]
      Job                 | Failed            | PodFailurePolicy      | Container c for pod default/p failed with exit code 3
      Job                 | Failed            | ByOperator            | [hush]
      PodDisruptionBudget | DisruptionAllowed | SyncFailed            | [conversion webhook https://user:hush@example.com failed]
      """)
  void aConditionKeepsOnlyThePartsOfItsMessageThatAreRead(String kind, String type, String reason, String message) {
    String version = Map.of("ReplicaSet", "apps/v1", "Job", "batch/v1", "PodDisruptionBudget", "policy/v1").getOrDefault(kind, "v1");
    Map<String, Object> condition = Map.of("type", type, "reason", reason, "message", message.replaceAll("[\\[\\]]", ""));

    Object dumped = omitted.omitFrom(Map.of("apiVersion", version, "kind", kind, "status", Map.of("conditions", List.of(condition))));

    assertThat(texts(dumped).map(text -> text.replaceAll("<omitted \\d+>", "[]"))).contains(message.replaceAll("\\[.*?]", "[]"));
  }

  @Test
  void aListInTheDataOfADriverKeepsNoNames() {
    Map<String, Object> status = Map.of("devices", List.of(Map.of("data", Map.of("users", List.of(Map.of("name", "hush"))))));

    assertThat(omitted.omitFrom(Map.of("apiVersion", "resource.k8s.io/v1", "kind", "ResourceClaim", "status", status))).asString()
        .contains("name=<omitted 1>");
  }

  @Test
  void theFieldsOfTheLastManifestHaveNoOmittedTextAsMergeKeys() {
    String manifest = "{\"spec\": {\"config\": [{\"opaque\": {\"parameters\": {\"peers\": [{\"ip\": \"hush\"}]}}}]}}";
    Map<String, Object> metadata = Map.of("annotations", Map.of("kubectl.kubernetes.io/last-applied-configuration", manifest));

    assertThat(omitted.omitFrom(Map.of("apiVersion", "resource.k8s.io/v1", "kind", "DeviceClass", "metadata", metadata))).asString()
        .contains("applied-fields", "peers").doesNotContain("hush");
  }
}
