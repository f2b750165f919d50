package io.berth.resize.admission;

import io.berth.framework.resource.EffectiveRequests;
import io.berth.resize.queues.Bound;
import io.berth.resize.queues.Breach;
import io.berth.resize.queues.Membership;
import io.berth.resize.queues.PodJob;
import io.berth.resize.queues.QueueAccounting;
import io.berth.resize.queues.QueueAmounts;
import io.berth.resize.queues.QueueInfo;
import io.berth.resize.queues.QueuePod;
import io.berth.resize.queues.QueueResource;
import io.berth.resize.queues.QueueUsage;
import io.fabric8.kubernetes.api.model.Pod;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The decision whether a pod may be resized in place, within the limits and quotas of its queue and all ancestors.
 *
 * <p>Use it for one decision on saved objects. Put the queues, PodGroups, priority classes, pods <em>and their owners</em> into the
 * accounting, since the queue label may be on a Job or Deployment, and set your scheduler's {@code JobRules}:
 *
 * <pre>{@code
 * var rule = EffectiveRequests.perContainer();
 * var accounting = new QueueAccounting();
 * accounting.setRules(rules);
 * cluster.forEach(object -> accounting.put(object, rule));
 * return new ResizeAdmission(accounting, rule, ResizePolicy.defaults()).review(old, proposed);
 * }</pre>
 *
 * <p>The {@link ResizeDecision} has the verdict, its reason and warnings. This class changes nothing, but {@link QueueAccounting} is not
 * thread-safe. For a webhook, use {@link LiveResizeAdmission}.
 */
public final class ResizeAdmission {
  private final QueueAccounting accounting;
  private final EffectiveRequests requests;
  private final ResizePolicy policy;

  /** The origin of a queue's usage. The warnings of a live admission are read by users of kubectl, who can call no method. */
  enum UsageSource {
    GIVEN_PODS,
    WATCHED_PODS,
    QUEUE_STATUS
  }

  /** Creates a decision on an accounting whose pods are counted by {@code requests}. */
  public ResizeAdmission(QueueAccounting accounting, EffectiveRequests requests, ResizePolicy policy) {
    this.accounting = accounting;
    this.requests = requests;
    this.policy = policy;
  }

  /**
   * Decides on a resize in O(depth of the queue), times the number of nominated pods if the rules count those.
   *
   * @param old the stored pod
   * @param proposed the pod with the new requests and, as the API server sends it, the old status
   * @throws IllegalArgumentException if an amount in either pod is not a quantity
   */
  public ResizeDecision review(Pod old, Pod proposed) {
    return decide(read(old, proposed), queue -> accounting.tree().usage(queue.name()), UsageSource.GIVEN_PODS);
  }

  Resize read(Pod old, Pod proposed) {
    return Resize.of(old, proposed, requests, policy.deltaRule());
  }

  ResizePolicy policy() {
    return policy;
  }

  ResizeDecision decide(Resize resize, Function<QueueInfo, QueueUsage> usage, UsageSource source) {
    if (!policy.validateQuota()) {
      return allow("ValidationOff", resize, List.of());
    }
    if (!resize.pod().placed()) {
      return unchecked("NotScheduled", resize, "it is not scheduled yet, or has ended; the scheduler checks a pod when it places it");
    }
    PodJob job = accounting.job(resize.pod());
    Membership member = job.membership();
    if (member.podGroup().isEmpty() && member.queue().isEmpty()) {
      return job.awaitsOwner()
          ? unchecked("OwnerUnknown", resize, "its owner, " + job.topOwner() + ", has not been read yet")
          : unchecked("NoPodGroup", resize, missingOwner(job)
              .orElse("it has no PodGroup and no queue; add the label " + accounting.rules().queueLabel()));
    }
    if (member.podGroupMissing()) {
      return unchecked("PodGroupUnknown", resize, "its PodGroup " + member.podGroup() + " was not found; create it in the pod's namespace");
    }
    if (member.queue().isEmpty()) {
      return unchecked("QueueUnknown", resize, "its PodGroup " + member.podGroup() + " names no queue; set spec.queue");
    }
    return checkPath(resize, job, usage, source);
  }

  private Optional<String> missingOwner(PodJob job) {
    return Optional.ofNullable(accounting.missingOwner(job)).map(owner -> "the pod's owner, " + owner
        + ", was not given, and may have the label " + accounting.rules().queueLabel() + "; give the owners with the pods");
  }

