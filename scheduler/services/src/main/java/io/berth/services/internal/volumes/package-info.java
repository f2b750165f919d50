/** The scheduler's view of storage, with the volumes that pods have booked. */
@NullMarked
package io.berth.services.internal.volumes;

import org.jspecify.annotations.NullMarked;
