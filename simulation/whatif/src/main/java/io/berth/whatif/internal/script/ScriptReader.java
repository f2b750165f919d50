package io.berth.whatif.internal.script;

import io.berth.framework.cluster.ResourceKind;
import io.berth.manifests.Inventory;
import io.berth.manifests.Manifest;
import io.berth.manifests.ManifestReader;
import io.berth.manifests.Origin;
import io.berth.manifests.Problem;
import io.berth.manifests.Problems;
import io.berth.manifests.Source;
import io.berth.manifests.Sources;
import io.berth.manifests.internal.StepReader;
import io.berth.simulator.NodeFault;
import io.berth.simulator.internal.ClusterKinds;
import io.berth.whatif.internal.resize.ResizeRequest;
import io.berth.whatif.internal.script.Action.Target;
import io.berth.whatif.internal.script.Action.TargetKind;
import io.berth.whatif.internal.timeline.TimeText;
import io.berth.whatif.internal.workload.NodeOperations;
import io.fabric8.kubernetes.api.model.Quantity;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads a script, and tells everything that is wrong with it. */
public final class ScriptReader {

  /** Each verb, and the further fields that it takes. */
  private static final Map<String, Set<String>> VERBS = new LinkedHashMap<>();

  static {
    VERBS.put("create", Set.of());
    VERBS.put("apply", Set.of());
    VERBS.put("delete", Set.of("graceful"));
    VERBS.put("finish", Set.of("phase", "exitCode"));
    VERBS.put("patch", Set.of("with"));
    VERBS.put("cordon", Set.of());
    VERBS.put("uncordon", Set.of());
    VERBS.put("drain", Set.of());
    VERBS.put("scale", Set.of("replicas"));
    VERBS.put("resize", Set.of("container", "requests", "limits"));
    VERBS.put("lose", Set.of());
    VERBS.put("recover", Set.of());
    VERBS.put("break", Set.of("fault", "reason", "count", "onlyGpus"));
    VERBS.put("repair", Set.of());
  }

  private final Path folder;
  private final Function<String, Optional<Duration>> times;
  private final Collection<ResourceKind<?>> kinds;
  private final Collection<ResourceKind<?>> customKinds;
  private final Problems problems;

  private ScriptReader(Path folder, Function<String, Optional<Duration>> times, Collection<ResourceKind<?>> kinds,
      Collection<ResourceKind<?>> customKinds, Problems problems) {
    this.kinds = kinds;
    this.customKinds = customKinds;
    this.folder = folder;
    this.times = times;
    this.problems = problems;
  }

  /**
   * Reads the file; if there are errors, the result must not be used.
   *
   * @param start when the run begins, for steps at an instant
   */
  public static Script read(Path file, Instant start, Problems problems) {
    return read(file, start, List.of(), problems);
  }

  /** As above; steps may also create, patch and delete objects of these kinds. */
  public static Script read(Path file, Instant start, Collection<ResourceKind<?>> kinds, Problems problems) {
    return readWithTimes(file, text -> TimeText.parse(text, start), kinds, problems);
  }

  /** Reads a script whose times the caller converts. Steps at a negative time happen at the start, in their order. */
  public static Script readWithTimes(Path file, Function<String, Optional<Duration>> times, Collection<ResourceKind<?>> kinds,
      Problems problems) {
    return readWithTimes(file, times, kinds, List.of(), problems);
  }

  /** As above, with the kinds that have workload rules. The script must be {@linkplain Script#translatedBy translated}. */
  public static Script readWithTimes(Path file, Function<String, Optional<Duration>> times, Collection<ResourceKind<?>> kinds,
      Collection<ResourceKind<?>> customKinds, Problems problems) {
    if (Files.isDirectory(file)) {
      problems.error(Problem.ofFile(file.toString(), "is a directory", "name a file that has the steps"));
      return Script.EMPTY;
    }
    var parent = file.toAbsolutePath().getParent();
    var reader = new ScriptReader(parent == null ? Path.of("") : parent, times, kinds, customKinds, problems);
    List<Source> sources = Sources.of(List.of(file.toString()), InputStream.nullInputStream(), problems);
    var steps = new ArrayList<Script.Step>();
    for (Source source : sources) {
      for (StepReader.Step step : StepReader.read(source, Set.of("create", "apply"), "with", problems, reader.readableKinds())) {
        reader.step(step).ifPresent(steps::add);
      }
    }
    steps.sort(Comparator.comparing(Script.Step::at));
    steps.replaceAll(step -> step.at().isNegative() ? new Script.Step(Duration.ZERO, step.origin(), step.text(), step.action()) : step);
    return new Script(steps);
  }

