package io.berth.framework.internal;

import io.berth.framework.Handle;
import io.berth.framework.WaitingPod;
import io.berth.framework.cluster.Informer;
import io.berth.framework.cluster.ResourceEventHandler;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Warnings about calls that are allowed, but cannot do what their author wants. The call goes on as it would without the warning, also in
 * tests. Each text is reported once. Thread-safe.
 */
public final class LikelyMistakes {
  private static final LikelyMistakes IN_INPUT = new LikelyMistakes(LikelyMistakes.class);

  private final Set<String> reported = ConcurrentHashMap.newKeySet();
  private volatile Consumer<String> sink;

  /** Creates an instance for the calls of plugins. */
  public LikelyMistakes() {
    this(Handle.class);
  }

  private LikelyMistakes(Class<?> logger) {
    sink = warning -> LoggerFactory.getLogger(logger).warn("{}", warning);
  }

  /** Returns the instance of the handle's scheduler. */
  public static LikelyMistakes of(Handle handle) {
    return handle.shared(LikelyMistakes.class, LikelyMistakes::new);
  }

  /** Returns the instance of the process, for the input of the parts that work without a scheduler. */
  public static LikelyMistakes inInput() {
    return IN_INPUT;
  }

  /** Passes the warnings to a consumer instead of the log, which tests often lack. A new consumer gets each text once more. */
  public void reportTo(Consumer<String> warnings) {
    sink = warnings;
    reported.clear();
  }

  /** Returns a view that checks the namespace of each lookup. The caller is named like {@code plugin Quota}. */
  public <T> Informer<T> check(String caller, ResourceKind<?> kind, Informer<T> informer) {
    return new CheckedInformer<>(this, caller, kind, informer);
  }

  /** Returns a view for one plugin that checks the name under which the plugin allows the pod. */
  public WaitingPod check(String plugin, WaitingPod pod) {
    return new CheckedWaitingPod(this, plugin, pod);
  }

  /** Reports a text, which must name the remedy, unless it has been reported. */
  public void warn(String text) {
    if (reported.add(text)) {
      sink.accept(text);
    }
  }

  private record CheckedInformer<T>(LikelyMistakes mistakes, String caller, ResourceKind<?> kind, Informer<T> target)
      implements
        Informer<T> {
    @Override
    public @Nullable T get(String namespace, String name) {
      checkNamespace(namespace);
      return target.get(namespace, name);
    }

    @Override
    public List<T> list(String namespace) {
      checkNamespace(namespace);
      return target.list(namespace);
    }

    private void checkNamespace(@Nullable String namespace) {
      boolean given = namespace != null && !namespace.isEmpty();
      if (kind.namespaced() && !given && !kind.isMetadataOnly()) {
        mistakes.warn(caller + " looks for " + kind + " without a namespace, but each of them has one; call get(namespace, name), "
            + "or list() for all namespaces");
      } else if (!kind.namespaced() && given) {
        mistakes.warn(caller + " looks for " + kind + " in a namespace, but the kind is cluster-scoped; call get(name) or list(). "
            + "If your custom resource has namespaces, let " + kind.type().getSimpleName() + " implement Namespaced");
      }
    }

    @Override
    public List<T> list() {
      return target.list();
    }

    @Override
    public <K> Function<K, List<T>> index(Function<? super T, @Nullable K> key) {
      return target.index(key);
    }

    @Override
    public void addHandler(ResourceEventHandler<T> handler) {
      target.addHandler(handler);
    }

    @Override
    public boolean isAvailable() {
      return target.isAvailable();
    }
  }

  private record CheckedWaitingPod(LikelyMistakes mistakes, String caller, WaitingPod target) implements WaitingPod {
    /** A plugin may allow a pod twice, allow one that never waited for it, or allow it for another plugin. */
    @Override
    public void allow(String plugin) {
      List<String> pending = target.pendingPlugins();
      if (!caller.equals(plugin) && pending.contains(caller) && !pending.contains(plugin)) {
        mistakes.warn("plugin " + caller + " called allow(\"" + plugin + "\"), but the pod waits for no plugin of that name, and so "
            + "waits until its time-out; call allow(name())");
      }
      target.allow(plugin);
    }

    @Override
    public PodInfo pod() {
      return target.pod();
    }

    @Override
    public String nodeName() {
      return target.nodeName();
    }

    @Override
    public List<String> pendingPlugins() {
      return target.pendingPlugins();
    }

    @Override
    public boolean reject(String plugin, String message) {
      return target.reject(plugin, message);
    }

    @Override
    public boolean preempt(String plugin, String message) {
      return target.preempt(plugin, message);
    }
  }
}
