package io.berth.conformance.histories;

import static java.util.Objects.requireNonNull;

import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.resize.fairshare.QueueShare;
import io.berth.resize.kai.KaiQueue;
import io.berth.resize.queues.QueueResource;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Division, quotas and limits in whole numbers, with GPUs in millionths, evaluated from scratch without the plugin's code. */
final class NaiveShares {
  static final List<String> RESOURCES = List.of("cpu", "memory", "gpu");

  private final NaiveQueues tree;
  private final QueueReader reader;
  private final Map<String, KaiQueue> queues = new TreeMap<>();
  private final Map<String, Long> shares = new HashMap<>();
  private final Map<String, Long> requested = new HashMap<>();
  private final Map<String, Long> allocated = new HashMap<>();
  /** With {@code leastLostWork}, the pods of unreachable and deleted nodes make no borrower. They do count when their queue asks. */
  private final Map<String, Long> onLostNodes = new HashMap<>();

  /**
   * Divides the cluster. Whether a pod could ever run is judged here only by labels, taints, amounts and bounds. If it passes, but that
   * also depends on its gang, its devices or its volumes, both answers are tried. One choice of answers must explain the scheduler's shares of
   * all resources.
   *
   * @param running the pods that count as allocated
   * @param lost the pods whose replacements may be awaited. Both answers are tried for them too
   */
  NaiveShares(Seen seen, QueueReader reader, List<Pod> running, List<Pod> lost, List<ThemeRun> themes,
      Collection<QueueShare> ofScheduler) {
    this.tree = new NaiveQueues(seen, List.copyOf(seen.chosen()), reader);
    this.reader = reader;
    seen.all(KaiQueue.KIND).forEach(queue -> queues.put(queue.getMetadata().getName(), queue));
    List<Pod> requesting = seen.all(ResourceKind.PODS).stream()
        .filter(pod -> !pod.isMarkedForDeletion() && (PodStates.hasNode(pod) || pod.getSpec().getSchedulingGates().isEmpty())).toList();
    Predicate<Pod> isJudged = pod -> reader.savesWork && nodeOf(seen, pod) == null;
    Predicate<Pod> isDoubtful = isJudged.and(pod -> ThemeRun.gangOf(themes, pod) != null || hasDevicesOrVolumes(seen, pod));
    Predicate<Pod> isHopeless =
        pod -> !couldRun(seen, pod) || tree.passesBoundAlone(pod) || themes.stream().anyMatch(theme -> theme.lacksGroup(pod));
    Predicate<Pod> isDead = pod -> reader.savesWork && hasLostItsNode(seen, pod);
    List<Pod> existing = requesting.stream().filter(isJudged.and(isHopeless).negate()).toList();
    List<Pod> counted = Stream.concat(existing.stream(), lost.stream()).toList();
    Map<String, Long> totals = RESOURCES.stream().collect(Collectors.toMap(resource -> resource, resource -> total(seen, resource)));
    for (String resource : RESOURCES) {
      for (String queue : queues.keySet()) {
        allocated.put(queue + resource, sum(running, queue, resource));
        onLostNodes.put(queue + resource, sum(running.stream().filter(isDead).toList(), queue, resource));
        allocated.put(queue + resource + "!", sum(running.stream().filter(tree::isProtected).toList(), queue, resource));
      }
    }
    List<Map<String, Long>> doubtful =
        Stream.concat(existing.stream().filter(isDoubtful), lost.stream()).map(pod -> requestsOf(List.of(pod))).toList();
    Map<String, Long> requests = new RequestSearch(requestsOf(counted), doubtful, each -> distance(each, totals, ofScheduler)).closest();
    divideFor(requests, totals);
  }

  /** Returns how far the scheduler's shares are from those for these requests. Each share adds at most 1. */
  private double distance(Map<String, Long> requests, Map<String, Long> totals, Collection<QueueShare> ofScheduler) {
    divideFor(requests, totals);
    double sum = 0;
    for (QueueShare theirs : ofScheduler) {
      for (String resource : RESOURCES) {
        long own = share(theirs.name(), resource);
        long other = amountOf(theirs, resource);
        sum += own == other ? 0 : Math.abs(own - other) / (double) Math.max(own, other);
      }
    }
    return sum;
  }

