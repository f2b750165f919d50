package io.berth.framework.cluster;

import io.berth.framework.internal.ControlCharacters;
import io.berth.framework.internal.Utf8Text;

/**
 * What an event says. Immutable.
 *
 * <p>Source: pkg/scheduler/schedule_one.go (truncateMessage), v1.38.0-rc.0, for the length of the note.
 *
 * @param type how serious it is
 * @param reason such as {@code FailedScheduling}
 * @param action what was tried, such as {@code Scheduling}; if it is empty, an API server is sent the reason
 * @param note for people; of more than 1024 bytes in UTF-8, which no API server takes, the end is cut off between two characters
 * @param reportingController who says it, such as the profile's name
 */
public record EventNote(EventRecorder.Type type, String reason, String action, String note, String reportingController) {
  private static final int MAX_BYTES = 1024;

  /** Escapes the control characters of the note, and cuts it. */
  public EventNote {
    note = Utf8Text.cut(ControlCharacters.forCondition(note), MAX_BYTES);
  }

  /** Something that is as it should be. */
  public static EventNote normal(String reason, String action, String note, String reportingController) {
    return new EventNote(EventRecorder.Type.NORMAL, reason, action, note, reportingController);
  }

  /** Something that somebody should know of. */
  public static EventNote warning(String reason, String action, String note, String reportingController) {
    return new EventNote(EventRecorder.Type.WARNING, reason, action, note, reportingController);
  }
}
