package io.berth.whatif.internal.engine;

import io.berth.app.script.Script;
import io.berth.app.script.ScriptPlayer;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What happens in a run after its start.
 *
 * @param until how long it goes on; {@code null} for until nothing changes any more after the last step
 * @param steps hears of each step, before it is done
 */
public record Plan(Script script, @Nullable Duration until, Consumer<String> steps) {

  /** Nothing but what follows from the input. */
  public static Plan simple() {
    return new Plan(Script.EMPTY, null, text -> {});
  }

  /** Returns whether anything is tied to a time of the run. */
  boolean isTimed() {
    return until != null || !script.steps().isEmpty();
  }

  /**
   * Runs a world that has just been started to the end.
   *
   * @param look called now and then
   */
  public void run(World world, ScriptPlayer player, Runnable look) {
    Instant start = world.time().now();
    for (Script.Step step : script.steps()) {
      if (until != null && step.at().compareTo(until) > 0) {
        break;
      }
      world.goTo(start.plus(step.at()));
      look.run();
      steps.accept(step.text());
      world.userChanged();
      player.play(step);
    }
    if (until == null) {
      world.runToEnd(look);
    } else {
      world.goTo(start.plus(until));
    }
  }
}
