/** The state that a scheduler stores for its successor. Not API. */
@NullMarked
package io.berth.services.internal.state;

import org.jspecify.annotations.NullMarked;
