package io.berth.plugins.noderesources;

/**
 * A point of the line that turns utilisation into a score.
 *
 * <p>Source: pkg/scheduler/apis/config/types_pluginargs.go (UtilizationShapePoint), v1.38.0-rc.0.
 *
 * @param utilization in percent, 0 to 100
 * @param score 0 to 10
 */
public record UtilizationShapePoint(int utilization, int score) {}
