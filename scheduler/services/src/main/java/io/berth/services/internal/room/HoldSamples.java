package io.berth.services.internal.room;

import static java.util.Objects.requireNonNull;

import io.berth.objects.internal.SetMaps;
import io.berth.services.internal.ports.QueueRules;
import io.berth.services.internal.room.JobRoom.Audience;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An index of jobs' holds by their {@link Audience}, so that a pod is checked against a few samples instead of all holds.
 *
 * <p>For example, 500 services of one queue and priority roll out. A replacement has two samples: a hold of its own service, and one that
 * stands for the other 499.
 */
public final class HoldSamples {
  private final Map<Audience, Set<JobRoom>> holds = new HashMap<>();
  private final Map<Object, Set<Audience>> byRules = new LinkedHashMap<>();
  private final Map<String, Set<Audience>> byOwner = new HashMap<>();

  /**
   * The samples for one pod.
   *
   * @param own a hold of each audience that names one of the pod's owners
   * @param foreign of all other holds, one for each kind of rules
   */
  public record Samples(List<JobRoom> own, List<JobRoom> foreign) {
    public Stream<JobRoom> all() {
      return Stream.concat(own.stream(), foreign.stream());
    }
  }

  public void add(JobRoom hold) {
    Audience audience = hold.audience();
    SetMaps.add(holds, audience, hold);
    SetMaps.add(byRules, audience.rules(), audience);
    audience.owners().forEach(owner -> SetMaps.add(byOwner, owner, audience));
  }

  public void remove(JobRoom hold) {
    Audience audience = hold.audience();
    SetMaps.remove(holds, audience, hold);
    if (!holds.containsKey(audience)) {
      SetMaps.remove(byRules, audience.rules(), audience);
      audience.owners().forEach(owner -> SetMaps.remove(byOwner, owner, audience));
    }
  }

  int audiences() {
    return holds.size();
  }

  /** Returns the samples for a pod with these {@linkplain QueueRules#ownersOf owners}. */
  public Samples of(List<String> owners) {
    Set<Audience> own = new LinkedHashSet<>();
    owners.forEach(owner -> own.addAll(byOwner.getOrDefault(owner, Set.of())));
    List<JobRoom> foreign = new ArrayList<>(byRules.size());
    for (Set<Audience> alike : byRules.values()) {
      for (Audience audience : alike) {
        if (!own.contains(audience)) {
          foreign.add(firstOf(audience));
          break;
        }
      }
    }
    return new Samples(own.isEmpty() ? List.of() : own.stream().map(this::firstOf).toList(), foreign);
  }

  /** Returns all holds that pass a test of their access for a pod with these owners. Only samples are tested. */
  Set<JobRoom> select(List<String> owners, Predicate<JobRoom> byAccess) {
    Samples samples = of(owners);
    Set<Audience> chosen = new HashSet<>();
    samples.foreign.stream().filter(byAccess).forEach(sample -> chosen.addAll(byRules.getOrDefault(sample.audience().rules(), Set.of())));
    samples.own.forEach(sample -> chosen.remove(sample.audience()));
    samples.own.stream().filter(byAccess).forEach(sample -> chosen.add(sample.audience()));
    return chosen.stream().flatMap(audience -> holds.getOrDefault(audience, Set.of()).stream()).collect(Collectors.toSet());
  }

  private JobRoom firstOf(Audience audience) {
    return requireNonNull(holds.get(audience)).iterator().next();
  }
}
