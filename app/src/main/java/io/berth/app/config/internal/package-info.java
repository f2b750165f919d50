/** Options shared by the commands. Not for use outside Berth. */
@NullMarked
package io.berth.app.config.internal;

import org.jspecify.annotations.NullMarked;
