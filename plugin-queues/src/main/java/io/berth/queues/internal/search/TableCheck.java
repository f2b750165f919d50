package io.berth.queues.internal.search;

import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.services.internal.room.ShortcutCheck;
import java.util.List;

/**
 * The {@link ShortcutCheck} of a search's arithmetic. The plugins must never find a place that the table denies: on one node, and for the
 * whole job. Both are checked without victims, and with all units gone, whatever the rule says about them.
 */
record TableCheck(ShortcutCheck check, WaitingJob job, Offer offer, Trials trials, StepBudget steps) {
  private static final int MOST_NODES = 16;

  /** Checks the places of each kind on the first nodes of each table, and whether any table seats the job. */
  void run(List<JobNeeds.Kind> kinds, List<List<NodeInfo>> tables, List<PricedUnit> units, boolean isNoFinal) {
    for (List<PricedUnit> gone : List.of(List.<PricedUnit>of(), units)) {
      tables.stream().flatMap(List::stream).distinct().limit(MOST_NODES)
          .forEach(node -> kinds.forEach(kind -> checkNode(kind, node, gone)));
      if (isNoFinal && tables.stream().noneMatch(nodes -> hasRoom(draftOf(kinds, nodes, gone)))) {
        checkNoPlacement(PricedUnit.podsOf(gone));
      }
    }
  }

  /** Checks that the other units of the offer add no place to those that the useful ones make. */
  void checkOthersAreUseless(List<PricedUnit> useful, List<JobNeeds.Kind> kinds, List<List<NodeInfo>> tables) {
    for (List<NodeInfo> nodes : useful.size() < offer.unchecked().size() ? tables : List.<List<NodeInfo>>of()) {
      for (JobNeeds.Kind kind : kinds) {
        if (draftOf(List.of(kind), nodes, useful).table.unseated(0) > draftOf(List.of(kind), nodes, offer.unchecked()).table.unseated(0)) {
          check.fail("only " + useful + " count as useful for " + job.name() + ", but other units make further places");
        }
      }
    }
  }

  private Draft draftOf(List<JobNeeds.Kind> kinds, List<NodeInfo> nodes, List<PricedUnit> gone) {
    var draft = new Draft(offer, new NodeTable(offer.needs, kinds, nodes, null, steps), steps);
    gone.stream().filter(unit -> !draft.victims.covers(unit)).forEach(draft::add);
    return draft;
  }

  private static boolean hasRoom(Draft draft) {
    return draft.isWithinLimits() && draft.table.seatsEachKind();
  }

  private void checkNode(JobNeeds.Kind kind, NodeInfo node, List<PricedUnit> gone) {
    List<PricedUnit> here = gone.stream().filter(unit -> unit.nodes().contains(node.name())).toList();
    int missing = draftOf(List.of(kind.limitedBy(null)), List.of(node), here).table.unseated(0);
    int counted = kind.members().size() - missing;
    if (missing > 0 && kind.mayUse().test(node)
        && trials.placesOn(node.name(), kind.members().subList(0, counted + 1), PricedUnit.podsOf(here)) > counted) {
      check.fail("the table has " + counted + " places for " + job.name() + " on node " + node.name() + " without " + here
          + ", but the plugins find more");
    }
  }

  private void checkNoPlacement(List<PodInfo> gone) {
    List<PodInfo> placed = trials.placeAnywhere(gone, node -> 0);
    if (!placed.isEmpty() && !trials.confirm(placed, gone).isEmpty()) {
      check.fail("the table has no room for " + job.name() + " without " + gone.stream().map(PodInfo::key).toList()
          + ", but the plugins place it on " + placed.stream().map(PodInfo::nodeName).toList());
    }
  }
}
