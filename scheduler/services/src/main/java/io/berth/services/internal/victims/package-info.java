/** What a set of victims costs. Preemption, reclaim and plans share these measures. */
@NullMarked
package io.berth.services.internal.victims;

import org.jspecify.annotations.NullMarked;
