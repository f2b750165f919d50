package io.berth.framework;

import io.berth.framework.cluster.ResourceKind;
import java.util.Set;

/**
 * The parent of all extension points. A plugin implements as many of them as it needs, and is called at each of them in the order of its
 * {@link Profile}. Add it with {@link Profile.Builder#enable(String, PluginFactory)}, or register it with a {@code PluginRegistry}.
 * Its factory is called once for each profile, with the {@link Handle} that has the scheduler's services.
 *
 * <p>A pod passes the extension points in this order:
 *
 * <ul>
 *   <li>In the <em>scheduling queue</em>, {@link PreEnqueuePlugin} admits the pod and {@link QueueSortPlugin} orders it.
 *   <li>The <em>scheduling cycle</em> runs for one pod at a time. {@link PreFilterPlugin} and {@link FilterPlugin} find the nodes that fit,
 *       and {@link PostFilterPlugin} runs if there is none. {@link PreScorePlugin} and {@link ScorePlugin} choose one. The pod is then
 *       <em>assumed</em>, which means that it counts on that node, and {@link ReservePlugin} and {@link PermitPlugin} run.
 *   <li>The <em>binding cycle</em> runs while later pods are scheduled. It has the wait for Permit, then {@link PreBindPlugin},
 *       {@link BindPlugin} and {@link PostBindPlugin}.
 * </ul>
 *
 * <p>The two cycles make up one <em>attempt</em>, and share a {@link CycleState}. After a <em>rejection</em>, such as
 * {@link Status#unschedulable}, the pod waits for an event that the rejecting plugin names in {@link EnqueueExtensions}, or for five
 * minutes. After an {@linkplain Status#error(String...) error}, it waits only for its <em>backoff</em>, which grows from 1 to 10 s by
 * default. To find out what would happen, the scheduler also calls PreEnqueue, PreFilter and Filter in <em>trials</em>, which bind nothing.
 *
 * <p>Every call comes on the scheduler's one thread, so a plugin needs no locks and <b>must never block</b>; use
 * {@link Handle#blocking(java.util.concurrent.Callable)} for slow work. Filter and Score must also allow calls for several nodes at once,
 * so they should only read. Pods, nodes and the objects of listers are read-only.
 *
 * <p>An exception, or an answer of {@code null}, counts as an error of the pod at hand, and is logged with the plugin's name. An exception
 * while the scheduler is built or started fails that step, and an {@link Error} ends the scheduler. A running scheduler logs each kind of
 * failure at most once in ten minutes. Outside of the extension points, an exception has these effects:
 *
 * <ul>
 *   <li>An eviction rule, {@code groupOf} or {@code rankOf} counts as having refused the eviction.
 *   <li>The call of an informer's handler, a listener, an observer, a timer or a task is not repeated.
 *   <li>After {@code placedInTrial} or {@code prepareNomination}, no pod is evicted for that pod.
 *   <li>After a {@code SnapshotListener}, the cycle fails, and the plugin misses the remaining changes of that snapshot.
 *   <li>After a usage function, the plugin's own sums leave the pod out.
 *   <li>After a formula for effective requests, the pod is counted by upstream's formula.
 * </ul>
 *
 * <p>To test a plugin, let a JUnit class extend the <em>contract kit</em> that its extension point names, from the package
 * {@code io.berth.testkit.contract} of {@code berth-testkit}. {@code Scenario} in {@code berth-testkit-scenario} runs it in a complete
 * scheduler.
 *
 * <p>Source: kube-scheduler/framework/interface.go, v1.38.0-rc.0.
 */
public interface Plugin {
  /** The name under which the plugin is configured; the same on every call. */
  String name();

  /**
   * Returns further kinds to watch. Rarely needed: the engine also watches the kinds of the registered events, and those for which the
   * factory called {@link Handle#lister} or {@link Handle#informer}. Called once, at start.
   */
  default Set<ResourceKind<?>> reads() {
    return Set.of();
  }

  /**
   * Returns those of the plugin's kinds that it can work without. If the cluster lacks or refuses such a kind, the scheduler warns once
   * and the lister stays empty until the kind becomes available. While any other kind of the plugin is unavailable, the pods of the
   * plugin's profile wait. Called once, at start.
   */
  default Set<ResourceKind<?>> optionalKinds() {
    return Set.of();
  }
}