  private void divideFor(Map<String, Long> requests, Map<String, Long> totals) {
    requested.putAll(requests);
    shares.clear();
    RESOURCES.forEach(resource -> divide("", resource, requireNonNull(totals.get(resource))));
  }

  private static boolean hasLostItsNode(Seen seen, Pod pod) {
    return nodeOf(seen, pod) != null && nodesOf(seen, pod)
        .allMatch(node -> node.getSpec().getTaints().stream().anyMatch(taint -> taint.getKey().equals(QuotasTheme.UNREACHABLE)));
  }

  /** Returns the pod's node, if that exists. */
  private static Stream<Node> nodesOf(Seen seen, Pod pod) {
    String name = nodeOf(seen, pod);
    return seen.all(ResourceKind.NODES).stream().filter(node -> node.getMetadata().getName().equals(name));
  }

  private static boolean hasDevicesOrVolumes(Seen seen, Pod pod) {
    return !pod.getSpec().getResourceClaims().isEmpty() || !pod.getSpec().getVolumes().isEmpty()
        || NaivePod.of(pod).wants().keySet().stream().anyMatch(name -> isServedByDevices(seen, name));
  }

  private static boolean isServedByDevices(Seen seen, String resource) {
    return seen.all(ResourceKind.DEVICE_CLASSES).stream().anyMatch(each -> resource.equals(each.getSpec().getExtendedResourceName()));
  }

  private Map<String, Long> requestsOf(List<Pod> pods) {
    Map<String, Long> requests = new HashMap<>();
    queues.keySet().forEach(queue -> RESOURCES.forEach(resource -> requests.put(queue + resource, sum(pods, queue, resource))));
    return requests;
  }

  /** Returns a share of the scheduler in the units of this class. */
  static long amountOf(QueueShare share, String resource) {
    return share.fairShare().get(QueueResource.valueOf(resource.toUpperCase(Locale.ROOT))).movePointRight(resource.equals("gpu") ? 6 : 0)
        .longValueExact();
  }

  private long total(Seen seen, String resource) {
    long total = openNodes(seen).mapToLong(node -> offered(seen, node, resource)).sum();
    return Math.max(0, total - tree.protectedOrphans().stream().mapToLong(pod -> takes(pod, resource)).sum());
  }

  private static Stream<Node> openNodes(Seen seen) {
    return seen.all(ResourceKind.NODES).stream().filter(node -> !Boolean.TRUE.equals(node.getSpec().getUnschedulable()));
  }

  private long allocatable(Node node, String resource) {
    return resource.equals("gpu") ? tree.gpus().on(node) : amount(NaivePod.amounts(node.getStatus().getAllocatable()), resource);
  }

  private long offered(Seen seen, Node node, String resource) {
    List<Pod> outside = seen.all(ResourceKind.PODS).stream().filter(pod -> !reader.usesQueues(pod) && !reader.isPlaceholder(pod))
        .filter(pod -> node.getMetadata().getName().equals(nodeOf(seen, pod))).toList();
    Predicate<Pod> staysInTotal = pod -> !resource.equals("gpu") && takes(pod, "gpu") > 0 && reader.isPreemptibleWithoutQueue(pod);
    return allocatable(node, resource) - outside.stream().filter(staysInTotal.negate()).mapToLong(pod -> takes(pod, resource)).sum()
        - (resource.equals("gpu") ? tree.gpus().taintedOn(node, outside) : 0);
  }

  private static @Nullable String nodeOf(Seen seen, Pod pod) {
    return seen.chosen().stream().filter(chosen -> chosen.uid().equals(pod.getMetadata().getUid())).map(PodInfo::nodeName).findFirst()
        .orElse(PodStates.hasNode(pod) ? pod.getSpec().getNodeName() : null);
  }

