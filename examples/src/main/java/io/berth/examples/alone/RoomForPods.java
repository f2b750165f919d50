package io.berth.examples.alone;

import io.berth.fit.FitAnswer;
import io.berth.fit.FitCheck;
import io.berth.fit.FitQuestion;
import io.berth.profile.DefaultProfile;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import java.util.List;

/** Questions to a fit check that is loaded from objects. */
public final class RoomForPods {
  private RoomForPods() {}

  /** Returns how many further pods of the template fit if one node is lost. */
  public static FitAnswer headroomWithout(String node, PodTemplateSpec template, List<HasMetadata> objects) throws InterruptedException {
    try (FitCheck check = FitCheck.builder().profile(DefaultProfile.profile()).load(objects)) {
      return check.ask(FitQuestion.ofHeadroom("default", template).withoutNodes(List.of(node)));
    }
  }
}
