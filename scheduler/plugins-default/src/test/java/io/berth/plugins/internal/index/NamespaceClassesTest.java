package io.berth.plugins.internal.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.selector.Selector;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class NamespaceClassesTest {
  private final NamespaceClasses classes = new NamespaceClasses();

  private PodClass add(Map<String, String> labels) {
    var group = new PodClass("default", labels);
    classes.add(group);
    return group;
  }

  private Set<PodClass> candidates(Map<String, String> labels) {
    return classes.candidatesFor(Selector.ofLabels(labels));
  }

  @Test
  void aSelectorMeetsOnlyTheClassesWithItsRarestLabel() {
    PodClass front = add(Map.of("app", "shop", "tier", "front"));
    add(Map.of("app", "shop", "tier", "back"));
    add(Map.of("app", "shop"));

    assertThat(candidates(Map.of("app", "shop", "tier", "front"))).containsExactly(front);
    assertThat(candidates(Map.of("app", "shop", "tier", "cache"))).isEmpty();
  }

  @Test
  void aSelectorThatDemandsNoValueMeetsAllClasses() {
    PodClass shop = add(Map.of("app", "shop"));
    PodClass unlabelled = add(Map.of());

    assertThat(classes.candidatesFor(Selector.everything().with("app", List.of("shop", "blog")))).containsExactly(shop, unlabelled);
  }

  @Test
  void anIndexedKeyFollowsClassesThatComeAndGo() {
    PodClass first = add(Map.of("app", "shop", "index", "0"));
    assertThat(candidates(Map.of("app", "shop"))).containsExactly(first);

    PodClass second = add(Map.of("app", "shop", "index", "1"));
    assertThat(candidates(Map.of("app", "shop"))).containsExactly(first, second);

    classes.remove(first);
    assertThat(candidates(Map.of("app", "shop"))).containsExactly(second);
  }

  @Test
  void aKeyIsIndexedAgainAfterItsLastClassHasGone() {
    PodClass first = add(Map.of("app", "shop"));
    assertThat(candidates(Map.of("app", "shop"))).containsExactly(first);
    classes.remove(first);
    assertThat(candidates(Map.of("app", "shop"))).isEmpty();

    PodClass second = add(Map.of("app", "shop"));

    assertThat(candidates(Map.of("app", "shop"))).containsExactly(second);
  }
}
