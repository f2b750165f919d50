package io.berth.framework.usage;

import io.berth.framework.model.PodInfo;
import io.berth.framework.resource.Resources;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Usage} that its owner feeds with pods, for programs without a scheduler such as an admission webhook. An update takes constant
 * time. Not thread-safe.
 *
 * <p>If a function or a listener throws, the sums stay consistent and the exception reaches the caller. A pod whose key or amount cannot be
 * computed is not counted.
 */
public final class UsageBooks<K> implements Usage<K> {
  private final Function<PodInfo, @Nullable K> keyOf;
  private final Function<PodInfo, Resources> amountOf;
  private final Map<String, Entry<K>> entries = new LinkedHashMap<>();
  private final Account<K> empty = new Account<>();
  private final List<Listener<K>> listeners = new ArrayList<>();
  /** Built at the first question about a key, so that books which only feed a listener keep no sums. */
  private @Nullable Map<K, Account<K>> accounts;

  /** Creates empty books that count effective requests. Pods with a {@code null} key are not counted. */
  public UsageBooks(Function<PodInfo, @Nullable K> key) {
    this(key, pod -> pod.resources().onNode());
  }

  /** Creates empty books that count the given amount for each pod. */
  public UsageBooks(Function<PodInfo, @Nullable K> key, Function<PodInfo, Resources> amount) {
    this.keyOf = Objects.requireNonNull(key, "key");
    this.amountOf = Objects.requireNonNull(amount, "amount");
  }

  /** Adds a pod or replaces the version with the same UID. A pod that has finished is removed. */
  public void put(PodInfo pod) {
    if (pod.terminal()) {
      remove(pod.uid());
      return;
    }
    Entry<K> entry = entries.get(pod.uid());
    if (entry == null) {
      entry = new Entry<>(pod);
      entries.put(pod.uid(), entry);
      count(entry);
    } else if (!pod.equals(entry.pod)) {
      entry.pod = pod;
      count(entry);
    }
  }

  /** Removes a pod; an unknown pod is ignored. */
  public void remove(String podUid) {
    Entry<K> entry = entries.remove(podUid);
    if (entry != null) {
      replace(entry, null);
    }
  }

  private void count(Entry<K> entry) {
    PodInfo pod = entry.pod;
    Charge<K> charge = null;
    try {
      K key = keyOf.apply(pod);
      if (key != null) {
        charge = new Charge<>(key, pod, Objects.requireNonNull(amountOf.apply(pod), "the amount function returned null"));
      }
    } finally {
      replace(entry, charge);
    }
  }

  private void replace(Entry<K> entry, @Nullable Charge<K> after) {
    Charge<K> before = entry.charge;
    entry.charge = after;
    if (countsTheSame(before, after)) {
      if (after != null && accounts != null) {
        account(after.key()).charges.put(entry.pod.uid(), after);
      }
      return;
    }
    if (accounts != null) {
      transfer(before, after);
    }
    for (Listener<K> listener : listeners) {
      listener.changed(before, after);
    }
  }

  private void transfer(@Nullable Charge<K> before, @Nullable Charge<K> after) {
    if (before != null) {
      account(before.key()).subtract(before);
    }
    if (after != null) {
      accounts().computeIfAbsent(after.key(), key -> new Account<>()).add(after);
    }
    if (before != null && account(before.key()).charges.isEmpty()) {
      accounts().remove(before.key());
    }
  }

  private Map<K, Account<K>> accounts() {
    if (accounts == null) {
      accounts = new LinkedHashMap<>();
      entries.values().forEach(entry -> transfer(null, entry.charge));
    }
    return accounts;
  }

  private boolean countsTheSame(@Nullable Charge<K> a, @Nullable Charge<K> b) {
    if (a == null || b == null) {
      return a == null && b == null;
    }
    return a.allocated() == b.allocated() && a.key().equals(b.key()) && a.amount().equals(b.amount());
  }

  private Account<K> account(K key) {
    return accounts().getOrDefault(key, empty);
  }

  @Override
  public Resources allocated(K key) {
    return account(key).allocated;
  }

  @Override
  public Resources pending(K key) {
    return account(key).pending;
  }

  @Override
  public int allocatedPods(K key) {
    return account(key).allocatedPods;
  }

  @Override
  public int pendingPods(K key) {
    return account(key).charges.size() - allocatedPods(key);
  }

  @Override
  public Set<K> keys() {
    return Collections.unmodifiableSet(accounts().keySet());
  }

  @Override
  public Collection<Charge<K>> charges(K key) {
    return Collections.unmodifiableCollection(account(key).charges.values());
  }

  @Override
  public @Nullable Charge<K> charge(String podUid) {
    Entry<K> entry = entries.get(podUid);
    return entry == null ? null : entry.charge;
  }

  @Override
  public void recompute(K key) {
    List.copyOf(charges(key)).forEach(charge -> recomputePod(charge.pod().uid()));
  }

  @Override
  public void recomputePod(String podUid) {
    Entry<K> entry = entries.get(podUid);
    if (entry != null) {
      count(entry);
    }
  }

  @Override
  public void recomputeAll() {
    entries.values().forEach(this::count);
  }

  @Override
  public void addListener(Listener<K> listener) {
    listeners.add(listener);
    entries.values().stream().filter(entry -> entry.charge != null).forEach(entry -> listener.changed(null, entry.charge));
  }

  /** The latest version of a pod, and its charge if it is counted. */
  private static final class Entry<K> {
    PodInfo pod;
    @Nullable Charge<K> charge;

    Entry(PodInfo pod) {
      this.pod = pod;
    }
  }

  /** The pods and sums of one key. */
  private static final class Account<K> {
    final Map<String, Charge<K>> charges = new LinkedHashMap<>(2);
    Resources allocated = Resources.EMPTY;
    Resources pending = Resources.EMPTY;
    int allocatedPods;

    void add(Charge<K> charge) {
      charges.put(charge.pod().uid(), charge);
      if (charge.allocated()) {
        allocated = allocated.plus(charge.amount());
        allocatedPods++;
      } else {
        pending = pending.plus(charge.amount());
      }
    }

    void subtract(Charge<K> charge) {
      charges.remove(charge.pod().uid());
      if (charge.allocated()) {
        allocated = allocated.minus(charge.amount());
        allocatedPods--;
      } else {
        pending = pending.minus(charge.amount());
      }
    }
  }
}
