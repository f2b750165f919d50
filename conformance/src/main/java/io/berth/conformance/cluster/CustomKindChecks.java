package io.berth.conformance.cluster;

import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WriteOutcome;
import io.berth.framework.selector.Selector;
import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Version;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A custom resource with a class of its own: narrowed watches that begin before the kind exists, and an update. */
final class CustomKindChecks {
  private static final String NAMESPACE = "custom";
  private static final ResourceKind<Dial> KIND = ResourceKind.of(Dial.class);
  private static final Duration SOON = Duration.ofSeconds(30);
  private static final String DEFINITION = """
      apiVersion: apiextensions.k8s.io/v1
      kind: CustomResourceDefinition
      metadata: {name: dials.example.org}
      spec:
        group: example.org
        scope: Namespaced
        names: {kind: Dial, plural: dials}
        versions:
        - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
      """;

  private final World world;
  private final Checks checks;

  @Group("example.org")
  @Version("v1")
  static final class Dial extends CustomResource<Setting, Void> implements Namespaced {
    private static final long serialVersionUID = 1;
  }

  record Setting(int level) {}

  CustomKindChecks(World world, Checks checks) {
    this.world = world;
    this.checks = checks;
  }

  void run() throws InterruptedException {
    world.namespace(NAMESPACE);
    checks.check("custom kinds: watches by name and by label begin when the kind is installed", this::narrowedWatches);
    checks.check("custom kinds: an update keeps the fields that the class lacks", this::update);
  }

  private void narrowedWatches() throws InterruptedException {
    SinkLog<Dial> named = new SinkLog<>(NAMESPACE);
    SinkLog<Dial> labelled = new SinkLog<>(NAMESPACE);
    var byName = world.cluster().watch(KIND.inNamespace(NAMESPACE).named("b"), named);
    var byLabel = world.cluster().watch(KIND.matching(Selector.ofLabels(Map.of("id", "c"))), labelled);
    try (byName; byLabel) {
      world.client().resource(DEFINITION).create();
      Checks.await(SOON, "the first lists", () -> named.isSynced() && labelled.isSynced());
      for (String name : List.of("a", "b", "c")) {
        world.client().raw("/apis/example.org/v1/namespaces/custom/dials", "POST", """
            {"apiVersion":"example.org/v1","kind":"Dial","metadata":{"name":"%s","labels":{"id":"%s"}},"spec":{"level":1,"newer":2}}"""
            .formatted(name, name));
      }
      Checks.await(SOON, "b and c alone", () -> named.calls().equals(List.of("added b")) && labelled.calls().equals(List.of("added c")));
    }
  }

  private void update() throws InterruptedException {
    Dial dial = World.done(Checks.answer(world.cluster().get(new ObjectRef<>(KIND, NAMESPACE, "a", ""))));
    dial.setSpec(new Setting(5));
    Checks.answer(world.cluster().update(KIND, dial), WriteOutcome.Done.class);
    Checks.answer(world.cluster().update(KIND, dial), WriteOutcome.Conflict.class);
    String stored = world.client().raw("/apis/example.org/v1/namespaces/custom/dials/a");
    Checks.expect(stored.contains("\"spec\":{\"level\":5,\"newer\":2}"), stored);
  }
}
