package io.berth.app.simulate;

import io.berth.app.Console;
import io.berth.app.manifest.Printable;
import io.berth.app.manifest.Problem;
import io.berth.app.manifest.Problems;
import io.berth.app.simulate.SimulationOptions.Format;
import io.berth.app.timeline.Moment;
import io.berth.app.timeline.Recorder;
import io.berth.app.timeline.TimelineText;
import io.berth.app.timeline.internal.Timeline;
import io.berth.whatif.internal.engine.PageOutput;
import io.berth.whatif.internal.engine.World;
import io.berth.whatif.internal.report.TreeWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The outputs of one run: the report in the chosen format, the timeline and the page. */
final class ReportOutput {

  private final SimulationOptions options;
  private final Console console;
  private final @Nullable Recorder recorder;
  private @Nullable PageOutput page;

  /** Starts to record the world, which must not have started, if a timeline or a page is wanted. */
  ReportOutput(SimulationOptions options, World world, Console console) {
    this.options = options;
    this.console = console;
    recorder = recorder(world);
  }

  /** Adds a step of the script to the timeline. */
  void step(String text) {
    if (recorder != null) {
      recorder.step(text);
    }
  }

  /** Says that {@code --apply} had no object: at the top of a table, or among the warnings of a tree. */
  void warnOfEmptyApply(Problems problems) {
    String cause = "the manifests of --apply have no object that a simulation uses";
    String advice = "check their kind and apiVersion";
    if (options.format == Format.TABLE) {
      console.out().print("Nothing was applied: " + cause + "; " + advice + ".\n\n");
    } else {
      problems.warning("nothing applied", new Problem(null, "", "", "nothing was applied: " + cause, advice));
    }
  }

  /** Prints the report and writes the page. Returns false after reporting that the page cannot be written. */
  boolean write(Supplier<String> table, Supplier<Map<String, Object>> tree, Problems problems) {
    print(table, tree);
    return writePage(problems);
  }

  private boolean writePage(Problems problems) {
    if (page == null) {
      return true;
    }
    Stream<String> names = options.replay == null ? options.inputs.stream() : Stream.of(options.replay.toString());
    String title = names.map(name -> name.equals("-") ? "standard input" : name).collect(Collectors.joining(", "));
    return page.write(title.isEmpty() && !options.trace.isGiven() ? "cluster" : title, problems);
  }

  /** The timeline precedes a table, and is the last field of a tree. */
  private void print(Supplier<String> table, Supplier<Map<String, Object>> tree) {
    List<String> skipped = options.profiles.skipped();
    Timeline history = options.timeline && recorder != null ? recorder.timeline() : null;
    if (options.format == Format.TABLE) {
      if (history != null && options.speed == null) {
        console.out().print("Timeline\n" + String.join("\n", TimelineText.lines(history)) + "\n\n");
      } else if (history != null) {
        console.out().println();
      }
      console.out().print(Printable.lines(table.get()));
      if (!skipped.isEmpty()) {
        console.out().println(Printable.line("Simulated without: " + String.join(", ", skipped)));
      }
      return;
    }
    var all = new LinkedHashMap<>(tree.get());
    if (!skipped.isEmpty()) {
      all.put("simulatedWithout", skipped);
    }
    if (history != null) {
      all.put("timeline", TimelineText.entries(history));
    }
    if (options.format == Format.JSON) {
      TreeWriter.json(all, console.out());
    } else {
      TreeWriter.yaml(all, console.out());
    }
  }

  private @Nullable Recorder recorder(World world) {
    if (!options.timeline && options.html == null) {
      return null;
    }
    var listeners = new ArrayList<Consumer<Moment>>();
    var recorder = new Recorder(world.time(), world.requests(), moment -> listeners.forEach(listener -> listener.accept(moment)));
    if (options.html != null) {
      page = new PageOutput(options.html, world, recorder);
      listeners.add(page::hear);
    }
    TimelineText text = recorder.text();
    if (options.timeline && options.speed != null && options.format == Format.TABLE) {
      listeners.add(moment -> printNow(text.line(moment)));
      recorder.onNote(entry -> printNow(TimelineText.noteLine(entry)));
    }
    world.record(recorder);
    return recorder;
  }

  private void printNow(String line) {
    console.out().println(line);
    console.out().flush();
  }
}
