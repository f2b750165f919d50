package io.berth.testkit;

import io.berth.framework.internal.LikelyMistakes;
import io.berth.framework.resource.ResourceName;
import java.util.List;

/**
 * Warnings about values that an API server would refuse, and that a scheduler ignores. A test with such a fixture passes without checking
 * what it says. The value is kept, because a test may want an invalid object.
 */
final class FixtureChecks {
  private static final LikelyMistakes MISTAKES = FakeChecks.printingMistakes("Fixtures");

  private FixtureChecks() {}

  /** Returns the value, after a warning if it is set and is none of the known ones. */
  static String oneOf(String field, String value, String... known) {
    if (value != null && !value.isEmpty() && !List.of(known).contains(value)) {
      MISTAKES.warn("the " + field + " \"" + value + "\" is unknown and has no effect; use " + String.join(" or ", known));
    }
    return value;
  }

  static String taintEffect(String effect) {
    return oneOf("effect", effect, "NoSchedule", "PreferNoSchedule", "NoExecute");
  }

  /** Returns the name, after a warning if no scheduler counts such a resource. */
  static String resource(String name) {
    if (!ResourceName.of(name).isAccounted()) {
      MISTAKES.warn("the resource \"" + name
          + "\" is unknown and is not counted; use cpu, memory, ephemeral-storage, or a name with a domain such as nvidia.com/gpu");
    }
    return name;
  }
}
