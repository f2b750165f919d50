package io.berth.whatif.internal.engine;

import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.internal.ControlCharacters;
import io.berth.objects.internal.PodPhases;
import io.berth.objects.internal.VolumeKinds;
import io.berth.objects.internal.volumes.VolumeInfo;
import io.berth.simulator.InMemoryCluster;
import io.berth.whatif.internal.report.ReportTree;
import io.berth.whatif.internal.report.Section;
import io.berth.whatif.internal.timeline.Card;
import io.berth.whatif.internal.timeline.Changes;
import io.berth.whatif.internal.timeline.Note;
import io.berth.whatif.internal.timeline.Recorder;
import io.berth.whatif.internal.workload.PodStates;
import io.berth.whatif.internal.workload.Workloads;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The volumes that tie placed pods to a node or zone, for the report, the timeline and the page. */
final class SimulatedVolumes implements SimulationFeature {
  private static final String TOPIC = "Volumes";
  private static final int MOST_LINES = 10;

  private final InMemoryCluster cluster;

  private record Tie(Pod pod, String claim, VolumeInfo volume) {
    String sentence() {
      return Workloads.key(pod) + " on " + PodStates.node(pod) + ": " + volume.describeTie(claim);
    }
  }

  SimulatedVolumes(InMemoryCluster cluster) {
    this.cluster = cluster;
  }

  @Override
  public void record(Recorder recorder) {
    cluster.watch(ResourceKind.PODS, new Changes<Pod>(pod -> note(pod, recorder), (before, pod) -> {
      if (!PodStates.isBound(before)) {
        note(pod, recorder);
      }
    }, pod -> {}));
  }

  private void note(Pod pod, Recorder recorder) {
    ties(pod).forEach(tie -> recorder.note(Note.of(TOPIC, "volumeTies", tie.sentence()).about(Workloads.key(pod))
        .showing(Card.of(pod.getMetadata().getNamespace() + "/" + tie.claim, tie.volume.place(),
            List.of("volume " + tie.volume.name(), "last used by " + pod.getMetadata().getName() + " on " + PodStates.node(pod))))));
  }

  private Stream<Tie> ties(Pod pod) {
    return PodStates.isBound(pod) && !PodPhases.isFinished(pod)
        ? VolumeTies.of(pod, cluster).entrySet().stream().map(tie -> new Tie(pod, tie.getKey(), tie.getValue())) : Stream.empty();
  }

  @Override
  public Section section() {
    List<Tie> ties = cluster.list(VolumeKinds.VOLUMES).isEmpty() ? List.of()
        : cluster.list(ResourceKind.PODS).stream().flatMap(this::ties).toList();
    if (ties.isEmpty()) {
      return Section.EMPTY;
    }
    String more = ties.size() > MOST_LINES ? "\nand " + (ties.size() - MOST_LINES) + " more; -o json lists all" : "";
    String text = ties.stream().limit(MOST_LINES).map(tie -> ControlCharacters.escapeLine(tie.sentence()))
        .collect(Collectors.joining("\n", "Volumes that tie pods\n", more + "\n\n"));
    return new Section(text, Map.of("volumeTies", ties.stream()
        .map(tie -> ReportTree.map("pod", Workloads.key(tie.pod), "node", PodStates.node(tie.pod), "claim", tie.claim,
            "volume", tie.volume.name(), "reachableFrom", tie.volume.place()))
        .toList()));
  }
}
