package io.berth.benchmarks.plans;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * {@code benchmarks/plans-by-hand}: the printed commands of plans for seeded clusters, turned into scripts for {@code berth simulate}. Each
 * plan that is said to come true runs under three schedulers that choose different nodes, and is judged by the printed promises alone.
 * No plan may do the {@linkplain Traits#harm harm} that volumes, gangs and operators make possible.
 */
public final class ByHandCheck {
  private static final Pattern QUOTED = Pattern.compile("'([^']*)'");
  private static final Pattern HEADLINE = Pattern.compile("(?m)^# (\\d+) of (\\d+) pending pods? can be placed(?:.* and (\\d+) evict)?");
  private static final Pattern EMPTIED = Pattern.compile("(?m)^# Empty afterwards: (.*)");
  private static final Pattern VERDICT = Pattern.compile("(?m)^# By hand: (comes true|uncertain|does not come true)");
  private static final String CONFIGURATION = "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\nprofiles: ";
  private static final Pattern EVICTED = Pattern.compile("/pods/(w\\d+)-\\d+/eviction");
  private static final String GANGS = "multiPoint: {enabled: [{name: QueueCapacity}, {name: KaiPodGroups}]}";
  private static final Map<String, String> SCHEDULERS = new TreeMap<>(Map.of(
      "default", "[{plugins: {" + GANGS + "}}]",
      "packing", "[{plugins: {" + GANGS + "}, pluginConfig: [{name: NodeResourcesFit, args: {scoringStrategy: {type: MostAllocated}}}]}]",
      "random", "[{plugins: {" + GANGS + ", score: {disabled: [{name: '*'}]}}}]"));
  private static final String CLASSES = """
      ---
      {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: high}, value: 10}
      ---
      {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: patient}, value: 10, preemptionPolicy: Never}
      """;

  private final List<Cluster> withGpus;
  private final PrintStream out;
  private final Map<String, Integer> verdicts = new TreeMap<>();
  private int failed;

  ByHandCheck(Path folder, PrintStream out) throws IOException {
    withGpus = new PlanComparison(folder).clusters().stream().filter(cluster -> cluster.name().matches("openb-.*-place-.*")).toList();
    this.out = out;
  }

  /** Takes the folder of the instances, and optionally the first and the last seed. */
  public static void main(String[] args) throws IOException {
    int first = args.length > 1 ? Integer.parseInt(args[1]) : 1;
    int last = args.length > 1 ? Integer.parseInt(args[args.length - 1]) : 300;
    System.exit(new ByHandCheck(Path.of(args[0]), System.out).run(first, last) ? 0 : 1);
  }

  /** Returns whether some plans were said to come true, and all of them did. */
  boolean run(int first, int last) throws IOException {
    for (int seed = first; seed <= last; seed++) {
      check(seed, first == last);
    }
    verdicts.forEach((verdict, count) -> out.printf("%4d %s%n", count, verdict));
    int checked = verdicts.entrySet().stream().filter(each -> each.getKey().endsWith(": comes true")).mapToInt(Map.Entry::getValue).sum();
    out.println((checked - failed) + " passed, " + failed + " failed");
    return checked > 0 && failed == 0;
  }

  private void check(int seed, boolean verbose) throws IOException {
    var random = new Random(new Random(-seed).nextLong());
    int nodes = 4 + random.nextInt(9);
    String goal = List.of("place", "fewest-nodes", "place", "empty").get(seed % 4);
    boolean frees = !goal.equals("place");
    Cluster cluster = seed % 5 == 0
        ? ClusterGenerator.sample(seed, withGpus.get(random.nextInt(withGpus.size())), nodes + 4, frees)
        : ClusterGenerator.mixed(1000 + seed, nodes, frees && random.nextInt(4) > 0);
    boolean priorities = random.nextInt(4) == 0;
    Traits traits = Traits.draw(cluster, new Random(new Random(seed).nextLong()));
    String manifests = Manifests.of(cluster, workload -> constraints(workload, priorities, random), traits) + CLASSES;
    String option = goal.equals("empty") ? "--empty=n0,n" + (1 + random.nextInt(nodes - 1)) : "--fewest-nodes=" + frees;
    String commands = BerthCommand.run(List.of("plan", manifests, option, "--also-move=last-ready", // longer plans are harder to steer
        "--config", CONFIGURATION + SCHEDULERS.get("default"), "-o", "kubectl"));
    out.print(verbose ? manifests + commands : "");
    Matcher verdict = VERDICT.matcher(commands);
    verdicts.merge(goal + ": " + (verdict.find() ? verdict.group(1) : "no plan"), 1, Integer::sum);
    Map<String, Long> evictions =
        EVICTED.matcher(commands).results().collect(Collectors.groupingBy(each -> each.group(1), Collectors.counting()));
    List<String> faults = new ArrayList<>(traits.harm(cluster, evictions, goal.equals("empty") ? List.of() : emptied(commands)));
    if (commands.contains("# By hand: comes true")) {
      faults.addAll(simulate(cluster, manifests, commands, traits.minimums()));
    }
    faults.forEach(fault -> out.println("seed " + seed + ", " + fault));
    failed += faults.isEmpty() ? 0 : 1;
  }

  /** Returns the promises of the commands that are not kept under one of the schedulers. */
  static List<String> simulate(Cluster cluster, String manifests, String commands, Map<String, Integer> minimums) throws IOException {
    List<String> faults = new ArrayList<>();
    for (Map.Entry<String, String> scheduler : SCHEDULERS.entrySet()) {
      String config = CONFIGURATION + scheduler.getValue();
      String report = BerthCommand.run(List.of("simulate", manifests, "--config", config, "--script", script(commands), "-o", "json"));
      faults(cluster, commands, minimums, JsonMapper.shared().readTree(report))
          .forEach(fault -> faults.add(scheduler.getKey() + ": " + fault));
    }
    return faults;
  }

  private static String constraints(String workload, boolean priorities, Random random) {
    String spread = ", topologySpreadConstraints: [{maxSkew: 2, topologyKey: topology.kubernetes.io/zone, "
        + "whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: " + workload + "}}}]";
    return (random.nextInt(8) == 0 ? spread : "")
        + (priorities && random.nextInt(3) == 0 ? ", priorityClassName: " + (random.nextBoolean() ? "high" : "patient") : "");
  }

  /** The scheduler has a minute before the first command, and each wait takes another. */
  private static String script(String commands) {
    var script = new StringBuilder("- {at: 0s, create: {apiVersion: v1, kind: Namespace, metadata: {name: unused}}}\n");
    int minute = 1;
    for (String line : commands.lines().toList()) {
      List<String> words = QUOTED.matcher(line).results().map(word -> word.group(1)).toList();
      String at = "- {at: " + minute + "m, ";
      if (line.matches("kubectl (un)?cordon .*")) {
        words.forEach(node -> script.append(at).append(line.split(" ", -1)[1]).append(": ").append(node).append("}\n"));
      } else if (line.startsWith("kubectl create --raw ")) {
        script.append(at).append(words.get(0).replaceFirst("/api/v1/namespaces/(.*)/pods/(.*)/eviction", "delete: pod/$1/$2}\n"));
      } else if (line.startsWith("await ")) {
        minute++;
      }
    }
    return script.toString();
  }

  /** Compares the end of a simulation with the comments and the last wait for each workload. */
  private static List<String> faults(Cluster cluster, String commands, Map<String, Integer> minimums, JsonNode report) {
    List<String> faults = new ArrayList<>();
    Map<String, Integer> promised = new HashMap<>();
    commands.lines().filter(line -> line.startsWith("await scheduled ")).map(line -> line.split("[ '/]+", -1))
        .forEach(words -> promised.put(words[4].replaceFirst("-.*", ""), Integer.valueOf(words[5])));
    Map<String, Integer> pending = new HashMap<>();
    report.get("pending").forEach(pod -> pending.merge(pod.get("pod").asString().replaceFirst("-.*", ""), 1, Integer::sum));
    Matcher headline = HEADLINE.matcher(commands);
    boolean evicts = headline.find() && headline.group(3) != null;
    for (int index = 0; index < cluster.workloads().size(); index++) {
      List<Cluster.Pod> pods = cluster.workloads().get(index).pods();
      int before = evicts ? 0 : (int) pods.stream().filter(pod -> pod.node() != Cluster.NONE).count();
      int running = pods.size() - pending.getOrDefault("w" + index, 0);
      if (running < promised.getOrDefault("w" + index, before) || (running > 0 && running < minimums.getOrDefault("w" + index, 0))) {
        faults.add("only " + running + " pods of w" + index + " run");
      }
    }
    if (evicts && report.get("pending").size() > number(headline, 2) - number(headline, 1) + number(headline, 3)) {
      faults.add(report.get("pending").size() + " pods are pending");
    }
    for (String name : emptied(commands)) {
      JsonNode node = report.at("/utilisation/nodes").valueStream().filter(each -> each.get("node").asString().equals(name)).findFirst()
          .orElseThrow();
      if (node.requiredAt("/resources/pods/after").asInt() > 0) {
        faults.add("node " + name + " is not empty");
      }
    }
    return faults;
  }

  private static List<String> emptied(String commands) {
    Matcher emptied = EMPTIED.matcher(commands);
    return emptied.find() ? List.of(emptied.group(1).split(", ", -1)) : List.of();
  }

  private static int number(Matcher matcher, int group) {
    return Integer.parseInt(matcher.group(group));
  }
}
