package io.berth.conformance.tenants;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.app.config.SchedulerConfiguration;
import io.berth.conformance.tenants.Case.Target;
import io.berth.conformance.tenants.Story.Outcome;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Plays cases, and compares each with the same story beside an ordinary object. */
public final class Main {
  private static final long SPARE_BYTES = 32 << 20;
  private static final long BYTES_PER_CHARACTER = 1_000;
  private static final int SPARE_MESSAGES = 100;
  private static final int LONGEST_MESSAGE = 10_000;

  /** Processor time, for a loop that allocates nothing. An ordinary case takes a thousandth of it. */
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  /** These outcomes must occur beside an ordinary object, or the comparison would prove nothing. */
  private static final Map<Target, List<String>> EXPECTED = Map.of(
      Target.DEFAULT, List.of("speech/fits starts", "zoo/loan is evicted", "speech/reclaims starts"),
      Target.GPU_CLUSTER, List.of("speech/fits starts", "zoo/loan is evicted", "speech/reclaims starts"),
      Target.FORMATS, List.of("speech/fits starts", "zoo/loan is evicted", "speech/reclaims starts"),
      Target.OPSCHE, List.of("speech/fits starts", "speech/reclaims starts", "zoo/web is evicted", "speech/needs-a-plan starts"),
      Target.WEBHOOK, List.of("a resize to 12 CPUs is allowed", "a resize to 13 CPUs is denied"));

  private final ByteArrayOutputStream log = new ByteArrayOutputStream();
  private final Map<Target, SchedulerConfiguration> configurations = new HashMap<>();
  private final Map<String, Outcome> ordinary = new HashMap<>();
  private boolean isStuck;

  Main(Path examples) {
    configurations.put(Target.GPU_CLUSTER, SchedulerConfiguration.load(examples.resolve("gpu-cluster.yaml")));
    configurations.put(Target.OPSCHE, SchedulerConfiguration.load(examples.resolve("opsche.yaml")));
  }

  /** The arguments are the folder of the example configurations, the seed, the number of cases, and a pattern for their names. */
  public static void main(String[] arguments) throws InterruptedException {
    var judge = new Main(Path.of(arguments[0]));
    System.setErr(new PrintStream(judge.log, true, UTF_8));
    List<Case> cases = choose(Pattern.compile(arguments[3]), new Random(Long.parseLong(arguments[1])), Integer.parseInt(arguments[2]));
    int passed = 0;
    int failed = 0;
    for (Case each : cases) {
      List<String> faults = judge.faultsOf(each);
      faults.forEach(fault -> System.out.println(each + ": " + fault.substring(0, Math.min(fault.length(), 500))));
      failed += faults.isEmpty() ? 0 : 1;
      passed += faults.isEmpty() ? 1 : 0;
      if (judge.isStuck) {
        System.out.println("that case cannot be stopped, so " + (cases.size() - passed - failed) + " were not played");
        break;
      }
    }
    System.out.println(passed + " passed, " + failed + " failed");
    System.exit(failed == 0 && passed > 0 ? 0 : 1);
  }

  /** Most fields are in the templates of workloads, which Berth hardly reads. So pods and the other small kinds get a third each. */
  private static List<Case> choose(Pattern names, Random random, int count) {
    List<Case> all = new ArrayList<>(Case.all().stream().filter(each -> names.matcher(each.toString()).find()).toList());
    Collections.shuffle(all, random);
    Stream<Case> shares = Stream.of(all.stream().filter(each -> each.kind() == Kind.POD),
        all.stream().filter(each -> each.kind() != Kind.POD && !each.kind().ownsThePod())).flatMap(share -> share.limit(count / 3));
    return Stream.concat(shares, all.stream()).distinct().limit(count).toList();
  }

  List<String> faultsOf(Case given) throws InterruptedException {
    List<String> faults = new ArrayList<>();
    if (given.target() == Target.FORMATS) {
      configurations.computeIfAbsent(Target.FORMATS, _ -> GroupFormats.configuration());
    }
    try {
      Outcome usual = ordinary.get(given.ordinary().toString());
      if (usual == null) {
        usual = play(given.ordinary());
        ordinary.put(given.ordinary().toString(), usual);
      }
      compare(play(given), usual, EXPECTED.getOrDefault(given.target(), List.of()), faults);
    } catch (ExecutionException e) {
      Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
      faults.add("the run has ended with " + cause + ", at "
          + Stream.of(cause.getStackTrace()).filter(frame -> frame.getClassName().startsWith("io.berth")).limit(2).toList());
    } catch (TimeoutException e) {
      isStuck = true;
      faults.add(String.valueOf(e.getMessage()));
    }
    return faults;
  }

  private static void compare(Outcome outcome, Outcome usual, List<String> expected, List<String> faults) {
    if (!expected.stream().allMatch(fact -> usual.facts().toString().contains(fact))) {
      faults.add("even beside an ordinary object, only this happens: " + usual.facts());
    }
    if (!outcome.facts().equals(usual.facts())) {
      faults.add("other teams see " + outcome.facts() + " instead of " + usual.facts());
    }
    long allowed = usual.bytes() + SPARE_BYTES + BYTES_PER_CHARACTER * outcome.size();
    if (outcome.bytes() > allowed) {
      faults.add((outcome.bytes() >> 20) + " MiB were allocated, and " + (allowed >> 20) + " are allowed for its size");
    }
    if (outcome.messages().size() > usual.messages().size() + SPARE_MESSAGES) {
      faults.add(outcome.messages().size() + " events and lines of log instead of " + usual.messages().size());
    }
    outcome.messages().stream().filter(text -> text.length() > LONGEST_MESSAGE).findFirst()
        .ifPresent(text -> faults.add("a message has " + text.length() + " characters: " + text));
    outcome.messages().stream().filter(text -> text.chars().anyMatch(Character::isISOControl)).findFirst()
        .ifPresent(text -> faults.add("a message has control characters: " + text.replaceAll("\\p{Cc}", "?")));
    faults.addAll(outcome.faults());
  }

  /** Plays a story on a thread of its own, and adds the log to its messages. */
  private Outcome play(Case given) throws InterruptedException, ExecutionException, TimeoutException {
    SchedulerConfiguration configuration =
        configurations.computeIfAbsent(given.target(), target -> SchedulerConfiguration.ofDefaults(List.of("default-scheduler")));
    log.reset();
    var story = new FutureTask<>(() -> Story.of(given, configuration));
    var thread = new Thread(story, "story");
    thread.setDaemon(true);
    thread.start();
    while (!story.isDone()) {
      TimeUnit.SECONDS.timedJoin(thread, 1);
      if (ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.threadId()) > PATIENCE.toNanos()) {
        throw new TimeoutException("no end after " + PATIENCE.toSeconds() + " s, in "
            + Stream.of(thread.getStackTrace()).filter(frame -> frame.getClassName().startsWith("io.")).limit(3).toList());
      }
    }
    Outcome outcome = story.get();
    log.toString(UTF_8).lines().filter(line -> !line.startsWith("\t")).forEach(outcome.messages()::add);
    return outcome;
  }
}
