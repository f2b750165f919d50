package io.berth.whatif.internal.resize;

import io.berth.dynamicresources.cel.CelCompiler;
import io.berth.dynamicresources.cel.CelFeatures;
import io.berth.dynamicresources.internal.cel.CelAccess;
import io.berth.dynamicresources.internal.cel.CelDevice;
import io.berth.dynamicresources.internal.cel.CelEvaluationException;
import io.berth.dynamicresources.internal.cel.CompiledSelector;
import io.berth.objects.internal.devices.SelectorEvaluator;
import io.fabric8.kubernetes.api.model.resource.v1.Device;
import org.jspecify.annotations.Nullable;

/** Evaluates device selectors outside a scheduler. The compiler is slow to load, so it is created on first use. */
public final class CelSelectors implements SelectorEvaluator {

  private @Nullable CelCompiler cel;

  @Override
  public boolean matches(String expression, String driver, Device device) {
    cel = cel == null ? new CelCompiler(CelFeatures.STORED) : cel;
    CompiledSelector selector = CelAccess.get().selector(cel, expression);
    try {
      return selector.error() == null && selector.matches(CelDevice.of(driver, device));
    } catch (CelEvaluationException e) {
      return false; // the scheduler reports the failure for the pod
    }
  }
}
