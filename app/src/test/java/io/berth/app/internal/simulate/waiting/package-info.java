/** The reasons and the advice that a waiting pod gets. */
@NullMarked
package io.berth.app.internal.simulate.waiting;

import org.jspecify.annotations.NullMarked;
