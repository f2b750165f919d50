package io.berth.plugins.internal.shape;

import io.berth.framework.ScorePlugin;
import io.berth.framework.config.ArgsReader;
import io.berth.framework.config.Problems;
import io.berth.plugins.noderesources.UtilizationShapePoint;
import java.util.ArrayList;
import java.util.List;

/**
 * A function made of straight segments, level outside of its points; whole numbers, rounded towards zero.
 *
 * <p>Source: pkg/scheduler/framework/plugins/helper/shape_score.go, v1.38.0-rc.0.
 */
public final class BrokenLine {
  private static final int MAX_SCORE = 10;

  private final long[] xs;
  private final long[] ys;

  private BrokenLine(long[] xs, long[] ys) {
    this.xs = xs;
    this.ys = ys;
  }

  /** The line through points whose scores, 0 to 10, are stretched to 0 to 100. */
  public static BrokenLine of(List<UtilizationShapePoint> shape) {
    long stretch = ScorePlugin.MAX_NODE_SCORE / MAX_SCORE;
    return new BrokenLine(
        shape.stream().mapToLong(UtilizationShapePoint::utilization).toArray(),
        shape.stream().mapToLong(point -> point.score() * stretch).toArray());
  }

  /** Reads the points of a field. */
  public static List<UtilizationShapePoint> read(ArgsReader reader, String field) {
    List<UtilizationShapePoint> points = new ArrayList<>();
    for (ArgsReader point : reader.objects(field)) {
      points.add(new UtilizationShapePoint(point.int32("utilization", 0), point.int32("score", 0)));
    }
    return points;
  }

  /** Reports unsorted points and values out of range. */
  public static void check(List<UtilizationShapePoint> shape, String path, Problems problems) {
    if (shape.isEmpty()) {
      problems.add(path, "at least one point is needed");
    }
    for (int i = 1; i < shape.size(); i++) {
      if (shape.get(i - 1).utilization() >= shape.get(i).utilization()) {
        problems.add(
            path + "[" + i + "].utilization",
            shape.get(i).utilization() + " is not above the point before; sort the points by utilisation");
        break;
      }
    }
    for (int i = 0; i < shape.size(); i++) {
      UtilizationShapePoint point = shape.get(i);
      if (point.utilization() < 0 || point.utilization() > 100) {
        problems.add(path + "[" + i + "].utilization", point.utilization() + " is not between 0 and 100");
      }
      if (point.score() < 0 || point.score() > MAX_SCORE) {
        problems.add(path + "[" + i + "].score", point.score() + " is not between 0 and " + MAX_SCORE);
      }
    }
  }

  /** Returns the score at a utilisation. */
  public long at(long x) {
    for (int i = 0; i < xs.length; i++) {
      if (x <= xs[i]) {
        return i == 0 ? ys[0] : ys[i - 1] + (ys[i] - ys[i - 1]) * (x - xs[i - 1]) / (xs[i] - xs[i - 1]);
      }
    }
    return ys[ys.length - 1];
  }
}
