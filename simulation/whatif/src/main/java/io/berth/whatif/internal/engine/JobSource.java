package io.berth.whatif.internal.engine;

import io.berth.app.manifest.Manifest;
import io.berth.app.script.Script;
import io.berth.app.workload.internal.ControlPlane;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.Collection;
import java.util.Iterator;

/** The jobs of a log, which arrive during a run. */
public interface JobSource {

  /**
   * Returns the steps that create the jobs, in time order. Each is built on demand. Called once, when the input's own pods have been tried.
   * If it reports an error, the run ends.
   */
  Iterator<Script.Step> begin(ControlPlane plane);

  /** Returns whether a new pod counts in the tables of jobs. */
  boolean isReported(Pod pod);

  /** Returns one Job of each size so far, for the warnings about workloads. */
  Collection<Manifest> samples();

  /** Returns how far the run has come. */
  String progress();
}
