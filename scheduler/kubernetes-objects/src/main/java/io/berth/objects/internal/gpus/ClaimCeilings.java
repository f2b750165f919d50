package io.berth.objects.internal.gpus;

import java.math.BigDecimal;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The ceilings of unallocated claims in the accounting of queues. An alternative that costs more GPUs than its request's ceiling is ruled
 * out on the nodes that have a cheaper one. A ceiling does not change the least demand of a claim, so pending pods keep their charges. A
 * {@link Size} does. Claims are given as {@code namespace/name}, and alternatives as {@code request/subrequest}.
 */
public interface ClaimCeilings {

  /**
   * The alternatives that an earlier claim of the same template had. Each request that lists one of them gets no later one.
   *
   * @param mayGrow whether it may get an earlier one
   */
  record Size(Set<String> alternatives, boolean mayGrow) {}

  /** Returns whether any unallocated claim has alternatives. */
  boolean mayBeNeeded();

  /** Returns false for a claim without a choice of sizes. Also for that of a placed pod, which is charged under the present ceilings. */
  boolean canChange(String claim);

  /** Returns how many more GPUs the claim's largest alternatives take than its smallest. */
  BigDecimal spanOf(String claim);

  /** Returns the ceilings that give each request its part of the spare GPUs, in proportion to its part of a job's span. */
  List<BigDecimal> dividing(BigDecimal spare, BigDecimal spanOfJob, String claim);

  /** Returns the ceilings that leave only the smallest alternatives of each node. */
  List<BigDecimal> lowestOf(String claim);

  /** Returns the ceiling of each request, or nothing if the claim has none. */
  List<BigDecimal> of(String claim);

  /** Sets the ceilings of a claim that {@link #canChange}. They last until it is allocated. */
  void set(String claim, List<BigDecimal> ceilings);

  /** Lowers the ceilings to the costs of these alternatives on a node, and charges the claim's placed pods accordingly. */
  void lowerTo(String claim, Set<String> alternatives, String node);

  /** Sets or removes the size of an unallocated claim with alternatives, and returns whether that is a change. Its pods are charged anew. */
  boolean keepTo(String claim, @Nullable Size size);

  @Nullable Size sizeOf(String claim);

  /** Returns whether a request of the claim lists one of the first alternatives after all of the others that it lists. */
  boolean isLater(String claim, Set<String> alternatives, Set<String> others);

  boolean allows(String claim, String alternative, String node);
}
