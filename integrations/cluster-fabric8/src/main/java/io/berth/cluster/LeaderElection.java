package io.berth.cluster;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.berth.cluster.LeaseLock.Lease;
import io.berth.framework.cluster.Cluster;
import io.berth.objects.internal.watches.ApiServerSession.LeaseName;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The election of one scheduler among replicas, by a Lease that client-go's electors can share. Build the scheduler on {@link #cluster()},
 * start it as a standby, and start it fully when this process is {@linkplain #elected() elected}.
 *
 * <pre>
 * STANDBY --the Lease is free, or unchanged for its duration--&gt; LEADER --not renewed in time, or taken--&gt; LOST
 *    |                                                            |
 *    +------------------------&gt; RELEASED &lt;---- release() ---------+
 * </pre>
 *
 * <p>All times are measured by this process's monotonic clock; the time stamps in the Lease are never compared with a clock. Each
 * successful renewal lets this process write for the length of the renew deadline, counted from when the renewal was sent. That is checked
 * before every write, so a process that wakes from a longer pause sends none. A write that was sent in time may still reach the API server
 * after another process has been elected.
 *
 * <p>Needs {@code get}, {@code create} and {@code update} on Leases. An instance cannot be restarted: to compete again after the Lease
 * is lost or released, create a new one. Thread-safe. The returned stages complete on the threads on which the {@link Fabric8Cluster}
 * delivers the API server's responses, so do not block in their callbacks.
 *
 * <p>Source: client-go/tools/leaderelection/leaderelection.go, v0.38.0-rc.0.
 */
public final class LeaderElection {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderElection.class);
  private static final Duration STALLED_AFTER = Duration.ofSeconds(10);

  private enum State { NEW, STANDBY, LEADER, LOST, RELEASED }

  private final Fabric8Cluster cluster;
  private final LeaseOptions options;
  private final LeaseLock lock;
  private final LongSupplier nanoTime;
  private final Watchdog nextAttempt;
  private final Watchdog deadline;
  private final CompletableFuture<Void> elected = new CompletableFuture<>();
  private final CompletableFuture<String> lost = new CompletableFuture<>();
  private final CompletableFuture<Void> released = new CompletableFuture<>();
  private volatile Map<String, CompletableFuture<Void>> catchingUp = Map.of();
  // All of the following are written under this object's lock.
  private volatile State state = State.NEW;
  private volatile long leadsSince;
  private volatile long leadsUntil;
  private CompletionStage<?> attempt = completedFuture(null);
  private @Nullable Lease seen;
  private long seenChangeAt;
  private boolean rightsConfirmed;
  private boolean claimed;
  private boolean warned;
  private String lastProblem = "";

  LeaderElection(Fabric8Cluster unfenced, LeaseOptions options, LongSupplier nanoTime) {
    this.options = options;
    this.nanoTime = nanoTime;
    this.lock = unfenced.leaseLock(options);
    this.nextAttempt = unfenced.watchdog();
    this.deadline = unfenced.watchdog();
    this.cluster = unfenced.fencedBy(new LeaseName(options.namespace(), options.name()),
        () -> isLeader() ? null : "this process does not hold the Lease " + options);
  }

  /** Returns an election that has not started. */
  public static LeaderElection of(Fabric8Cluster cluster, LeaseOptions options) {
    return new LeaderElection(cluster, options.forNewElection(), System::nanoTime);
  }

  /** Returns the name under which this election holds the Lease: that of its options, with a suffix if another election has used them. */
  public String identity() {
    return options.identity();
  }

  /**
   * Returns the cluster for the scheduler. It can always be watched. While this process is not the leader, each write fails without a
   * request to the API server.
   */
  public Cluster cluster() {
    return cluster;
  }

  /** Starts to compete for the Lease. A second call has no effect. */
  public synchronized void start() {
    if (state == State.NEW) {
      state = State.STANDBY;
      attempt();
    }
  }

  /** Returns whether this process may write now. */
  public boolean isLeader() {
    return state == State.LEADER && nanoTime.getAsLong() - leadsUntil < 0;
  }

  /**
   * Returns a stage that completes when this process has acquired the Lease, and the open watches of {@link #cluster()} have delivered all
   * that was written before. It fails with an {@link IllegalStateException} that names the cause if the first attempts show that rights
   * or the namespace are missing, or that the name is invalid, and if the Lease is {@linkplain #lost() lost} before the watches have
   * caught up. Other failures are logged and retried.
   */
  public CompletionStage<Void> elected() {
    return elected.minimalCompletionStage();
  }

  /** Returns the watches that keep this process from being {@linkplain #elected() elected}, once it has held the Lease for 10 s. */
  public Optional<String> notReadyReason() {
    List<String> behind = catchingUp.entrySet().stream().filter(watch -> !watch.getValue().isDone()).map(Map.Entry::getKey).toList();
    return behind.isEmpty() || !isLeader() || nanoTime.getAsLong() - leadsSince < STALLED_AFTER.toNanos()
        ? Optional.empty()
        : Optional
            .of("this process holds the Lease " + options + ", but its watches of " + String.join(", ", behind) + " have not caught up");
  }

  /** Returns a stage that completes with the cause when this process has lost the Lease. Close the scheduler then; it can write no more. */
  public CompletionStage<String> lost() {
    return lost.minimalCompletionStage();
  }

  /**
   * Ends the election, and gives the Lease back so that a standby need not wait for it to expire. Call it after the scheduler's
   * {@code closed()} has completed. Idempotent.
   *
   * @return a stage that completes when the attempt has ended, whatever its result
   */
  public synchronized CompletionStage<Void> release() {
    if (state != State.RELEASED) {
      boolean mayHold = claimed && state != State.LOST;
      end(State.RELEASED);
      attempt.thenCompose(over -> mayHold ? giveBack() : completedFuture(true)).thenRun(() -> cluster.post(() -> released.complete(null)));
    }
    return released.minimalCompletionStage();
  }

  private CompletionStage<Boolean> giveBack() {
    return lock.get().thenCompose(answer -> {
      Lease lease = lock.read(answer);
      return lease != null && lease.holder().equals(options.identity()) ? lock.release(lease) : completedFuture(answer);
    }).thenApply(answer -> {
      Lease lease = lock.read(answer);
      if (lease != null && lease.holder().isEmpty()) {
        LOG.info("the Lease {} has been given back", options);
      } else if (!answer.isSuccess()) {
        LOG.warn("the Lease {} was not given back, so a standby waits until it expires: {}", options, lock.describe(answer));
      }
      return answer.isSuccess();
    });
  }

  private boolean isCompeting() {
    if (state == State.LEADER && !isLeader()) {
      String cause = lastProblem.isEmpty() ? "" : ": " + lastProblem;
      lose("was not renewed within " + options.renewDeadline().toMillis() / 1000.0 + " s" + cause);
    }
    return state == State.STANDBY || state == State.LEADER;
  }

  /** A leader renews the version that it knows, and reads the Lease only if that fails. */
  private synchronized void attempt() {
    if (isCompeting()) {
      CompletionStage<Boolean> renewed = state == State.LEADER ? claim(seen) : completedFuture(false);
      attempt = renewed.thenCompose(done -> done ? completedFuture(true) : lock.get().thenCompose(this::onRead))
          .thenRun(() -> nextAttempt.restart(options.retryPeriod(), this::attempt));
    }
  }

  private synchronized CompletionStage<Boolean> onRead(Answer answer) {
    Lease lease = lock.read(answer);
    if (!isCompeting() || (lease == null && answer.code() != 404)) {
      return completedFuture(failed(answer));
    }
    if (lease != null) {
      observe(lease);
    }
    // A Lease that was deleted stays its holder's, which notices the deletion only at its next renewal.
    Lease last = seen;
    if (last == null || last.holder().isEmpty() || last.holder().equals(options.identity())
        || (state == State.STANDBY && nanoTime.getAsLong() - seenChangeAt >= last.duration().toNanos())) {
      return claim(lease);
    }
    if (state == State.LEADER) {
      lose("was taken by " + last.holder());
      return completedFuture(false);
    }
    lastProblem = "";
    return rightsConfirmed ? completedFuture(false) : lock.rehearse(last).thenApply(this::onRehearsed);
  }

  private void observe(Lease lease) {
    if (seen == null || !seen.spec().equals(lease.spec())) {
      seenChangeAt = nanoTime.getAsLong();
    }
    if (!lease.holder().isEmpty() && (seen == null || !seen.holder().equals(lease.holder()))) {
      LOG.info("the Lease {} is held by {}", options, lease.holder().equals(options.identity()) ? "this process" : lease.holder());
    }
    seen = lease;
  }

  /** Without the rehearsal, a standby would learn that it may not update the Lease only when the leader has failed. */
  private synchronized boolean onRehearsed(Answer answer) {
    rightsConfirmed = answer.isSuccess() || answer.code() == 409;
    return !rightsConfirmed && answer.code() != 404 && failed(answer);
  }

  private CompletionStage<Boolean> claim(@Nullable Lease lease) {
    claimed = true;
    long sentAt = nanoTime.getAsLong();
    CompletionStage<Answer> sent = lock.claim(lease);
    if (lease == null && !rightsConfirmed) { // only a renewal shows that the Lease may be updated, too
      return sent.thenCompose(this::onCreated);
    }
    return sent.thenApply(answer -> onClaimed(answer, sentAt));
  }

  private synchronized CompletionStage<Boolean> onCreated(Answer answer) {
    Lease lease = lock.read(answer);
    return isCompeting() && lease != null ? claim(lease) : completedFuture(answer.code() != 409 && failed(answer));
  }

  private synchronized boolean onClaimed(Answer answer, long sentAt) {
    Lease lease = lock.read(answer);
    if (!isCompeting() || lease == null) {
      return answer.code() != 409 && answer.code() != 404 && failed(answer);
    }
    observe(lease);
    rightsConfirmed = true;
    lastProblem = "";
    long until = sentAt + options.renewDeadline().toNanos();
    long left = until - nanoTime.getAsLong();
    if (left > 0) { // otherwise the process was paused meanwhile, and the answer proves nothing
      leadsUntil = until;
      deadline.restart(Duration.ofNanos(left).plusMillis(1), this::checkDeadline);
      if (state == State.STANDBY) {
        state = State.LEADER;
        leadsSince = sentAt;
        cluster.post(this::catchUp);
      } else if (!warned) {
        notReadyReason().ifPresent(reason -> {
          warned = true;
          LOG.warn("no pod is scheduled yet: {}", reason);
        });
      }
    }
    return true;
  }

  private void catchUp() {
    catchingUp = cluster.catchUp();
    CompletableFuture.allOf(catchingUp.values().toArray(CompletableFuture<?>[]::new)).minimalCompletionStage()
        .thenRun(() -> cluster.post(this::announce));
  }

  private void announce() {
    if (isLeader()) {
      elected.complete(null);
    }
  }

  private synchronized void checkDeadline() {
    isCompeting();
  }

  /** Records a request that failed, and returns {@code false}. Later refusals may pass: a restarted server refuses all for a moment. */
  private boolean failed(Answer answer) {
    if (!isCompeting()) {
      return false;
    }
    String problem = lock.describe(answer);
    if (!rightsConfirmed && Set.of(403, 404, 422).contains(answer.code())) {
      String message = "the Lease " + options + " cannot be used: " + problem + "; " + (answer.code() == 403
          ? "grant get, create and update on leases.coordination.k8s.io in the namespace " + options.namespace()
          : "choose an existing namespace and a valid name");
      end(State.LOST);
      cluster.post(() -> elected.completeExceptionally(new IllegalStateException(message)));
    } else if (!problem.equals(lastProblem)) {
      LOG.warn("the Lease {} cannot be {}; retrying: {}", options, state == State.LEADER ? "renewed" : "acquired", problem);
    }
    lastProblem = problem;
    return false;
  }

  private void lose(String how) {
    end(State.LOST);
    String cause = "the Lease " + options + " " + how;
    cluster.post(() -> {
      lost.complete(cause);
      elected.completeExceptionally(new IllegalStateException(cause));
    });
  }

  private void end(State last) {
    state = last;
    nextAttempt.stop();
    deadline.stop();
  }
}
