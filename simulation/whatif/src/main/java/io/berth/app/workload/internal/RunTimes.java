package io.berth.app.workload.internal;

import io.berth.app.manifest.Origin;
import io.berth.app.manifest.Problem;
import io.berth.app.manifest.Problems;
import io.berth.app.timeline.TimeText;
import io.berth.simulator.internal.kubelet.StopExitCodes;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The annotation {@value #ANNOTATION}, which ends a pod of a simulation that long after its start. No scheduler reads it. */
public final class RunTimes {
  public static final String ANNOTATION = "berth.io/simulated-run-time";

  private static final String TEMPLATE = "spec.template.metadata.annotations";
  private static final Pattern SIMILAR = Pattern.compile("(?i)berth\\.io/(sim.*|.*run.?time)");
  private static final Duration SHORTEST = Duration.ofSeconds(1);

  private RunTimes() {}

  /** Returns whether the pod has the annotation. */
  public static boolean isGiven(Pod pod) {
    return pod.getMetadata().getAnnotations().containsKey(ANNOTATION);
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
   * Reports an invalid value or a misspelt key on a pod or a workload's template, and an annotation on the workload itself. The {@linkplain
   * StopExitCodes exit code} is checked too.
   */
  public static void check(HasMetadata object, @Nullable Origin origin, Problems problems) {
    boolean workload = Workloads.isWorkload(object);
    if (!workload && !(object instanceof Pod)) {
      return;
    }
    String path = workload ? TEMPLATE : "metadata.annotations";
    Map<?, ?> annotations = Fields.get(object, path) instanceof Map<?, ?> map ? map : Map.of();
    Object exitCode = annotations.get(StopExitCodes.ANNOTATION);
    if (exitCode != null && StopExitCodes.parse(exitCode.toString()).isEmpty()) {
      problems.error(new Problem(origin, Workloads.subject(object), path + "[" + StopExitCodes.ANNOTATION + "]",
          "invalid exit code \"" + exitCode + "\"", "write a number from 0 to 255"));
    } else if (exitCode == null && object.getMetadata().getAnnotations().containsKey(StopExitCodes.ANNOTATION)) {
      problems.guess("misplaced exit code", new Problem(origin, Workloads.subject(object),
          "metadata.annotations[" + StopExitCodes.ANNOTATION + "]", "has no effect here", "move it to " + TEMPLATE));
    }
    Object value = annotations.get(ANNOTATION);
    if (value != null && parse(value.toString()) == null) {
      problems.error(new Problem(origin, Workloads.subject(object), path + "[" + ANNOTATION + "]",
          "invalid run time \"" + value + "\"", "write at least a second, like 30s, 19m, 1h30m or 2d"));
    } else if (value == null && object.getMetadata().getAnnotations().containsKey(ANNOTATION)) {
      problems.guess("misplaced run time", new Problem(origin, Workloads.subject(object), "metadata.annotations[" + ANNOTATION + "]",
          "has no effect here", "move it to " + TEMPLATE));
    } else if (value == null) {
      annotations.keySet().stream().map(String::valueOf).filter(SIMILAR.asMatchPredicate())
          .filter(key -> !key.equals(StopExitCodes.ANNOTATION))
          .forEach(key -> problems.guess("misspelt run time", new Problem(origin, Workloads.subject(object), path + "[" + key + "]",
              "is unknown and has no effect", "write " + (key.contains("exit") ? StopExitCodes.ANNOTATION : ANNOTATION))));
    }
  }
}
