package io.berth.benchmarks.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import io.berth.resize.kai.KaiPodGroup;
import io.berth.resize.kai.KaiQueue;
import io.berth.webhook.ResizeReviewHandler;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import tools.jackson.databind.json.JsonMapper;

/**
 * Queues on three levels (1 %, 9 % and 90 % of them), pods of 1 CPU, and reviews. Of each five pods, four form a PodGroup in a leaf and
 * one has none. Each leaf has room for exactly 1 more CPU, so the expected answers hold only if the webhook has counted every pod.
 */
final class QueueWorkload {
  private static final int MAX_DISTINCT_REVIEWS = 4000;

  private final int queues;
  private final int pods;
  private final int roots;
  private final int inner;
  private final String listedPod;
  private final String reviewedPod;

  /** A whole HTTP request, the size of its body, and the UID and verdict of the right answer. */
  @SuppressWarnings("ArrayRecordComponent") // written to the socket as it is; never compared
  record Review(byte[] request, int bodyBytes, String uid, boolean allowed) {}

  QueueWorkload(int queues, int pods) throws IOException {
    this.queues = queues;
    this.pods = pods;
    this.roots = Math.max(1, queues / 100);
    this.inner = Math.max(2, queues / 10);
    try (InputStream in = requireNonNull(QueueWorkload.class.getResourceAsStream("pod.json"))) {
      String template = new String(in.readAllBytes(), UTF_8).replaceAll("\\s", "");
      this.listedPod = withVariables(template, 20);
      this.reviewedPod = withVariables(template, 3);
    }
  }

  /** Returns the number of objects of a kind, by its plural. */
  int count(String kind) {
    return Map.of("queues", queues, "podgroups", (pods + 4) / 5, "pods", pods).getOrDefault(kind, 0);
  }

  String object(String kind, int index) {
    if (kind.equals("pods")) {
      return pod(listedPod, index, 1);
    }
    HasMetadata object = kind.equals("queues") ? queue(index)
        : KaiPodGroup.of("team", "job-" + index, "queue-" + leafOf(index)).withPreemptibility("non-preemptible");
    object.getMetadata().setUid(kind + index);
    object.getMetadata().setResourceVersion("1");
    return JsonMapper.shared().writeValueAsString(object);
  }

  /** Returns reviews that are spread over all pods. A third of those with a queue ask for too much. */
  List<Review> reviews() {
    int stride = Math.max(1, pods / MAX_DISTINCT_REVIEWS);
    return IntStream.range(0, pods).filter(pod -> pod / 5 % stride == 0).mapToObj(pod -> review(pod, pod % 3 == 0 ? 3 : 2)).toList();
  }

  private KaiQueue queue(int index) {
    if (index < inner) {
      String parent = index < roots ? "" : "queue-" + index % roots;
      return KaiQueue.of("queue-" + index, parent).withLimit("cpu", 2000.0 * pods).withLimit("memory", 2000.0 * pods);
    }
    double cpu = 1000.0 * (1 + IntStream.range(0, pods).filter(pod -> hasGroup(pod) && leafOf(pod / 5) == index).count());
    return KaiQueue.of("queue-" + index, "queue-" + (roots + index % (inner - roots))).withLimit("cpu", cpu).withQuota("cpu", cpu);
  }

  private int leafOf(int group) {
    return inner + group % (queues - inner);
  }

  private static boolean hasGroup(int pod) {
    return pod % 5 != 4;
  }

  private static String pod(String template, int index, int cpu) {
    return template.replace("$ID", Long.toString(100_000_000_000L + index))
        .replace("$ANNOTATION", hasGroup(index) ? "\"pod-group-name\":\"job-" + index / 5 + "\"" : "")
        .replace("$CPU", Integer.toString(cpu));
  }

  private static String withVariables(String template, int variables) {
    return template.replace("$ENV_VALUES", numbered("{\"name\":\"SETTING_#\",\"value\":\"value-#\"}", variables))
        .replace("$ENV_FIELDS", numbered("\"k:{\\\"name\\\":\\\"SETTING_#\\\"}\":{\".\":{},\"f:name\":{},\"f:value\":{}}", variables));
  }

  private static String numbered(String text, int times) {
    return IntStream.range(0, times).mapToObj(i -> text.replace("#", Integer.toString(i))).collect(joining(","));
  }

  private Review review(int pod, int cpu) {
    String uid = new UUID(1, pod).toString();
    String body = """
        {"kind":"AdmissionReview","apiVersion":"admission.k8s.io/v1","request":{"uid":"%s","kind":{"group":"","version":"v1","kind":"Pod"},\
        "resource":{"group":"","version":"v1","resource":"pods"},"subResource":"resize","namespace":"team","operation":"UPDATE",\
        "userInfo":{"username":"vpa-updater","groups":["system:authenticated"]},"object":%s,"oldObject":%s,"dryRun":false,\
        "options":{"kind":"UpdateOptions","apiVersion":"meta.k8s.io/v1"}}}"""
        .formatted(uid, pod(reviewedPod, pod, cpu), pod(reviewedPod, pod, 1));
    String request = "POST " + ResizeReviewHandler.PATH + "?timeout=10s HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n"
        + "Content-Length: " + body.length() + "\r\n\r\n" + body;
    return new Review(request.getBytes(UTF_8), body.length(), uid, cpu == 2 || !hasGroup(pod));
  }
}