  private boolean couldRun(Seen seen, Pod pod) {
    Map<String, Long> wants = new HashMap<>(NaivePod.of(pod).wants());
    wants.keySet().removeIf(name -> isServedByDevices(seen, name));
    return openNodes(seen).filter(node -> reader.mayRunOn(pod, node)).map(node -> NaivePod.amounts(node.getStatus().getAllocatable()))
        .anyMatch(offers -> wants.entrySet().stream().allMatch(want -> want.getValue() <= offers.getOrDefault(want.getKey(), 0L)));
  }

  private void divide(String parent, String resource, long total) {
    List<String> children = queues.keySet().stream().filter(name -> parent.equals(spec(name).parentQueue()))
        .sorted(Comparator.comparing(name -> requireNonNull(queues.get(name)).getMetadata().getCreationTimestamp())).toList();
    long rest = total;
    for (String child : children) {
      rest -= give(child, resource, quota(child, resource) == Long.MAX_VALUE ? total : quota(child, resource));
    }
    for (int priority : children.stream().map(this::priority).distinct().sorted(Comparator.reverseOrder()).toList()) {
      rest = divideSurplus(children.stream().filter(child -> priority(child) == priority).toList(), resource, Math.max(0, rest));
    }
    children.forEach(child -> divide(child, resource, share(child, resource)));
  }

  private long divideSurplus(List<String> peers, String resource, long surplus) {
    long unit = resource.equals("gpu") ? NaiveGpus.ONE : 1;
    long rest = surplus;
    Map<String, Double> cutOffs = new HashMap<>();
    for (boolean again = true; again;) {
      again = false;
      List<String> hungry = peers.stream().filter(name -> wants(name, resource) > 0 && weight(name, resource) > 0).toList();
      long weights = hungry.stream().mapToLong(name -> weight(name, resource)).sum();
      long round = rest;
      for (String name : hungry) {
        long scaled = round * weight(name, resource);
        again |= wants(name, resource) * weights < scaled;
        long cutOff = wants(name, resource) * weights <= scaled ? 0 : scaled % (weights * unit);
        rest -= give(name, resource, (scaled - cutOff) / weights);
        if (cutOff > 0) {
          cutOffs.put(name, (double) cutOff / weights);
        }
      }
    }
    Comparator<String> largestFirst = Comparator.comparingDouble(name -> -cutOffs.getOrDefault(name, 0.0));
    for (String name : peers.stream().filter(cutOffs::containsKey).sorted(largestFirst).toList()) {
      rest -= give(name, resource, Math.min(unit, rest));
    }
    return rest;
  }

  private long give(String queue, String resource, long atMost) {
    long amount = Math.min(atMost, wants(queue, resource));
    shares.merge(queue + resource, amount, Long::sum);
    return amount;
  }

  private long wants(String queue, String resource) {
    return Math.min(limit(queue, resource), requested.getOrDefault(queue + resource, 0L)) - share(queue, resource);
  }

  long share(String queue, String resource) {
    return shares.getOrDefault(queue + resource, 0L);
  }

  boolean mayAsk(Pod asker) {
    List<String> path = path(asker);
    return !path.isEmpty() && queues.keySet().stream().noneMatch(name -> path.get(0).equals(spec(name).parentQueue())) && all(resource -> {
      long demand = takes(asker, resource);
      return used(path.get(0), resource, List.of()) + demand <= share(path.get(0), resource)
          && (!tree.isProtected(asker)
              || path.stream().allMatch(queue -> allocated.getOrDefault(queue + resource + "!", 0L) + demand <= quota(queue, resource)));
    });
  }

  /** Returns whether the victim is a preemptible borrower of what the asker's side owns. Every policy must then give it up. */
  boolean borrowsFrom(Pod asker, Pod victim) {
    List<String> givers = path(victim).stream().filter(queue -> !path(asker).contains(queue)).toList();
    boolean borrows = givers.isEmpty() ? tree.isOrphan(victim) || reader.isPlaceholder(victim)
        : givers.stream()
            .noneMatch(queue -> all(r -> used(queue, r, List.of()) - onLostNodes.getOrDefault(queue + r, 0L) <= quota(queue, r)));
    return borrows && !tree.isProtected(victim) && !PodStates.isSystemCritical(victim) && isSurelyOwed(asker, victim);
  }

