/** Manifests, dumps and configurations as users have them. */
@NullMarked
package io.berth.app.internal.simulate.input;

import org.jspecify.annotations.NullMarked;
