/** Results of the arithmetic of fair shares that are not API. */
@NullMarked
package io.berth.queues.internal.fairshare;

import org.jspecify.annotations.NullMarked;
