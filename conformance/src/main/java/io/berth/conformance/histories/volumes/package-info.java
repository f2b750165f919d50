/**
 * Histories about volumes: static and provisioned volumes, attach limits, exclusive claims and inline disks, with a volume controller that
 * is late or stopped. {@code NaiveStorage} and {@code VolumeChecks} share no code with the volume plugins.
 */
@NullMarked
package io.berth.conformance.histories.volumes;

import org.jspecify.annotations.NullMarked;
