package io.berth.dynamicresources.allocator;

import io.berth.dynamicresources.internal.slices.Attribute;
import io.berth.dynamicresources.internal.slices.CounterUse;
import io.berth.framework.resource.ExactQuantity;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the branches of one {@link Search} that have no solution, in three ways.
 *
 * <ol>
 *   <li><b>Counting.</b> Before each choice, the open requests become {@link Need}s, which must pass the {@link Bounds}.
 *   <li><b>Twins.</b> Two devices are twins if nothing tells them apart, and the search has taken the same of both. If a device has failed
 *       as a request's next one, the rest of that request skips its twins: swapping the two would turn a solution with the twin into one
 *       with the device that has failed.
 *   <li><b>Dead ends.</b> Whether a request and all later ones can be served depends only on what the earlier ones have left. A state that
 *       has failed is not searched again when the same devices, or their twins, are chosen in another order.
 * </ol>
 */
final class Pruning {
  /** Limits the memory of a search to some megabytes. */
  private static final int MOST_DEAD_ENDS = 20_000;

  private final Survey survey;
  private final Candidates candidates;
  private final Bookings bookings;
  private final Effort effort;
  private final Bounds bounds;
  private final BitSet withCounters = new BitSet();
  private final Map<DeviceState, Integer> stateNumbers = new HashMap<>();
  private final Set<SearchState> deadEnds = new HashSet<>();

  /** The class of a device, and what the search has taken of it. Equal for twins. */
  private record DeviceState(int ofClass, boolean held, boolean heldForClaim, boolean shared, List<ExactQuantity> given) {}

  /**
   * All that the rest of a search depends on at the beginning of a request.
   *
   * @param devices the sorted numbers of the states of the chosen devices
   * @param values the chosen values of each constraint that applies to this request or a later one
   */
  private record SearchState(int claim, int request, List<Integer> devices, Map<AttributeValues, Set<Attribute>> values) {}

  Pruning(Survey survey, Candidates candidates, Bookings bookings, Effort effort) {
    this.survey = survey;
    this.candidates = candidates;
    this.bookings = bookings;
    this.effort = effort;
    this.bounds = new Bounds(survey, candidates.size(), effort);
    for (int place = 0; place < candidates.size(); place++) {
      withCounters.set(place, survey.counterUse(place) != null);
    }
  }

  /**
   * Returns the devices that may still be chosen for the current request. The set is empty if the branch has no solution.
   *
   * @param from the first place that the request may take
   * @param among an earlier result for this request, or {@code null}
   */
  BitSet viable(Position at, int from, @Nullable BitSet among) throws SearchAborted {
    Availability now = new Availability();
    Option current = optionAt(at);
    BitSet devices = now.devicesOf(current);
    devices.clear(0, from);
    if (among != null) {
      devices.and(among);
    }
    Need rest = Need.of(current, current.count - at.chosen(), devices);
    List<Need> narrowed = narrow(List.of(rest), requestsFrom(at.claim(), at.request() + 1), now);
    return narrowed == null ? new BitSet() : narrowed.get(0).devices();
  }

  /** Returns whether the claims have no solution at all. Nothing must be chosen. */
  boolean refutesAllRequests() throws SearchAborted {
    return narrow(List.of(), requestsFrom(0, 0), new Availability()) == null;
  }

  private @Nullable List<Need> narrow(List<Need> begun, List<List<Option>> later, Availability now) throws SearchAborted {
    List<Need> needs = new ArrayList<>(begun);
    for (List<Option> request : later) {
      Need need = needOf(request, now);
      if (need == null) {
        return null;
      }
      needs.add(need);
    }
    return bounds.narrow(needs);
  }

  /** As {@link #viable}, after the device at a place has failed as the next one and has been taken back. */
  BitSet viableAfter(Position at, int failed, @Nullable BitSet among) throws SearchAborted {
    BitSet others = (BitSet) (among == null ? optionAt(at).devices : among).clone();
    DeviceState state = stateOf(failed, at.claim());
    for (int place = others.nextSetBit(failed); place >= 0; place = others.nextSetBit(place + 1)) {
      if (survey.classOf(place) == state.ofClass && stateOf(place, at.claim()).equals(state)) {
        others.clear(place);
      }
    }
    return viable(at, failed + 1, others);
  }

