package io.berth.app.internal.simulate.waiting;

import static io.berth.app.internal.simulate.GpuStory.deployment;
import static io.berth.app.internal.simulate.GpuStory.job;
import static io.berth.app.internal.simulate.GpuStory.notebook;

import io.berth.app.internal.simulate.GpuStory;
import io.berth.app.internal.simulate.GpuStory.Work;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import tools.jackson.databind.JsonNode;

/**
 * A cluster in which the job {@code me} of queue {@code a} needs all nodes of the rack {@code r0}. It arrives in minute 20, and starts at
 * once unless a cause is planted. Each pod that is planted in its way takes a part of the node {@code n0}.
 *
 * @param seed decides everything except the causes, including decoys: nodes, borrowers and settings that make no difference to the job
 */
record PlantedWait(long seed, Set<Cause> causes) {
  private static final String BUDGET =
      """
      {apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: x}, spec: {selector: {matchLabels: {app: guarded}}, maxUnavailable: 0}}""";
  private static final String IN_USE = "(ClusterFull|Fragmented|OwnTurn):.*";

  /** A cause, and a pattern for the {@code kind:subject} of the refusals that name it. */
  enum Cause {
    MISSPELT_QUEUE("InvalidQueue:.*"),
    TAINT("NoSuitableNode:taints"),
    CORDON("NoSuitableNode:cordon"),
    MISSPELT_SELECTOR("NoSuitableNode:selector"),
    TOO_MANY_CPUS("NoSuitableNode:cpu"),
    MISSING_RESOURCE("NoSuitableNode:rdma/hca"),
    MISSING_CLASS("NoSuitableNode:deviceClass"),
    MISSING_MODEL("NoSuitableNode:devices"),
    MISSING_VOLUME("NoSuitableNode:volumes"),
    ONE_MEMBER_TOO_MANY("GangTooLarge:.*"),
    // The causes from here on pass, or are about other pods.
    LIMIT("QueueLimit:a"),
    NOTEBOOK("PassedOver:.*|" + IN_USE),
    JOB_WITHIN_QUOTA(IN_USE),
    JOB_WITHOUT_QUEUE(IN_USE),
    YOUNG_BORROWERS("VictimsProtected:.*"),
    YOUNG_LOWER_PRIORITY("VictimsProtected:.*"),
    BUDGET_OF_BORROWER("(DisruptionBudget|PassedOver):.*"),
    PREEMPTION_DELAY("EvictionsDelayed:preemptionDelay"),
    NEVER_PREEMPTS("EvictionRefused:preemptionPolicy");

    private final String refusals;

    Cause(String refusals) {
      this.refusals = refusals;
    }

    boolean isNamedBy(JsonNode refusal) {
      return (refusal.get("kind").asString() + ":" + refusal.get("subject").asString()).matches(refusals);
    }

    boolean isPermanent() {
      return compareTo(LIMIT) < 0;
    }
  }

  /** Returns a wait with one or two causes. Those that pass are drawn more often, since they combine in more ways. */
  static PlantedWait of(long seed) {
    var random = new SplittableRandom(seed).split();
    List<Cause> all = List.of(Cause.values());
    List<Cause> passing = all.stream().filter(cause -> !cause.isPermanent()).toList();
    Set<Cause> causes = EnumSet.noneOf(Cause.class);
    for (int left = random.nextInt(5) == 0 ? 1 : 2; left > 0; left--) {
      List<Cause> among = random.nextInt(3) == 0 ? passing : all;
      causes.add(among.get(random.nextInt(among.size())));
    }
    return new PlantedWait(seed, causes);
  }

  PlantedWait without(Cause cause) {
    Set<Cause> rest = EnumSet.copyOf(causes);
    rest.remove(cause);
    return new PlantedWait(seed, rest);
  }

  GpuStory story() {
    var random = new SplittableRandom(seed);
    int size = 1 + random.nextInt(3);
    GpuStory story = cluster(size, random);
    plantPods(story, random);
    return story.at("20m", me(size, random));
  }

  private boolean has(Cause cause) {
    return causes.contains(cause);
  }

