package io.berth.whatif.internal.workload;

import io.berth.manifests.Origin;
import io.berth.manifests.Problem;
import io.berth.manifests.Problems;
import io.berth.simulator.internal.kubelet.ContainerFaults;
import io.berth.simulator.internal.kubelet.StopExitCodes;
import io.berth.whatif.internal.timeline.TimeText;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The annotation {@value #ANNOTATION}, which ends a pod of a simulation that long after its start. No scheduler reads it. */
public final class RunTimes {
  public static final String ANNOTATION = "berth.io/simulated-run-time";

  private static final String TEMPLATE = "spec.template.metadata.annotations";
  private static final List<String> WRONG_PLACES = List.of("metadata.annotations", "metadata.labels", "spec.template.metadata.labels");
  private static final Pattern SIMILAR =
      Pattern.compile("(?i)berth\\.io/(sim.*|.*(run.?time|stop.?time|crash.?after|exit.?code|checkpoint.?interval))");
  private static final Duration SHORTEST = Duration.ofSeconds(1);
  private static final List<Setting> SETTINGS = List.of(
      new Setting(StopExitCodes.ANNOTATION, "exit code", text -> StopExitCodes.parse(text).isPresent(), "write a number from 0 to 255"),
      new Setting(StopTimes.ANNOTATION, "stop time", text -> !StopTimes.parse(text).isEmpty(), "write times like 5s or 2s,2s,1m"),
      new Setting(Checkpoints.ANNOTATION, "checkpoint interval", text -> Checkpoints.parse(text) != null,
          "write at least a minute, like 10m or 1h"),
      new Setting(ContainerFaults.CRASH_AFTER, "crash time", text -> ContainerFaults.parseTime(text).isPresent(),
          "write at least a second, like 75s or 30m"),
      new Setting(ContainerFaults.START_ERROR, "start error", ContainerFaults.START_ERRORS::contains,
          "write " + String.join(" or ", ContainerFaults.START_ERRORS)),
      new Setting(ANNOTATION, "run time", text -> parse(text) != null, "write at least a second, like 30s, 19m, 1h30m or 2d"));

  /** An annotation that tells the simulated kubelet how a pod behaves. */
  private record Setting(String key, String name, Predicate<String> isValid, String advice) {}

  private RunTimes() {}

  /** Returns whether the pod has the annotation, with a valid value. */
  public static boolean isGiven(Pod pod) {
    return of(pod) != null;
  }

  static boolean isInTemplate(HasMetadata workload) {
    return Fields.get(workload, TEMPLATE) instanceof Map<?, ?> annotations && parse(String.valueOf(annotations.get(ANNOTATION))) != null;
  }

  /** Returns a pod or a workload whose pods end a second after their start, unless it has a run time of its own. */
  public static HasMetadata shortestUnlessGiven(HasMetadata object) {
    String path = object instanceof Pod ? "metadata.annotations" : TEMPLATE;
    Map<Object, Object> annotations = new LinkedHashMap<>(Fields.get(object, path) instanceof Map<?, ?> given ? given : Map.of());
    annotations.putIfAbsent(ANNOTATION, SHORTEST.toSeconds() + "s");
    return Fields.with(object, path, annotations);
  }

  /** Returns the pod's run time, or {@code null} if it has none or an invalid one. */
  static @Nullable Duration of(Pod pod) {
    String text = pod.getMetadata().getAnnotations().get(ANNOTATION);
    return text == null ? null : parse(text);
  }

  /** With this start, every instant is refused. */
  private static @Nullable Duration parse(String text) {
    return TimeText.parse(text, Instant.MAX).filter(time -> time.compareTo(SHORTEST) >= 0).orElse(null);
  }

  /**
   * Reports an invalid value or a misspelt key on a pod or a workload's template, and the key among labels or on the workload itself.
   * The {@linkplain StopExitCodes exit code}, the {@linkplain StopTimes stop time} and the {@linkplain Checkpoints checkpoint interval}
   * are checked too, as are the {@linkplain ContainerFaults faults of containers}.
   *
   * @param found the object as a cluster has it, if one does. An invalid value in it is only a guess, since any tenant can write one
   */
  public static void check(HasMetadata object, @Nullable HasMetadata found, @Nullable Origin origin, Problems problems) {
    boolean workload = Workloads.isWorkload(object);
    if (!workload && !(object instanceof Pod)) {
      return;
    }
    String path = workload ? TEMPLATE : "metadata.annotations";
    Map<?, ?> annotations = Fields.get(object, path) instanceof Map<?, ?> map ? map : Map.of();
    for (Setting setting : SETTINGS) {
      Object value = annotations.get(setting.key);
      if (value != null && !setting.isValid.test(value.toString())) {
        String field = path + "[" + setting.key + "]";
        if (found != null && Fields.get(found, path) instanceof Map<?, ?> stored && value.equals(stored.get(setting.key))) {
          problems.guess("invalid " + setting.name,
              new Problem(origin, Workloads.subject(object), field, "is no valid " + setting.name + " and has no effect", setting.advice));
        } else {
          problems.error(
              new Problem(origin, Workloads.subject(object), field, "invalid " + setting.name + " \"" + value + "\"", setting.advice));
        }
      } else if (value == null) {
        WRONG_PLACES.stream().filter(place -> Fields.get(object, place) instanceof Map<?, ?> map && map.containsKey(setting.key))
            .forEach(place -> problems.guess("misplaced " + setting.name, new Problem(origin, Workloads.subject(object),
                place + "[" + setting.key + "]", "has no effect here", "move it to " + path)));
      }
    }
    annotations.keySet().stream().map(String::valueOf).filter(SIMILAR.asMatchPredicate())
        .filter(key -> SETTINGS.stream().noneMatch(setting -> setting.key.equals(key)))
        .forEach(key -> problems.guess("misspelt run time", new Problem(origin, Workloads.subject(object), path + "[" + key + "]",
            "is unknown and has no effect", "write " + meantBy(key))));
  }

  private static String meantBy(String misspelt) {
    if (misspelt.contains("exit")) {
      return StopExitCodes.ANNOTATION;
    }
    if (misspelt.contains("crash")) {
      return ContainerFaults.CRASH_AFTER;
    }
    if (misspelt.contains("error")) {
      return ContainerFaults.START_ERROR;
    }
    if (misspelt.contains("check")) {
      return Checkpoints.ANNOTATION;
    }
    return misspelt.contains("stop") ? StopTimes.ANNOTATION : ANNOTATION;
  }
}
