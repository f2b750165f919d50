package io.berth.framework.internal;

import io.berth.framework.Plugin;
import java.util.regex.Pattern;

/**
 * The distinction between Berth's plugins and custom ones. Some checks are needed only for custom plugins, such as whether a moved pod keeps
 * its licence. The scheduler also waits for their releases and events where it follows kube-scheduler for its own filters. Those filters
 * are therefore recognised by an internal interface too, which a proxy or a relocated class still has.
 */
public final class BuiltInPlugins {
  private static final Pattern CLASS_NAMES =
      Pattern.compile("io\\.berth\\.(plugins|preemption|dynamicresources|opsche|resize|scheduler|scenario|whatif)\\.[\\w.]+");

  private static final ClassValue<Boolean> IS_BUILT_IN = new ClassValue<>() {
    @Override
    protected Boolean computeValue(Class<?> type) {
      return RejectionSource.class.isAssignableFrom(type) || CLASS_NAMES.matcher(type.getName()).matches();
    }
  };

  private BuiltInPlugins() {}

  /** Returns whether the plugin is neither a top-level class of one of Berth's libraries, nor a {@link RejectionSource}. */
  public static boolean isCustom(Plugin plugin) {
    return !IS_BUILT_IN.get(plugin.getClass());
  }
}
