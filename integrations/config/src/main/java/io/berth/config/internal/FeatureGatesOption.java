package io.berth.config.internal;

import io.berth.framework.Feature;
import io.berth.framework.FeatureGates;
import io.berth.framework.internal.UnknownGateException;
import io.berth.manifests.internal.NearNames;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Spec.Target;

/** The option that switches features on and off, as kube-scheduler has it. */
public final class FeatureGatesOption {
  @Spec(Target.MIXEE)
  private CommandSpec spec;

  @Option(
      names = "--feature-gates",
      paramLabel = "NAME=true|false,...",
      description =
          "Features to switch on or off, with kube-scheduler's names, such as DRAPreemption=true. AllAlpha and AllBeta set all alpha or"
              + " beta gates that are not named. May be given several times.")
  private List<String> given = List.of();

  private @Nullable FeatureGates gates;

  /** For picocli. */
  public FeatureGatesOption() {}

  /** Returns the gates. They are parsed once, so that each warning is logged once. */
  public FeatureGates gates() {
    try {
      if (gates == null) {
        gates = FeatureGates.parse(String.join(",", given));
      }
      return gates;
    } catch (UnknownGateException e) {
      String problem = NearNames.suggestion(e.gate(), FeatureGates.known().stream().map(Feature::name).toList())
          .map(question -> "unknown feature gates: " + e.gate() + "; " + question).orElse(e.getMessage() + ".");
      throw new ParameterException(spec.commandLine(), "--feature-gates: " + problem);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), "--feature-gates: " + e.getMessage() + ".");
    }
  }
}
