package io.berth.services.internal.gangs;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.podgroup.PodGroupInfo;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TreeCountsPropertyTest {
  private static PodGroupInfo randomTree(Random random, String name, int depth) {
    List<PodGroupInfo> children =
        IntStream.range(0, depth == 0 ? 0 : random.nextInt(4)).mapToObj(i -> randomTree(random, name + i, depth - 1)).toList();
    return PodGroupInfo.builder("node", name).minPods(random.nextInt(4)).children(children, random.nextInt(children.size() + 2)).build();
  }

  @Test
  void theCountsEqualAWalkOfTheTreeAfterEachChange() {
    for (int seed = 0; seed < 50; seed++) {
      var random = new Random(seed);
      PodGroupInfo root = randomTree(random, "n", 3);
      List<PodGroupInfo> leaves = root.tree().filter(node -> node.children().isEmpty()).toList();
      Map<PodGroupInfo, Integer> pods = new HashMap<>(Map.of(leaves.get(0), 2));
      ToIntFunction<PodGroupInfo> podsOfLeaf = leaf -> pods.getOrDefault(leaf, 0);
      var counts = new TreeCounts(root, podsOfLeaf);
      for (int step = 0; step < 30; step++) {
        PodGroupInfo leaf = leaves.get(random.nextInt(leaves.size()));
        int difference = podsOfLeaf.applyAsInt(leaf) > 0 && random.nextInt(3) == 0 ? -1 : 1;
        pods.merge(leaf, difference, Integer::sum);
        counts.add(leaf.toString(), difference);

        assertThat(root.tree()).as("seed %d", seed)
            .allMatch(node -> counts.count(node) == node.count(podsOfLeaf) && counts.hasMinimum(node) == node.hasMinimum(podsOfLeaf));
      }
    }
  }
}
