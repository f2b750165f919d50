package io.berth.conformance.dra;

import static io.berth.conformance.dra.GangFormat.template;
import static io.berth.scenario.internal.gangs.Gangs.SETTLE;
import static io.berth.scenario.internal.gangs.Gangs.bound;
import static io.berth.testkit.Fixtures.node;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.conformance.dra.DeviceGang.Member;
import io.berth.conformance.dra.DeviceGang.Running;
import io.berth.conformance.dra.DeviceModel.Claim;
import io.berth.conformance.dra.DeviceModel.Option;
import io.berth.conformance.dra.DeviceModel.Part;
import io.berth.conformance.dra.DeviceModel.Use;
import io.berth.framework.cluster.ResourceKind;
import io.berth.scenario.Scenario;
import io.berth.scenario.Stage;
import io.berth.testkit.NodeFixture;
import io.berth.testkit.PodFixture;
import io.berth.testkit.internal.ListedSeeds;
import io.berth.testkit.internal.Sweep;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequestAllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimTemplate;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Seeded gangs with alternatives, partitions, shares and constraints, in all formats, judged against an exhaustive search. */
@Tag("gangs")
class GangDevicesPropertyTest {
  private static final int FIRST = Integer.getInteger("gangs.first", 0);
  /** The number of gangs that fit as the nodes are. The seeds between them have gangs that must evict, or that can never start. */
  private static final int FITTING = Integer.getInteger("gangs.runs", Sweep.share(400));
  private static final int MISSES_IN_THOUSAND = 5;
  private static final List<GangFormat> FORMATS = List.of(GangFormat.KUBERNETES, GangFormat.KAI, GangFormat.VOLCANO, GangFormat.KUBERNETES,
      GangFormat.KAI, GangFormat.SCHEDULER_PLUGINS, GangFormat.KUBERNETES);

  private final List<String> pendingOrEvicting = new ArrayList<>();
  private final List<String> withoutVictims = new ArrayList<>();

