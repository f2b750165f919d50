/** Parts of the manifest reader that commands share. Not an API. */
@NullMarked
package io.berth.app.manifest.internal;

import org.jspecify.annotations.NullMarked;
