/** Claims and GPUs, and what queues charge for them. */
@NullMarked
package io.berth.app.internal.simulate.devices;

import org.jspecify.annotations.NullMarked;
