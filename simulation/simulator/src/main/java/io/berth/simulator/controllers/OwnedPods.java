package io.berth.simulator.controllers;

import io.berth.framework.cluster.ObjectRef;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.cluster.WriteOutcome;
import io.berth.objects.internal.PodPhases;
import io.berth.simulator.internal.Mirror;
import io.berth.simulator.internal.ObjectKey;
import io.berth.simulator.internal.PodRules;
import io.berth.simulator.internal.Session;
import io.berth.simulator.internal.WorkQueue;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The pods of the objects of one kind: which are there, and which have been asked for. Lives on the controller's executor. */
final class OwnedPods {
  /** The most pods that one reconciliation creates or deletes. */
  static final int BURST = 500;

  private final Session session;
  private final ResourceKind<?> kind;
  private final Consumer<ObjectKey> changed;
  private final Mirror<Pod> pods;
  private final Expectations expectations;
  private final Index<Pod> byOwner;
  private Consumer<ObjectKey> onReady = owner -> {};

  /**
   * Watches pods.
   *
   * @param changed hears of each owner whose pods have changed
   * @param listener is called for every pod of the cluster
   */
  OwnedPods(Session session, ResourceKind<?> kind, Consumer<ObjectKey> changed, Mirror.Listener<Pod> listener) {
    this(session, kind, changed, listener, _ -> true);
  }

  private OwnedPods(
      Session session, ResourceKind<?> kind, Consumer<ObjectKey> changed, Mirror.Listener<Pod> listener, Predicate<Pod> isListed) {
    this.session = session;
    this.kind = kind;
    this.byOwner = new Index<>(pod -> isListed.test(pod) ? Owned.controllerUid(pod, kind) : "");
    this.changed = changed;
    this.expectations = new Expectations(session.timers());
    this.pods = session.mirror(ResourceKind.PODS, (key, before, after) -> {
      podChanged(key, before, after);
      listener.changed(key, before, after);
    });
  }

  /**
   * Watches pods for a controller that neither counts nor deletes finished pods. A node that refuses pods leaves thousands of them, which
   * each reconciliation would otherwise read.
   */
  static OwnedPods withoutFinished(Session session, ResourceKind<?> kind, Consumer<ObjectKey> changed) {
    return new OwnedPods(session, kind, changed, (_, _, _) -> {}, pod -> !PodPhases.isFinished(pod));
  }

  private void podChanged(ObjectKey key, @Nullable Pod before, @Nullable Pod after) {
    byOwner.changed(key, before, after);
    if (before != null && (after == null || !uid(before).equals(uid(after)))) {
      told(before, true);
    }
    if (after != null) {
      told(after, PodRules.isTerminating(after));
      OwnerReference owner = Owned.controller(after, kind);
      if (owner != null && before != null && !PodRules.isReady(before) && PodRules.isReady(after)) {
        onReady.accept(new ObjectKey(key.namespace(), owner.getName()));
      }
    }
  }

  private void told(Pod pod, boolean going) {
    OwnerReference owner = Owned.controller(pod, kind);
    if (owner != null) {
      ObjectKey key = new ObjectKey(ObjectKey.of(pod).namespace(), owner.getName());
      expectations.hasCome(key, uid(pod));
      if (going) {
        expectations.isGoing(key, uid(pod));
      }
      changed.accept(key);
    }
  }

  /**
   * Has the owner of a pod that becomes ready reconciled after its {@code minReadySeconds}. A reconciliation asks for that too, but not if
   * it fails, as while a quota refuses another pod.
   */
  void awaitAvailability(WorkQueue<ObjectKey> queue, Function<ObjectKey, Optional<Integer>> minReadySeconds) {
    onReady = owner -> minReadySeconds.apply(owner).filter(seconds -> seconds > 0)
        .ifPresent(seconds -> queue.addAfter(owner, Duration.ofSeconds(seconds)));
  }

  /** Returns the pods that the object controls, by name. They include finished pods, except {@link #withoutFinished}. */
  List<Pod> of(HasMetadata owner) {
    return byOwner.get(uid(owner));
  }

