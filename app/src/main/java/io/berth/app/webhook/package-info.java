/** The commands {@code berth webhook} and {@code berth webhook manifests}. */
@NullMarked
package io.berth.app.webhook;

import org.jspecify.annotations.NullMarked;
