/** Parts that several packages of the command share. Not an API. */
@NullMarked
package io.berth.app.internal;

import org.jspecify.annotations.NullMarked;
