/** Code that several of Berth's modules share. It is not API. */
@NullMarked
package io.berth.framework.internal;

import org.jspecify.annotations.NullMarked;
