package io.berth.dynamicresources.allocator;

import io.berth.dynamicresources.internal.allocator.CapacityDemand;
import io.berth.dynamicresources.internal.allocator.Request;
import io.berth.dynamicresources.internal.allocator.Wish;
import io.berth.dynamicresources.internal.slices.Attribute;
import io.berth.dynamicresources.internal.slices.CounterUse;
import io.berth.dynamicresources.internal.slices.Device;
import io.berth.dynamicresources.internal.slices.PoolAccess;
import io.berth.dynamicresources.internal.slices.PoolView;
import io.berth.dynamicresources.slices.DeviceUsage;
import io.berth.dynamicresources.slices.Features;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The facts about a node that pruning needs: which devices each request could get, what it would take with them, and which devices are
 * interchangeable. None depends on the choices of the search.
 *
 * <p>Upstream evaluates a selector or an attribute only when its search reaches the device, so an error may depend on the branches that it
 * visits. A survey therefore evaluates everything that any branch could evaluate. If something fails, there is no survey and no pruning,
 * and the search meets the error, or misses it, exactly as upstream's does.
 */
final class Survey {
  private final Features features;
  private final Candidates candidates;
  private final Bookings bookings;
  private final Supplies supplies;
  private final int[] pools;
  private final BitSet shareable = new BitSet();
  private final List<List<List<Option>>> options = new ArrayList<>();
  private final Map<Object, Supplies.@Nullable Draw[]> draws = new HashMap<>();
  /** By place: the options that could get the device, each followed by the values that its constraints see. */
  private final List<List<Object>> roles = new ArrayList<>();
  private final int[] classes;

  private Survey(Features features, Candidates candidates, Bookings bookings) {
    this.features = features;
    this.candidates = candidates;
    this.bookings = bookings;
    this.supplies = new Supplies(candidates);
    this.pools = new int[candidates.size()];
    this.classes = new int[candidates.size()];
    for (int pool = 0; pool < candidates.pools().size(); pool++) {
      for (int index = 0; index < candidates.pools().get(pool).size(); index++) {
        int place = candidates.place(pool, index);
        pools[place] = pool;
        shareable.set(place, features.consumableCapacity() && candidates.device(pool, index).allowsMultipleAllocations());
        roles.add(new ArrayList<>());
      }
    }
  }

  /**
   * Returns the survey, or {@code null} if some branch of the search could end in an error.
   *
   * @throws SearchAborted only if the search is cancelled
   */
  static @Nullable Survey of(Features features, List<ClaimState> claims, Candidates candidates, Bookings bookings, Effort effort)
      throws SearchAborted {
    if (claims.stream().anyMatch(claim -> mayGetTooMany(claim) || constrainsAllDevices(claim))) {
      return null;
    }
    Survey survey = new Survey(features, candidates, bookings);
    claims.forEach(survey::addOptions);
    for (Option option : survey.options.stream().flatMap(List::stream).flatMap(List::stream).toList()) {
      for (int place = 0; place < candidates.size(); place++) {
        effort.spend(1);
        try {
          survey.offer(option, place);
        } catch (SearchAborted possibleError) {
          return null;
        }
      }
    }
    survey.classify();
    return survey;
  }

  /** Returns whether some choice of alternatives exceeds the size limit of a claim. */
  private static boolean mayGetTooMany(ClaimState claim) {
    long room = Search.MOST_DEVICES;
    for (Request request : claim.claim().requests()) {
      room -= request.wishes().stream().mapToLong(wish -> claim.wish(wish.number).count()).reduce(0, Math::max);
      if (room < 0) {
        return true;
      }
    }
    return false;
  }

  /** A constraint that refuses one of "all devices" is an error, and not a dead end. */
  private static boolean constrainsAllDevices(ClaimState claim) {
    return claim.claim().requests().stream().flatMap(request -> request.wishes().stream()).filter(wish -> wish.mode == Wish.Mode.ALL)
        .anyMatch(wish -> claim.claim().constraints().stream().anyMatch(constraint -> constraint.applies()[wish.number]));
  }

  private void addOptions(ClaimState claim) {
    List<AttributeValues> constraints = new ArrayList<>();
    for (int i = 0; i < claim.constraints(); i++) {
      constraints.add(new AttributeValues(claim.constraint(i), candidates.size()));
    }
    int claimIndex = options.size();
    options.add(claim.claim().requests().stream()
        .map(request -> request.wishes().stream().map(wish -> option(claimIndex, claim.wish(wish.number), constraints)).toList()).toList());
  }

