package io.berth.conformance.cluster;

import static io.berth.conformance.cluster.Checks.expect;
import static io.berth.conformance.cluster.Checks.expectEquals;

import java.io.IOException;
import java.time.Duration;

/** Checks the reports of {@code berth run} while the API server is killed or frozen, and once it is back. */
final class OutageChecks {
  private static final Duration WITHIN = Duration.ofSeconds(15);

  private final World world;
  private final BerthProcess process;

  OutageChecks(World world, BerthProcess process) {
    this.world = world;
    this.process = process;
  }

  /** Causes an outage with one command of {@code control-plane.sh} and ends it with another. */
  void reports(String begin, String end) throws IOException, InterruptedException {
    await("200 ok", 1, "", 0);
    int logged = process.said().length();
    world.controlPlane(begin);
    try {
      await("503 the API server is unreachable", 0, "the API server is unreachable", logged);
      expectEquals("200 ok", process.get("/healthz"), "/healthz");
      expectEquals("200 ok", process.get("/livez"), "/livez");
      logged = process.said().length();
    } finally {
      world.controlPlane(end);
    }
    await("200 ok", 1, "the API server is reachable again", logged);
  }

  private void await(String readiness, int up, String line, int logOffset) throws IOException, InterruptedException {
    long start = System.nanoTime();
    while (!process.get("/readyz").startsWith(readiness)
        || !process.get("/metrics").contains("\nberth_apiserver_up " + up)
        || !process.said().substring(logOffset).contains(line)) {
      expect(
          System.nanoTime() - start < WITHIN.toNanos(),
          "expected " + readiness + "; /readyz: " + process.get("/readyz") + "; log: " + process.said().substring(logOffset));
      Checks.pause();
    }
  }
}
