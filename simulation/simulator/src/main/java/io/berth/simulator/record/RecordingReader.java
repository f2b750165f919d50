package io.berth.simulator.record;

import io.berth.framework.resource.QuantityFormatException;
import io.berth.objects.internal.ObjectBounds;
import io.berth.simulator.record.Recording.Change;
import io.berth.simulator.record.Recording.Type;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/** Reads recordings. Not thread-safe. */
public final class RecordingReader {

  /** The header's field with the number of objects after which a recording plays without its last line. */
  static final String PLAYS_AFTER = "playsAfter";

  private static final String NO_RECORDING = "is no recording of berth record";
  private static final int MAX_LINE_BYTES = 32 << 20;

  /** Leaves virtual time, which ends after 292 years, room for the timers at the end of a replay. */
  private static final double MAX_NANOS = 9e18;

  private static final int CHANGES_PER_PART = 128;

  private final InputStream source;
  private final int changesPerPart;
  private final List<HasMetadata> initial = new ArrayList<>();
  private final List<Change> changes = new ArrayList<>();
  private List<?> declaredKinds = List.of();
  private @Nullable BufferedReader text;
  private Instant start = Instant.EPOCH;
  private boolean anonymised;
  private boolean ended;
  private long lines;
  private boolean cut;
  private long playsAfter = Long.MAX_VALUE;
  private boolean endsEarly;
  private Duration last = Duration.ZERO;

  private RecordingReader(InputStream source, int changesPerPart) {
    this.source = source;
    this.changesPerPart = changesPerPart;
  }

  /**
   * Reads a file.
   *
   * @throws UnreadableRecordingException when it is no whole recording of the version that is known here
   * @throws IOException when the file itself cannot be read
   */
  public static Recording read(Path file) throws IOException, UnreadableRecordingException {
    try (InputStream in = Files.newInputStream(file)) {
      return read(in);
    }
  }

  /** Reads a recording; see {@link #read(Path)}. */
  public static Recording read(InputStream in) throws IOException, UnreadableRecordingException {
    return read(in, kind -> {});
  }

  /** Reads a recording, and passes on each kind that its header lists, such as {@code configmaps.v1}, even if it has no objects. */
  public static Recording read(InputStream in, Consumer<String> kinds) throws IOException, UnreadableRecordingException {
    var reader = new RecordingReader(in, Integer.MAX_VALUE);
    Recording whole = reader.nextPart();
    if (reader.endsEarly) {
      throw reader.truncated();
    }
    reader.kinds().forEach(kinds);
    return whole;
  }

  /**
   * Returns a reader of one part after the other, for a {@link RecordingPlayer} to play a recording that is never in memory as a whole.
   * The caller closes the stream.
   */
  public static RecordingReader inParts(InputStream in) {
    return new RecordingReader(in, CHANGES_PER_PART);
  }

  /** Returns whether the end of the recording has yet to be read. */
  public boolean hasNextPart() {
    return !ended;
  }

  /**
   * Returns, after the last part, whether the recording has no end. The recording of a real cluster is read up to that point, since a kill
   * of {@code berth record} leaves it so. Any other recording without its end is refused.
   */
  public boolean endsEarly() {
    return endsEarly;
  }

  /** Returns the kinds that the header lists, such as {@code configmaps.v1}, once the first part is read. */
  public List<String> kinds() {
    return declaredKinds.stream().map(String::valueOf).toList();
  }

  /**
   * Reads the next part: up to 128 changes, in the first part also the initial objects. Its {@link Recording#length} is the time from the
   * start of the recording to the end of the part. {@link #hasNextPart} is false after the last part. A part is longer if it would
   * otherwise stop among the ends of pods, which a replay's scheduler must see together.
   *
   * @throws UnreadableRecordingException if the file is damaged within this part
   * @throws NoSuchElementException after the last part
   */
  public Recording nextPart() throws IOException, UnreadableRecordingException {
    if (ended) {
      throw new NoSuchElementException("the recording has ended");
    }
    try {
      if (text == null) {
        text = new BufferedReader(new InputStreamReader(new UpToTheCut(new GZIPInputStream(source)), StandardCharsets.UTF_8));
        readHeader(text);
      }
      return readPart(text);
    } catch (EOFException empty) {
      throw new UnreadableRecordingException(NO_RECORDING + ": it is empty, or breaks off at once");
    } catch (ZipException notCompressed) {
      throw new UnreadableRecordingException(
          lines == 0 ? NO_RECORDING + ": it is not compressed as one" : "is damaged after line " + lines + ": " + notCompressed.getMessage());
    } catch (UnreadableRecordingException e) {
      throw cut && lines > 0 ? truncated() : e;
    }
  }

  /** Returns when a recording began, and reads only its header. Closes the stream. */
  public static Instant startOf(InputStream in) throws IOException, UnreadableRecordingException {
    RecordingReader reader = inParts(in);
    try (var header = new BufferedReader(new InputStreamReader(reader.new UpToTheCut(new GZIPInputStream(in)), StandardCharsets.UTF_8))) {
      reader.readHeader(header);
      return reader.start;
    }
  }

  /** Ends where a truncated file does, so that what is whole can be counted. */
  private final class UpToTheCut extends FilterInputStream {
    private int lineLength;

    UpToTheCut(InputStream in) {
      super(in);
    }

    @Override
    public int read(byte[] bytes, int from, int length) throws IOException {
      try {
        int count = super.read(bytes, from, length);
        for (int i = from; i < from + count; i++) {
          lineLength = bytes[i] == '\n' ? 0 : lineLength + 1;
        }
        if (lineLength > MAX_LINE_BYTES) {
          throw new IOException("line " + (lines + 1) + " is longer than " + (MAX_LINE_BYTES >> 20) + " MiB");
        }
        return count;
      } catch (EOFException e) {
        cut = true;
        return -1;
      }
    }
  }

