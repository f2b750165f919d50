package io.berth.simulator.trace;

import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The notation of Slurm's {@code sacct} for job steps and for trackable resources (TRES). */
final class SlurmCells {

  private static final Pattern STEP = Pattern.compile("(\\d+(?:[_+]\\d+)?)\\.(?:(batch|extern|interactive)|\\d+(?:\\+\\d+)?)");
  private static final Pattern RESOURCE = Pattern.compile("[^=]+=[\\d.]+[KMGTP]?");
  private static final Pattern GPUS = Pattern.compile("(?:gres/)?gpu(:[^=]+)?=(.*)");
  private static final Pattern COUNT = Pattern.compile("\\d{1,5}");

  private SlurmCells() {}

  /** Returns whether an ID is that of a step. {@code 101.0} is one only beside job 101, since pandas also writes whole numbers so. */
  static boolean isStep(String id, Set<String> allIds) {
    Matcher step = STEP.matcher(id);
    return step.matches() && (step.group(2) != null || allIds.contains(step.group(1)));
  }

  /**
   * Returns the GPUs in a list such as {@code cpu=8,gres/gpu:a100=2,gres/gpu=2}, where the entry without a model is the sum of the others.
   * Empty if the text is not such a list, or is cut off.
   */
  static OptionalLong gpus(String resources) {
    long total = 0;
    long ofModels = 0;
    for (String entry : resources.split(", ?", -1)) {
      Matcher gpus = GPUS.matcher(entry);
      boolean isGpu = gpus.matches();
      if (!RESOURCE.matcher(entry).matches() || (isGpu && !COUNT.matcher(gpus.group(2)).matches())) {
        return OptionalLong.empty();
      } else if (isGpu && gpus.group(1) == null) {
        total = Long.parseLong(gpus.group(2));
      } else if (isGpu) {
        ofModels += Long.parseLong(gpus.group(2));
      }
    }
    return OptionalLong.of(Math.max(total, ofModels));
  }
}
