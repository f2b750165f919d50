/** What the Javadoc of the extension points promises to a plugin that is not built in, with each remedy of the complete scheduler. */
@NullMarked
package io.berth.conformance.custom;

import org.jspecify.annotations.NullMarked;
