/** A pod's controller, the rules of Jobs, and what Berth knows of each operator. */
@NullMarked
package io.berth.objects.internal.workloads;

import org.jspecify.annotations.NullMarked;
