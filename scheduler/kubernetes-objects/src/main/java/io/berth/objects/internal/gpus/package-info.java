/** The one definition of a GPU: the names that count, and the part of a physical GPU that a device is. Queues, packing and reports share it. */
@NullMarked
package io.berth.objects.internal.gpus;

import org.jspecify.annotations.NullMarked;
