package io.berth.queues.internal.backfill;

import io.berth.framework.config.ArgsReader;
import io.berth.queues.internal.accounting.PluginNames;
import io.berth.queues.internal.reclaim.FairShareOptions;
import io.berth.resize.plugins.Backfill;
import java.time.Duration;
import java.util.Map;

/**
 * The arguments of {@code Backfill}.
 *
 * @param holdAfter how long a job waits before room is held for it
 * @param progressDeadline how long a hold lasts without progress
 * @param lostMemberHold how long a gang keeps a lost member's room, after its Job's backoff; zero turns that off
 * @param replicaHold how long a service keeps the room and quota of a replica that has gone; zero turns that off
 * @param newNodeHold how long a gang keeps a new node while its other nodes are starting; zero turns that off
 */
public record BackfillOptions(Duration holdAfter, Duration progressDeadline, Duration lostMemberHold, Duration replicaHold,
    Duration newNodeHold) {
  public static BackfillOptions read(Map<String, ?> values) {
    ArgsReader reader = ArgsReader.of(PluginNames.BACKFILL + "Args", values);
    var args = new BackfillOptions(
        FairShareOptions.duration(reader, "holdAfter", Duration.ofMinutes(5)),
        FairShareOptions.duration(reader, "progressDeadline", Duration.ofHours(4)),
        FairShareOptions.duration(reader, "lostMemberHold", Duration.ofMinutes(2)),
        FairShareOptions.duration(reader, "replicaHold", Duration.ofMinutes(2)),
        FairShareOptions.duration(reader, "newNodeHold", Duration.ofMinutes(5)));
    if (args.progressDeadline.isZero()) {
      reader.problems().add(reader.path("progressDeadline"), "is 0, so every hold would expire at once; use a duration such as 4h");
    }
    reader.finish();
    return args;
  }
}
