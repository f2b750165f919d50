package io.berth.whatif.internal.engine;

import static java.util.Objects.requireNonNull;

import io.berth.framework.Handle;
import io.berth.framework.Plugin;
import io.berth.framework.Profile;
import io.berth.framework.internal.ControlCharacters;
import io.berth.opsche.Opsche;
import io.berth.opsche.enforce.PlanEvent;
import io.berth.opsche.enforce.PlanState;
import io.berth.opsche.plan.Step;
import io.berth.services.internal.SchedulerServices;
import io.berth.services.internal.ports.PlanPremises;
import io.berth.simulator.InMemoryCluster;
import io.berth.simulator.VirtualTime;
import io.berth.whatif.internal.report.Loop;
import io.berth.whatif.internal.report.Section;
import io.berth.whatif.internal.timeline.Card;
import io.berth.whatif.internal.timeline.Note;
import io.berth.whatif.internal.timeline.Note.Tone;
import io.berth.whatif.internal.timeline.Recorder;
import io.berth.whatif.internal.timeline.TimeText;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** OPSche's plans in a simulation: their lives for the timeline, the page and the report. Does nothing if no profile has the plugin. */
final class SimulatedPlans implements SimulationFeature {
  private static final String TOPIC = "Plans";

  private final VirtualTime time;
  private final Instant start;
  private final Replacements replacements;
  private final Map<Long, Life> lives = new LinkedHashMap<>();
  private Consumer<Note> notes = note -> {};
  private @Nullable Opsche plugin;
  private @Nullable PlanPremises premises;

  private final Loops loops;
  private final Controllers controllers;

  /** The plans that have failed, and the number of all runs, since {@link Loops#changes} had the value {@code changes}. */
  private Loop series;

  private int runs;
  private long changes;

  /** A plan from the end of its validation to its latest state. */
  private record Life(Duration from, Duration to, PlanEvent last) {
    List<String> steps() {
      return last.plan().steps().stream().map(Step::toString).toList();
    }

    String status() {
      return last.state() + (last.reason().isEmpty() ? "" : ": " + last.reason());
    }

    String span() {
      return TimeText.of(from) + (last.state().isEnd() ? " to " + TimeText.of(to) : " onwards");
    }
  }

  SimulatedPlans(InMemoryCluster cluster, VirtualTime time, Loops loops, Controllers controllers) {
    this.controllers = controllers;
    this.time = time;
    this.loops = loops;
    this.series = new Loop(Loop.Kind.PLANS, loops.now());
    this.start = time.now();
    this.replacements = new Replacements(cluster, time);
  }

  /** Returns a profile whose OPSche plugin, if it has one, becomes known here when it is created. */
  @Override
  public Profile adapt(Profile profile) {
    Profile.Builder builder = profile.toBuilder();
    profile.plugins().stream()
        .filter(enabled -> enabled.name().equals(Opsche.NAME))
        .forEach(enabled -> builder.replace(Opsche.NAME, handle -> keep(enabled.factory().create(handle), handle)));
    return builder.build();
  }

  private Plugin keep(Plugin created, Handle handle) {
    if (created instanceof Opsche opsche) {
      plugin = opsche;
      premises = SchedulerServices.of(handle).planPremises;
    }
    return created;
  }

  boolean isEnabled() {
    return plugin != null;
  }

  /** Returns whether a plan is under way or about to be sought. Runs that keep changing nothing do not count. */
  @Override
  public boolean isAwaited() {
    return plugin != null && plugin.isPlanDue() && (changes != loops.changes() || runs < Loop.ROUNDS);
  }

  @Override
  public void record(Recorder recorder) {
    notes = recorder::note;
  }

  Replacements replacements() {
    return replacements;
  }

  /** Starts to observe. Evicted pods are created again here if no controller runs. */
  @Override
  public void start() {
    if (plugin != null) {
      plugin.addObserver(this::changed);
      if (!controllers.replacePods()) {
        replacements.start();
        requireNonNull(premises).readFromFile(); // recordings and traces may lack templates and classes
      }
    }
  }

  private void changed(PlanEvent event) {
    Duration now = Duration.between(start, time.now());
    Life earlier = lives.get(event.run());
    Life life = new Life(earlier == null ? now : earlier.from, now, event);
    String name = "plan " + event.run();
    PlanState state = event.state();
    Note note = Note.of(TOPIC, word(state), name + ": " + life.status()).tone(tone(state));
    if (!event.plan().isEmpty() || tone(state) == Tone.BAD) {
      lives.put(event.run(), life);
      note = note.showing(Card.of(name, life.span() + ", " + life.status(), life.steps()));
    }
    notes.accept(note);
    if (state.isEnd()) {
      countRun(event, life);
    }
    if (state == PlanState.EVICTING) {
      event.plan().victims().forEach(step -> replacements.expect(step.pod().info()));
      event.plan().steps().forEach(step -> notes.accept(Note.of(TOPIC, "planStep", name + ": " + step).about(step.pod().info().key())));
    }
  }

  private void countRun(PlanEvent event, Life life) {
    if (changes != loops.changes()) {
      changes = loops.changes();
      runs = 0;
      series = new Loop(Loop.Kind.PLANS, life.from);
    }
    runs++;
    if (!event.plan().isEmpty() && tone(event.state()) == Tone.BAD) {
      series.plugins.add(Opsche.NAME);
      event.plan().steps().forEach(step -> series.pods.add(step.pod().info().key()));
      loops.round(series, life.status(), series.rounds() + 1 >= Loop.ROUNDS);
    }
  }

  /** Returns {@code planTimedOut} for {@code TIMED_OUT}. */
  private static String word(PlanState state) {
    return Stream.of(state.name().split("_", -1))
        .map(part -> part.charAt(0) + part.substring(1).toLowerCase(Locale.ROOT))
        .collect(Collectors.joining("", "plan", ""));
  }

  private static Tone tone(PlanState state) {
    return switch (state) {
      case IDLE, SOLVING, VALIDATING, NO_PLAN, CANCELLED -> Tone.PLAIN;
      case EVICTING, ACTIVATING, REALISING -> Tone.HOLD;
      case DONE -> Tone.GOOD;
      case DISCARDED, FAILED, TIMED_OUT -> Tone.BAD;
    };
  }

  @Override
  public Section section() {
    List<Map<String, Object>> entries = lives.values().stream().map(SimulatedPlans::entry).toList();
    return plugin == null ? Section.EMPTY : new Section(text(), Map.of("plans", entries));
  }

  private String text() {
    var text = new StringBuilder(lives.isEmpty() ? "Plans\nnone\n" : "Plans\n");
    lives.forEach((run, life) -> {
      text.append(ControlCharacters.escapeLine("plan " + run + ", " + life.span() + ": " + life.status())).append('\n');
      life.steps().forEach(step -> text.append("  ").append(step).append('\n'));
    });
    return text + "\n";
  }

  private static Map<String, Object> entry(Life life) {
    Map<String, Object> entry = new LinkedHashMap<>();
    entry.put("run", life.last.run());
    entry.put("startSeconds", life.from.toMillis() / 1000.0);
    entry.put("lastChangeSeconds", life.to.toMillis() / 1000.0);
    entry.put("state", life.last.state().toString());
    entry.put("reason", life.last.reason());
    entry.put("steps", life.last.plan().steps().stream().map(SimulatedPlans::stepEntry).toList());
    return entry;
  }

  private static Map<String, String> stepEntry(Step step) {
    return new TreeMap<>(Map.of("pod", step.pod().info().key(), "from", step.from(), "to", step.to()));
  }
}
