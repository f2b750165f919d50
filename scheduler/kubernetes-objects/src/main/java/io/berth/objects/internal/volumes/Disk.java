package io.berth.objects.internal.volumes;

import org.jspecify.annotations.Nullable;

/**
 * A volume as attach limits count it.
 *
 * @param driver the name of its CSI driver
 * @param handle its identity within the driver
 */
public record Disk(String driver, String handle) {
  // Written out, because Filter compares disks for each node. Without the full JIT compiler, the generated methods are far slower.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Disk that && handle.equals(that.handle) && driver.equals(that.driver);
  }

  @Override
  public int hashCode() {
    return handle.hashCode();
  }
}
