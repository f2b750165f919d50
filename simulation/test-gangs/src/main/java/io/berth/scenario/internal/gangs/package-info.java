/** Fixtures for Berth's own scenarios with pod groups. */
@NullMarked
package io.berth.scenario.internal.gangs;

import org.jspecify.annotations.NullMarked;