  private void readHeader(BufferedReader in) throws IOException, UnreadableRecordingException {
    String first = in.readLine();
    Map<?, ?> header = first == null ? null : parse(first);
    if (header == null || !(header.get("berthRecording") instanceof Number version)) {
      throw new UnreadableRecordingException(NO_RECORDING + ": its first line is no header");
    }
    if (version.longValue() != Recording.VERSION) {
      throw new UnreadableRecordingException(
          "is a recording of version " + version + ", and this berth reads version " + Recording.VERSION + "; use the berth that wrote it");
    }
    lines = 1;
    declaredKinds = header.get("kinds") instanceof List<?> kinds ? kinds : List.of();
    playsAfter = header.get(PLAYS_AFTER) instanceof Number count ? count.longValue() : Long.MAX_VALUE;
    start = start(header);
    anonymised = Boolean.TRUE.equals(header.get("anonymised"));
  }

  private Recording readPart(BufferedReader in) throws IOException, UnreadableRecordingException {
    initial.clear();
    changes.clear();
    while (!ended && (changes.size() < changesPerPart || RecordingPlayer.endsPod(changes.get(changes.size() - 1)))) {
      String line = in.readLine();
      if (line == null || (cut && parse(line) == null && in.readLine() == null)) {
        if (lines <= playsAfter) {
          throw truncated();
        }
        endsEarly = true;
        ended = true;
        break;
      }
      ended = read(line);
      if (ended && in.readLine() != null) {
        throw damaged("is the last one, and more follows");
      }
      if (ended && cut && lines <= playsAfter) {
        throw truncated();
      }
      endsEarly = ended && cut;
      lines++;
    }
    return new Recording(start, anonymised, initial, changes, last);
  }

  private UnreadableRecordingException truncated() {
    return new UnreadableRecordingException(
        "breaks off after line " + lines + ": the recording was not ended, or the file was not copied whole");
  }

  private static Instant start(Map<?, ?> header) throws UnreadableRecordingException {
    try {
      return Instant.parse(String.valueOf(header.get("start")));
    } catch (DateTimeException e) {
      throw new UnreadableRecordingException("has no time of its start in its header");
    }
  }

  /** Reads a line, and returns whether it is the last one. */
  private boolean read(String line) throws UnreadableRecordingException {
    Map<?, ?> tree = parse(line);
    if (tree == null) {
      throw damaged("is no JSON object");
    }
    if (tree.get("initial") instanceof String kind) {
      initial.add(object(kind, tree));
      return false;
    }
    if (!(tree.get("at") instanceof Number nanos) || nanos.longValue() < last.toNanos()) {
      throw damaged("has no time, or one before the line above it");
    }
    if (nanos.doubleValue() > MAX_NANOS) {
      throw damaged("has a time more than 285 years after the start");
    }
    last = Duration.ofNanos(nanos.longValue());
    if (tree.get("end") instanceof Number count) {
      if (count.longValue() != lines) {
        throw damaged("ends a recording of " + count + " lines, and there are " + lines + " before it");
      }
      return true;
    }
    for (Type type : Type.values()) {
      if (tree.get(type.name().toLowerCase(Locale.ROOT)) instanceof String kind) {
        changes.add(new Change(last, type, object(kind, tree)));
        return false;
      }
    }
    throw damaged("is no change");
  }

  /** Returns the fields of a line, or {@code null} if it is not a JSON object. */
  private static @Nullable Map<?, ?> parse(String line) {
    try {
      return RecordedKind.Json.MAPPER.readValue(line, Map.class);
    } catch (JacksonException e) {
      return null;
    }
  }

  private HasMetadata object(String kind, Map<?, ?> line) throws UnreadableRecordingException {
    RecordedKind<?> recorded = RecordedKind.of(kind).orElse(null);
    if (recorded == null && !declaredKinds.contains(kind)) {
      throw damaged("has the kind " + kind + ", which is not recorded");
    }
    Class<? extends HasMetadata> type = recorded == null ? GenericKubernetesResource.class : recorded.kind().type();
    try {
      HasMetadata object = line.get("object") instanceof Map<?, ?> tree ? RecordedKind.Json.MAPPER.convertValue(tree, type) : null;
      if (object == null || object.getMetadata() == null || object.getMetadata().getName() == null) {
        throw damaged("has no object with a name");
      }
      ObjectBounds.checkQuantities(object);
      timesOf(object).forEach(Instant::parse);
      return ObjectBounds.boundValues(object);
    } catch (QuantityFormatException | DateTimeException e) {
      throw damaged("has an invalid value: " + e.getMessage());
    } catch (JacksonException | IllegalArgumentException e) {
      throw damaged("has an object that is no " + (recorded == null ? kind : recorded.kind().kind()));
    }
  }

  private static Stream<String> timesOf(HasMetadata object) {
    PodStatus status = object instanceof Pod pod && pod.getStatus() != null ? pod.getStatus() : new PodStatus();
    return Stream.concat(
        Stream.of(object.getMetadata().getCreationTimestamp(), object.getMetadata().getDeletionTimestamp(), status.getStartTime()),
        Stream.ofNullable(status.getConditions()).flatMap(List::stream).map(PodCondition::getLastTransitionTime)).filter(Objects::nonNull);
  }

  private UnreadableRecordingException damaged(String what) {
    return new UnreadableRecordingException("is damaged: line " + (lines + 1) + " " + what);
  }
}
