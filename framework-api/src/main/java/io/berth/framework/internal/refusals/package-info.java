/** The record of why each job waits. Searches write it, and conditions, events and reports print it. */
@NullMarked
package io.berth.framework.internal.refusals;

import org.jspecify.annotations.NullMarked;
