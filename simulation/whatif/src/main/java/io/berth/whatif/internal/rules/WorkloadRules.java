package io.berth.whatif.internal.rules;

import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.config.ArgsReader;
import io.berth.framework.config.InvalidArgsException;
import io.berth.manifests.Problem;
import io.berth.manifests.Problems;
import io.berth.manifests.Source;
import io.berth.manifests.internal.DocumentTree;
import io.fabric8.kubernetes.api.Pluralize;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The bundled workload rules and those of a user's files. A later rule for a kind replaces an earlier one. Not thread-safe. */
public final class WorkloadRules {
  static final String BUNDLED = "the bundled rules";

  private final Map<String, ResourceKind<?>> kinds = new LinkedHashMap<>();
  private final Map<String, Rule> byKind = new LinkedHashMap<>();
  private final Map<String, SelectedFields> selectedByKind = new HashMap<>();

  private WorkloadRules() {}

  /** Reads the bundled rules and then the files, whose errors are reported. */
  public static WorkloadRules read(List<Path> files, Problems problems) {
    var rules = new WorkloadRules();
    Source.Opener bundled = () -> Objects.requireNonNull(WorkloadRules.class.getResourceAsStream("workload-rules.yaml"));
    rules.add(new Source(BUNDLED, 0, true, bundled), problems);
    for (Path file : files) {
      for (Rule rule : rules.add(new Source(file.toString(), 0, true, () -> Files.newInputStream(file)), problems)) {
        try {
          rule.expressions().forEach(Expression::compile);
        } catch (IllegalArgumentException e) {
          problems.error(Problem.ofFile(file.toString(), String.valueOf(e.getMessage()), "write a CEL expression; text needs quotes"));
        }
      }
    }
    return rules;
  }

  private List<Rule> add(Source source, Problems problems) {
    Map<String, Object> tree = DocumentTree.read(source, problems);
    if (tree == null) {
      return List.of();
    }
    ArgsReader file = ArgsReader.of("WorkloadRules", tree);
    List<Rule> added = file.objects("rules").stream().map(rule -> add(source.name(), rule)).toList();
    try {
      file.finish();
    } catch (InvalidArgsException e) {
      e.problems().forEach(problem -> problems.error(Problem.ofFile(source.name(), problem, "")));
    }
    return added;
  }

  /** Adds the rule for each of its versions. */
  private Rule add(String file, ArgsReader entry) {
    String group = Objects.requireNonNullElse(entry.string("group"), "");
    String name = Objects.requireNonNullElse(entry.string("kind"), "");
    List<String> versions = entry.strings("versions");
    boolean namespaced = !entry.bool("clusterScoped", false);
    Rule rule = Rule.read(file, entry);
    if (!group.contains(".") || group.contains("/") || name.isEmpty() || versions.isEmpty() || versions.contains("")) {
      entry.problems().add(entry.path("kind"), "give a custom kind like this: group: ray.io, versions: [v1], kind: RayCluster");
      return rule;
    }
    String plural = Pluralize.toPlural(name.toLowerCase(Locale.ROOT));
    for (String version : versions) {
      var kind = new ResourceKind<>(group, version, plural, name, namespaced, GenericKubernetesResource.class);
      kinds.put(kind.apiVersion() + " " + name, kind);
      byKind.put(kind.apiVersion() + " " + name, rule);
    }
    return rule;
  }

  /** Returns the kinds that have bundled rules. */
  public static List<ResourceKind<?>> bundledKinds() {
    return read(List.of(), new Problems()).kindsAnd(List.of());
  }

  /** Returns the kinds that have rules, followed by the given ones, which a reader therefore prefers. */
  public List<ResourceKind<?>> kindsAnd(Collection<ResourceKind<?>> others) {
    return Stream.concat(kinds.values().stream(), others.stream()).toList();
  }

  @Nullable Rule ruleFor(HasMetadata object) {
    return object instanceof Pod ? null : byKind.get(object.getApiVersion() + " " + object.getKind());
  }

  /** Returns a test of whether a rule may read a field's text in this kind. It takes the names of the parent and of the field. */
  public BiPredicate<String, String> fieldsReadOf(String apiVersion, String kind) {
    Rule own = byKind.get(apiVersion + " " + kind);
    if (own == null) {
      return (_, _) -> false;
    }
    return selectedByKind.computeIfAbsent(apiVersion + " " + kind, _ -> {
      Stream<Rule> referring = own.pods().isEmpty() ? byKind.values().stream().filter(Rule::hasReference) : Stream.empty();
      return new SelectedFields(Stream.concat(Stream.of(own), referring).toList());
    })::includes;
  }

  boolean isClusterScoped(String kind) {
    return kinds.values().stream().anyMatch(known -> known.kind().equals(kind) && !known.namespaced());
  }

  /** Returns whether the object's kind has a rule without pods, such as that of a template which other objects refer to. */
  public boolean isOnlyReferredTo(HasMetadata object) {
    Rule rule = ruleFor(object);
    return rule != null && rule.pods().isEmpty();
  }
}
