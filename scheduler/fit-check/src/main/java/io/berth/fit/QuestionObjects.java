package io.berth.fit;

import static java.util.Objects.requireNonNullElse;

import io.berth.fit.FitQuestion.Subject;
import io.berth.objects.internal.Beans;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The objects of one question: the owners of its pods, which plugins may watch only once a pod names them, and the others. */
final class QuestionObjects {
  final List<HasMetadata> owners = new ArrayList<>();
  final List<HasMetadata> others;
  private final GivenObjects given;
  /** The workload whose template the question is about. */
  private @Nullable Workload source;

  QuestionObjects(FitQuestion question, GivenObjects given) {
    this.given = given;
    others = new ArrayList<>(question.objects);
    if (question.subject instanceof Subject.Pods listed) {
      listed.pods().forEach(this::takeOwnersOf);
      return;
    }
    Pod model = ((Subject.OfTemplate) question.subject).model();
    takeOwnersOf(model);
    source = others.stream().filter(object -> object.getMetadata() != null).flatMap(object -> Workload.of(object).stream())
        .filter(workload -> workload.isSourceOf(model)).findFirst().flatMap(workload -> Workload.of(take(workload.object()))).orElse(null);
  }

  private void takeOwnersOf(HasMetadata owned) {
    for (OwnerReference reference : requireNonNullElse(owned.getMetadata().getOwnerReferences(), List.<OwnerReference>of())) {
      others.stream().filter(object -> isNamedBy(reference, object)).findFirst().map(this::take)
          .filter(owner -> GivenObjects.isMadeUp(owner) && !Beans.isEmpty(reference.getUid()))
          .ifPresent(owner -> owner.getMetadata().setUid(reference.getUid()));
    }
  }

  /** A node can own a pod, but needs the defaults of a node. */
  private static boolean isNamedBy(OwnerReference reference, HasMetadata object) {
    return object.getMetadata() != null && !(object instanceof Node) && Objects.equals(reference.getKind(), object.getKind())
        && Objects.equals(reference.getName(), object.getMetadata().getName());
  }

  private HasMetadata take(HasMetadata object) {
    others.remove(object);
    HasMetadata owner = given.asOwner(object);
    owners.add(owner);
    takeOwnersOf(owner);
    return owner;
  }

  /** Returns numbered copies of a pod, as the controller of the question's workload would create them if there is one. */
  List<Pod> replicas(Pod model, int count, FitAdmission admission) {
    List<Pod> pods = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      Pod pod = Beans.shallow(model);
      pod.setMetadata(Beans.shallow(model.getMetadata()));
      pod.getMetadata().setName(model.getMetadata().getName() + "-" + (source == null ? i : source.firstOrdinal() + i));
      if (source != null) {
        source.adopt(pod, claim -> admission.hasVolumeClaim(model.getMetadata().getNamespace(), claim));
      }
      pods.add(pod);
    }
    return pods;
  }
}
