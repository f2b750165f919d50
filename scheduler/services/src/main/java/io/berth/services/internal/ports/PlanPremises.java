package io.berth.services.internal.ports;

/** The ways in which the plans for a saved cluster differ from those of a running scheduler. Set them before the first snapshot. */
public final class PlanPremises {
  private boolean mayLackKinds;
  private boolean forSubmission;
  private boolean replacementsPreempt;

  /** Notes that the cluster comes from a file, which may have left out each kind of which it has no object. */
  public void readFromFile() {
    mayLackKinds = true;
  }

  public boolean mayLackKinds() {
    return mayLackKinds;
  }

  /** Requires plans to pass the checks of a submitted plan. A move that empties a node has no preemptor except its replacement. */
  public void planForSubmission(boolean emptiesNodes) {
    forSubmission = true;
    replacementsPreempt = emptiesNodes;
  }

  public boolean isForSubmission() {
    return forSubmission;
  }

  /** Returns whether a pod moves only if the victim rules let its replacement evict it. */
  public boolean replacementsPreempt() {
    return replacementsPreempt;
  }
}
