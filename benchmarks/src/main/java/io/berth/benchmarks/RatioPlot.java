package io.berth.benchmarks;

import java.util.List;
import java.util.Locale;

/** A plot of each workload's ratio, with its range and its cold ratio, on a logarithmic axis. */
final class RatioPlot {
  private static final int WIDTH = 820;
  private static final int LEFT = 200;
  private static final int RIGHT = WIDTH - 60;
  private static final int TOP = 72;
  private static final int ROW = 18;
  private static final String BLUE = "#1f6fb2";
  private static final String GREY = "#6b7280";

  private final List<Row> rows;
  private final int firstDecade;
  private final int lastDecade;

  RatioPlot(List<Row> rows) {
    this.rows = rows;
    double least = rows.stream().mapToDouble(row -> Math.min(row.minRatio(), row.coldRatio())).min().orElse(1);
    double most = rows.stream().mapToDouble(row -> Math.max(row.maxRatio(), row.coldRatio())).max().orElse(1);
    this.firstDecade = Math.min(0, (int) Math.floor(log(least)));
    this.lastDecade = Math.max(1, (int) Math.ceil(log(most)));
  }

  String svg() {
    int bottom = TOP + ROW * rows.size();
    StringBuilder svg = new StringBuilder();
    svg.append("<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 " + WIDTH + " " + (bottom + 30) + "' width='" + WIDTH + "'")
        .append(" font-family='sans-serif' font-size='12' fill='#1f2937'>\n<rect width='100%' height='100%' fill='white'/>\n")
        .append("<text x='16' y='24' font-size='15' font-weight='bold'>Pods per second, as a multiple of kube-scheduler's</text>\n")
        .append(range(16, 46, 44) + warm(31, 44) + text(54, 44, "start", "warm: median and range"))
        .append(cold(230, 44) + text(242, 44, "start", "cold: the first run of a JVM"));
    for (int decade = firstDecade; decade <= lastDecade; decade++) {
      double ratio = Math.pow(10, decade);
      svg.append(line(x(ratio), TOP, x(ratio), bottom, "stroke='" + (decade == 0 ? GREY : "#d1d5db") + "'"))
          .append(text(x(ratio), bottom + 12, "middle", String.format(Locale.ROOT, "%,." + Math.max(0, -decade) + "f×", ratio)));
    }
    double mean = Summary.of(rows).geometricMean();
    svg.append(line(x(mean), TOP, x(mean), bottom, "stroke='" + BLUE + "' stroke-dasharray='4 3'"))
        .append(text(x(mean), TOP - 9, "middle", "geometric mean " + ResultsReport.figure(mean)));
    for (int i = 0; i < rows.size(); i++) {
      Row row = rows.get(i);
      int y = TOP + ROW * i + ROW / 2;
      svg.append(line(LEFT, y, RIGHT, y, "stroke='#f0f1f3'") + text(LEFT - 12, y, "end", row.workload()))
          .append(range(x(row.minRatio()), x(row.maxRatio()), y) + cold(x(row.coldRatio()), y) + warm(x(row.ratio()), y))
          .append(text(WIDTH - 12, y, "end", ResultsReport.figure(row.ratio())));
    }
    return svg + "</svg>\n";
  }

  /** Results have two decimals, so a very small ratio is saved as 0. */
  private static double log(double ratio) {
    return Math.log10(Math.max(ratio, 0.01));
  }

  private long x(double ratio) {
    return Math.round(LEFT + (RIGHT - LEFT) * (log(ratio) - firstDecade) / (lastDecade - firstDecade));
  }

  private static String range(long from, long to, int y) {
    return line(from, y, to, y, "stroke='" + BLUE + "' stroke-width='2'");
  }

  private static String warm(long x, int y) {
    return "<circle cx='" + x + "' cy='" + y + "' r='4' fill='" + BLUE + "'/>\n";
  }

  private static String cold(long x, int y) {
    return "<circle cx='" + x + "' cy='" + y + "' r='3.5' fill='white' stroke='" + GREY + "'/>\n";
  }

  private static String line(long x1, int y1, long x2, int y2, String style) {
    return "<line x1='" + x1 + "' y1='" + y1 + "' x2='" + x2 + "' y2='" + y2 + "' " + style + "/>\n";
  }

  private static String text(long x, int middle, String anchor, String text) {
    return "<text x='" + x + "' y='" + (middle + 4) + "' text-anchor='" + anchor + "'>" + text + "</text>\n";
  }
}
