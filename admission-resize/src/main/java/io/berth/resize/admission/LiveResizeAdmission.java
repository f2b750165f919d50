package io.berth.resize.admission;

import io.berth.framework.resource.EffectiveRequests;
import io.berth.framework.resource.PodResources;
import io.berth.objects.internal.ObjectBounds;
import io.berth.resize.admission.ResizeAdmission.UsageSource;
import io.berth.resize.queues.JobRules;
import io.berth.resize.queues.QueueAccounting;
import io.berth.resize.queues.QueueInfo;
import io.berth.resize.queues.QueuePod;
import io.berth.resize.queues.QueueUsage;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The resize decision on an accounting that follows a cluster. Until {@link #podsSynced} is called, usage comes from the status of the
 * queues.
 *
 * <p>Use it in a webhook of your own. Give it the rules of your scheduler's configuration, and let {@code ResizeInformers} keep it up to
 * date with queues, pods and their owners:
 *
 * <pre>{@code
 * var admission = LiveResizeAdmission.withLedger(scheduler.effectiveRequests(), Duration.ofSeconds(30), Clock.systemUTC());
 * admission.setRules(QueueCapacity.jobRules(scheduler.profiles()));
 * var informers = new ResizeInformers(admission, SchedulerMetrics.NONE, System.err::println);
 * informers.start(cluster, false); // true would also follow KAI's Config
 * }</pre>
 *
 * <p>Thread-safe. One lock guards accounting and ledger; pods are read outside of it.
 *
 * <p>{@code ResizeReviewHandler} turns {@link #review} into an answer to an AdmissionReview; answer none before the informers are ready.
 * {@link #withLedger} keeps two simultaneous resizes from taking the same room, if the same instance reviews both.
 */
public final class LiveResizeAdmission {
  private static final Duration OLD = Duration.ofSeconds(2);

  private final Object lock = new Object();
  private final QueueAccounting accounting;
  private final EffectiveRequests requests;
  private final @Nullable GrowthLedger ledger;
  private volatile ResizeAdmission admission;
  private volatile JobRules rules = JobRules.defaults();
  private volatile boolean podsSynced;
  private volatile Supplier<Duration> ageOfFigures = () -> Duration.ZERO;

  private LiveResizeAdmission(QueueAccounting accounting, EffectiveRequests requests, @Nullable GrowthLedger ledger) {
    this.accounting = accounting;
    this.requests = requests;
    this.ledger = ledger;
    this.admission = new ResizeAdmission(accounting, requests, ResizePolicy.defaults());
  }

  /** Returns an admission in which resizes that are reviewed at the same time may take the same room. */
  public static LiveResizeAdmission bestEffort(EffectiveRequests requests) {
    return new LiveResizeAdmission(new QueueAccounting(), requests, null);
  }

  /** Returns an admission that reserves admitted growth until it is observed, at most for {@code timeout}. */
  public static LiveResizeAdmission withLedger(EffectiveRequests requests, Duration timeout, InstantSource clock) {
    if (timeout.isNegative() || timeout.isZero()) {
      throw new IllegalArgumentException("the ledger timeout is " + timeout + "; it must be positive");
    }
    var accounting = new QueueAccounting();
    return new LiveResizeAdmission(accounting, requests, new GrowthLedger(accounting, timeout, clock));
  }

  /** Returns the policy in force, at first {@link ResizePolicy#defaults}. */
  public ResizePolicy policy() {
    return admission.policy();
  }

  /** Sets the policy for later reviews. */
  public void setPolicy(ResizePolicy policy) {
    admission = new ResizeAdmission(accounting, requests, policy);
  }

  /** Sets the rules by which pods are assigned to queues, which must be the scheduler's. Call it before pods are put. */
  public void setRules(JobRules newRules) {
    rules = newRules;
    write(changed -> changed.setRules(newRules));
  }

  /** Changes the accounting under the lock, for objects other than pods. Reviews wait meanwhile. */
  public void write(Consumer<QueueAccounting> writer) {
    synchronized (lock) {
      writer.accept(accounting);
      if (ledger != null) {
        ledger.invalidatePaths();
      }
    }
  }

  /** Sets the source of the estimated age of the figures. {@code ResizeInformers} sets it. */
  public void setAgeOfFigures(Supplier<Duration> age) {
    ageOfFigures = age;
  }

  /**
   * Decides as {@link ResizeAdmission#review} does, counting reserved growth as allocated. A dry run reserves nothing. A decision on growth
   * has a warning if the estimated age of the figures, before or after it, is two seconds or more.
   */
  public ResizeDecision review(Pod old, Pod proposed, boolean dryRun) {
    Duration before = ageOfFigures.get(); // the watch may catch up right after the decision, which waits for its lock
    ResizeDecision decision = decide(old, proposed, dryRun);
    Duration age = Collections.max(List.of(before, ageOfFigures.get()));
    return age.compareTo(OLD) < 0 || decision.delta().isZero() ? decision
        : decision.withWarning("the queue's usage may be outdated: a watch has been interrupted or busy for " + age.toSeconds() + " s");
  }

  private ResizeDecision decide(Pod old, Pod proposed, boolean dryRun) {
    ResizeAdmission current = admission;
    Resize resize = current.read(old, proposed);
    synchronized (lock) {
      UsageSource source = podsSynced ? UsageSource.WATCHED_PODS : UsageSource.QUEUE_STATUS;
      if (ledger == null) {
        return current.decide(resize, this::usage, source);
      }
      Function<QueueInfo, QueueUsage> reserved = ledger.reservedBeside(resize);
      ResizeDecision decision = current.decide(resize, queue -> usage(queue).plus(reserved.apply(queue)), source);
      if (decision.allowed() && !dryRun && takesRoom(resize)) {
        ledger.reserve(resize);
      }
      return decision;
    }
  }

  /** Adds or replaces a pod, owner, queue, PodGroup or priority class. The object is not kept. */
  public void put(HasMetadata given) {
    HasMetadata object = ObjectBounds.apply(given);
    if (object instanceof Pod pod && rules.reads(pod)) {
      putPod(pod, QueuePod.of(pod, requests));
    } else {
      change(object, () -> accounting.put(object, requests));
    }
  }

  /** Removes an object. */
  public void remove(HasMetadata given) {
    HasMetadata object = ObjectBounds.apply(given);
    change(object, () -> accounting.remove(object));
  }

  /** Switches from the status of the queues to the live accounting. Call it when all existing pods and PodGroups have been put. */
  public void podsSynced() {
    podsSynced = true;
  }

  /** Returns the number of pods with reserved growth; 0 without a ledger. */
  public int reservations() {
    synchronized (lock) {
      return ledger == null ? 0 : ledger.size();
    }
  }

  /** Reads the accounting under the lock. Reviews wait meanwhile, so the function must be quick and must not keep its argument. */
  public <T> T read(Function<QueueAccounting, T> reader) {
    synchronized (lock) {
      return reader.apply(accounting);
    }
  }

  private void putPod(Pod object, QueuePod pod) {
    synchronized (lock) {
      accounting.putPod(pod);
      if (ledger != null) {
        ledger.observed(object, pod);
      }
    }
  }

  /** Applies a change that ends a pod's charge, or that concerns another kind. */
  private void change(HasMetadata object, Runnable change) {
    synchronized (lock) {
      change.run();
      if (ledger == null) {
        return;
      }
      if (object instanceof Pod pod) {
        ledger.release(QueuePod.of(pod, any -> PodResources.NONE).uid());
      } else {
        ledger.invalidatePaths();
      }
    }
  }

  private boolean takesRoom(Resize resize) {
    return resize.pod().placed() && !resize.target().above(resize.held()).isZero()
        && !accounting.membership(resize.pod()).queue().isEmpty();
  }

  private QueueUsage usage(QueueInfo queue) {
    return podsSynced ? accounting.tree().usage(queue.name()) : queue.reportedUsage();
  }
}
