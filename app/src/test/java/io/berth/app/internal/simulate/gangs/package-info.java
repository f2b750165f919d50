/** Gangs with their controllers, and the nodes that they wait for. */
@NullMarked
package io.berth.app.internal.simulate.gangs;

import org.jspecify.annotations.NullMarked;
