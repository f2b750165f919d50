/** The profile of the scenarios in the packages below. */
@NullMarked
package io.berth.queues.scenarios;

import org.jspecify.annotations.NullMarked;
