/** Plans that move pods. */
@NullMarked
package io.berth.app.internal.simulate.plans;

import org.jspecify.annotations.NullMarked;
