package io.berth.benchmarks.largejobs;

import java.util.List;
import java.util.Locale;

/** Draws as SVG how long the large gang of each day has waited, with a bar for each policy. The legend has each policy's costs. */
final class WaitPlot {
  private static final int WIDTH = 860;
  private static final int HEIGHT = 240;
  private static final int HOURS_PER_TICK = 12;
  private static final List<String> COLOURS = List.of("#c9c9c9", "#7d7d7d", "#e69f00", "#005a9c");
  private static final String HEAD = """
      <svg xmlns='http://www.w3.org/2000/svg' role='img' width='960' height='400' viewBox='0 0 960 400'>
      <title>Hours that a gang of 256 GPUs waits, for each day and policy</title>
      <style>text{font:12px sans-serif;fill:#222}.bold{font-weight:bold}.grid{stroke:#0002}</style>
      <rect width='960' height='400' fill='#fff'/>
      <text class='bold' x='60' y='24'>Hours that a gang of 256 GPUs waits, by the day of its submission</text>
      """;

  private final StringBuilder svg = new StringBuilder(HEAD);
  private final List<Outcome> outcomes;
  private final int top;

  private WaitPlot(List<Outcome> outcomes) {
    this.outcomes = outcomes;
    double longest = outcomes.stream().mapToDouble(Outcome::longestWait).max().orElseThrow() / 60;
    top = ((int) (longest / HOURS_PER_TICK) + 1) * HOURS_PER_TICK;
  }

  static String svg(List<Outcome> outcomes) {
    var plot = new WaitPlot(outcomes);
    plot.legend();
    plot.add("<g transform='translate(60 120)'>");
    for (int hours = 0; hours <= plot.top; hours += HOURS_PER_TICK) {
      plot.add(String.format(Locale.ROOT, "<path class='grid' d='M0 %.1fh%d'/><text text-anchor='end' x='-6' y='%.1f'>%d</text>",
          plot.y(hours), WIDTH, plot.y(hours) + 4, hours));
    }
    for (int day = 0; day < outcomes.get(0).addedWaits().size(); day++) {
      plot.bars(day);
    }
    return plot.svg + "</g>\n</svg>\n";
  }

  private void legend() {
    for (int i = 0; i < outcomes.size(); i++) {
      Outcome each = outcomes.get(i);
      add(String.format(Locale.ROOT, "<g transform='translate(%d 44)'><rect width='14' height='14' fill='%s'/>"
          + "<text class='bold' x='20' y='12'>%s</text><text x='20' y='30'>small jobs wait %.0f min</text>"
          + "<text x='20' y='46'>usage %.1f %%</text></g>",
          60 + i * WIDTH / COLOURS.size(), colour(each), each.policy().title(), each.smallMeanWait(), each.usagePercent()));
    }
  }

  private void bars(int day) {
    double slot = (double) WIDTH / outcomes.get(0).addedWaits().size();
    double bar = slot / (outcomes.size() + 1);
    for (int i = 0; i < outcomes.size(); i++) {
      double hours = outcomes.get(i).addedWaits().get(day) / 60;
      double x = day * slot + (i + 0.5) * bar;
      add(String.format(Locale.ROOT, "<rect x='%.1f' y='%.1f' width='%.1f' height='%.1f' fill='%s'/>"
          + "<text text-anchor='middle' x='%.1f' y='%.1f'>%.0f</text>",
          x, y(hours), bar - 2, HEIGHT - y(hours), colour(outcomes.get(i)), x + bar / 2 - 1, y(hours) - 4, hours));
    }
    add("<text text-anchor='middle' x='" + Math.round((day + 0.5) * slot) + "' y='" + (HEIGHT + 20) + "'>day " + (day + 1) + "</text>");
  }

  private static String colour(Outcome outcome) {
    return COLOURS.get(List.of(Policy.values()).indexOf(outcome.policy()));
  }

  private double y(double hours) {
    return HEIGHT * (1 - hours / top);
  }

  private void add(String element) {
    svg.append(element).append('\n');
  }
}
