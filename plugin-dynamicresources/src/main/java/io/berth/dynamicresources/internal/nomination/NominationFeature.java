package io.berth.dynamicresources.internal.nomination;

import io.berth.dynamicresources.internal.DevicePreemption;
import io.berth.dynamicresources.internal.DeviceState;
import io.berth.framework.Handle;
import io.berth.framework.NominationLoss;
import io.berth.framework.metrics.Counter;
import io.berth.framework.metrics.Gauge;
import io.berth.framework.metrics.SchedulerMetrics;
import io.berth.services.internal.SchedulerServices;

/** Assembles claim nomination for the plugin. Embedders read holds with {@link io.berth.dynamicresources.DeviceHolds}. */
public final class NominationFeature {

  private NominationFeature() {}

  /** Creates the feature for all profiles of a scheduler. */
  public static DevicePreemption create(Handle handle, SchedulerServices services, DeviceState devices) {
    NominatedDevices holds = new NominatedDevices(handle.nodeChanges());
    VictimClaims victims = new VictimClaims(devices.release()::isSettling, handle.nodeChanges());
    WakeUps wakeUps = new WakeUps(handle, devices, holds, victims);
    PendingReleases releases = new PendingReleases(handle, devices, victims);
    DeviceSimulator simulator = new DeviceSimulator(handle, devices.release(), holds, victims);
    victims.onRemoval(wakeUps::victimClaimRemoved);
    devices.claims().addListener(victims);
    devices.claims().addListener(releases);
    measure(holds, handle.metrics());
    var wide = new WideHolds(handle, services.room, devices, holds);
    NominationLifecycle lifecycle = new NominationLifecycle(handle, services.room, services.retries, services.held, devices, holds, wide,
        victims, simulator, releases, wakeUps);
    devices.claims().addListener(lifecycle::claimChanged);
    return new ClaimPreemption(devices, lifecycle, wide, simulator, releases, wakeUps);
  }

  private static void measure(NominatedDevices holds, SchedulerMetrics metrics) {
    Gauge current = metrics.gauge("berth_claim_nominations", "Nominated pods for which devices are held.");
    Counter ended = metrics.counter("berth_claim_nominations_ended_total", "Holds of devices that have ended.", "result");
    current.set(0);
    holds.addListener(
        (before, after, reason) -> {
          current.set(holds.withDevices());
          if (NominatedDevices.hasDevices(before) && !NominatedDevices.hasDevices(after)) {
            ended.increment(result(reason == null ? NominationLoss.REPLACED : reason));
          }
        });
  }

  private static String result(NominationLoss reason) {
    return switch (reason) {
      case BOUND -> "placed";
      case DELETED -> "deleted";
      case CLEARED -> "cleared";
      case REPLACED -> "replaced";
    };
  }
}
