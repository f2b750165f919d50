/** Templates shared by the pages. Not for use outside Berth. */
@NullMarked
package io.berth.app.page.internal;

import org.jspecify.annotations.NullMarked;
