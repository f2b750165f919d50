/** Disruption budgets, and the executor that removes the victims of a preemption. */
@NullMarked
package io.berth.framework.disruption;

import org.jspecify.annotations.NullMarked;
