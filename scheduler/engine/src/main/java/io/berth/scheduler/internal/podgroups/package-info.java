/** The plugin that holds the members of pod groups, and the source for upstream's API. The group cycle is in {@code cycle}. */
@NullMarked
package io.berth.scheduler.internal.podgroups;

import org.jspecify.annotations.NullMarked;
