package io.berth.resize.fairshare;

import io.berth.resize.queues.QueueResource;
import java.util.List;
import java.util.Locale;

/**
 * A queue's sort key among its siblings. The first of eight steps that tells two queues apart decides. Immutable.
 *
 * <p>A queue's <em>allocatable share</em> is the larger of its quota and its fair share, capped by its limit. Its <em>dominant share</em>
 * is its highest ratio of use to allocatable share.
 */
public final class QueueRank {
  /** The dominant share for each unit used of a resource whose share is zero, as in KAI. */
  private static final double ZERO_SHARE_PENALTY = 1000;
  private static final Step[] STEPS = Step.values();

  private final QueueShare share;
  private final boolean overFairShare;
  private final boolean overQuota;
  private final int priority;
  private final boolean usesZeroShare;
  private final double dominantWithJob;
  private final double dominant;

  private enum Step {
    FAIR_SHARE, QUOTA, PRIORITY, ZERO_SHARE, DOMINANT_WITH_JOB, DOMINANT, ALLOCATABLE, AGE
  }

  /**
   * Ranks a queue.
   *
   * @param job the requests of the queue's next job
   * @param total the cluster; a resource that it lacks is left out of the first step
   */
  public QueueRank(QueueShare share, ShareAmounts allocated, ShareAmounts job, ShareAmounts total) {
    ShareAmounts withJob = allocated.plus(job);
    boolean overInAll = !allocated.isWithin(share.fairShare());
    boolean zeroShare = false;
    double before = 0;
    double after = 0;
    for (QueueResource resource : ShareAmounts.RESOURCES) {
      overInAll = overInAll && (!total.has(resource) || allocated.exceeds(share.fairShare(), resource));
      if (withJob.has(resource)) {
        double allocatable = share.allocatable().rounded(resource);
        double base = Double.isInfinite(allocatable) ? total.rounded(resource) : allocatable;
        zeroShare |= allocatable == 0;
        before = Math.max(before, ratio(allocated.rounded(resource), base));
        after = Math.max(after, ratio(withJob.rounded(resource), base));
      }
    }
    this.share = share;
    this.overFairShare = overInAll;
    this.overQuota = !withJob.isWithin(share.quota());
    this.priority = share.queue().priority();
    this.usesZeroShare = zeroShare;
    this.dominantWithJob = after;
    this.dominant = before;
  }

  private static double ratio(double used, double base) {
    return base == 0 ? used * ZERO_SHARE_PENALTY : used / base;
  }

  /**
   * Returns a negative number if {@code a} goes first. Allocatable shares are only partially ordered, so ties of the first six steps need
   * not be transitive: use a heap, not {@link List#sort}.
   */
  public static int compare(QueueRank a, QueueRank b) {
    return a.compareAt(a.decidingStep(b), b);
  }

  private Step decidingStep(QueueRank other) {
    for (Step step : STEPS) {
      if (compareAt(step, other) != 0) {
        return step;
      }
    }
    return Step.AGE;
  }

  private int compareAt(Step step, QueueRank other) {
    return switch (step) {
      case FAIR_SHARE -> Boolean.compare(overFairShare, other.overFairShare);
      case QUOTA -> Boolean.compare(overQuota, other.overQuota);
      case PRIORITY -> Integer.compare(other.priority, priority);
      case ZERO_SHARE -> Boolean.compare(usesZeroShare, other.usesZeroShare);
      case DOMINANT_WITH_JOB -> Double.compare(dominantWithJob, other.dominantWithJob);
      case DOMINANT -> Double.compare(dominant, other.dominant);
      case ALLOCATABLE -> Boolean.compare(
          other.share.allocatable().isWithin(share.allocatable()), share.allocatable().isWithin(other.share.allocatable()));
      case AGE -> QueueShare.OLDER_FIRST.compare(share.queue(), other.share.queue());
    };
  }

  /** Returns the queue's name. */
  public String queue() {
    return share.name();
  }

  /** Returns a sentence on why this queue goes before a later one. */
  public String explainLeadOver(QueueRank later) {
    return "queue " + queue() + " goes before " + later.queue() + ": " + switch (decidingStep(later)) {
      case FAIR_SHARE -> later.queue() + " is over its fair share of every resource";
      case QUOTA -> "only " + queue() + " stays within its quota";
      case PRIORITY -> "its priority is " + priority + " against " + later.priority;
      case ZERO_SHARE -> later.queue() + " would use a resource of which it has no share";
      case DOMINANT_WITH_JOB -> "with its next pod it uses " + portions(dominantWithJob, later.dominantWithJob);
      case DOMINANT -> "it uses " + portions(dominant, later.dominant);
      case ALLOCATABLE -> "its share is smaller";
      case AGE -> share.queue().created().equals(later.share.queue().created()) ? "they are equal, so the name decides" : "it is older";
    };
  }

  private String portions(double mine, double theirs) {
    return usesZeroShare
        ? "less, and neither has a share"
        : String.format(Locale.ROOT, "%.1f%% of its share against %.1f%%", 100 * mine, 100 * theirs);
  }
}
