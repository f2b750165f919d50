package io.berth.plugins.volumes;

import io.berth.framework.FeatureGates;
import io.berth.framework.config.ArgsReader;
import io.berth.plugins.internal.shape.BrokenLine;
import io.berth.plugins.noderesources.UtilizationShapePoint;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The arguments of VolumeBinding.
 *
 * <p>Source: pkg/scheduler/apis/config/v1/defaults.go and validation/validation_pluginargs.go, v1.38.0-rc.0.
 *
 * @param bindTimeout how long PreBind waits for the claims to be bound
 * @param shape the score by the share of the storage that the claims take; {@code null} if none was given
 */
record VolumeBindingArgs(Duration bindTimeout, @Nullable List<UtilizationShapePoint> shape) {
  private static final long DEFAULT_TIMEOUT_SECONDS = 600;
  private static final List<UtilizationShapePoint> MOST_FREE_FIRST =
      List.of(new UtilizationShapePoint(0, 10), new UtilizationShapePoint(100, 0));

  static VolumeBindingArgs read(ArgsReader reader) {
    long seconds = reader.int64("bindTimeoutSeconds", DEFAULT_TIMEOUT_SECONDS);
    if (seconds < 0) {
      reader.problems().add(reader.path("bindTimeoutSeconds"), seconds + " is negative");
    }
    List<UtilizationShapePoint> shape = BrokenLine.read(reader, "shape");
    if (!shape.isEmpty()) {
      BrokenLine.check(shape, reader.path("shape"), reader.problems());
    }
    return new VolumeBindingArgs(Duration.ofSeconds(Math.min(seconds, Integer.MAX_VALUE)), shape.isEmpty() ? null : shape);
  }

  /** Returns the scoring function, or {@code null} if scoring is off. */
  @Nullable BrokenLine scorer(FeatureGates gates) {
    if (gates.enabled(FeatureGates.STORAGE_CAPACITY_SCORING)) {
      return BrokenLine.of(shape == null ? MOST_FREE_FIRST : shape);
    } else if (shape != null) {
      throw new IllegalArgumentException("VolumeBindingArgs has a shape; remove it, or turn on the feature gate StorageCapacityScoring");
    }
    return null;
  }
}
