package io.berth.simulator.internal.kubelet;

import io.fabric8.kubernetes.api.model.Pod;
import java.util.OptionalInt;
import java.util.regex.Pattern;

/** The annotation {@value #ANNOTATION}: the code with which a pod's containers exit when the pod is deleted. No scheduler reads it. */
public final class StopExitCodes {
  public static final String ANNOTATION = "berth.io/simulated-stop-exit-code";

  private static final Pattern DIGITS = Pattern.compile("[0-9]{1,3}");
  private static final int LARGEST = 255;

  private StopExitCodes() {}

  /** Returns the pod's exit code; empty if it has none or an invalid one. */
  public static OptionalInt of(Pod pod) {
    String text = pod.getMetadata().getAnnotations().get(ANNOTATION);
    return text == null ? OptionalInt.empty() : parse(text);
  }

  /** Returns the exit code; empty unless the text is a number from 0 to 255. */
  public static OptionalInt parse(String text) {
    boolean valid = DIGITS.matcher(text).matches() && Integer.parseInt(text) <= LARGEST;
    return valid ? OptionalInt.of(Integer.parseInt(text)) : OptionalInt.empty();
  }
}
