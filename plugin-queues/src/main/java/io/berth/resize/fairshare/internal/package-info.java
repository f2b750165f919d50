/** Results of the arithmetic of fair shares that are not API. */
@NullMarked
package io.berth.resize.fairshare.internal;

import org.jspecify.annotations.NullMarked;
