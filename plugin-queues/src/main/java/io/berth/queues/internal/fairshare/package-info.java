/** The arithmetic of fair shares. */
@NullMarked
package io.berth.queues.internal.fairshare;

import org.jspecify.annotations.NullMarked;