  /** Returns whether the request and the later ones have failed in an equal state. */
  boolean hasFailedBefore(int claim, int request) throws SearchAborted {
    return !deadEnds.isEmpty() && deadEnds.contains(stateAt(claim, request));
  }

  /** Records that the request and the later ones have no solution in the present state. */
  void recordFailure(int claim, int request) throws SearchAborted {
    if (deadEnds.size() == MOST_DEAD_ENDS) {
      deadEnds.clear();
      stateNumbers.clear();
    }
    deadEnds.add(stateAt(claim, request));
  }

  private Option optionAt(Position at) {
    return survey.options().get(at.claim()).get(at.request()).get(at.alternative());
  }

  private List<List<Option>> requestsFrom(int claim, int request) {
    List<List<Option>> requests = new ArrayList<>();
    for (int c = claim; c < survey.options().size(); c++) {
      List<List<Option>> ofClaim = survey.options().get(c);
      requests.addAll(ofClaim.subList(c == claim ? request : 0, ofClaim.size()));
    }
    return requests;
  }

  /** Returns what a request needs with any alternative that passes the bounds alone, or {@code null} if none does. */
  private @Nullable Need needOf(List<Option> alternatives, Availability now) throws SearchAborted {
    List<Need> possible = new ArrayList<>();
    for (Option option : alternatives) {
      Need need = Need.of(option, option.count, now.devicesOf(option));
      if (alternatives.size() == 1) {
        return need;
      }
      List<Need> alone = bounds.narrow(List.of(need));
      if (alone != null) {
        possible.add(alone.get(0));
      }
    }
    return possible.isEmpty() ? null : Need.anyOf(possible);
  }

  private SearchState stateAt(int claim, int request) throws SearchAborted {
    effort.spend(bookings.depth());
    List<Integer> devices = bookings.places().stream()
        .mapToObj(place -> stateNumbers.computeIfAbsent(stateOf(place, claim), _ -> stateNumbers.size())).sorted().toList();
    Map<AttributeValues, Set<Attribute>> values = new HashMap<>();
    for (List<Option> alternatives : requestsFrom(claim, request)) {
      for (Option option : alternatives) {
        for (AttributeValues constraint : option.constraints) {
          if (constraint.state().depth() > 0) {
            values.computeIfAbsent(constraint, _ -> Set.copyOf(constraint.state().chosen()));
          }
        }
      }
    }
    return new SearchState(claim, request, devices, values);
  }

  private DeviceState stateOf(int place, int claim) {
    ExactQuantity[] given = candidates.given(place);
    return new DeviceState(survey.classOf(place), candidates.held(place) > 0, bookings.isHeldFor(claim, place),
        candidates.shares(place) > 0, given == null ? List.of() : List.of(given));
  }

  /** What the present choices leave to the open requests. A device that is unavailable now stays so in the whole branch. */
  private final class Availability {
    private final BitSet chosen = bookings.places();
    /** The devices that are held, or for which the counters do not suffice. */
    private final BitSet exhausted = new BitSet();

    Availability() throws SearchAborted {
      effort.spend(withCounters.cardinality());
      chosen.stream().filter(place -> candidates.held(place) > 0).forEach(exhausted::set);
      withCounters.stream().filter(this::lacksCounters).forEach(exhausted::set);
    }

    /** A further share of a device takes no counters. */
    private boolean lacksCounters(int place) {
      CounterUse use = survey.counterUse(place);
      int pool = survey.pool(place);
      return use != null && !candidates.isShared(pool, survey.index(place)) && !candidates.budget(pool).canTake(use);
    }

    /** Returns a new set. */
    BitSet devicesOf(Option option) throws SearchAborted {
      BitSet devices = option.hasAdminAccess() ? (BitSet) option.devices.clone() : Places.without(option.devices, exhausted);
      BitSet touched = Places.both(devices, chosen);
      effort.spend(1 + touched.cardinality());
      touched.stream().filter(place -> bookings.isHeldFor(option.claim, place) || lacksCapacity(option, place)).forEach(devices::clear);
      for (AttributeValues constraint : option.constraints) {
        if (constraint.isCountable()) {
          constraint.removeConflicting(devices);
        }
      }
      return devices;
    }

    private boolean lacksCapacity(Option option, int place) {
      Supplies.Draw draw = option.draws[place];
      return draw != null && draw.demand != null && !draw.demand.fits(survey.usage(place), candidates.given(place));
    }
  }
}
