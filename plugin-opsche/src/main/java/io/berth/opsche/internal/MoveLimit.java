package io.berth.opsche.internal;

import io.berth.opsche.config.OpscheArgs;

/** The largest number of pods that one plan may move or evict, and the name of the argument that sets it. */
public record MoveLimit(int moves, String argument) {
  /** A plan's evictions count against the rate all at once, so the rate limits its size too. */
  public static MoveLimit of(OpscheArgs args) {
    int rate = args.limits().maxPerMinute();
    return rate > 0 && rate < args.maxMoves() ? new MoveLimit(rate, "maxEvictionsPerMinute") : new MoveLimit(args.maxMoves(), "maxMoves");
  }
}