  private ResizeDecision checkPath(Resize resize, PodJob job, Function<QueueInfo, QueueUsage> usage, UsageSource source) {
    Membership member = job.membership();
    QueueAmounts delta = resize.delta().amounts();
    boolean strict = policy.blockUpsizeOnBoundedQueues();
    List<String> warnings = new ArrayList<>();
    for (QueueInfo queue : accounting.tree().path(member.queue())) {
      for (Breach bound : finiteBounds(queue, usage.apply(queue), delta, member.preemptible())) {
        if (bound.used().compareTo(bound.max()) > 0) {
          warnings.add(Messages.violation(bound));
        }
      }
    }
    String defect = accounting.tree().defect(member.queue());
    if (defect != null) {
      warnings.add("only the known queues were checked: " + defect);
    }
    if (member.warning() != null) {
      warnings.add(member.warning());
    }
    if (member.podGroup().isEmpty()) { // an owner's label comes before the pod's own, and before the default queue
      missingOwner(job).ifPresent(warnings::add);
    }
    List<Breach> ofDelta = breaches(member, usage, resize.delta(), strict && resize.grows());
    if (resize.grows() && !ofDelta.isEmpty()) {
      return refuse(resize, member, resize.delta(), ofDelta, resize.releasing(), warnings);
    }
    QueueUsage releasing = QueueUsage.placed(resize.releasing().amounts(), member.preemptible());
    List<Breach> ofSpec = breaches(member, queue -> usage.apply(queue).minus(releasing), resize.regained(), strict);
    if (!ofSpec.isEmpty()) {
      return refuse(resize, member, resize.regained(), ofSpec, Size.ZERO, warnings);
    }
    if (!resize.grows()) {
      ofDelta.forEach(breach -> warnings.add("until the kubelet has resized all containers, " + breach.describe()));
      return allow("NoGrowth", resize, warnings);
    }
    uncounted(resize, member, source).ifPresent(warnings::add);
    return allow(defect == null ? "Fits" : "QueueUnknown", resize, warnings);
  }

  /** Returns the bounds on the pod's path that the growth would exceed. With {@code strict}, all that apply to the growth. */
  private List<Breach> breaches(Membership member, Function<QueueInfo, QueueUsage> usage, Size growth, boolean strict) {
    if (growth.isZero()) {
      return List.of();
    }
    QueueAmounts added = growth.amounts();
    List<Breach> breaches = new ArrayList<>();
    for (QueueInfo queue : accounting.tree().path(member.queue())) {
      QueueUsage used = usage.apply(queue);
      breaches.addAll(strict
          ? finiteBounds(queue, used, added, member.preemptible()).stream().filter(bound -> bound.added().signum() > 0).toList()
          : Breach.ofResize(queue, used.plus(accounting.keptFromResizes(queue)), added, member.preemptible()));
    }
    return Collections.unmodifiableList(breaches);
  }

  /** {@code releasing} is the part of the breaches' usage that the pod's earlier resize gives back. */
  private ResizeDecision refuse(Resize resize, Membership member, Size growth, List<Breach> breaches, Size releasing,
      List<String> warnings) {
    boolean strict = policy.blockUpsizeOnBoundedQueues();
    String exceeded = breaches.get(0).bound() == Bound.LIMIT ? "OverLimit" : "NonPreemptibleOverQuota";
    String message = Messages.refusal(resize, member, breaches, releasing, strict, accounting::keptFromResizes);
    return new ResizeDecision(strict ? "BoundedQueue" : exceeded, message, growth.amounts(), breaches, warnings);
  }

  /**
   * Returns a warning if the queue's usage lacks the pod. Only the growth is added to that usage, so a pod that is not counted could grow
   * from 3 to 7 CPUs under a limit of 4.
   */
  private Optional<String> uncounted(Resize resize, Membership member, UsageSource source) {
    QueueInfo queue = accounting.tree().queue(member.queue());
    if (queue == null || (source == UsageSource.QUEUE_STATUS ? isInStatus(resize, queue) : isInAccounting(resize.pod()))) {
      return Optional.empty();
    }
    String remedy = switch (source) {
      case GIVEN_PODS -> "put the running pods into the accounting before a review";
      case WATCHED_PODS -> "the webhook has not seen the pod running yet, so check that the queue is within its limits";
      case QUEUE_STATUS -> "the webhook has not seen all pods yet, so check that the queue is within its limits";
    };
    return Optional.of(
        "pod " + resize.pod().key() + " is not counted in the usage of queue " + queue + ", so only its growth was checked; " + remedy);
  }

  private boolean isInAccounting(QueuePod pod) {
    QueuePod counted = accounting.pod(pod.key());
    return counted != null && counted.placed() && counted.uid().equals(pod.uid());
  }

  /** A status names no pods, but one that is smaller than this pod cannot include it. */
  private static boolean isInStatus(Resize resize, QueueInfo queue) {
    return resize.held().above(Size.of(queue.reportedUsage().allocated())).isZero();
  }

  /** Returns every bound of the queue that applies to the pod, exceeded or not. */
  private static List<Breach> finiteBounds(QueueInfo queue, QueueUsage usage, QueueAmounts delta, boolean preemptible) {
    List<Breach> bounds = new ArrayList<>();
    for (Bound bound : Bound.values()) {
      for (QueueResource resource : Size.RESOURCES) {
        BigDecimal max = queue.resizeBound(bound, resource);
        if (max != null && bound.appliesTo(preemptible)) {
          bounds.add(new Breach(queue, resource, bound, bound.used(usage).get(resource), delta.get(resource), max));
        }
      }
    }
    return bounds;
  }

  private static ResizeDecision unchecked(String reason, Resize resize, String why) {
    return allow(reason, resize, List.of("the resize of pod " + resize.pod().key() + " was not checked against a queue: " + why));
  }

  private static ResizeDecision allow(String reason, Resize resize, List<String> warnings) {
    return new ResizeDecision(reason, "", resize.delta().amounts(), List.of(), warnings);
  }
}
