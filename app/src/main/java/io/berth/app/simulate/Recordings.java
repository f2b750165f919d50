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
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the recordings that the user names. */
final class Recordings {

  private Recordings() {}

  /** The recording; {@code null} when it cannot be used, which is told. */
  static @Nullable Recording read(Path file, Problems problems) {
    String advice = "--replay takes a file that berth record wrote";
    if (!Files.isRegularFile(file)) {
      problems.error(Problem.ofFile(file.toString(), Files.exists(file) ? "is no file" : "does not exist", advice));
      return null;
    }
    try {
      return RecordingReader.read(file);
    } catch (UnreadableRecordingException e) {
      problems.error(Problem.ofFile(file.toString(), String.valueOf(e.getMessage()), ""));
    } catch (IOException e) {
      problems.error(Problem.ofFile(file.toString(), "cannot be read (" + IoReason.of(e) + ")", advice));
    }
    return null;
  }

  /** Warns of kinds that plugins read and the recording lacks, and of recorded kinds that no enabled plugin reads. */
  static void compareKinds(Recording recording, List<ResourceKind<?>> read, Problems problems) {
    List<String> wanted = read.stream().map(kind -> kind.apiVersion() + " " + kind.kind()).toList();
    List<String> recorded =
        Stream.concat(recording.initial().stream(), recording.changes().stream().map(Recording.Change::object))
            .filter(GenericKubernetesResource.class::isInstance)
            .map(object -> object.getApiVersion() + " " + object.getKind())
            .distinct()
            .toList();
    String advice = recording.anonymised() ? "--anonymise leaves this kind out" : "record and replay with the same plugins and --config";
    Consumer<String> warn = what -> problems.warning(what, new Problem(null, "", "", what, advice));
    wanted.stream()
        .filter(kind -> !recorded.contains(kind))
        .forEach(kind -> warn.accept("a plugin reads " + kind + ", but the recording has no such objects"));
    recorded.stream()
        .filter(kind -> !wanted.contains(kind))
        .forEach(kind -> warn.accept("the recording has " + kind + " objects, but no enabled plugin reads them"));
  }
}
