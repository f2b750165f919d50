/** The console blocks of the README and the guides. */
@NullMarked
package io.berth.app.internal.simulate.docs;

import org.jspecify.annotations.NullMarked;