  /** A reader prefers the later of two equal kinds, and a plugin may watch a custom kind with a class of its own. */
  private List<ResourceKind<?>> readableKinds() {
    return Stream.concat(customKinds.stream(), kinds.stream()).toList();
  }

  private Optional<Script.Step> step(StepReader.Step step) {
    List<String> verbs = step.fields().keySet().stream().filter(VERBS::containsKey).toList();
    Duration at = at(step);
    if (verbs.size() != 1) {
      refuseVerbs(step, verbs);
      return Optional.empty();
    }
    String verb = verbs.get(0);
    var known = new TreeSet<>(VERBS.get(verb));
    known.addAll(List.of("at", verb));
    step.fields().forEach((name, field) -> {
      if (!known.contains(name)) {
        error(field.origin(), name, "unknown field of a step that does " + verb, "it has " + String.join(", ", known));
      }
    });
    Action action = action(verb, step);
    return at == null || action == null
        ? Optional.empty()
        : Optional.of(new Script.Step(at, step.origin(), text(verb, step.fields(), action), action));
  }

  /** In a step without a verb, a field that no step has is most likely the misspelt verb. */
  private void refuseVerbs(StepReader.Step step, List<String> verbs) {
    String advice = "give it exactly one of " + String.join(", ", VERBS.keySet());
    if (!verbs.isEmpty()) {
      error(step.origin(), "", "the step does several things: " + String.join(", ", verbs), advice);
      return;
    }
    step.fields().entrySet().stream()
        .filter(field -> !field.getKey().equals("at") && VERBS.values().stream().noneMatch(names -> names.contains(field.getKey())))
        .findFirst()
        .ifPresentOrElse(field -> error(field.getValue().origin(), field.getKey(), "unknown field, so the step does nothing", advice),
            () -> error(step.origin(), "", "the step does nothing", advice));
  }

  private static String text(String verb, Map<String, StepReader.Field> fields, Action action) {
    Object value = fields.get(verb).value();
    if (action instanceof Action.Put put && value == null) {
      return verb + " " + String.join(", ", put.manifests().stream().map(Manifest::subject).toList());
    }
    if (verb.equals("break")) {
      return verb + " " + value + ": " + Objects.requireNonNull(fields.get("fault")).value();
    }
    if (action instanceof Action.Scale scale) {
      return verb + " " + value + " to " + scale.replicas();
    }
    return verb + " " + value + (action instanceof Action.Resize resize ? " to " + resize.request() : "");
  }

  private @Nullable Duration at(StepReader.Step step) {
    StepReader.Field field = step.fields().get("at");
    if (field == null) {
      error(step.origin(), "at", "is missing", TimeText.ADVICE);
      return null;
    }
    Optional<Duration> at = times.apply(String.valueOf(field.value()));
    if (at.isEmpty()) {
      error(field.origin(), "at", "\"" + field.value() + "\" is no time of this run", TimeText.ADVICE);
    }
    return at.orElse(null);
  }

