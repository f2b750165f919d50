/**
 * Reading and checking of plugin arguments, for every module that brings plugins.
 *
 * <p>Artifact: {@code io.berth:berth-framework-api}
 */
@NullMarked
package io.berth.framework.config;

import org.jspecify.annotations.NullMarked;
