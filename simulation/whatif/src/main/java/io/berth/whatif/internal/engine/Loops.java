package io.berth.whatif.internal.engine;

import io.berth.simulator.VirtualTime;
import io.berth.whatif.internal.report.Loop;
import io.berth.whatif.internal.report.Section;
import io.berth.whatif.internal.timeline.Note;
import io.berth.whatif.internal.timeline.Recorder;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The loops that a simulation has found, and the last change outside them. A change is a pod that is created, bound or deleted and is not
 * part of a loop, a node's taints, or a step of the user. The number of changes is finite, so a run that waits only for them ends.
 */
final class Loops implements SimulationFeature {
  private static final String TOPIC = "Loops";

  private final VirtualTime time;
  private final Set<Loop> found = new LinkedHashSet<>();
  private final Set<String> noted = new HashSet<>();
  private Consumer<Note> notes = note -> {};
  private Runnable onChange = () -> {};
  private long changes;
  private long lastChange;
  private boolean active;

  Loops(VirtualTime time) {
    this.time = time;
  }

  @Override
  public void record(Recorder recorder) {
    notes = recorder::note;
  }

  void onChange(Runnable listener) {
    onChange = listener;
  }

  Duration now() {
    return Duration.ofNanos(time.nanoTime());
  }

  void changed() {
    changes++;
    lastChange = time.nanoTime();
    active = false;
    onChange.run();
  }

  long changes() {
    return changes;
  }

  /** Returns the time of the last change, on the scale of {@link VirtualTime#nanoTime}. */
  long lastChange() {
    return lastChange;
  }

  Instant lastChangeAt() {
    return time.now().minusNanos(time.nanoTime() - lastChange);
  }

  /** Returns whether a loop has made a round since the last change. */
  boolean isActive() {
    return active;
  }

  /** Counts a round of a series, and reports the series if it is a loop now. */
  void round(Loop series, String detail, boolean isLoop) {
    series.round(now(), detail);
    active |= isLoop;
    if (isLoop && found.add(series) && noted.add(series.subject())) {
      notes.accept(Note.of(TOPIC, "loop", "loop: " + series.sentence()).tone(Note.Tone.BAD));
    }
  }

  /** Returns the loops so far, in the order in which they were found. */
  List<Loop> all() {
    return Loop.merged(found);
  }

  @Override
  public Section section() {
    return Loop.section(all());
  }
}
