package io.berth.whatif.internal.input;

import io.berth.app.manifest.Inventory;
import io.berth.app.manifest.Manifest;
import io.berth.app.manifest.ManifestSink;
import io.berth.app.manifest.Problems;
import io.berth.app.manifest.Source;
import io.berth.app.workload.internal.Shortfall;
import java.util.ArrayList;
import java.util.List;

/** The manifests of {@code --apply}, and those of them that will not run because a simulation leaves them out. */
final class AppliedManifests implements ManifestSink {
  final Inventory inventory;
  final List<Shortfall> leftOut = new ArrayList<>();
  private boolean used;

  AppliedManifests(Problems problems) {
    inventory = new Inventory(problems);
  }

  @Override
  public void accept(Manifest manifest) {
    used = true;
    inventory.accept(manifest);
  }

  @Override
  public void broken(Manifest manifest) {
    inventory.broken(manifest);
  }

  @Override
  public void unknownWorkload(String subject) {
    used = true;
    leftOut.add(new Shortfall(subject, "is left out, since its kind is not known; describe its pods with --workload-rules"));
  }

  /** Ends the sources of one call of {@code apply}. */
  void endOf(List<Source> sources) {
    if (!used) {
      String name = sources.isEmpty() ? "the change" : sources.get(0).name() + (sources.size() > 1 ? " and further files" : "");
      leftOut.add(new Shortfall(name, "nothing was applied, since a simulation uses none of its objects"));
    }
    used = false;
  }
}
