package io.berth.app.config;

import io.berth.config.internal.ProcessSettings;
import io.berth.framework.Profile;
import java.util.AbstractList;
import java.util.List;

/**
 * The profiles of a file, with what applies only once a real process is built from them. The list carries that because the
 * components of {@link SchedulerConfiguration} are public API, and a record has no other fields. Immutable.
 */
final class LoadedProfiles extends AbstractList<Profile> {
  /**
   * The part of a file that concerns a process.
   *
   * @param warnings those that have not been reported yet
   * @param settings the file's fields for the election and the client
   */
  record ForProcess(List<String> warnings, ProcessSettings settings) {
    static final ForProcess NOTHING = new ForProcess(List.of(), ProcessSettings.DEFAULT);

    ForProcess {
      warnings = List.copyOf(warnings);
    }
  }

  private final List<Profile> profiles;
  private final ForProcess process;

  private LoadedProfiles(List<Profile> profiles, ForProcess process) {
    this.profiles = List.copyOf(profiles);
    this.process = process;
  }

  /** Returns what the list carries; nothing for an ordinary list. */
  static ForProcess processOf(List<Profile> profiles) {
    return profiles instanceof LoadedProfiles loaded ? loaded.process : ForProcess.NOTHING;
  }

  /** Returns an immutable copy of the profiles that carries the value. */
  static List<Profile> copyOf(List<Profile> profiles, ForProcess process) {
    return process.equals(ForProcess.NOTHING) ? List.copyOf(profiles) : new LoadedProfiles(profiles, process);
  }

  @Override
  public Profile get(int index) {
    return profiles.get(index);
  }

  @Override
  public int size() {
    return profiles.size();
  }
}
