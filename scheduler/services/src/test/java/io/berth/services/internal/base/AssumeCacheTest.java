package io.berth.services.internal.base;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rules of upstream's assume cache, on objects that are only their metadata. */
class AssumeCacheTest {
  private final AssumeCache<ObjectMeta> cache = new AssumeCache<>(meta -> meta, (before, after) -> {});

  private static ObjectMeta version(String resourceVersion) {
    return new ObjectMetaBuilder().withNamespace("default").withName("c").withUid("first").withResourceVersion(resourceVersion).build();
  }

  private @Nullable ObjectMeta newest() {
    return cache.get("default", "c");
  }

  @ParameterizedTest(name = "a draft of version {0} over version 10: {1}")
  @CsvSource({"9, false", "10, true", "11, true"})
  void aDraftMustNotBeOlderThanTheStoredObject(String draftVersion, boolean accepted) {
    ObjectMeta stored = version("10");
    ObjectMeta draft = version(draftVersion);
    cache.observe(stored);

    assertThat(cache.assume(draft)).isEqualTo(accepted);
    assertThat(newest()).isSameAs(accepted ? draft : stored);
    assertThat(cache.stored("default", "c")).isSameAs(stored);
  }

  @Test
  void aDraftOutlastsARepeatedEventAndEndsWhenItIsRestored() {
    ObjectMeta stored = version("10");
    ObjectMeta draft = version("10");
    cache.observe(stored);
    cache.assume(draft);

    cache.observe(version("10"));
    assertThat(newest()).isSameAs(draft);

    assertThat(cache.restore(draft)).isTrue();
    assertThat(newest()).isSameAs(stored);
  }

  @Test
  void aNewerEventReplacesTheDraftForGood() {
    ObjectMeta draft = version("10");
    cache.observe(version("10"));
    cache.assume(draft);

    cache.observe(version("11"));

    assertThat(cache.restore(draft)).isFalse();
    assertThat(newest()).isEqualTo(version("11"));
  }

  @Test
  void aLateEventDoesNotHideTheAnswerToAWrite() {
    cache.observe(version("10"));
    cache.written(version("12"));

    cache.observe(version("11"));

    assertThat(cache.list()).containsExactly(version("12"));
  }

  @Test
  void aLateDeletionOrAnswerLeavesASuccessorOfTheSameNameAlone() {
    ObjectMeta successor = version("3").edit().withUid("second").build();
    cache.observe(version("10"));
    cache.observe(successor);

    cache.remove(version("10"));

    assertThat(cache.written(version("11"))).isFalse();
    assertThat(newest()).isSameAs(successor);
  }

  @Test
  void aDeletedObjectTakesNoDraft() {
    cache.observe(version("10"));
    cache.remove(version("10"));

    assertThat(cache.assume(version("10"))).isFalse();
    assertThat(cache.isEmpty()).isTrue();
  }
}