  @Tag("slow")
  @Test
  void aGangThatFitsStartsWithoutVictimsAndNoOtherDoes() throws IOException {
    int fitting = 0;
    int needingVictims = 0;
    int played = 0;
    PrimitiveIterator.OfInt seeds = ListedSeeds.askedOr(IntStream.range(FIRST, Integer.MAX_VALUE)).iterator();
    for (; fitting < FITTING && seeds.hasNext(); played++) {
      int seed = seeds.nextInt();
      DeviceGang gang = DeviceGang.of(seed);
      fitting += gang.fits() ? 1 : 0;
      needingVictims += !gang.fits() && gang.with(List.of()).fits() ? 1 : 0;
      try {
        ListedSeeds.play(getClass(), seed, System.out, () -> run(seed, gang));
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed + ": " + gang, e);
      }
    }
    System.out.printf("%d gangs: %d fit, of which %d are missed; %d need victims, of which %d find none%n", played, fitting,
        pendingOrEvicting.size(), needingVictims, withoutVictims.size());
    assertThat(pendingOrEvicting).as("gangs that fit, but wait or evict")
        .hasSizeLessThanOrEqualTo(fitting * MISSES_IN_THOUSAND / 1000);
    assertThat(withoutVictims).as("gangs that wait, but would fit without lower priorities")
        .hasSizeLessThanOrEqualTo(needingVictims * MISSES_IN_THOUSAND / 1000);
  }

  private void run(int seed, DeviceGang gang) {
    GangFormat format = FORMATS.get(seed % FORMATS.size());
    Scenario scenario = format.cluster(IntStream.range(0, gang.nodes().size())
        .mapToObj(index -> node("n" + index).hostname().cpu("" + DeviceGang.CPUS)).toArray(NodeFixture[]::new));
    IntStream.range(0, gang.nodes().size()).forEach(index -> scenario.with(DeviceModel.slices("n" + index, gang.nodes().get(index))));
    for (int index = 0; index < gang.running().size(); index++) {
      Running pod = gang.running().get(index);
      String name = "low-" + index;
      scenario.with(templateFor(name, pod.use())).arrives(
          GangFormat.lower(name, name, seed % 2 == 0 ? "owners" : "borrowers").nodeSelector("kubernetes.io/hostname", "n" + pod.node()));
    }
    List<Member> roles = gang.members().stream().distinct().toList();
    IntStream.range(0, roles.size()).forEach(role -> scenario.with(template("role-" + role, roles.get(role).claim())));
    PodFixture[] members = IntStream.range(0, gang.members().size()).mapToObj(index -> {
      Member member = gang.members().get(index);
      return format.member(index, "role-" + roles.indexOf(member)).cpu("" + member.cpus());
    }).toArray(PodFixture[]::new);
    scenario.after(SETTLE).then(bound("low-", gang.running().size()))
        .when("the group is created", stage -> stage.create(format.group(members.length)))
        .arrives(members).after(Duration.ofMinutes(1)).then(stage -> judge(seed, gang, stage)).run();
  }

  private static ResourceClaimTemplate templateFor(String name, Use use) {
    return template(name, Claim.anyOf(new Option(use.part().kind(), 1, use.memory()))).edit().editSpec().editSpec().editDevices()
        .editFirstRequest().editExactly().addNewSelector().withNewCel(DeviceModel.attributeIs("name", use.part().name())).endSelector()
        .endExactly().endRequest().endDevices().endSpec().endSpec().build();
  }

  private void judge(int seed, DeviceGang gang, Stage stage) {
    List<Pod> members =
        IntStream.range(0, gang.members().size()).mapToObj(index -> requireNonNull(stage.cluster().pod("g-" + index))).toList();
    List<Running> survivors = IntStream.range(0, gang.running().size()).filter(index -> !stage.world().removed().contains("low-" + index))
        .mapToObj(gang.running()::get).toList();
    boolean hasStarted = members.get(0).getSpec().getNodeName() != null;
    boolean hasEvicted = survivors.size() < gang.running().size();
    bound("g-", hasStarted ? members.size() : 0).accept(stage);
    if (hasStarted) {
      checkDevices(gang.with(survivors), members, stage);
    } else {
      assertThat(stage.world().removed()).as("the victims of a gang that waits").isEmpty();
    }
    String message = hasStarted ? "evicts" : members.get(0).getStatus().getConditions().get(0).getMessage();
    boolean waitsNeedlessly = !hasStarted && gang.with(List.of()).fits();
    if (gang.fits() && (!hasStarted || hasEvicted)) {
      pendingOrEvicting.add("seed " + seed + ": " + message);
    } else if (waitsNeedlessly) {
      withoutVictims.add("seed " + seed + ": " + message);
    }
    if (waitsNeedlessly) {
      assertThat(message).doesNotContain("even when empty");
    }
  }

  /** Checks that each member has what its claim asks for, on its own node, and that no device or CPU is given out twice. */
  private static void checkDevices(DeviceGang gang, List<Pod> members, Stage stage) {
    for (int node = 0; node < gang.nodes().size(); node++) {
      List<Use> used = new ArrayList<>(gang.usedOn(node));
      int cpus = 0;
      for (int index = 0; index < members.size(); index++) {
        if (members.get(index).getSpec().getNodeName().equals("n" + node)) {
          cpus += gang.members().get(index).cpus();
          List<DeviceRequestAllocationResult> results = devicesOf(members.get(index), stage);
          assertThat(results).extracting(DeviceRequestAllocationResult::getPool).containsOnly("n" + node);
          checkClaim(gang.members().get(index).claim(), results, gang.nodes().get(node), used);
        }
      }
      assertThat(cpus).isLessThanOrEqualTo(DeviceGang.CPUS);
    }
  }

  private static List<DeviceRequestAllocationResult> devicesOf(Pod pod, Stage stage) {
    String claim = pod.getStatus().getResourceClaimStatuses().get(0).getResourceClaimName();
    return requireNonNull(stage.cluster().get(ResourceKind.RESOURCE_CLAIMS, "default", claim)).getStatus().getAllocation().getDevices()
        .getResults();
  }

  /** Also adds the claim's devices to those in use. */
  private static void checkClaim(Claim claim, List<DeviceRequestAllocationResult> results, List<Part> parts, List<Use> used) {
    int before = used.size();
    for (int request = 0; request < claim.requests().size(); request++) {
      String name = "r" + request;
      List<Use> uses = results.stream().filter(result -> result.getRequest().startsWith(name)).map(result -> useOf(result, parts)).toList();
      assertThat(claim.requests().get(request)).as("the alternatives of %s, which has got %s", name, uses)
          .anyMatch(option -> option.count() == uses.size()
              && uses.stream().allMatch(use -> use.part().kind() == option.kind() && use.memory() == option.memory()));
      for (Use use : uses) {
        assertThat(use.fitsBeside(used)).as("%s fits beside %s", use, used).isTrue();
        used.add(use);
      }
    }
    if (claim.onOneRoot()) {
      assertThat(used.stream().skip(before).map(use -> use.part().root()).distinct()).hasSize(1);
    }
  }

  private static Use useOf(DeviceRequestAllocationResult result, List<Part> parts) {
    Part part = parts.stream().filter(each -> each.name().equals(result.getDevice())).findAny().orElseThrow();
    return new Use(part, result.getShareID() == null ? 0 : result.getConsumedCapacity().get("memory").getNumericalAmount().intValue());
  }
}
