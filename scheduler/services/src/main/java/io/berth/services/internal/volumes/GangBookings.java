package io.berth.services.internal.volumes;

import static java.util.Objects.requireNonNullElse;

import io.berth.objects.internal.volumes.Capacity;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The storage that the members of each gang will take from each CSIStorageCapacity, from their reservation until their volumes exist. A
 * single pod tries another node if its volume does not fit, but the first volume of a gang ties it to a domain. Changed on one thread, and
 * read on any.
 */
public final class GangBookings {
  private final Map<List<String>, BigInteger> bytes = new ConcurrentHashMap<>();

  /** Books a number of bytes, or gives them back if it is negative. */
  public void add(String gang, Capacity capacity, long amount) {
    bytes.compute(List.of(gang, capacity.key()), (key, before) -> {
      BigInteger sum = requireNonNullElse(before, BigInteger.ZERO).add(BigInteger.valueOf(amount));
      return sum.signum() == 0 ? null : sum;
    });
  }

  /** Returns whether the capacity has these bytes beside those that the gang has booked. True if its free storage is unknown. */
  public boolean hasRoom(String gang, Capacity capacity, BigInteger wanted) {
    long free = capacity.free().valueCeil();
    return free == 0
        || bytes.getOrDefault(List.of(gang, capacity.key()), BigInteger.ZERO).add(wanted).compareTo(BigInteger.valueOf(free)) <= 0;
  }
}
