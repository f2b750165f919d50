package io.berth.testkit;

import io.berth.framework.ExtensionPoint;
import io.berth.framework.NominationExtensions;
import io.berth.framework.Plugin;
import io.berth.framework.PreFilterExtensions;
import io.berth.framework.PreemptionExtensions;
import io.berth.framework.ScoreExtensions;
import io.berth.framework.SnapshotListener;
import io.berth.framework.VictimExtensions;
import io.berth.framework.cluster.Informer;
import io.berth.framework.cluster.ResourceEventHandler;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.event.PreQueueingHintFn;
import io.berth.framework.event.QueueingHintFn;
import io.berth.framework.internal.LikelyMistakes;
import io.berth.framework.internal.PluginExceptions;
import io.berth.services.internal.guard.HandleGuard;
import io.berth.services.internal.guard.ThreadConfinement;
import io.berth.testkit.internal.fakes.BorrowedObjects;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.lang.StackWalker.StackFrame;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The misuse checks of a {@link FakeHandle}. The thread that created the handle, or last ran its tasks, is the scheduler's thread. */
final class FakeChecks {
  /** Only a hidden frame shows which interface a lambda or a method reference implements. */
  private static final StackWalker STACK =
      StackWalker.getInstance(Set.of(StackWalker.Option.RETAIN_CLASS_REFERENCE, StackWalker.Option.SHOW_HIDDEN_FRAMES));

  /** The interfaces whose methods a scheduler calls only after its start. */
  private static final List<Class<?>> CALLBACKS =
      Stream.<Class<?>>concat(
          Stream.of(ExtensionPoint.values()).map(ExtensionPoint::type),
          Stream.of(
              PreFilterExtensions.class,
              ScoreExtensions.class,
              NominationExtensions.class,
              VictimExtensions.class,
              PreemptionExtensions.class,
              QueueingHintFn.class,
              PreQueueingHintFn.class,
              SnapshotListener.class,
              ResourceEventHandler.class))
          .toList();

  private final ConcurrentLinkedQueue<String> failures = new ConcurrentLinkedQueue<>();
  private final Set<String> printed = new HashSet<>();
  private final Set<ResourceKind<?>> requestedByConstructors = ConcurrentHashMap.newKeySet();
  private final LikelyMistakes mistakes = printingMistakes("FakeHandle");
  final ThreadConfinement thread = new ThreadConfinement();
  final HandleGuard guard = HandleGuard.failing("a plugin", thread, failure -> failures.add(String.valueOf(failure.getMessage())));
  final BorrowedObjects borrowed = new BorrowedObjects();

  boolean allowsExceptions;

  FakeChecks() {
    thread.claim();
  }

  /** Returns warnings that are printed, since tests often have no logger. */
  static LikelyMistakes printingMistakes(String source) {
    var printing = new LikelyMistakes();
    printing.reportTo(warning -> System.err.println(source + ": " + warning));
    return printing;
  }

  <T> Informer<T> guard(ResourceKind<?> kind, Informer<T> informer) {
    return guard.guard(mistakes.check("a plugin", kind, informer));
  }

  /** A unit test calls its plugin directly and has no start, so the call stack shows whether the plugin is already at work. */
  void listerRequested(ResourceKind<?> kind) {
    List<StackFrame> stack = STACK.walk(Stream::toList);
    List<StackFrame> calls = stack.stream().takeWhile(frame -> !createsPlugin(frame)).toList();
    if (calls.stream().noneMatch(FakeChecks::runsAfterStart)) {
      if (calls.size() < stack.size()) {
        requestedByConstructors.add(kind);
      }
    } else if (!requestedByConstructors.contains(kind) && calls.stream().noneMatch(frame -> declaresKinds(frame.getDeclaringClass()))) {
      guard.lateLister(kind);
    }
  }

  /** Returns whether the code is part of a plugin that overrides {@link Plugin#reads}. Only a scheduler can tell which kinds it returns. */
  private static boolean declaresKinds(@Nullable Class<?> type) {
    if (type == null) {
      return false;
    }
    boolean overrides = Plugin.class.isAssignableFrom(type) && Stream.of(type.getMethods())
        .anyMatch(method -> method.getName().equals("reads") && method.getDeclaringClass() != Plugin.class);
    return overrides || declaresKinds(type.getEnclosingClass());
  }

  private static boolean createsPlugin(StackFrame frame) {
    return frame.getMethodName().equals("<init>") && Plugin.class.isAssignableFrom(frame.getDeclaringClass());
  }

  private static boolean runsAfterStart(StackFrame frame) {
    Class<?> type = frame.getDeclaringClass();
    String method = frame.getMethodName();
    return type == FakeTimers.class
        || CALLBACKS.stream()
            .filter(callback -> callback.isAssignableFrom(type))
            .flatMap(callback -> Stream.of(callback.getDeclaredMethods()))
            .anyMatch(declared -> declared.getName().equals(method));
  }

  /** Throws what has gone wrong since the last call. */
  void verify() {
    Set<String> found = new LinkedHashSet<>(borrowed.takeChanges());
    for (String failure = failures.poll(); failure != null; failure = failures.poll()) {
      found.add(failure);
    }
    if (!found.isEmpty()) {
      throw new IllegalStateException(String.join("\n", found));
    }
  }

  /** Returns a new informer whose objects are tracked before any plugin sees them. */
  <T extends HasMetadata> FakeInformer<T> newInformer() {
    FakeInformer<T> informer = new FakeInformer<>();
    informer.addHandler(
        new ResourceEventHandler<>() {
          @Override
          public void onAdd(T object) {
            borrowed.lend(object);
          }

          @Override
          public void onUpdate(T oldObject, T newObject) {
            borrowed.lend(newObject);
          }

          @Override
          public void onDelete(T object, boolean finalStateUnknown) {
            borrowed.forget(object);
          }
        });
    return informer;
  }

  /** Prints an exception that a scheduler would only log, and makes it a failure unless the test allows it. */
  void pluginThrew(Throwable exception) {
    String description = PluginExceptions.describe("", exception);
    if (printed.add(description)) {
      System.err
          .println("FakeHandle: " + description + (allowsExceptions ? "" : ". If the test expects this, call allowPluginExceptions()."));
      System.err.print(PluginExceptions.trace(exception));
    }
    if (!allowsExceptions) {
      failures.add(description);
    }
  }
}