  private Option option(int claim, WishState state, List<AttributeValues> constraints) {
    Wish wish = state.wish();
    return new Option(claim, state, constraints.stream().filter(values -> values.state().constraint().applies()[wish.number]).toList(),
        draws.computeIfAbsent(List.of(wish.adminAccess, wish.capacity), _ -> new Supplies.Draw[candidates.size()]));
  }

  /** Adds the device to the option if it passes the checks of the search, which are made in the same order here. */
  private void offer(Option option, int place) throws SearchAborted {
    int pool = pools[place];
    int index = index(place);
    PoolView view = candidates.pools().get(pool);
    Device device = view.device(index);
    boolean isTaken = !option.hasAdminAccess() && candidates.ledger(pool).isTaken(view.number(index));
    if (isTaken || !option.wish.matches(view, index, place, features) || !hasCapacity(option, place) || !isUsable(option, place)) {
      return;
    }
    List<Attribute> values = new ArrayList<>(option.constraints.size());
    for (AttributeValues constraint : option.constraints) {
      Attribute value = constraint.state().valueOf(option.wish.wish(), device, place);
      if (value == null) {
        return;
      }
      values.add(value);
    }
    for (int i = 0; i < values.size(); i++) {
      option.constraints.get(i).add(place, values.get(i));
    }
    option.devices.set(place);
    roles.get(place).add(option);
    roles.get(place).addAll(values);
    if (!option.hasAdminAccess() && option.draws[place] == null) {
      option.draws[place] =
          shareable.get(place) ? supplies.ofShare(pool, index, demand(option, place), usage(place)) : supplies.ofCounters(pool, index);
    }
  }

  private boolean hasCapacity(Option option, int place) throws SearchAborted {
    if (!features.consumableCapacity() || option.draws[place] != null) { // an equal demand has passed already
      return true;
    }
    CapacityDemand demand = demand(option, place);
    String error = demand.error();
    if (error != null) {
      throw new SearchAborted(error);
    }
    return demand.fits(usage(place), null);
  }

  private boolean isUsable(Option option, int place) {
    return bookings.isUsableOnNode(pools[place], index(place))
        && (shareable.get(place) || option.hasAdminAccess() || !usage(place).isShared())
        && (!features.deviceTaints() || option.wish.wish().tolerates(device(place)));
  }

  private CapacityDemand demand(Option option, int place) {
    return option.wish.demand(device(place), features.fractionalCapacityRange());
  }

  /** Two devices are of one class if they play the same roles, draw the same counters, and have the same capacities to share. */
  private void classify() {
    Map<Object, Integer> numbers = new HashMap<>();
    for (int place = 0; place < classes.length; place++) {
      CounterUse use = counterUse(place);
      Object counters = use == null ? List.of() : PoolAccess.signature(candidates.pools().get(pools[place]).model(), use);
      Object shares = shareable.get(place) ? List.of(device(place).id().driver(), device(place).capacities(), usage(place)) : List.of();
      classes[place] = numbers.computeIfAbsent(List.of(roles.get(place), counters, shares), _ -> numbers.size());
    }
  }

  /** Returns the options by claim, request and alternative. */
  List<List<List<Option>>> options() {
    return options;
  }

  Supplies supplies() {
    return supplies;
  }

  /** Returns the places of the devices that several requests can share. */
  BitSet shareable() {
    return shareable;
  }

  /** Returns a number that is equal for devices which nothing in the claims or pools tells apart. */
  int classOf(int place) {
    return classes[place];
  }

  int pool(int place) {
    return pools[place];
  }

  int index(int place) {
    return place - candidates.place(pools[place], 0);
  }

  /** Returns what other claims had of the device before the search. */
  DeviceUsage usage(int place) {
    return candidates.ledger(pools[place]).usage(candidates.pools().get(pools[place]).number(index(place)));
  }

  @Nullable CounterUse counterUse(int place) {
    PoolView view = candidates.pools().get(pools[place]);
    return view.model().counterUse(view.number(index(place)));
  }

  private Device device(int place) {
    return candidates.device(pools[place], index(place));
  }
}
