/** The settings and the steps behind the methods of {@code WhatIf}. */
@NullMarked
package io.berth.whatif.internal;

import org.jspecify.annotations.NullMarked;
