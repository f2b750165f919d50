/** What Kubernetes' objects mean: their kinds, times, bounds and JSON. The scheduler, the simulator and the client share this reading. */
@NullMarked
package io.berth.objects.internal;

import org.jspecify.annotations.NullMarked;
