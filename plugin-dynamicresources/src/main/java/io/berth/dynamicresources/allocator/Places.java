package io.berth.dynamicresources.allocator;

import java.util.BitSet;

/** Operations on sets of devices that leave their arguments unchanged. A device is a bit at its place among the {@link Candidates}. */
final class Places {
  private Places() {}

  static BitSet both(BitSet a, BitSet b) {
    BitSet result = (BitSet) a.clone();
    result.and(b);
    return result;
  }

  static BitSet without(BitSet a, BitSet b) {
    BitSet result = (BitSet) a.clone();
    result.andNot(b);
    return result;
  }
}
