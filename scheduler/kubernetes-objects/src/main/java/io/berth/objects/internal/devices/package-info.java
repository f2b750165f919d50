/**
 * What plugins share about devices: which classes stand for resources, and how many devices a node has.
 *
 * <p>Source: kube-scheduler/framework/listers.go (SharedDRAManager), v1.38.0-rc.0.
 */
@NullMarked
package io.berth.objects.internal.devices;

import org.jspecify.annotations.NullMarked;
