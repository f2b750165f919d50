/**
 * Dynamic resource allocation: pods that claim devices.
 *
 * <p>Source: pkg/scheduler/framework/plugins/dynamicresources, v1.38.0-rc.0.
 *
 * <p>Artifact: {@code io.berth:berth-plugin-dynamicresources}
 */
@NullMarked
package io.berth.dynamicresources;

import org.jspecify.annotations.NullMarked;
