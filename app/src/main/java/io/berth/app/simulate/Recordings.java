package io.berth.app.simulate;

import io.berth.app.manifest.IoReason;
import io.berth.app.manifest.Problem;
import io.berth.app.manifest.Problems;
import io.berth.framework.cluster.ResourceKind;
import io.berth.simulator.record.Recording;
import io.berth.simulator.record.RecordingReader;
import io.berth.simulator.record.UnreadableRecordingException;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the recordings that the user names. */
final class Recordings {

  private Recordings() {}

  /** The recording; {@code null} when it cannot be used, which is told. */
  static @Nullable Recording read(Path file, List<ResourceKind<?>> pluginKinds, Problems problems) {
    String advice = "--replay takes a file that berth record wrote";
    if (!Files.isRegularFile(file)) {
      problems.error(Problem.ofFile(file.toString(), Files.exists(file) ? "is no file" : "does not exist", advice));
      return null;
    }
    try (InputStream in = Files.newInputStream(file)) {
      Set<String> recorded = new HashSet<>();
      Recording recording = RecordingReader.read(in, recorded::add);
      compareKinds(recording, recorded, pluginKinds, problems);
      return recording;
    } catch (UnreadableRecordingException e) {
      problems.error(Problem.ofFile(file.toString(), String.valueOf(e.getMessage()), ""));
    } catch (IOException e) {
      problems.error(Problem.ofFile(file.toString(), "cannot be read (" + IoReason.of(e) + ")", advice));
    }
    return null;
  }

  /** Warns of kinds that plugins read and the recording lacks, and of recorded kinds that no enabled plugin reads. */
  private static void compareKinds(Recording recording, Set<String> recorded, List<ResourceKind<?>> read, Problems problems) {
    String advice = recording.anonymised() ? "--anonymise leaves this kind out" : "record and replay with the same plugins and --config";
    Consumer<String> warn = what -> problems.warning(what, new Problem(null, "", "", what, advice));
    read.stream()
        .filter(kind -> !recorded.contains(kind.toString()))
        .forEach(kind -> warn.accept("a plugin reads " + kind.apiVersion() + " " + kind.kind() + ", which was not recorded"));
    Stream.concat(recording.initial().stream(), recording.changes().stream().map(Recording.Change::object))
        .filter(object -> object instanceof GenericKubernetesResource && read.stream().noneMatch(kind -> kind.describes(object)))
        .map(object -> object.getApiVersion() + " " + object.getKind())
        .distinct()
        .forEach(kind -> warn.accept("the recording has " + kind + " objects, but no enabled plugin reads them"));
  }
}
