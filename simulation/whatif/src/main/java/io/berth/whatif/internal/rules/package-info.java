/** Workload rules, which say what pods a custom object stands for. A simulation runs each group of those pods as a Deployment. */
@NullMarked
package io.berth.whatif.internal.rules;

import org.jspecify.annotations.NullMarked;
