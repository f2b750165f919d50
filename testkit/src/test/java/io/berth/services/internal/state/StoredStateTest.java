package io.berth.services.internal.state;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.berth.framework.Handle;
import io.berth.framework.RealTime;
import io.berth.framework.Timers;
import io.berth.framework.cluster.WriteOutcome;
import io.berth.objects.internal.state.StateFormat;
import io.berth.testkit.FakeCache;
import io.berth.testkit.FakeHandle;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A state with one part, on a storage that can fail. */
final class StoredStateTest {
  private static final Entry ENTRY = new Entry("a", List.of(Instant.MIN, Instant.MAX));
  private static final Entry OTHER = new Entry("b", List.of());

  private final FakeHandle handle = new FakeHandle(new FakeCache());
  private final Storage storage = new Storage();
  private final List<String> warnings = new ArrayList<>();
  private final List<Entry> entries = new ArrayList<>();
  private boolean leads;

  private record Entry(String name, List<Instant> times) {}

  private static final class Storage implements StateStorage {
    byte[] content = {};
    String failure = "";
    boolean silent;
    int reads;
    int writes;

    @Override
    public CompletionStage<WriteOutcome<byte[]>> read() {
      reads++;
      WriteOutcome<byte[]> outcome = failure.isEmpty() ? new WriteOutcome.Done<>(content) : new WriteOutcome.Failed<>(failure, null);
      return silent ? new CompletableFuture<>() : completedFuture(outcome);
    }

    @Override
    public CompletionStage<WriteOutcome<byte[]>> write(byte[] bytes) {
      writes++;
      content = failure.isEmpty() ? bytes : content;
      return read();
    }
  }

  private StoredState start() {
    entries.clear();
    leads = false;
    var state = new StoredState(() -> handle, warnings::add);
    state.keepIn(storage);
    state.enable();
    state.add("part", Entry.class, () -> entries, entries::addAll);
    state.read(() -> {
      state.restore();
      leads = true;
    });
    pass(0);
    return state;
  }

  private void store(List<Entry> content) {
    StoredState state = start();
    entries.addAll(content);
    state.close();
  }

  private void pass(long seconds) {
    handle.time().advance(Duration.ofSeconds(seconds));
  }

  private static byte[] gzip(String json) throws IOException {
    var bytes = new ByteArrayOutputStream();
    try (var out = new GZIPOutputStream(bytes)) {
      out.write(json.replace('\'', '"').getBytes(UTF_8));
    }
    return bytes.toByteArray();
  }

  @Test
  void theNextLeaderGetsTheLastEntriesWithoutAWarning() {
    store(List.of(ENTRY));
    start();

    assertThat(entries).containsExactly(ENTRY);
    assertThat(warnings).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void withoutAStorageThereIsOneWarningIfAPluginAsksForTheState(boolean asked) {
    var state = new StoredState(this::handleInRealTime, warnings::add);
    if (asked) {
      state.enable();
    }
    state.read(state::restore);
    state.changed();
    pass(600);
    state.close();

    assertThat(warnings).hasSize(asked ? 1 : 0).allMatch(warning -> warning.contains("call storedState(namespace, name)"));
  }

  private Handle handleInRealTime() {
    Timers real = new RealTime(new ScheduledThreadPoolExecutor(0)); // only read, so it starts no thread
    return (Handle) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {Handle.class},
        (proxy, method, args) -> method.getName().equals("timers") ? real : method.invoke(handle, args));
  }

  @Test
  void withoutAStorageThereIsNoWarningOnAFakeHandle() {
    var state = new StoredState(() -> handle, warnings::add);
    state.enable();
    state.read(state::restore);

    assertThat(warnings).isEmpty();
  }

  @Test
  void aStateThatNoPluginAsksForIsNotWritten() {
    var state = new StoredState(() -> handle, warnings::add);
    state.keepIn(storage);
    state.read(state::restore);
    pass(600);
    state.close();

    assertThat(storage.writes).isZero();
  }

