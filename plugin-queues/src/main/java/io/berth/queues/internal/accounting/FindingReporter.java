package io.berth.queues.internal.accounting;

import static java.util.Objects.requireNonNullElse;

import io.berth.framework.Handle;
import io.berth.framework.cluster.EventNote;
import io.berth.framework.internal.ControlCharacters;
import io.berth.resize.queues.Finding;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports findings as warning events and in the log, once each time they appear. A finding must be present in two consecutive checks,
 * so that objects which are created one after the other cause no warning.
 */
public final class FindingReporter {
  private static final Logger LOG = LoggerFactory.getLogger(FindingReporter.class);
  private static final Duration CHECK_DELAY = Duration.ofSeconds(5);

  private final Handle handle;
  private final Function<String, List<Finding>> findingsOf;
  private final Batch changed;
  private boolean logs = true;

  /** For each object with findings, their reasons and whether each has been reported. */
  private final Map<String, Map<String, Boolean>> seen = new HashMap<>();

  public FindingReporter(Handle handle, Supplier<List<String>> allKeys, Function<String, List<Finding>> findingsOf) {
    this.handle = handle;
    this.findingsOf = findingsOf;
    this.changed = new Batch(handle, CHECK_DELAY, allKeys, keys -> keys.forEach(this::check));
  }

  /** Returns a reporter that only creates events. */
  static FindingReporter withoutLog(Handle handle, Function<String, List<Finding>> findingsOf) {
    var reporter = new FindingReporter(handle, List::of, findingsOf);
    reporter.logs = false;
    return reporter;
  }

  public void changed(String key) {
    changed.add(key);
  }

  void allChanged() {
    changed.addAll();
  }

  private void check(String key) {
    Map<String, Boolean> before = requireNonNullElse(seen.remove(key), Map.of());
    for (Finding finding : findingsOf.apply(key)) {
      Boolean reported = before.get(finding.reason());
      seen.computeIfAbsent(key, _ -> new HashMap<>()).put(finding.reason(), reported != null);
      if (reported == null) {
        changed.add(key);
      } else if (!reported) {
        if (logs) {
          LOG.warn("{}", ControlCharacters.forCondition(finding.message()));
        }
        EventNote note = EventNote.warning(finding.reason(), "Scheduling", finding.message(), handle.profileName());
        handle.eventRecorder().event(finding.object(), note);
      }
    }
  }
}
