package io.berth.queues.internal.search;

import static java.util.Objects.requireNonNull;

import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The places that some nodes have for a job's members, as victims come and go. A <em>place</em> is room for one member of a kind. A change
 * touches only the rows of the victim's nodes.
 *
 * <p>For example, members need four GPUs, and a node has three free. It has no place, one without a victim of one GPU, and two without
 * victims of five. Unequal members take their places kind by kind, the largest first. A {@link SpreadLimit} may leave some places unused.
 */
final class NodeTable {

  private final JobNeeds needs;
  private final @Nullable Trials filters;
  private final StepBudget steps;
  private final List<Column> columns = new ArrayList<>();
  private final Map<String, Row> rows = new LinkedHashMap<>();

  private static final class Row {
    final String node;
    /** It is shared with the job's other tables until a victim changes it. */
    NodeRoom free;
    boolean isShared = true;
    final List<PricedUnit> victims = new ArrayList<>(0);
    final List<Cell> cells = new ArrayList<>(1);

    Row(String node, NodeRoom free) {
      this.node = node;
      this.free = free;
    }
  }

  /** The places of one kind on all nodes, as if there were no other kind. An outdated cell has none until it is counted again. */
  private static final class Column {
    final JobNeeds.Kind kind;
    final List<Cell> cells = new ArrayList<>();
    final BitSet outdated = new BitSet();
    final BitSet withPlaces = new BitSet();

    /** The victims that the spread constraints of the kind count. */
    final List<PodInfo> countedVictims = new ArrayList<>(0);
    int places;

    Column(JobNeeds.Kind kind) {
      this.kind = kind;
    }

    int members() {
      return kind.members().size();
    }
  }

  private static final class Cell {
    final Column column;
    final Row row;
    final int index;
    final Map<Set<PricedUnit>, Integer> tried = new HashMap<>(0);
    int places;

    Cell(Column column, Row row) {
      this.column = column;
      this.row = row;
      this.index = column.cells.size();
    }

    void set(int count, boolean outdated) {
      column.places += count - places;
      places = count;
      column.withPlaces.set(index, count > 0);
      column.outdated.set(index, outdated);
    }
  }

  /**
   * Creates the table without victims.
   *
   * @param nodes in the order in which members take free places
   * @param filters if present, a place counts only if a trial on its node finds it too
   */
  NodeTable(JobNeeds needs, List<JobNeeds.Kind> kinds, List<NodeInfo> nodes, @Nullable Trials filters, StepBudget steps) {
    this.steps = steps;
    this.needs = needs;
    this.filters = filters;
    for (JobNeeds.Kind kind : kinds) {
      var column = new Column(kind);
      columns.add(column);
      for (NodeInfo node : nodes) {
        if (kind.mayUse().test(node)) {
          var cell = new Cell(column, rows.computeIfAbsent(node.name(), name -> new Row(name, needs.roomOn(node))));
          column.cells.add(cell);
          cell.row.cells.add(cell);
          cell.set(0, true);
        }
      }
    }
  }

  boolean runsTrials() {
    return filters != null;
  }

  Set<String> nodes() {
    return rows.keySet();
  }

  int membersOf(int kind) {
    return columns.get(kind).members();
  }

  List<String> nodesOf(int kind) {
    return columns.get(kind).cells.stream().map(cell -> cell.row.node).toList();
  }

  /** Frees the room of a new unit's pods, or with a negative sign takes it back. */
  void change(PricedUnit unit, List<RunningPod> pods, int sign) {
    for (RunningPod pod : pods) {
      Row row = rows.get(pod.info().nodeName());
      if (row != null) {
        row.free = row.isShared ? row.free.copy() : row.free;
        row.isShared = false;
        needs.free(row.free, pod.info(), pod.gpus(), sign);
      }
      for (Column column : columns) {
        countForSpread(column, pod.info(), sign);
      }
    }
    for (String node : unit.nodes()) {
      Row row = rows.get(node);
      if (row != null) {
        if (sign > 0) {
          row.victims.add(unit);
        } else {
          row.victims.remove(unit);
        }
        row.cells.forEach(cell -> cell.set(0, true));
      }
    }
  }

  private static void countForSpread(Column column, PodInfo victim, int sign) {
    SpreadLimit spread = column.kind.spread();
    if (spread != null && sign > 0 && spread.counts(victim)) {
      column.countedVictims.add(victim);
    } else if (sign < 0) {
      column.countedVictims.remove(victim);
    }
  }

  /** Returns a test for the nodes on which a further place is of no use just now, because their domain is ahead of another. */
  Predicate<String> aheadOfOthers(int kind) {
    Column column = columns.get(kind);
    SpreadLimit spread = column.kind.spread();
    return spread == null ? node -> false : seatsOf(column, spread)::isFull;
  }

  /** Returns whether the unit has a pod that the spread constraints of a kind count. Its eviction may help in any domain. */
  boolean lowersSpread(int kind, PricedUnit unit) {
    SpreadLimit spread = columns.get(kind).kind.spread();
    return spread != null && unit.pods().stream().map(RunningPod::info).anyMatch(spread::counts);
  }

  private SpreadLimit.Seats seatsOf(Column column, SpreadLimit spread) {
    while (!column.outdated.isEmpty()) {
      recount(column.cells.get(column.outdated.nextSetBit(0)));
    }
    Map<String, Integer> places = new LinkedHashMap<>();
    column.withPlaces.stream().mapToObj(column.cells::get).forEach(cell -> places.put(cell.row.node, cell.places));
    steps.read(places.size());
    return spread.seats(places, column.countedVictims);
  }

