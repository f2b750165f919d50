package io.berth.dynamicresources.allocator;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * A bipartite matching by augmenting paths. Each taker needs a number of slots from its own set, and no slot is given twice. If a taker
 * finds no free slot, an earlier one moves to another of its slots, and so on. Where that fails, no assignment exists.
 */
final class Matching {
  private final List<BitSet> choices = new ArrayList<>();
  private final BitSet given = new BitSet();
  private int[] owners = new int[0];

  /** Adds a taker, and returns whether all takers so far can be served together. */
  boolean add(BitSet slots, int count) {
    int taker = choices.size();
    choices.add(slots);
    if (owners.length < slots.length()) {
      owners = Arrays.copyOf(owners, slots.length());
    }
    int missing = count;
    for (int slot = nextFree(slots, 0); slot >= 0 && missing > 0; slot = nextFree(slots, slot + 1)) {
      give(slot, taker);
      missing--;
    }
    while (missing > 0 && findAnother(taker, new BitSet())) {
      missing--;
    }
    return missing <= 0;
  }

  private boolean findAnother(int taker, BitSet asked) {
    asked.set(taker);
    BitSet slots = choices.get(taker);
    int free = nextFree(slots, 0);
    if (free >= 0) {
      give(free, taker);
      return true;
    }
    for (int slot = slots.nextSetBit(0); slot >= 0; slot = slots.nextSetBit(slot + 1)) {
      if (!asked.get(owners[slot]) && findAnother(owners[slot], asked)) {
        give(slot, taker);
        return true;
      }
    }
    return false;
  }

  private int nextFree(BitSet slots, int from) {
    int slot = slots.nextSetBit(from);
    while (slot >= 0 && given.get(slot)) {
      slot = slots.nextSetBit(given.nextClearBit(slot));
    }
    return slot;
  }

  private void give(int slot, int taker) {
    given.set(slot);
    owners[slot] = taker;
  }
}
