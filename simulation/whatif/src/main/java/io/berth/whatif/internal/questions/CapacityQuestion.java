package io.berth.whatif.internal.questions;

/**
 * A question that is answered by changing a settled simulation and letting its controllers and its scheduler react.
 *
 * @param <A> the type of its answer
 */
public interface CapacityQuestion<A> {
  /** Returns the answer. Call {@link Inquiry#ask} instead, which handles unusable input. */
  A answer(Inquiry inquiry);
}
