package io.berth.whatif.internal.rules;

import io.berth.objects.internal.workloads.KindTrait;
import io.berth.objects.internal.workloads.Operators;
import io.berth.resize.plugins.KaiPodGroups;
import io.berth.resize.plugins.SchedulerPluginsPodGroups;
import io.berth.resize.plugins.VolcanoPodGroups;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/** The formats in which a controller may declare a custom workload as a gang. Its minimum can differ between them. */
public enum GangFormat {
  KAI("kai", KaiPodGroups.NAME, KindTrait.NO_KAI_GROUP),
  VOLCANO("volcano", VolcanoPodGroups.NAME, KindTrait.NO_VOLCANO_GROUP),
  SCHEDULER_PLUGINS("scheduler-plugins", SchedulerPluginsPodGroups.NAME, KindTrait.NO_SCHEDULER_PLUGINS_GROUP),
  /** No controller declares the gang, and the scheduler infers it from the spec. */
  INFERRED("inferred", KaiPodGroups.NAME, KindTrait.NO_KAI_GROUP);

  /** The formats that a plugin reads from PodGroups. */
  public static final List<GangFormat> DECLARED = List.of(KAI, VOLCANO, SCHEDULER_PLUGINS);

  private final String word;
  private final String plugin;
  private final KindTrait unserved;

  GangFormat(String word, String plugin, KindTrait unserved) {
    this.word = word;
    this.plugin = plugin;
    this.unserved = unserved;
  }

  /** Returns the value of the variable {@code format} in a rule. */
  String word() {
    return word;
  }

  /** Returns the name of the plugin that reads the format. */
  public String plugin() {
    return plugin;
  }

  /** Returns false for the bundled kinds that no controller gives a PodGroup of this format. {@code Job} is Volcano's. */
  public boolean serves(String kind) {
    return !Operators.kindHas(kind, unserved);
  }

  /** Returns the scheduler name that KubeRay writes into its pods when it declares its gangs in this format. */
  public String schedulerOfKubeRay() {
    return switch (this) {
      case KAI, INFERRED -> "kai-scheduler";
      case VOLCANO -> "volcano";
      case SCHEDULER_PLUGINS -> "scheduler-plugins-scheduler";
    };
  }

  /** Returns the key that an annotation has for this format, if its value differs from that for the first. */
  public String keyOf(String annotation) {
    return this == KAI ? annotation : annotation + "." + word;
  }

  /** Returns the format that a kind most likely has in a profile. Operators send Volcano's gangs to the scheduler {@code volcano}. */
  public static GangFormat of(String kind, String schedulerName, List<GangFormat> enabled) {
    return Collections.min(enabled,
        Comparator.comparing((GangFormat format) -> !format.serves(kind))
            .thenComparing(format -> !format.word.equals(schedulerName) && !format.schedulerOfKubeRay().equals(schedulerName)));
  }
}