  @Test
  void changesAreWrittenOnceASecondAndAnUnchangedStateNever() {
    StoredState state = start();
    for (int i = 0; i < 100; i++) {
      entries.add(ENTRY);
      state.changed();
      handle.time().advance(Duration.ofMillis(100));
    }
    pass(3600);

    assertThat(storage.writes).isEqualTo(11);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "null", "[]", "{", "{'version': 2, 'parts': {}}", "{'version': '1', 'parts': {}}", "{'version': 1}",
    "PART 7", "PART [null]", "PART [{'name': 'a'}]", "PART [{'name': null, 'times': []}]", "PART [{'name': 'a', 'times': [null]}]",
    "PART [{'name': 'a', 'times': []}, {'name': 'b', 'times': ['noon']}]"})
  void damagedOrNewerContentGivesOneWarningAndIsReplaced(String json) throws IOException {
    storage.content = gzip(json.replaceFirst("PART(.*)", "{'version': 1, 'parts': {'part': $1}}"));
    start().close();
    assertThat(entries).isEmpty();
    start();

    assertThat(warnings).singleElement().asString().contains(json.contains("2") ? "has version 2" : "damaged");
  }

  @Tag("slow")
  @Test
  void aCutOrAChangedByteNeverGivesWrongEntries() {
    store(List.of(ENTRY));
    byte[] whole = storage.content;
    for (int i = 1; i < whole.length; i++) {
      byte[] changed = whole.clone();
      changed[i]++;
      for (byte[] damaged : List.of(changed, Arrays.copyOf(whole, i))) {
        warnings.clear();
        storage.content = damaged;
        start().close();
        assertThat(entries).as("byte %s", i).isEqualTo(warnings.isEmpty() ? List.of(ENTRY) : List.of());
      }
    }
  }

  @Test
  void contentThatUnpacksToTooMuchIsRefused() throws IOException {
    storage.content = gzip(" ".repeat(17 << 20));
    start();

    assertThat(warnings).singleElement().asString().contains("unpacks to more than");
  }

  @Test
  void unknownPartsAndFieldsAreIgnored() throws IOException {
    storage.content = gzip("{'version': 1, 'parts': {'new': 1, 'part': [{'name': 'a', 'times': [], 'new': 1}]}}");
    start();

    assertThat(entries).containsExactly(new Entry("a", List.of()));
  }

  @Tag("slow")
  @Test
  void aStateThatIsTooLargeKeepsItsLaterEntries() {
    List<Entry> many = new Random(1).longs(120_000).mapToObj(number -> new Entry(Long.toHexString(number), List.of())).toList();
    store(many);
    start();

    assertThat(storage.content.length).isLessThanOrEqualTo(StateFormat.MAX_BYTES);
    assertThat(entries).isEqualTo(many.subList(many.size() - entries.size(), many.size())).hasSizeBetween(90_000, 119_000);
    assertThat(warnings).singleElement().asString().contains("1000 KiB");
  }

  @Test
  void aMissingRightGivesOneWarningNoDelayFewReadsAndNoWrite() {
    storage.failure = "configmaps is forbidden";
    start();
    assertThat(leads).isTrue();
    pass(3600);
    assertThat(storage.reads).isLessThan(200);
    assertThat(storage.writes).isZero();
    assertThat(gauge()).isZero();

    storage.failure = "";
    pass(30);
    assertThat(storage.content).isNotEmpty();
    assertThat(gauge()).isOne();
    assertThat(warnings).singleElement().asString().contains("forbidden");
  }

  @ParameterizedTest
  @ValueSource(strings = {"etcd has no leader", "configmaps is forbidden"})
  void aStateThatIsReadLateIsRestoredAndNeverOverwritten(String failure) {
    store(List.of(ENTRY));
    storage.failure = failure;
    StoredState state = start();
    pass(60);
    assertThat(leads).isTrue();
    entries.add(OTHER);
    state.changed();
    storage.failure = "";
    pass(10);

    start();
    assertThat(entries).containsExactly(OTHER, ENTRY);
    assertThat(warnings).singleElement().asString().contains("cannot be read");
  }

  @Test
  void aLeaderThatHasNeverReadTheStateLeavesItAtItsStop() {
    store(List.of(ENTRY));
    storage.failure = "configmaps is forbidden";
    StoredState state = start();
    storage.failure = "";
    state.close();

    start();
    assertThat(entries).containsExactly(ENTRY);
    assertThat(warnings).last().asString().contains("has never been read");
  }

  @Test
  void aStateThatIsReadAfterTenMinutesGivesWayToTheLeadersOwn() {
    store(List.of(ENTRY));
    storage.failure = "configmaps is forbidden";
    start();
    entries.add(OTHER);
    pass(601);
    storage.failure = "";
    pass(30);

    start();
    assertThat(entries).containsExactly(OTHER);
    assertThat(warnings).last().asString().contains("is replaced");
  }

  @Test
  void anEmptiedStorageIsWrittenAgainWithinTenSecondsAndAtTheStop() {
    StoredState state = start();
    byte[] written = storage.content;
    storage.content = new byte[0];
    pass(10);
    assertThat(storage.content).isNotEmpty().isEqualTo(written);
    assertThat(warnings).singleElement().asString().contains("emptied or deleted");

    storage.content = new byte[0];
    state.close();
    assertThat(storage.content).isEqualTo(written);
  }

  @Test
  void aWithdrawnRightShowsInTheGaugeWithoutAChangeOfTheState() {
    start();
    assertThat(gauge()).isOne();
    storage.failure = "configmaps is forbidden";
    pass(10);
    assertThat(gauge()).isZero();

    storage.failure = "";
    pass(10);
    assertThat(gauge()).isOne();
    assertThat(warnings).singleElement().asString().contains("cannot be written");
  }

  @Test
  void aLargeStateLagsByFiveSeconds() {
    StoredState state = start();
    new Random(1).longs(30_000).forEach(number -> entries.add(new Entry(Long.toHexString(number), List.of())));
    state.changed();
    pass(1);
    assertThat(storage.content.length).isGreaterThan(250 * 1024);
    int writes = storage.writes;

    entries.add(ENTRY);
    state.changed();
    pass(5);
    assertThat(storage.writes).isEqualTo(writes + 1);
  }

  private double gauge() {
    return handle.recordedMetrics().value("berth_stored_state_up");
  }

  @Test
  void aShortFailureOfTheReadLosesNothing() {
    store(List.of(ENTRY));
    storage.failure = "etcd has no leader";
    start();
    pass(3);
    storage.failure = "";
    pass(1);

    assertThat(entries).containsExactly(ENTRY);
    assertThat(warnings).isEmpty();
  }

  @Test
  void aReadWithoutAnAnswerDelaysTheLeaderByTenSeconds() {
    storage.silent = true;
    start();
    pass(9);
    assertThat(leads).isFalse();
    pass(1);

    assertThat(leads).isTrue();
    assertThat(warnings).hasSize(1);
  }
}
