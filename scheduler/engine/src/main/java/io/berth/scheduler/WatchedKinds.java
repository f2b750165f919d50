package io.berth.scheduler;

import io.berth.framework.EnqueueExtensions;
import io.berth.framework.Plugin;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WatchScope;
import io.berth.framework.event.EventResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Namespaced;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Which kinds are watched: those that an enabled plugin reads or registers events of, and no others but pods and nodes. Resources whose
 * events plugins alone raise have no kind.
 */
final class WatchedKinds {
  private static final List<EventResource<?>> BUILT_IN =
      List.of(
          EventResource.POD,
          EventResource.ASSIGNED_POD,
          EventResource.UNSCHEDULED_POD,
          EventResource.TARGET_POD,
          EventResource.NODE,
          EventResource.WILDCARD);

  private final Set<ResourceKind<?>> kinds = new LinkedHashSet<>();
  private final Set<String> own = new LinkedHashSet<>();
  private final Map<String, Set<WatchScope<?>>> scopes = new HashMap<>();

  /** Collects the plugins' kinds, given the scopes that each has asked its handle for. */
  WatchedKinds(Collection<Plugin> plugins, Function<Plugin, List<WatchScope<?>>> asked) {
    for (Plugin plugin : plugins) {
      scopes.put(plugin.name(), new LinkedHashSet<>(asked.apply(plugin)));
      Objects.requireNonNull(plugin.reads(), () -> "reads() of plugin " + plugin.name()).forEach(kind -> add(plugin, kind));
      scopesOf(plugin).forEach(scope -> kinds.add(scope.kind()));
    }
    for (Plugin plugin : plugins) {
      if (plugin instanceof EnqueueExtensions extensions) {
        var events = Objects.requireNonNull(extensions.eventsToRegister(), () -> "eventsToRegister() of plugin " + plugin.name());
        events.stream().map(event -> kind(event.event().resource())).filter(Objects::nonNull).forEach(kind -> add(plugin, kind));
      }
    }
    checkOwnNames();
  }

  /** Watches the whole kind, unless this plugin has asked for a part of it. */
  private void add(Plugin plugin, ResourceKind<?> kind) {
    kinds.add(kind);
    if (scopesOf(plugin).stream().noneMatch(scope -> scope.kind().equals(kind))) {
      scopesOf(plugin).add(kind.all());
    }
  }

  /** Events go by their resource's name, so a plugin's own resource must not share it with one that the cluster tells of. */
  private void checkOwnNames() {
    BUILT_IN.forEach(this::checkNotOwn);
    kinds.forEach(kind -> checkNotOwn(kind.events()));
  }

  private void checkNotOwn(EventResource<?> resource) {
    if (own.contains(resource.name())) {
      throw new IllegalArgumentException("a plugin's own resource must not have the name of a watched one, " + resource.name());
    }
  }

  /** Returns what is watched for the plugin. */
  Set<WatchScope<?>> scopesOf(Plugin plugin) {
    return scopes.get(plugin.name());
  }

  /** Returns the scopes that at least one of the plugins cannot work without. */
  Set<WatchScope<?>> requiredBy(Collection<Plugin> plugins) {
    Set<WatchScope<?>> required = new LinkedHashSet<>();
    for (Plugin plugin : plugins) {
      var optional = Objects.requireNonNull(plugin.optionalKinds(), () -> "optionalKinds() of plugin " + plugin.name());
      scopesOf(plugin).stream().filter(scope -> !optional.contains(scope.kind())).forEach(required::add);
    }
    return required;
  }

  private @Nullable ResourceKind<?> kind(EventResource<?> resource) {
    if (resource.isPod() || resource.equals(EventResource.NODE) || resource.equals(EventResource.WILDCARD)) {
      return null;
    }
    if (!resource.watched()) {
      own.add(resource.name());
      return null;
    }
    for (ResourceKind<?> kind : kinds) {
      if (kind.events().equals(resource)) {
        return kind;
      }
    }
    if (!HasMetadata.class.isAssignableFrom(resource.type())) {
      throw new IllegalArgumentException(
          "events of " + resource.name() + " are about no kind of object that can be watched; if plugins alone raise them, make the"
              + " resource with EventResource.published");
    }
    return ofClass(resource.type().asSubclass(HasMetadata.class), resource);
  }

  private static <T extends HasMetadata> ResourceKind<T> ofClass(Class<T> type, EventResource<?> resource) {
    String apiVersion = HasMetadata.getApiVersion(type);
    String kind = HasMetadata.getKind(type);
    int slash = apiVersion.indexOf('/');
    String group = slash < 0 ? "" : apiVersion.substring(0, slash);
    ResourceKind<T> result =
        new ResourceKind<>(
            group,
            apiVersion.substring(slash + 1),
            HasMetadata.getPlural(type),
            kind,
            Namespaced.class.isAssignableFrom(type),
            type);
    if (!result.events().name().equals(resource.name())) {
      throw new IllegalArgumentException(
          "events of " + resource.name() + " carry objects of " + result + "; ask for the kind's lister in the plugin's factory");
    }
    return result;
  }
}
