/** A seeded fuzz of the resize webhook, on a server that the fuzz starts on loopback. */
@NullMarked
package io.berth.conformance.webhook;

import org.jspecify.annotations.NullMarked;
