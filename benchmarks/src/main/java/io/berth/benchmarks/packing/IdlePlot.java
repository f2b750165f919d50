package io.berth.benchmarks.packing;

import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.function.IntToDoubleFunction;

/** Draws the unallocated GPUs against the demand as SVG. */
final class IdlePlot {
  private static final int FIRST_DEMAND = 80;
  private static final int MOST_IDLE = 25;
  private static final int WIDTH = 560;
  private static final int HEIGHT = 250;
  private static final String HEAD = """
      <svg xmlns='http://www.w3.org/2000/svg' role='img' width='800' height='350' viewBox='0 0 800 350'>
      <title>Idle GPUs as the demand grows, with packing and with the default profile</title>
      <style>text{font:13px sans-serif;fill:#222}.bold{font-weight:bold}path{fill:none;stroke-width:2}.grid{stroke:#0002;stroke-width:1}
      .packed{stroke:#003f73}.spread{stroke:#c55a00}.ideal{stroke:#666;stroke-width:1.2;stroke-dasharray:4 4}</style>
      <rect width='800' height='350' fill='#fff'/>
      <text class='bold' x='56' y='24'>Idle GPUs (lower is better)</text>
      <text text-anchor='middle' x='336' y='338'>GPUs requested by all pods so far, of the cluster's GPUs</text>
      <g transform='translate(56 44)'>
      """;

  private final StringBuilder svg = new StringBuilder(HEAD);

  private IdlePlot() {}

  static String svg(List<Run> packed, List<Run> spread) {
    var plot = new IdlePlot();
    plot.axes();
    plot.curve("ideal", "no waste", demand -> Math.max(0, 100 - demand));
    plot.curve("spread", "default profile", demand -> idle(spread, demand));
    plot.curve("packed", "GpuPacking", demand -> idle(packed, demand));
    return plot.svg + "</g></svg>\n";
  }

  private static double idle(List<Run> runs, int demand) {
    return 100 - PackingBenchmark.mean(runs, run -> run.allocatedPercent().get(demand));
  }

  private void axes() {
    for (int idle = 0; idle <= MOST_IDLE; idle += 5) {
      add("<path class='grid' d='M0 %.1fh%d'/><text text-anchor='end' x='-6' y='%.1f'>%d %%</text>", y(idle), WIDTH, y(idle) + 4, idle);
    }
    for (int demand = FIRST_DEMAND; demand <= Arrivals.DEMAND_PERCENT; demand += 10) {
      add("<text text-anchor='middle' x='%d' y='%d'>%d %%</text>", x(demand), HEIGHT + 20, demand);
    }
  }

  private void curve(String style, String label, IntToDoubleFunction idle) {
    var points = new StringJoiner("L", "M", "");
    for (int demand = FIRST_DEMAND; demand <= Arrivals.DEMAND_PERCENT; demand++) {
      points.add(String.format(Locale.ROOT, "%d %.1f", x(demand), y(idle.applyAsDouble(demand))));
    }
    double last = idle.applyAsDouble(Arrivals.DEMAND_PERCENT);
    add("<path class='%s' d='%s'/><text x='%d' y='%.1f'>%s: %.1f %%</text>", style, points, WIDTH + 8, y(last) + 4, label, last);
  }

  @SuppressWarnings("AnnotateFormatMethod") // the annotation is not on the class path
  private void add(String format, Object... values) {
    svg.append(String.format(Locale.ROOT, format, values)).append('\n');
  }

  private static int x(int demand) {
    return WIDTH * (demand - FIRST_DEMAND) / (Arrivals.DEMAND_PERCENT - FIRST_DEMAND);
  }

  private static double y(double idle) {
    return HEIGHT * (1 - idle / MOST_IDLE);
  }
}
