/** The pod groups of KAI, Volcano and scheduler-plugins. */
@NullMarked
package io.berth.queues.internal.formats;

import org.jspecify.annotations.NullMarked;
