package io.berth.conformance.cluster;

import static io.berth.conformance.cluster.QueuePool.BATCH;
import static io.berth.conformance.cluster.QueuePool.GUEST;
import static io.berth.conformance.cluster.QueuePool.OWNER;
import static io.berth.conformance.cluster.QueuePool.SERVER;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** A state that one leader builds up in a pool of its own, and the outcome which shows that the next leader has it. */
record UpgradeStory(String pool, String promise, Step before, Step after) {
  private static final int NO_LIMIT = -1;

  interface Step {
    void play(QueuePool pool) throws InterruptedException;
  }

  /** Returns the seven stories. The function reads the leader's past usage of a queue. */
  static List<UpgradeStory> all(ToDoubleFunction<String> usage) {
    return List.of(pastUsage(usage), lostMember(), place(), releasedPod(), turn(), reclaim(), protection());
  }

  private static UpgradeStory pastUsage(ToDoubleFunction<String> usage) {
    return new UpgradeStory("usage", "a queue keeps its past usage", pool -> {
      pool.create(1, NO_LIMIT);
      pool.addPod("done", OWNER, BATCH, 8);
      pool.awaitRunning("done");
      pool.addPod("waiting", GUEST, SERVER, 8); // shares are only renewed while a pod waits
      Checks.await(Duration.ofMinutes(2), "past usage", () -> usage.applyAsDouble("usage-owner") > 0);
      pool.remove(pool.pod("done"));
    }, pool -> Checks.await(Duration.ofSeconds(30), "past usage", () -> usage.applyAsDouble("usage-owner") > 0));
  }

  private static UpgradeStory lostMember() {
    return new UpgradeStory("lost", "a broken gang keeps the room of its lost member", pool -> {
      pool.create(2, NO_LIMIT);
      pool.addGang();
      pool.awaitRunning("gang", "gang");
      pool.remove(pool.pod("gang"));
      pool.addPod("small", GUEST, BATCH, 1);
      pool.awaitMessage("small", "lost member");
    }, pool -> {
      pool.addPod("later", GUEST, BATCH, 1);
      pool.awaitMessage("later", "lost member");
      pool.addMember();
      pool.awaitRunning("gang", "gang");
    });
  }

  /** All pods are servers, so that no turn shows the order. */
  private static UpgradeStory place() {
    return new UpgradeStory("place", "an evicted job starts before a younger one", pool -> {
      pool.create(1, NO_LIMIT);
      pool.addReplicas("old", 1);
      pool.awaitRunning("old");
      awaitNextSecond();
      pool.addReplicas("young", 1);
      pool.awaitMessage("young", "Unschedulable");
      awaitNextSecond();
      reclaimTheNode(pool);
      pool.awaitMessage("old", "Unschedulable");
    }, pool -> {
      pool.remove(pool.pod("owner"));
      pool.awaitRunning("old");
    });
  }

  /** Creation times are in whole seconds. */
  private static void awaitNextSecond() throws InterruptedException {
    long second = Instant.now().getEpochSecond();
    Checks.await(Duration.ofMinutes(1), "the next second", () -> Instant.now().getEpochSecond() > second);
  }

  private static void reclaimTheNode(QueuePool pool) throws InterruptedException {
    pool.addPod("owner", OWNER, SERVER, 8);
    pool.removeVictims(1);
    pool.awaitRunning("owner");
  }

  private static UpgradeStory releasedPod() {
    return new UpgradeStory("released", "a pod that its owner has released counts against the limit", pool -> {
      pool.create(2, 8);
      pool.addReplicas("web", 1);
      pool.awaitRunning("web");
      pool.world().client().resource(pool.pod("web"))
          .edit(pod -> pod.edit().editMetadata().addToLabels("app", "free").endMetadata().build());
      pool.awaitMessage("web", "limit");
    }, pool -> {
      pool.addPod("later", GUEST, BATCH, 1);
      pool.awaitMessage("later", "limit");
      pool.awaitRunning("free");
    });
  }

  private static UpgradeStory turn() {
    return new UpgradeStory("turn", "a large job keeps its turn", pool -> {
      pool.create(1, NO_LIMIT);
      pool.addPod("half", OWNER, BATCH, 4);
      pool.awaitRunning("half");
      pool.addPod("large", OWNER, BATCH, 8);
      pool.awaitMessage("large", "is held for this job");
      pool.addPod("small", OWNER, BATCH, 1);
      pool.awaitMessage("small", "held for");
    }, pool -> {
      pool.remove(pool.pod("half"));
      pool.awaitRunning("large");
    });
  }

  private static UpgradeStory reclaim() {
    return new UpgradeStory("reclaim", "a gang's reclaim ends without a further victim", pool -> {
      pool.create(3, NO_LIMIT);
      pool.addReplicas("guest", 3);
      pool.awaitRunning("guest", "guest", "guest");
      pool.addGang();
      pool.awaitVictims(2);
    }, pool -> {
      pool.removeVictims(2);
      pool.awaitRunning("gang", "gang", "guest");
    });
  }

  private static UpgradeStory protection() {
    return new UpgradeStory("victim", "a job that was reclaimed stays protected", pool -> {
      pool.create(1, NO_LIMIT);
      pool.addJob("train");
      pool.awaitRunning("train");
      reclaimTheNode(pool);
      pool.remove(pool.pod("owner"));
      pool.awaitRunning("train");
    }, pool -> {
      pool.addPod("again", OWNER, SERVER, 8);
      pool.awaitMessage("again", "protected");
      pool.awaitRunning("train");
    });
  }
}
