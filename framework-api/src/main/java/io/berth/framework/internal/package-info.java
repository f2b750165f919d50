/** The helpers of the API's own types, and the marks of Berth's plugins. They are not API. */
@NullMarked
package io.berth.framework.internal;

import org.jspecify.annotations.NullMarked;