  private GpuStory cluster(int size, SplittableRandom random) {
    GpuStory story =
        (random.nextBoolean() ? GpuStory.withClaims() : new GpuStory()).withArg("FairShare", "respectBudgets: true").add(BUDGET);
    for (int i = 0; i < size; i++) {
      story.node(8, "rack: r0", (i == 0 && has(Cause.TAINT) ? "taints: [{key: gpu, effect: NoSchedule}], " : "")
          + "unschedulable: " + (i == size - 1 && has(Cause.CORDON)));
    }
    story.node(8, "rack: r1").node(0, "rack: r0", random.nextBoolean() ? "taints: [{key: system, effect: NoSchedule}]" : "");
    int wanted = 8 * (has(Cause.ONE_MEMBER_TOO_MANY) ? size + 1 : size);
    story.queue("a", wanted + 2, has(Cause.LIMIT) ? wanted : -1, "preemptMinRuntime: 70m").queue("owner", 2).queue("borrower", 0)
        .queue("young", 0, -1, "reclaimMinRuntime: 1h");
    story.template("no-class", "deviceClassName: gpus")
        .add("{apiVersion: resource.k8s.io/v1, kind: DeviceClass, metadata: {name: nic}, spec: {}}")
        .template("no-model", "deviceClassName: nic, selectors: [{cel: {expression: 'device.driver == \"nic.example.com\"'}}]");
    story.add("{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: disk}, provisioner: disk.example.com}");
    String elsewhere = "n" + size;
    story.at("0s", job("decoy", "young", 4).on(elsewhere));
    return has(Cause.LIMIT) ? story.at("0s", job("earlier", "a", 1).on(elsewhere).priority("urgent")) : story;
  }

  private void plantPods(GpuStory story, SplittableRandom random) {
    Work owner = job("owner", "owner", 1);
    plant(story, Cause.NOTEBOOK, 0, notebook("notebook", "owner", 1));
    plant(story, Cause.JOB_WITHIN_QUOTA, 0, random.nextBoolean() ? owner : owner.deadline(3000 + random.nextInt(3000)));
    plant(story, Cause.JOB_WITHOUT_QUEUE, 0, job("stray", "", 1));
    plant(story, Cause.BUDGET_OF_BORROWER, 0, deployment("guarded", "borrower", 1));
    plant(story, Cause.PREEMPTION_DELAY, 0, job("first", "borrower", 1));
    plant(story, Cause.NEVER_PREEMPTS, 0, job("second", "borrower", 1));
    plant(story, Cause.YOUNG_LOWER_PRIORITY, 1, job("lower", "a", 1).priority("best-effort"));
    plant(story, Cause.YOUNG_BORROWERS, 2, job("young", "young", 1));
    plant(story, Cause.YOUNG_BORROWERS, 2 + random.nextInt(15), job("younger", "young", 1));
  }

  private void plant(GpuStory story, Cause cause, int minute, Work inTheWay) {
    if (has(cause)) {
      story.at(minute + "m", inTheWay.on("n0").spec("tolerations: [{operator: Exists}]"));
    }
  }

  private Work me(int size, SplittableRandom random) {
    int members = has(Cause.ONE_MEMBER_TOO_MANY) ? size + 1 : size;
    Work me = job("me", has(Cause.MISSPELT_QUEUE) ? "aa" : "a", 8).cpus(has(Cause.TOO_MANY_CPUS) ? 100 : 8)
        .spec("nodeSelector: {rack: " + (has(Cause.MISSPELT_SELECTOR) ? "rO" : "r0") + "}");
    if (members > 1) {
      me.gang(members);
    }
    boolean needsVictims = causes.stream().anyMatch(cause -> cause.compareTo(Cause.YOUNG_BORROWERS) >= 0);
    int decoy = random.nextInt(3);
    int delay = 20 + random.nextInt(60);
    if (has(Cause.PREEMPTION_DELAY) || (!needsVictims && decoy == 1)) {
      me.annotated("kai.scheduler/preemption-delay: " + delay + "m");
    }
    if (has(Cause.NEVER_PREEMPTS) || (!needsVictims && decoy == 2)) {
      me.priority("polite");
    }
    causes.forEach(cause -> askForTheMissing(cause, me));
    return me;
  }

  private static void askForTheMissing(Cause cause, Work me) {
    switch (cause) {
      case MISSING_RESOURCE -> me.limit("rdma/hca: 1");
      case MISSING_CLASS -> me.claim("no-class");
      case MISSING_MODEL -> me.claim("no-model");
      case MISSING_VOLUME -> me.spec("volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]");
      default -> {
      }
    }
  }
}
