package io.berth.opsche;

import io.berth.framework.Handle;
import io.berth.opsche.config.Hold;
import io.berth.testkit.contract.EnqueueContract;
import io.berth.testkit.contract.PreEnqueueContract;
import io.berth.testkit.contract.PreFilterContract;
import io.berth.testkit.contract.ReserveContract;
import io.berth.testkit.internal.Sweep;
import java.util.List;
import org.junit.jupiter.api.Nested;

/** The contract kits, run while a plan is active. */
class OpscheContractTest {
  @Nested
  class PreEnqueue extends PreEnqueueContract<Opsche> {
    @Override
    protected int cases() {
      return Sweep.share(super.cases());
    }

    @Override
    protected Opsche create(Handle handle) {
      return ActivePlan.install(handle, Hold.ALL);
    }
  }

  @Nested
  class PreFilter extends PreFilterContract<Opsche> {
    @Override
    protected int cases() {
      return Sweep.share(super.cases());
    }

    @Override
    protected Opsche create(Handle handle) {
      return ActivePlan.install(handle, Hold.PLAN_NODES);
    }
  }

  @Nested
  class Enqueue extends EnqueueContract<Opsche> {
    @Override
    protected int cases() {
      return Sweep.share(super.cases());
    }

    @Override
    protected Opsche create(Handle handle) {
      return ActivePlan.install(handle, Hold.PLAN_NODES);
    }
  }

  @Nested
  class Reserve extends ReserveContract<Opsche> {
    @Override
    protected int cases() {
      return Sweep.share(super.cases());
    }

    @Override
    protected Opsche create(Handle handle) {
      return ActivePlan.install(handle, Hold.PLAN_NODES);
    }

    @Override
    protected Object books(Opsche plugin) {
      return List.of(plugin.state(), plugin.preEnqueue(ActivePlan.PLANNED));
    }
  }
}
