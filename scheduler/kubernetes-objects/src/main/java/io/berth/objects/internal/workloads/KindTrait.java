package io.berth.objects.internal.workloads;

/** A property of a kind of workload. {@link Operators} looks up which kinds have it. */
public enum KindTrait {
  /** Only starts other workloads, whose labels come first. */
  LAUNCHER,
  /** Each object that it creates is another job, and may have a corrected spec. */
  SUBMITS_JOBS,
  /** Has the default priority class {@code inference}. */
  INFERENCE,
  /** Has the default priority class {@code build}. */
  BUILD,
  /** Controls pods that are {@linkplain LongRunning sessions}. */
  SESSION,
  /** Replaces a deleted pod at once or not at all, so a deletion without a replacement is a scale-down. */
  SCALES,
  /** Is one job whose launcher and workers have different controllers. Any other top owner, such as a workflow, may run unrelated jobs. */
  SEVERAL_CONTROLLERS,
  /** Consists of the replicated jobs of a JobSet. */
  REPLICATED_JOBS,
  /** Has a minimum that KAI's pod-grouper reads from its spec. */
  MINIMUM_IN_SPEC,
  /** Has a spec from which Berth infers the gangs of the pods below it. */
  SHAPES_GANG,
  /** Cannot work without any pod of its minimum, whatever the workload that it creates would tolerate. */
  NEEDS_ALL_PODS,
  /** Gets its pods only after the phase of Volcano's PodGroup has changed. */
  AWAITS_VOLCANO_PHASE,
  /** Gets no PodGroup of KAI from any controller. */
  NO_KAI_GROUP,
  /** Gets no PodGroup of Volcano from any controller. */
  NO_VOLCANO_GROUP,
  /** Gets no PodGroup of scheduler-plugins from any controller. */
  NO_SCHEDULER_PLUGINS_GROUP
}
