package io.berth.conformance.dra;

import io.berth.conformance.dra.DeviceModel.Claim;
import io.berth.conformance.dra.DeviceModel.Kind;
import io.berth.conformance.dra.DeviceModel.Option;
import io.berth.conformance.dra.DeviceModel.Part;
import io.berth.conformance.dra.DeviceModel.Use;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * A seeded gang of two to six members on one to three partly used nodes. Most gangs only just fit, or only just do not.
 *
 * @param nodes the devices of each node, in the order in which they are published
 * @param running the pods of lower priority, which take one device or share each
 */
record DeviceGang(List<List<Part>> nodes, List<Member> members, List<Running> running) {
  static final int CPUS = 6;

  record Member(Claim claim, int cpus) {}

  record Running(int node, Use use) {}

  /** The devices that the nodes of a case mostly have, and that its members mostly ask for. */
  private enum Theme {
    GPUS_AND_NICS,
    PARTITIONS,
    SHARES,
    MIXED
  }

  static DeviceGang of(int seed) {
    var random = new SplittableRandom(seed);
    Theme theme = Theme.values()[random.nextInt(Theme.values().length)];
    List<List<Part>> nodes = IntStream.range(0, random.nextInt(1, 4)).mapToObj(node -> devices(theme, random)).toList();
    List<Member> roles = IntStream.range(0, random.nextInt(1, 5)).mapToObj(role -> new Member(claim(theme, random), random.nextInt(1, 3)))
        .toList();
    List<Member> members = random.ints(random.nextInt(2, 7), 0, roles.size()).mapToObj(roles::get).toList();
    var gang = new DeviceGang(nodes, members, List.of());
    while (gang.members.size() > 2 && !gang.fits() && random.nextInt(8) > 0) {
      gang = new DeviceGang(nodes, gang.members.subList(1, gang.members.size()), List.of());
    }
    return gang.filled(random);
  }

  private static Theme oneOf(Theme theme, SplittableRandom random) {
    return theme == Theme.MIXED ? List.of(Theme.GPUS_AND_NICS, Theme.PARTITIONS, Theme.SHARES).get(random.nextInt(3)) : theme;
  }

  private static List<Part> devices(Theme theme, SplittableRandom random) {
    List<Part> parts = new ArrayList<>();
    int groups = theme == Theme.MIXED ? 3 : 2;
    for (int group = 0; group < groups; group++) {
      int root = group % 2;
      switch (oneOf(theme, random)) {
        case PARTITIONS -> parts.addAll(DeviceModel.card(root, parts.size()));
        case SHARES -> parts.add(new Part(Kind.SHARED, root, parts.size(), 0));
        default -> {
          IntStream.range(0, random.nextInt(1, 4)).forEach(gpu -> parts.add(new Part(Kind.GPU, root, parts.size(), 0)));
          IntStream.range(0, random.nextInt(3)).forEach(nic -> parts.add(new Part(Kind.NIC, root, parts.size(), 0)));
        }
      }
    }
    Collections.shuffle(parts, new Random(random.nextLong()));
    return parts;
  }

  private static Claim claim(Theme theme, SplittableRandom random) {
    List<Claim> claims = switch (oneOf(theme, random)) {
      case PARTITIONS -> List.of(Claim.anyOf(Option.of(Kind.SMALL, 1)), Claim.anyOf(Option.of(Kind.MEDIUM, 1)),
          Claim.anyOf(Option.of(Kind.LARGE, 1)), Claim.allOf(random.nextBoolean(), Option.of(Kind.SMALL, 1), Option.of(Kind.MEDIUM, 1)),
          Claim.anyOf(Option.of(Kind.LARGE, 1), Option.of(Kind.SMALL, 2)), Claim.anyOf(Option.of(Kind.MEDIUM, 1), Option.of(Kind.GPU, 1)));
      case SHARES -> List.of(Claim.anyOf(Option.share(random.nextInt(1, 7))),
          Claim.anyOf(Option.share(random.nextInt(4, 8)), Option.share(random.nextInt(1, 4))),
          Claim.allOf(random.nextBoolean(), Option.share(random.nextInt(1, 5)), Option.share(random.nextInt(1, 4))));
      default -> List.of(Claim.anyOf(Option.of(Kind.GPU, 1)), Claim.anyOf(Option.of(Kind.GPU, 2), Option.of(Kind.GPU, 1)),
          Claim.allOf(true, Option.of(Kind.GPU, 2)), Claim.allOf(true, Option.of(Kind.GPU, 1), Option.of(Kind.NIC, 1)),
          new Claim(List.of(List.of(Option.of(Kind.GPU, 3), Option.of(Kind.GPU, 1)), List.of(Option.of(Kind.NIC, 1))),
              random.nextBoolean()));
    };
    return claims.get(random.nextInt(claims.size()));
  }

  /** Adds running pods that leave the gang its room. In a quarter of the cases, the last ones may take that too. */
  private DeviceGang filled(SplittableRandom random) {
    DeviceGang gang = this;
    int attempts = random.nextInt(2, 10 * nodes.size());
    int careless = random.nextInt(4) == 0 ? 3 : 0;
    for (int attempt = 0; attempt < attempts + careless; attempt++) {
      int node = random.nextInt(nodes.size());
      Part part = nodes.get(node).get(random.nextInt(nodes.get(node).size()));
      var use = new Use(part, part.kind() == Kind.SHARED ? random.nextInt(1, 4) : 0);
      List<Running> more = new ArrayList<>(gang.running);
      more.add(new Running(node, use));
      var fuller = new DeviceGang(nodes, members, more);
      gang = use.fitsBeside(gang.usedOn(node)) && (attempt >= attempts || fuller.fits()) ? fuller : gang;
    }
    return gang;
  }

  DeviceGang with(List<Running> others) {
    return new DeviceGang(nodes, members, others);
  }

  List<Use> usedOn(int node) {
    return running.stream().filter(pod -> pod.node == node).map(Running::use).toList();
  }

  /** Tries every node for every member. */
  boolean fits() {
    return fitsFrom(0, nodes.stream().map(node -> new BitSet()).toList(), new HashMap<>());
  }

  private boolean fitsFrom(int member, List<BitSet> byNode, Map<List<Object>, Boolean> known) {
    return member == members.size() || IntStream.range(0, nodes.size()).anyMatch(node -> {
      BitSet here = byNode.get(node);
      here.set(member);
      List<Member> together = here.stream().mapToObj(members::get).toList();
      boolean fits = known.computeIfAbsent(List.of(node, together), _ -> fitOn(node, together)) && fitsFrom(member + 1, byNode, known);
      here.clear(member);
      return fits;
    });
  }

  /** The members of a node count as one pod. */
  private boolean fitOn(int node, List<Member> together) {
    return together.stream().mapToInt(Member::cpus).sum() <= CPUS
        && DeviceModel.fits(together.stream().map(Member::claim).toList(), nodes.get(node), usedOn(node));
  }
}
