package io.berth.objects.internal.state;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.berth.objects.internal.state.StatePart.Rank;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** The forms of a large state, and the order in which its parts shrink. */
final class StateFormatTest {
  private final Random random = new Random(1);
  private final List<String> shortened = new ArrayList<>();

  /** Returns a part that takes a little over this many KiB in gzip. */
  private StatePart.Content<String> part(String name, Rank rank, int kibibytes) {
    return StatePart.of(name, String.class, rank).with(Stream.generate(() -> {
      byte[] bytes = new byte[900];
      random.nextBytes(bytes);
      return HexFormat.of().formatHex(bytes);
    }).limit(kibibytes).toList());
  }

  private static JsonNode json(String text) {
    return StateFormat.JSON.readTree(text.replace('\'', '"'));
  }

  /** Reads the parts as an older version does, or a person with gunzip. */
  private static JsonNode partsOf(byte[] bytes) throws IOException {
    try (var in = new GZIPInputStream(new ByteArrayInputStream(bytes))) {
      JsonNode state = json(new String(in.readAllBytes(), UTF_8));
      assertThat(state.path("version").intValue()).isOne();
      return state.path("parts");
    }
  }

  @Test
  void aStateBelow512KibStaysPlainSoThatARollbackKeepsIt() throws IOException {
    StatePart.Content<String> jobs = part("jobs", Rank.ROOM, 480);

    byte[] bytes = StateFormat.write(List.of(jobs.part().abbreviatedBy(ShortUids::of).with(jobs.entries())), shortened::add);

    assertThat(partsOf(bytes).path("jobs").valueStream().map(JsonNode::asString).toList()).isEqualTo(jobs.entries());
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"200, 200, 200, ''", "400, 400, 400, usage", "100, 600, 600, usage evictions", "100, 100, 1100, usage evictions jobs"})
  void usageGoesFirstAndQueuesLast(int usage, int evictions, int jobs, String expected) throws IOException {
    List<StatePart.Content<?>> parts = List.of(part("jobs", Rank.ROOM, jobs), part("usage", Rank.USAGE, usage),
        part("evictions", Rank.HISTORY, evictions), part("brakes", Rank.HISTORY, 5));

    byte[] bytes = StateFormat.write(parts, shortened::add);

    assertThat(String.join(" ", shortened.stream().distinct().toList())).isEqualTo(expected);
    assertThat(bytes.length).isBetween(expected.isEmpty() ? 0 : 950 * 1024, StateFormat.MAX_BYTES);
    assertThat(partsOf(bytes).propertyNames()).containsExactly("brakes", "evictions.columns", "jobs.columns", "usage.columns");
    StateFormat state = StateFormat.read(bytes);
    for (StatePart.Content<?> part : parts) {
      List<String> kept = state.entries(part.part().name(), String.class);
      int size = part.entries().size();
      assertThat(kept).isEqualTo(part.entries().subList(shortened.contains(part.part().name()) ? size - kept.size() : 0, size));
    }
  }

  @Tag("slow")
  @Test
  void whatEntriesShareIsStoredOnceIfItWouldUnpackToTooMuch() {
    List<List<String>> members = random.ints(4000).mapToObj(number -> List.of("x".repeat(5000), "pod-" + number)).toList();

    byte[] bytes = StateFormat.write(List.of(StatePart.of("gang", Object.class, Rank.ROOM).with(List.of(members))), shortened::add);

    assertThat(StateFormat.read(bytes).entries("gang", Object.class).equals(List.of(members))).isTrue();
  }

  @Test
  void columnsAndShortUidsKeepTheirFormat() {
    JsonNode entries = json("[{'same': 1, 'pair': [1, 2], 'list': ['a'], 'rare': {}}, {'same': 1, 'pair': [1, 3], 'list': ['b', 'c']}]");
    JsonNode columns = json("""
        {'count': 2, 'fields': {'same': {'all': 1}, 'pair': {'positions': [{'all': 1}, {'values': [2, 3]}]},
          'list': {'lengths': {'values': [1, 2]}, 'items': {'values': ['a', 'b', 'c']}}, 'rare': {'all': {}, 'rows': [0]}}}""");

    assertThat(Columns.of(entries)).isEqualTo(columns);
    assertThat(Columns.toArray(columns)).isEqualTo(entries);
    assertThat(ShortUids.of("3f2b8c1e-5a47-4d90-b6e3-0c9d7a1f4e58")).isEqualTo("QAQhS/Mg").isEqualTo(ShortUids.of("QAQhS/Mg"));
  }

  @Test
  void aShortUidOfTwoPodsIsNotExpanded() {
    String uid = "3f2b8c1e-5a47-4d90-b6e3-0c9d7a1f4e58";
    String hash = ShortUids.of(uid);
    String colliding = hash; // a UID of that length is its own short form

    assertThat(ShortUids.expanding(Stream.of(uid, uid)).apply(hash)).isEqualTo(uid);
    assertThat(ShortUids.expanding(Stream.of(uid, colliding, uid)).apply(hash)).isEqualTo(hash);
  }

  @ParameterizedTest
  @ValueSource(strings = {"[]", "[{}, {'a': null}, {'a': []}]", "[[], [[]], [[1], []]]", "[1, 'a', {'all': 1}, [], 1.5]",
    "[{'rows': 1, 'count': 2}, {'all': {'fields': 3}}]"})
  void columnsLoseNothing(String entries) {
    assertThat(Columns.toArray(json(Columns.of(json(entries)).toString()))).isEqualTo(json(entries));
  }

  @ParameterizedTest
  @ValueSource(strings = {"1", "{'all': 1}", "{'count': 2000000000, 'all': 1}", "{'count': 2, 'values': [1]}",
    "{'count': 1, 'fields': {'a': {'all': 1, 'rows': [1]}}}", "{'count': 1, 'lengths': {'all': -1}, 'items': {'all': 1}}"})
  void damagedColumnsAreRefused(String columns) {
    assertThatIllegalArgumentException().isThrownBy(() -> Columns.toArray(json(columns)));
  }
}
