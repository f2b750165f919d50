package io.berth.app.config;

import io.berth.framework.Profile;
import java.util.AbstractList;
import java.util.List;

/**
 * The profiles of a file, with the warnings that apply only once a real process is built from them. The list carries them because the
 * components of {@link SchedulerConfiguration} are public API, and a record has no other fields. Immutable.
 */
final class LoadedProfiles extends AbstractList<Profile> {
  private final List<Profile> profiles;
  private final List<String> processWarnings;

  private LoadedProfiles(List<Profile> profiles, List<String> processWarnings) {
    this.profiles = List.copyOf(profiles);
    this.processWarnings = List.copyOf(processWarnings);
  }

  /** Returns the warnings that the list carries; none for an ordinary list. */
  static List<String> processWarningsOf(List<Profile> profiles) {
    return profiles instanceof LoadedProfiles loaded ? loaded.processWarnings : List.of();
  }

  /** Returns an immutable copy of the profiles that carries the warnings, if there are any. */
  static List<Profile> copyOf(List<Profile> profiles, List<String> processWarnings) {
    return processWarnings.isEmpty() ? List.copyOf(profiles) : new LoadedProfiles(profiles, processWarnings);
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