  /** Returns how much of the scarce resource a node lacks for one more place. */
  double lackingOn(String node, int kind) {
    double need = needs.scarceIn(columns.get(kind).kind.need().amounts());
    double free = needs.scarceIn(requireNonNull(rows.get(node)).free.amounts());
    return need == 0 || Double.isInfinite(free) || (runsTrials() && free >= need) ? 0 : need - free % need;
  }

  /** Returns how much of the scarce resource all nodes together lack for the job. */
  double lackingInAll() {
    double needed = columns.stream().mapToDouble(column -> column.members() * needs.scarceIn(column.kind.need().amounts())).sum();
    return needed - rows.values().stream().mapToDouble(row -> Math.max(0, needs.scarceIn(row.free.amounts()))).sum();
  }

  /** Returns whether each kind would have its places if it were the only one. No placement can do with less. */
  boolean seatsEachKind() {
    for (Column column : columns) {
      if (count(column, column.members()) < column.members()) {
        return false;
      }
    }
    return true;
  }

  boolean seatsAll() {
    return seatsEachKind() && (columns.size() == 1 || firstUnseatedKind() < 0);
  }

  /** Returns the first kind that lacks places, or -1. */
  int firstUnseatedKind() {
    Map<Row, NodeRoom> left = new HashMap<>();
    for (int kind = 0; kind < columns.size(); kind++) {
      if (seat(columns.get(kind), left).size() < columns.get(kind).members()) {
        return kind;
      }
    }
    return -1;
  }

  /** Returns how many members of a kind have no place beside the earlier kinds. */
  int unseated(int kind) {
    Column column = columns.get(kind);
    if (kind == 0 || count(column, 1) == 0) {
      return Math.max(0, column.members() - count(column, column.members()));
    }
    Map<Row, NodeRoom> left = new LinkedHashMap<>();
    columns.subList(0, kind).forEach(earlier -> seat(earlier, left));
    int lostToEarlier = 0;
    for (Map.Entry<Row, NodeRoom> shared : left.entrySet()) {
      for (Cell cell : shared.getKey().cells) {
        lostToEarlier += cell.column.equals(column) ? placesIn(cell) - shared.getValue().places(column.kind.need(), cell.places) : 0;
      }
    }
    int needed = column.members() + lostToEarlier;
    return Math.max(0, needed - count(column, needed));
  }

  /** Returns the members with their nodes. Equal members take the nodes of their victims first, and leave idle nodes to others. */
  List<PodInfo> placement() {
    Map<Row, NodeRoom> left = new HashMap<>();
    List<PodInfo> placed = new ArrayList<>();
    for (Column column : columns) {
      Stream<Cell> cells = column.cells.stream().sorted(Comparator.comparing(cell -> columns.size() == 1 && cell.row.victims.isEmpty()));
      Iterator<PodInfo> members = column.kind.members().iterator();
      seat(column, cells.iterator(), left).forEach(node -> placed.add(members.next().withNodeName(node)));
    }
    return placed;
  }

  private List<String> seat(Column column, Map<Row, NodeRoom> left) {
    var open = (BitSet) column.withPlaces.clone();
    open.or(column.outdated);
    return seat(column, open.stream().mapToObj(column.cells::get).iterator(), left);
  }

  /** Returns a node for as many members as possible, and takes their room from what earlier kinds have left. */
  private List<String> seat(Column column, Iterator<Cell> cells, Map<Row, NodeRoom> left) {
    SpreadLimit spread = column.kind.spread();
    Map<String, Integer> places = new LinkedHashMap<>();
    int missing = column.members();
    while (missing > 0 && cells.hasNext()) {
      Cell cell = cells.next();
      if (placesIn(cell) > 0) {
        int here = left.getOrDefault(cell.row, cell.row.free).places(column.kind.need(), Math.min(cell.places, missing));
        places.put(cell.row.node, here);
        missing -= spread == null ? here : 0; // a spread constraint chooses among all places
      }
    }
    List<String> seats = new ArrayList<>();
    if (spread == null) {
      places.forEach((node, count) -> seats.addAll(Collections.nCopies(count, node)));
    } else {
      seats.addAll(spread.seats(places, column.countedVictims).take(column.members()));
      steps.read(seats.size() * places.size());
    }
    seats.forEach(
        node -> left.computeIfAbsent(requireNonNull(rows.get(node)), row -> row.free.copy()).free(column.kind.need().amounts(), -1));
    steps.read(seats.size() / 2);
    return seats;
  }

  /** Counts outdated cells until the column has enough places. */
  private int count(Column column, int enough) {
    SpreadLimit spread = column.kind.spread();
    if (spread != null) {
      return seatsOf(column, spread).count();
    }
    while (column.places < enough && !column.outdated.isEmpty()) {
      recount(column.cells.get(column.outdated.nextSetBit(0)));
    }
    return column.places;
  }

  private int placesIn(Cell cell) {
    if (cell.column.outdated.get(cell.index)) {
      recount(cell);
    }
    return cell.places;
  }

  private void recount(Cell cell) {
    JobNeeds.Kind kind = cell.column.kind;
    int counted = cell.row.free.places(kind.need(), kind.members().size());
    Trials trials = filters;
    if (trials == null || counted == 0) {
      cell.set(counted, false);
    } else {
      cell.set(cell.tried.computeIfAbsent(Set.copyOf(cell.row.victims),
          _ -> trials.placesOn(cell.row.node, kind.members().subList(0, counted), PricedUnit.podsOf(cell.row.victims))), false);
    }
  }
}