  /** Returns whether the asker's side stays within all its quotas. */
  private boolean isSurelyOwed(Pod asker, Pod victim) {
    String taker = path(victim).isEmpty() ? tree.queueOf(asker) : branch(asker, victim);
    return all(r -> used(taker, r, List.of()) + takes(asker, r) <= quota(taker, r));
  }

  /** Returns whether the asker's side is above its quota of everything that it asks for. */
  boolean isSurelyLoan(Pod asker, Pod victim) {
    String taker = path(victim).isEmpty() ? tree.queueOf(asker) : branch(asker, victim);
    return !isSurelyOwed(asker, victim)
        && all(r -> takes(asker, r) == 0 || used(taker, r, List.of()) + takes(asker, r) > quota(taker, r));
  }

  boolean isWithinLimits(Pod asker, List<Pod> taken) {
    return path(asker).stream()
        .allMatch(queue -> all(r -> takes(asker, r) == 0 || used(queue, r, taken) + takes(asker, r) <= limit(queue, r)));
  }

  boolean isWithinQuota(Pod asker) {
    return all(r -> used(tree.queueOf(asker), r, List.of()) + takes(asker, r) <= quota(tree.queueOf(asker), r));
  }

  /** Returns whether the asker has GPUs, and its leaf stays within each quota other than one of 0 for CPU or memory. */
  boolean ownsItsGpus(Pod asker) {
    String leaf = tree.queueOf(asker);
    return takes(asker, "gpu") > 0
        && all(r -> (!r.equals("gpu") && quota(leaf, r) == 0) || used(leaf, r, List.of()) + takes(asker, r) <= quota(leaf, r));
  }

  Duration minRuntime(Pod asker, Pod victim) {
    return tree.path(branch(victim, asker)).stream().flatMap(queue -> Stream.ofNullable(spec(queue).reclaimMinRuntime())).findFirst()
        .map(text -> Duration.parse("PT" + text)).orElse(Duration.ZERO);
  }

  NaiveQueues tree() {
    return tree;
  }

  int minMember(Pod pod) {
    return tree.minMember(pod);
  }

  /** Returns the highest queue that contains the pod but not the other one; empty if there is none. */
  private String branch(Pod pod, Pod other) {
    return path(pod).stream().filter(queue -> !path(other).contains(queue)).reduce("", (lower, higher) -> higher);
  }

  private static boolean all(Predicate<String> test) {
    return RESOURCES.stream().allMatch(test);
  }

  private long used(String queue, String resource, List<Pod> taken) {
    return allocated.getOrDefault(queue + resource, 0L) - sum(taken, queue, resource);
  }

  private long sum(List<Pod> pods, String queue, String resource) {
    return pods.stream().filter(pod -> path(pod).contains(queue)).mapToLong(pod -> takes(pod, resource)).sum();
  }

  private List<String> path(Pod pod) {
    return tree.path(pod);
  }

  private long takes(Pod pod, String resource) {
    return tree.takes(pod, resource) << (resource.equals("memory") ? 20 : 0);
  }

  private static long amount(Map<String, Long> amounts, String resource) {
    return amounts.getOrDefault(resource, 0L) << (resource.equals("memory") ? 20 : 0);
  }

  private KaiQueue.Spec spec(String queue) {
    return requireNonNull(queues.get(queue)).getSpec();
  }

  private int priority(String queue) {
    return requireNonNull(spec(queue).priority());
  }

  private long weight(String queue, String resource) {
    return requireNonNull(spec(queue).share(resource).overQuotaWeight()).longValue();
  }

  private long quota(String queue, String resource) {
    return bound(requireNonNull(spec(queue).share(resource).quota()), resource);
  }

  private long limit(String queue, String resource) {
    return bound(requireNonNull(spec(queue).share(resource).limit()), resource);
  }

  private static long bound(double value, String resource) {
    return value < 0 ? Long.MAX_VALUE : Math.round(value) * (resource.equals("cpu") ? 1 : 1_000_000);
  }
}
