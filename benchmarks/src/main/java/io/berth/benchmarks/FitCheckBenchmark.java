package io.berth.benchmarks;

import io.berth.fit.FitCheck;
import io.berth.fit.FitQuestion;
import io.berth.profile.DefaultProfile;
import io.berth.testkit.Fixtures;
import io.berth.whatif.WhatIf;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/** Times one question about ten pods, asked of a fit check and of {@link WhatIf}, on the same cluster and in the same process. */
public final class FitCheckBenchmark {
  private static final int PODS_PER_NODE = 30;
  private static final int ASKED = 10;
  private static final int ROUNDS = 7;
  private static final int WARM_UP_ROUNDS = 2;
  private static final int QUESTIONS_PER_ROUND = 200;

  private FitCheckBenchmark() {}

  /** Takes the number of nodes, and prints one line of JSON. */
  public static void main(String[] args) throws InterruptedException {
    int nodes = args.length == 0 ? 1000 : Integer.parseInt(args[0]);
    List<HasMetadata> cluster = cluster(nodes);
    List<Long> whatIf = new ArrayList<>();
    List<Long> fitCheck = new ArrayList<>();
    long start = System.nanoTime();
    try (FitCheck check = FitCheck.builder().profile(DefaultProfile.profile()).load(cluster)) {
      ask(check, 0);
      long load = System.nanoTime() - start;
      for (int round = 0; round < ROUNDS; round++) {
        if (round == WARM_UP_ROUNDS) {
          whatIf.clear();
          fitCheck.clear();
        }
        start = System.nanoTime();
        require(WhatIf.of(cluster).apply(question(round)).run().everythingRuns());
        whatIf.add(System.nanoTime() - start);
        for (int i = 1; i <= QUESTIONS_PER_ROUND; i++) {
          fitCheck.add(ask(check, round * QUESTIONS_PER_ROUND + i));
        }
      }
      System.out.printf(Locale.ROOT,
          "{\"nodes\":%d,\"pods\":%d,\"loadMillis\":%.0f,\"whatIfMillis\":%.1f,\"fitCheckMillis\":%.2f,\"ratio\":%.0f}%n",
          nodes, nodes * PODS_PER_NODE, load / 1e6, medianMillis(whatIf), medianMillis(fitCheck),
          medianMillis(whatIf) / medianMillis(fitCheck));
    }
  }

  private static long ask(FitCheck check, int number) throws InterruptedException {
    List<Pod> pods = question(number);
    long start = System.nanoTime();
    require(check.ask(FitQuestion.ofPods(pods).withTimeLimit(Duration.ofMinutes(5))).allFit());
    return System.nanoTime() - start;
  }

  private static List<HasMetadata> cluster(int nodes) {
    List<HasMetadata> objects = new ArrayList<>();
    for (int n = 0; n < nodes; n++) {
      objects.add(Fixtures.node("n" + n).hostname().zone("z" + n % 3).cpu("32").memory("128Gi").pods(110).obj());
      for (int p = 0; p < PODS_PER_NODE; p++) {
        objects.add(Fixtures.pod("p" + n + "-" + p).label("app", "a" + p).req("cpu", (500 + n % 500) + "m", "memory", "2Gi").on("n" + n)
            .phase("Running").obj());
      }
    }
    return objects;
  }

  /** Each question has other requests, so that it finds no results of an earlier one in the scheduler's cache. */
  private static List<Pod> question(int number) {
    return IntStream.range(0, ASKED)
        .mapToObj(i -> Fixtures.pod("asked-" + i).withoutUid().req("cpu", (1000 + number) + "m", "memory", "4Gi").obj()).toList();
  }

  private static void require(boolean allFit) {
    if (!allFit) {
      throw new IllegalStateException("the pods must fit, or the two answers are not the same work");
    }
  }

  private static double medianMillis(List<Long> nanos) {
    return nanos.stream().sorted().toList().get(nanos.size() / 2) / 1e6;
  }
}
