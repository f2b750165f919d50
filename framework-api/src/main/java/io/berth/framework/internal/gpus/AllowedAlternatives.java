package io.berth.framework.internal.gpus;

import io.berth.framework.Handle;
import java.math.BigDecimal;
import java.util.List;

/**
 * The alternatives of unallocated claims that queues allow. The allocator skips the others, and so a queue need not charge them. Filter may
 * read this from other threads while the scheduler's thread waits.
 */
public final class AllowedAlternatives {
  private Rule rule = new Rule() {};

  /** The answers of the queues. A claim is given as {@code namespace/name}, and an alternative as {@code request/subrequest}. */
  public interface Rule {
    default boolean allows(String claim, String alternative, String node) {
      return true;
    }

    /** Returns the most GPUs for each request, or nothing. Equal claims with equal ceilings get the same answers. */
    default List<BigDecimal> ceilingsOf(String claim) {
      return List.of();
    }

    /** Returns the plugins whose events may raise a ceiling. */
    default List<String> plugins() {
      return List.of();
    }
  }

  /** Returns the one instance of the handle's scheduler. */
  public static AllowedAlternatives of(Handle handle) {
    return handle.shared(AllowedAlternatives.class, AllowedAlternatives::new);
  }

  public void provide(Rule implementation) {
    rule = implementation;
  }

  public Rule rule() {
    return rule;
  }
}