  private @Nullable Action action(String verb, StepReader.Step step) {
    StepReader.Field field = step.fields().get(verb);
    if (verb.equals("create") || verb.equals("apply")) {
      return put(verb, field);
    }
    boolean node = Set.of("cordon", "uncordon", "drain", "lose", "recover", "break", "repair").contains(verb);
    Target target = field.value() instanceof String text ? target(text, node, field.origin(), verb) : null;
    if (target == null) {
      if (!(field.value() instanceof String)) {
        error(field.origin(), verb, "must be text", node ? "name a node" : "write it like pod/shop/web-0");
      }
      return null;
    }
    return switch (verb) {
      case "delete" -> delete(target, step);
      case "finish" -> finish(target, step);
      case "patch" -> patch(target, step);
      case "cordon", "uncordon" -> new Action.OnNode(target, (nodes, name) -> nodes.cordon(name, verb.equals("cordon")));
      case "drain" -> new Action.OnNode(target, NodeOperations::drain);
      case "lose" -> new Action.OnNode(target, NodeOperations::lose);
      case "recover" -> new Action.OnNode(target, NodeOperations::recover);
      case "break" -> breakNode(target, step);
      case "repair" -> new Action.OnNode(target, NodeOperations::repair);
      case "resize" -> resize(target, step);
      default -> scale(target, step);
    };
  }

  private @Nullable Action put(String verb, StepReader.Field field) {
    if (!(field.value() instanceof String file)) {
      if (field.value() != null || field.manifests().isEmpty()) {
        if (!problems.hasErrors()) {
          error(field.origin(), verb, "has no manifest", "give an object, a list of objects, or the name of a file");
        }
        return null;
      }
      return new Action.Put(field.manifests(), verb.equals("apply"));
    }
    Path path = folder.resolve(file);
    var inventory = new Inventory(problems);
    long before = problems.errorCount();
    List<Source> sources = Sources.of(List.of(path.toString()), InputStream.nullInputStream(), problems);
    if (problems.errorCount() > before) {
      error(field.origin(), verb, "names the file " + file + ", which cannot be read", "name a file beside the script");
    }
    new ManifestReader(inventory, problems, (source, bytes, objects) -> {}, readableKinds()).read(sources);
    return new Action.Put(inventory.manifests(), verb.equals("apply"));
  }

  private Action delete(Target target, StepReader.Step step) {
    StepReader.Field graceful = step.fields().get("graceful");
    if (graceful != null && target.kind() != TargetKind.POD) {
      error(graceful.origin(), "graceful", target + " is not a pod", "leave the field out; only pods have a grace period");
    } else if (graceful != null && !(graceful.value() instanceof Boolean)) {
      refuseValue(graceful, "graceful", "a boolean", "give true or false");
    }
    var delete = new Action.Delete(target, graceful != null && Boolean.TRUE.equals(graceful.value()));
    String word = String.valueOf(step.fields().get("delete").value()).split("/", -1)[0].toLowerCase(Locale.ROOT);
    return target.kind() == TargetKind.CUSTOM && isCalled(ClusterKinds.JOBS, word) ? new Action.DeleteAnyJob(delete) : delete;
  }

  private Action finish(Target target, StepReader.Step step) {
    StepReader.Field phase = step.fields().get("phase");
    String text = phase == null ? "Succeeded" : String.valueOf(phase.value());
    if (target.kind() != TargetKind.POD) {
      error(step.origin(), "finish", target + " is no pod", "only pods end");
    }
    if (phase != null && !text.equals("Succeeded") && !text.equals("Failed")) {
      error(phase.origin(), "phase", "\"" + text + "\" is no end of a pod", "give Succeeded or Failed");
    }
    StepReader.Field given = step.fields().get("exitCode");
    if (given == null) {
      return new Action.Finish(target, text.equals("Failed") ? 1 : 0);
    }
    int code = given.value() instanceof Long number && number >= 0 && number <= 255 ? number.intValue() : -1;
    if (code < 0) {
      refuseValue(given, "exitCode", "an exit code", "give a whole number from 0 to 255");
    } else if (phase != null && text.equals("Succeeded") != (code == 0)) {
      error(given.origin(), "exitCode", code + " contradicts the phase " + text, "leave out the phase");
    }
    return new Action.Finish(target, code);
  }

