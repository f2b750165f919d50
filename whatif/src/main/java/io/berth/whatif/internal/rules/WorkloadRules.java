package io.berth.whatif.internal.rules;

import io.berth.app.manifest.DocumentTree;
import io.berth.app.manifest.Problem;
import io.berth.app.manifest.Problems;
import io.berth.app.manifest.Source;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.config.ArgsReader;
import io.berth.framework.config.InvalidArgsException;
import io.fabric8.kubernetes.api.Pluralize;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The bundled workload rules and those of a user's files. A later rule for a kind replaces an earlier one. Not thread-safe. */
public final class WorkloadRules {
  private final Map<String, Rule> byKind = new LinkedHashMap<>();

  record Rule(String file, ResourceKind<?> kind, List<PodRule> pods, Gang gang) {}

  /** The minimum of all pods of an object together, and the node labels whose values they must or should share. */
  record Gang(Expression minimum, Expression requiredKey, Expression preferredKey) {}

  private WorkloadRules() {}

  /** Reads the bundled rules and then the files, whose errors are reported. */
  public static WorkloadRules read(List<Path> files, Problems problems) {
    var rules = new WorkloadRules();
    Source.Opener bundled = () -> Objects.requireNonNull(WorkloadRules.class.getResourceAsStream("workload-rules.yaml"));
    rules.add(new Source("the bundled rules", 0, true, bundled), problems);
    for (Path file : files) {
      for (Expression expression : rules.add(new Source(file.toString(), 0, true, () -> Files.newInputStream(file)), problems)) {
        try {
          expression.compile();
        } catch (IllegalArgumentException e) {
          problems.error(Problem.ofFile(file.toString(), String.valueOf(e.getMessage()), "write a CEL expression; text needs quotes"));
        }
      }
    }
    return rules;
  }

  private List<Expression> add(Source source, Problems problems) {
    Map<String, Object> tree = DocumentTree.read(source, problems);
    if (tree == null) {
      return List.of();
    }
    ArgsReader file = ArgsReader.of("WorkloadRules", tree);
    List<Expression> added = file.objects("rules").stream().flatMap(rule -> add(source.name(), rule).stream()).toList();
    try {
      file.finish();
    } catch (InvalidArgsException e) {
      e.problems().forEach(problem -> problems.error(Problem.ofFile(source.name(), problem, "")));
    }
    return added;
  }

  private List<Expression> add(String file, ArgsReader rule) {
    String group = Objects.requireNonNullElse(rule.string("group"), "");
    String name = Objects.requireNonNullElse(rule.string("kind"), "");
    List<String> versions = rule.strings("versions");
    List<PodRule> pods = rule.objects("pods").stream().map(PodRule::read).toList();
    var gang = new Gang(PodRule.field(rule, "minimum", "0"), PodRule.field(rule, "requiredTopologyKey", "''"),
        PodRule.field(rule, "preferredTopologyKey", "''"));
    List<Expression> expressions =
        Stream.concat(pods.stream().flatMap(PodRule::expressions), Stream.of(gang.minimum, gang.requiredKey, gang.preferredKey)).toList();
    if (!group.contains(".") || group.contains("/") || name.isEmpty() || versions.isEmpty() || versions.contains("")) {
      rule.problems().add(rule.path("kind"), "give a custom kind like this: group: ray.io, versions: [v1], kind: RayCluster");
      return expressions;
    }
    String plural = Pluralize.toPlural(name.toLowerCase(Locale.ROOT));
    for (String version : versions) {
      var kind = new ResourceKind<>(group, version, plural, name, true, GenericKubernetesResource.class);
      byKind.put(kind.apiVersion() + " " + name, new Rule(file, kind, pods, gang));
    }
    return expressions;
  }

  /** Returns the kinds that have rules, followed by the given ones, which a reader therefore prefers. */
  public List<ResourceKind<?>> kindsAnd(Collection<ResourceKind<?>> others) {
    return Stream.concat(byKind.values().stream().<ResourceKind<?>>map(Rule::kind), others.stream()).toList();
  }

  @Nullable Rule ruleFor(HasMetadata object) {
    return object instanceof Pod ? null : byKind.get(object.getApiVersion() + " " + object.getKind());
  }
}
