package io.berth.scheduler.internal.runtime;

import io.berth.framework.Plugin;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The names of plugins by their classes, to find the plugin in a stack trace. */
public final class PluginClasses {
  private final Map<String, Set<String>> pluginsByClass = new HashMap<>();

  public PluginClasses(Collection<Plugin> plugins) {
    for (Plugin plugin : plugins) {
      for (Class<?> type = plugin.getClass(); Plugin.class.isAssignableFrom(type); type = type.getSuperclass()) {
        pluginsByClass.computeIfAbsent(type.getName(), name -> new TreeSet<>()).add(plugin.name());
      }
    }
  }

  /** Returns the innermost plugin in the exception's stack, or the empty string. */
  public String thrower(Throwable thrown) {
    return Stream.of(thrown.getStackTrace()).map(this::pluginOf).filter(name -> !name.isEmpty()).findFirst().orElse("");
  }

  /** Returns the plugin that has the frame's class or an enclosing one, or the empty string. Several plugins may share a class. */
  String pluginOf(StackTraceElement frame) {
    return String.join(" or ", pluginsOf(frame.getClassName()));
  }

  private Set<String> pluginsOf(String className) {
    Set<String> plugins = pluginsByClass.getOrDefault(className, Set.of());
    int nested = className.lastIndexOf('$');
    return plugins.isEmpty() && nested > 0 ? pluginsOf(className.substring(0, nested)) : plugins;
  }
}
