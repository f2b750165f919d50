package io.berth.scheduler.internal.queue;

/**
 * The number of periodic retries that may begin in a long queue. Pods keep their places there, so a retried pod goes before every younger
 * one. If one attempt for each took longer than the period, the first would be due again, and a new pod would never have its attempt.
 *
 * <p>So a hundred retries begin at a time, and while other pods are ready, each further one must be earned by four attempts. An overdue
 * pod stays in the pool meanwhile, where events wake it as usual.
 */
final class RetryAllowance {
  private static final int MOST_RETRIES = 100;
  private static final int ATTEMPTS_FOR_A_RETRY = 4;
  private static final int MOST_ATTEMPTS = MOST_RETRIES * ATTEMPTS_FOR_A_RETRY;

  private int earnedAttempts = MOST_ATTEMPTS;

  int retries() {
    return earnedAttempts / ATTEMPTS_FOR_A_RETRY;
  }

  void spend(int retries) {
    earnedAttempts = Math.max(0, earnedAttempts - retries * ATTEMPTS_FOR_A_RETRY);
  }

  void attemptBegins() {
    earnedAttempts = Math.min(MOST_ATTEMPTS, earnedAttempts + 1);
  }

  /** Must be called when no pod is ready. */
  void refill() {
    earnedAttempts = MOST_ATTEMPTS;
  }
}
