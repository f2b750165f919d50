/** Plans that move pods, computed for manifests. */
@NullMarked
package io.berth.whatif.internal.plan;

import org.jspecify.annotations.NullMarked;
