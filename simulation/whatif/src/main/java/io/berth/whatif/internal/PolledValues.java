package io.berth.whatif.internal;

import io.berth.framework.Handle;
import io.berth.framework.Plugin;
import io.berth.framework.PluginFactory;
import io.berth.framework.internal.BuiltInPlugin;
import io.berth.framework.internal.Polls;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;

/**
 * The polled values of one question. They stand still, so that its simulations can be compared, and a simulated day makes no more calls
 * than a second. As a plugin without extension points, they reach each scheduler that is built from the question's profiles.
 */
final class PolledValues implements PluginFactory {
  static final String NAME = "berth.io/PolledValues";

  private final Map<String, Object> given;
  private final Map<String, Callable<?>> outcomes = new HashMap<>();

  private record Carrier(String name) implements Plugin, BuiltInPlugin {}

  PolledValues(Map<String, Object> given) {
    this.given = given;
  }

  @Override
  public Plugin create(Handle handle) {
    Polls polls = Polls.of(handle);
    given.forEach(polls::give);
    polls.askOnce(outcomes);
    return new Carrier(NAME);
  }
}