  private @Nullable Action patch(Target target, StepReader.Step step) {
    StepReader.Field with = step.fields().get("with");
    if (with == null || with.patch() == null) {
      error(with == null ? step.origin() : with.origin(), "with", "is missing or no object", "give the fields to change");
      return null;
    }
    if (target.kind().isWorkload()) {
      error(step.origin(), "patch", target + " cannot be patched", "patch pods, nodes and what plugins read; scale workloads");
    } else if (target.kind() == TargetKind.CUSTOM) {
      error(step.origin(), "patch", target + " cannot be patched", "apply the changed object");
    }
    return new Action.Patch(target, with.patch());
  }

  private @Nullable Action scale(Target target, StepReader.Step step) {
    StepReader.Field field = step.fields().get("replicas");
    if (!target.kind().isWorkload()) {
      error(step.origin(), "scale", target + " cannot be scaled", "scale a deployment, replicaset, statefulset or replicationcontroller");
    }
    String advice = "give a whole number from 0 to 100000";
    if (field == null) {
      error(step.origin(), "replicas", "is missing", advice);
      return null;
    }
    if (!(field.value() instanceof Long count) || count < 0 || count > 100_000) {
      refuseValue(field, "replicas", "a number of pods", advice);
      return null;
    }
    return new Action.Scale(target, count.intValue());
  }

  private @Nullable Action breakNode(Target target, StepReader.Step step) {
    NodeFault fault = fault(step);
    return fault == null ? null : new Action.OnNode(target, (nodes, name) -> nodes.breakNode(name, fault));
  }

  private @Nullable NodeFault fault(StepReader.Step step) {
    String advice = "give refusesPods, noSandbox or neverEndsPods";
    StepReader.Field field = step.fields().get("fault");
    if (field == null) {
      error(step.origin(), "fault", "is missing", advice);
      return null;
    }
    NodeFault fault = switch (String.valueOf(field.value())) {
      case "refusesPods" -> refusal(step);
      case "noSandbox" -> NodeFault.noSandbox();
      case "neverEndsPods" -> NodeFault.neverEndsPods();
      default -> null;
    };
    if (fault == null) {
      refuseValue(field, "fault", "a fault of a node", advice);
    } else if (!(fault instanceof NodeFault.RefusesPods)) {
      Stream.of("reason", "count", "onlyGpus").filter(step.fields()::containsKey)
          .forEach(name -> error(step.origin(), name, "applies only to the fault refusesPods", "leave the field out"));
    }
    return fault;
  }

  private NodeFault refusal(StepReader.Step step) {
    NodeFault.RefusesPods fault = NodeFault.refusesPods();
    StepReader.Field reason = step.fields().get("reason");
    if (reason != null && reason.value() instanceof String text && !text.isBlank()) {
      fault = fault.withReason(text);
    } else if (reason != null) {
      refuseValue(reason, "reason", "a reason", "give a name such as TopologyAffinityError");
    }
    StepReader.Field count = step.fields().get("count");
    if (count != null && count.value() instanceof Long pods && pods >= 1 && pods <= 100_000) {
      fault = fault.withCount(pods.intValue());
    } else if (count != null) {
      refuseValue(count, "count", "a number of pods", "give a whole number from 1 to 100000");
    }
    StepReader.Field onlyGpus = step.fields().get("onlyGpus");
    if (onlyGpus != null && !(onlyGpus.value() instanceof Boolean)) {
      refuseValue(onlyGpus, "onlyGpus", "a boolean", "give true or false");
    }
    return onlyGpus != null && Boolean.TRUE.equals(onlyGpus.value()) ? fault.withOnlyGpus() : fault;
  }

  private Action resize(Target target, StepReader.Step step) {
    if (target.kind() != TargetKind.POD) {
      error(step.origin(), "resize", target + " is not a pod", "name a workload's pods with a star, as in pod/shop/web-*");
    }
    if (!step.fields().containsKey("requests") && !step.fields().containsKey("limits")) {
      error(step.origin(), "requests", "is missing", "give requests or limits, such as requests: {cpu: 2}");
    }
    StepReader.Field container = step.fields().get("container");
    String name = container == null ? "" : Objects.toString(container.value(), "");
    return new Action.Resize(target, new ResizeRequest(name, amounts(step, "requests"), amounts(step, "limits")));
  }

