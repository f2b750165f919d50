package io.berth.app.config;

import io.berth.framework.PluginFactory;
import io.berth.framework.Profile;
import java.util.List;
import java.util.Map;

/**
 * The default profile under its former name.
 *
 * @deprecated use {@link io.berth.profile.DefaultProfile} of {@code berth-default-profile}, which does not depend on the command
 */
@Deprecated
public final class DefaultProfile {
  private DefaultProfile() {}

  /** See {@link io.berth.profile.DefaultProfile#profile}. */
  public static Profile profile() {
    return io.berth.profile.DefaultProfile.profile();
  }

  /** See {@link io.berth.profile.DefaultProfile#builder}. */
  public static Profile.Builder builder(String schedulerName) {
    return io.berth.profile.DefaultProfile.builder(schedulerName).build().toBuilder();
  }

  /** See {@link io.berth.profile.DefaultProfile#names}. */
  public static List<String> names() {
    return io.berth.profile.DefaultProfile.names();
  }

  /** See {@link io.berth.profile.DefaultProfile#weight}. */
  public static int weight(String name) {
    return io.berth.profile.DefaultProfile.weight(name);
  }

  /** See {@link io.berth.profile.DefaultProfile#factory}. */
  public static PluginFactory factory(String name, Map<String, ?> args) {
    return io.berth.profile.DefaultProfile.factory(name, args);
  }
}
