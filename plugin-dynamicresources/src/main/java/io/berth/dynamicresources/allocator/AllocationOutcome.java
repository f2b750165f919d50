package io.berth.dynamicresources.allocator;

import java.util.List;

/** What came of a search for devices on one node. */
public sealed interface AllocationOutcome permits Allocated, AllocationOutcome.NotPossible, AllocationOutcome.Failed {

  /**
   * How many steps the search took: upstream's numAllocateOneInvocations.
   */
  long steps();

  /**
   * The claims cannot all be allocated on this node now.
   *
   * @param steps the steps of the search
   * @param reasons one line for each cause; empty for parsed claims, whose causes {@link Allocator#explain} finds on request
   */
  record NotPossible(long steps, List<String> reasons) implements AllocationOutcome {
    /** Copies the list. */
    public NotPossible {
      reasons = List.copyOf(reasons);
    }

    /** Creates an outcome whose causes have not been sought. */
    public NotPossible(long steps) {
      this(steps, List.of());
    }
  }

  /**
   * Something is wrong: with a claim, a class, an expression, a pool; or the time was up.
   *
   * @param message what, as upstream words it
   * @param thisNodeOnly whether other nodes may still do (upstream's ErrFailedAllocationOnNode); else the whole attempt has
   *     failed
   * @param steps the steps of the search
   */
  record Failed(String message, boolean thisNodeOnly, long steps) implements AllocationOutcome {}
}
