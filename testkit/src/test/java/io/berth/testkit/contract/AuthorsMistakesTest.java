package io.berth.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.Handle;
import io.berth.testkit.Fixtures;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import io.berth.testkit.contract.LicencePlugin.Mistake;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each kit passes a correct plugin, and fails the same plugin with one mistake, naming the remedy. */
final class AuthorsMistakesTest {
  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"Enqueue", "Reserve", "PreEnqueue", "Permit", "PreBind"})
  void aCorrectPluginPasses(String kit) throws ReflectiveOperationException {
    assertThat(failures(kit(kit, Mistake.NONE))).isEmpty();
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      Enqueue    | NO_NODE_LABEL_EVENT    | Node/UpdateNodeLabel, but does not wake it
      Enqueue    | NO_NAMESPACE_EVENT     | Namespace/Update, but does not wake it
      Reserve    | KEEPS_BOUND_PODS       | unreserve is never called for a bound pod
      PreEnqueue | NO_POD_DELETE_EVENT    | AssignedPod/Delete, but does not wake it
      PreEnqueue | NO_OWN_LABEL_EVENT     | TargetPod/UpdatePodLabel, but does not wake it
      PreEnqueue | NO_NAMESPACE_EVENT     | Namespace/Update, but does not wake it
      PreEnqueue | COUNTS_IN_PRE_ENQUEUE  | count pods in Reserve
      PreEnqueue | READS_THE_SNAPSHOT     | use handle.usage or a lister
      PreEnqueue | CHANGES_THE_POD        | hostname
      PreEnqueue | NO_REASON              | preEnqueue must give a reason
      PreEnqueue | RETURNS_SKIP           | only SUCCESS lets the pod go on
      PreEnqueue | PODS_NOT_SHAPED        | no random pod is held; override shapePod
      Permit     | ALLOWS_TOO_EARLY       | neither allowed nor rejected
      Permit     | ALLOWS_AS_ANOTHER      | neither allowed nor rejected
      Permit     | ASSUMES_THE_POD_WAITS  | is null once the pod is deleted
      Permit     | WAITS_AN_HOUR          | caps at 15 minutes
      Permit     | PODS_NOT_SHAPED        | no random pod waits or is rejected
      PreBind    | WRITES_IN_PRE_FLIGHT   | start work in preBind
      PreBind    | NEVER_COMPLETES        | complete it on every path
      PreBind    | IGNORES_CANCELLATION   | complete the stage in cancellation.onCancel
      PreBind    | DOES_NOT_AWAIT_WRITE   | may still fail
      PreBind    | NOT_IDEMPOTENT         | must be idempotent
      PreBind    | RETURNS_SKIP           | only SUCCESS lets the pod go on
      PreBind    | PODS_NOT_SHAPED        | no random pod needs PreBind
      """)
  void aMistakeIsFound(String kit, Mistake mistake, String message) throws ReflectiveOperationException {
    assertThat(failures(kit(kit, mistake), failure -> failure.contains(message)))
        .anySatisfy(failure -> assertThat(failure).contains(message));
  }

  static List<String> failures(PluginContract<?> kit) throws ReflectiveOperationException {
    return failures(kit, failure -> false);
  }

  /** Runs the kit's tests until one fails in the expected way. */
  static List<String> failures(PluginContract<?> kit, Predicate<String> expected) throws ReflectiveOperationException {
    var failures = new ArrayList<String>();
    for (Method method : kit.getClass().getSuperclass().getDeclaredMethods()) {
      try {
        if (method.isAnnotationPresent(Test.class) && failures.stream().noneMatch(expected)) {
          method.invoke(kit);
        }
      } catch (InvocationTargetException e) {
        failures.add(e.getCause().getMessage());
      }
    }
    return failures;
  }

  private static PluginContract<LicencePlugin> kit(String name, Mistake mistake) {
    return switch (name) {
      case "Enqueue" -> enqueue(mistake);
      case "Reserve" -> reserve(mistake);
      case "PreEnqueue" -> preEnqueue(mistake);
      case "Permit" -> permit(mistake);
      case "PreBind" -> preBind(mistake);
      default -> throw new IllegalArgumentException(name);
    };
  }

  private static PodFixture licensed(PodFixture pod, RandomGenerator random, Mistake mistake) {
    return mistake != Mistake.PODS_NOT_SHAPED && random.nextBoolean() ? pod.label(LicencePlugin.LABEL, "yes") : pod;
  }

  private static List<HasMetadata> namespace(RandomGenerator random) {
    return List.of(random.nextBoolean() ? Fixtures.namespace("default", "exempt", "yes") : Fixtures.namespace("default"));
  }

  private static PluginContract<LicencePlugin> enqueue(Mistake mistake) {
    return new EnqueueContract<>() {
      @Override
      protected LicencePlugin create(Handle handle) {
        return new LicencePlugin(handle, mistake);
      }

      @Override
      protected PodFixture shapePod(PodFixture pod, RandomGenerator random) {
        return licensed(pod, random, mistake);
      }

      @Override
      protected NodeFixture shapeNode(NodeFixture node, RandomGenerator random) {
        return random.nextBoolean() ? node.label("pool", "free") : node;
      }

      @Override
      protected List<HasMetadata> otherObjects(RandomGenerator random) {
        return namespace(random);
      }
    };
  }

  private static PluginContract<LicencePlugin> reserve(Mistake mistake) {
    return new ReserveContract<>() {
      @Override
      protected LicencePlugin create(Handle handle) {
        return new LicencePlugin(handle, mistake);
      }

      @Override
      protected PodFixture shapePod(PodFixture pod, RandomGenerator random) {
        return licensed(pod, random, mistake);
      }

      @Override
      protected Object books(LicencePlugin plugin) {
        return Set.copyOf(plugin.reserved);
      }
    };
  }

  private static PluginContract<LicencePlugin> preEnqueue(Mistake mistake) {
    return new PreEnqueueContract<>() {
      @Override
      protected LicencePlugin create(Handle handle) {
        return new LicencePlugin(handle, mistake);
      }

      @Override
      protected PodFixture shapePod(PodFixture pod, RandomGenerator random) {
        return licensed(pod, random, mistake);
      }

      @Override
      protected List<HasMetadata> otherObjects(RandomGenerator random) {
        return namespace(random);
      }
    };
  }

  private static PluginContract<LicencePlugin> permit(Mistake mistake) {
    return new PermitContract<>() {
      @Override
      protected LicencePlugin create(Handle handle) {
        return new LicencePlugin(handle, mistake);
      }

      @Override
      protected PodFixture shapePod(PodFixture pod, RandomGenerator random) {
        return licensed(pod, random, mistake);
      }
    };
  }

  private static PluginContract<LicencePlugin> preBind(Mistake mistake) {
    return new PreBindContract<>() {
      @Override
      protected LicencePlugin create(Handle handle) {
        return new LicencePlugin(handle, mistake);
      }

      @Override
      protected PodFixture shapePod(PodFixture pod, RandomGenerator random) {
        return licensed(pod, random, mistake);
      }
    };
  }
}