  /** Those that have not ended and are not going. */
  static List<Pod> active(List<Pod> pods) {
    return pods.stream().filter(OwnedPods::isActive).toList();
  }

  static boolean isActive(Pod pod) {
    return !PodPhases.isFinished(pod) && !PodRules.isTerminating(pod);
  }

  /** Returns the pod of this name, whatever its owner. */
  @Nullable Pod get(ObjectKey key) {
    return pods.get(key);
  }

  /** Returns whether pods may be created and deleted: the owner is not being deleted, and the watch has shown all earlier requests. */
  boolean mayManage(HasMetadata owner, Sync sync) {
    Duration left = expectations.left(ObjectKey.of(owner));
    if (left != null) {
      sync.repeatAfter(left);
    }
    return left == null && !owner.isMarkedForDeletion();
  }

  /** Returns whether the change ends the life of an owner, whose expectations are then dropped. */
  boolean forgetIfGone(ObjectKey owner, @Nullable HasMetadata before, @Nullable HasMetadata after) {
    boolean gone = before != null && (after == null || !uid(before).equals(uid(after)));
    if (gone) {
      expectations.forget(owner);
    }
    return gone;
  }

  /**
   * Creates or deletes interchangeable pods until the owner has this many, 1 by default.
   *
   * @param related the pods that make a node crowded, for the order of deletions
   */
  void scale(HasMetadata owner, @Nullable PodTemplateSpec template, @Nullable Integer replicas, List<Pod> active,
      Supplier<List<Pod>> related, Sync sync) {
    int missing = mayManage(owner, sync) ? Objects.requireNonNullElse(replicas, 1) - active.size() : 0;
    if (missing < 0) {
      delete(owner, Victims.inOrder(active, related.get(), session.timers().now()).subList(0, -missing), sync);
    } else {
      create(owner, missing, i -> Owned.pod(template, owner, kind), sync);
    }
  }

  void create(HasMetadata owner, int count, IntFunction<Pod> pod, Sync sync) {
    if (count > 0) {
      sync.add(Writes.slowStart(Math.min(count, BURST), i -> create(owner, pod.apply(i))));
    }
  }

  private CompletionStage<WriteOutcome<Pod>> create(HasMetadata owner, Pod pod) {
    CompletionStage<WriteOutcome<Pod>> answer = session.cluster().create(ResourceKind.PODS, pod);
    answer.whenComplete((outcome, failure) -> session.executor().execute(() -> created(owner, outcome)));
    return answer;
  }

  private void created(HasMetadata owner, @Nullable WriteOutcome<Pod> outcome) {
    if (outcome instanceof WriteOutcome.Done<Pod> done) {
      Pod seen = pods.get(ObjectKey.of(done.object()));
      if (seen == null || !uid(seen).equals(uid(done.object()))) {
        expectations.toCome(ObjectKey.of(owner), uid(done.object()));
      }
    }
  }

  void delete(HasMetadata owner, List<Pod> victims, Sync sync) {
    victims.stream().limit(BURST).forEach(pod -> sync.add(delete(owner, pod)));
  }

  private CompletionStage<WriteOutcome<Pod>> delete(HasMetadata owner, Pod pod) {
    ObjectKey key = ObjectKey.of(owner);
    expectations.toGo(key, uid(pod));
    CompletionStage<WriteOutcome<Pod>> answer = session.cluster().delete(ObjectRef.of(ResourceKind.PODS, pod));
    answer.whenComplete(
        (outcome, failure) -> {
          if (outcome == null || !outcome.isDone()) {
            session.executor().execute(() -> expectations.isGoing(key, uid(pod)));
          }
        });
    return answer.thenApply(OwnedPods::goneIsDone);
  }

  private static WriteOutcome<Pod> goneIsDone(WriteOutcome<Pod> outcome) {
    return outcome instanceof WriteOutcome.NotFound<Pod> ? new WriteOutcome.Done<>(new Pod()) : outcome;
  }

  private static String uid(HasMetadata object) {
    return object.getMetadata().getUid();
  }
}