  private Map<String, Quantity> amounts(StepReader.Step step, String name) {
    StepReader.Field field = step.fields().get(name);
    String advice = "write it like {cpu: 500m, memory: 2Gi}";
    if (field != null && field.value() instanceof Map<?, ?> given && !given.isEmpty()) {
      try {
        return ResizeRequest.amounts(given, text -> problems.warning(text, new Problem(field.origin(), "", name, text, "")));
      } catch (IllegalArgumentException e) {
        error(field.origin(), name, String.valueOf(e.getMessage()), advice);
      }
    } else if (field != null) {
      error(field.origin(), name, "names no resources", advice);
    }
    return Map.of();
  }

  private @Nullable Target target(String text, boolean node, Origin origin, String verb) {
    String[] parts = text.split("/", -1);
    if (node && parts.length == 1 && !text.isBlank()) {
      return new Target(TargetKind.NODE, "", text);
    }
    String word = parts[0].toLowerCase(Locale.ROOT);
    TargetKind kind =
        Arrays.stream(TargetKind.values())
            .filter(each -> !each.word().isEmpty())
            .filter(each -> word.equals(each.word()) || word.equals(each.word() + "s"))
            .findFirst()
            .orElse(TargetKind.OTHER);
    List<ResourceKind<?>> named = kind == TargetKind.OTHER ? kinds.stream().filter(each -> isCalled(each, word)).toList() : List.of();
    if (kind == TargetKind.OTHER && named.isEmpty()) {
      kind = TargetKind.CUSTOM;
      Map<String, ResourceKind<?>> byGroup = new LinkedHashMap<>();
      customKinds.stream().filter(each -> isCalled(each, word)).forEach(each -> byGroup.putIfAbsent(each.group(), each));
      named = List.copyOf(byGroup.values());
    }
    if (named.isEmpty() && verb.equals("delete") && isCalled(ClusterKinds.JOBS, word)) {
      kind = TargetKind.OTHER;
      named = List.of(ClusterKinds.JOBS);
    }
    if (named.size() > 1) {
      error(origin, verb, "\"" + word + "\" can mean " + named, "add the API group, as in " + word + "." + named.get(1).group());
      return null;
    }
    ResourceKind<?> watched = named.isEmpty() ? null : named.get(0);
    boolean clusterScoped = watched == null ? kind == TargetKind.NODE : !watched.namespaced();
    boolean namespaced = parts.length == 3 && !clusterScoped;
    boolean unknown = kind == TargetKind.CUSTOM && watched == null;
    if (unknown || !(parts.length == 2 || namespaced) || parts[parts.length - 1].isBlank()) {
      String advice = "write it like pod/web-0, pod/shop/web-0 or node/node-a; a star stands for any letters";
      String cause = unknown && parts.length > 1 ? "; no enabled plugin reads the kind " + word : "";
      error(origin, verb, "\"" + text + "\" names no object", advice + cause);
      return null;
    }
    if (node && kind != TargetKind.NODE) {
      error(origin, verb, "\"" + text + "\" is no node", "name a node");
      return null;
    }
    return new Target(kind, clusterScoped ? "" : namespaced ? parts[1] : "default", parts[parts.length - 1], watched);
  }

  /** Returns whether the word is the kind's singular or plural, with or without its API group, as kubectl accepts them. */
  private static boolean isCalled(ResourceKind<?> kind, String word) {
    return Stream.of(kind.kind().toLowerCase(Locale.ROOT), kind.plural())
        .anyMatch(name -> word.equals(name) || word.equals(name + "." + kind.group()));
  }

  /** Reports a wrong number or boolean. One in quotes looks right in the message, so the advice names the quotes. */
  private void refuseValue(StepReader.Field field, String name, String expected, String advice) {
    boolean quoted = field.value() instanceof String text && text.matches("\\d+|true|false");
    String what = field.value() == null ? "is not " : "\"" + field.value() + "\" is not ";
    error(field.origin(), name, what + expected, quoted ? advice + ", without quotes" : advice);
  }

  private void error(Origin origin, String field, String what, String advice) {
    problems.error(new Problem(origin, "", field, what, advice));
  }
}
