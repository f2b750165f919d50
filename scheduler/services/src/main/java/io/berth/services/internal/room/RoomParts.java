package io.berth.services.internal.room;

import io.berth.services.internal.base.AdmissionFailures;
import io.berth.services.internal.base.RejectionKinds;
import io.berth.services.internal.ports.ClusterFacts;
import io.berth.services.internal.ports.DeviceRules;
import io.berth.services.internal.ports.EngineView;
import io.berth.services.internal.ports.PodAges;
import io.berth.services.internal.ports.ProtectionEnds;
import io.berth.services.internal.ports.QueueRules;
import io.berth.services.internal.ports.RuleRefusals;
import io.berth.services.internal.ports.SchedulingRules;
import io.berth.services.internal.ports.SearchFailures;
import io.berth.services.internal.state.StoredState;
import io.berth.services.internal.waiting.Refusals;
import java.util.function.Supplier;

/** The services outside of this package on which a {@link RoomTracker} and its helpers depend. */
public record RoomParts(
    StoredState storedState,
    Refusals refusals,
    RejectionKinds rejectionKinds,
    CustomLimits customLimits,
    ProtectionEnds protectionEnds,
    RuleRefusals ruleRefusals,
    SearchFailures searchFailures,
    ClusterFacts clusterFacts,
    Supplier<SchedulingRules> rules,
    Supplier<QueueRules> queueRules,
    PodAges ages,
    AdmissionFailures admissionFailures,
    EngineView engine,
    Supplier<DeviceRules> deviceRules) {}
