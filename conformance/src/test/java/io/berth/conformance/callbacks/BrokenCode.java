package io.berth.conformance.callbacks;

import io.berth.framework.Cancellation;
import io.berth.framework.CycleState;
import io.berth.framework.EnqueueExtensions;
import io.berth.framework.FilterPlugin;
import io.berth.framework.Handle;
import io.berth.framework.PermitDecision;
import io.berth.framework.Plugin;
import io.berth.framework.PluginFactory;
import io.berth.framework.PostFilterPlugin;
import io.berth.framework.PostFilterResult;
import io.berth.framework.PreBindPlugin;
import io.berth.framework.PreFilterDecision;
import io.berth.framework.PreFilterExtensions;
import io.berth.framework.PreFilterPlugin;
import io.berth.framework.PreFlightDecision;
import io.berth.framework.PreemptionEligibility;
import io.berth.framework.PreemptionExtensions;
import io.berth.framework.ScoreExtensions;
import io.berth.framework.ScorePlugin;
import io.berth.framework.Snapshot;
import io.berth.framework.StateData;
import io.berth.framework.StateKey;
import io.berth.framework.Status;
import io.berth.framework.VictimEligibility;
import io.berth.framework.event.ActionType;
import io.berth.framework.event.ClusterEvent;
import io.berth.framework.event.ClusterEventWithHint;
import io.berth.framework.event.EventResource;
import io.berth.framework.event.PreQueueingHint;
import io.berth.framework.event.PreQueueingHintFn;
import io.berth.framework.event.QueueingHint;
import io.berth.framework.event.QueueingHintFn;
import io.berth.framework.model.NodeInfo;
import io.berth.framework.model.PodInfo;
import io.berth.framework.podgroup.Placement;
import io.berth.framework.podgroup.PlacementGeneratePlugin;
import io.berth.framework.podgroup.PodGroupInfo;
import io.berth.framework.podgroup.PodGroupSource;
import io.berth.framework.podgroup.PodGroupState;
import io.berth.framework.resource.EffectiveRequests;
import io.berth.opsche.solver.LocalSearch;
import io.fabric8.kubernetes.api.model.Pod;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A user's code that implements any callback and agrees to everything, except that one method is broken. That method fails for the pods
 * and gangs whose names begin with {@code odd}. If it is not given any pod, it fails in its first calls. Tasks and observers
 * always fail.
 */
final class BrokenCode {
  static final String PLUGIN = "Broken";
  static final String GANG_LABEL = "gang";
  private static final int FAILURES_WITHOUT_POD = 3;
  private static final StateKey<Data> STATE = StateKey.of(PLUGIN);

  final RuntimeException exception = new IllegalStateException("out of order");
  private final Method broken;
  private final boolean returnsNull;
  private int failures;

  interface Data extends StateData<Data> {}

  BrokenCode(Method broken, boolean returnsNull) {
    this.broken = broken;
    this.returnsNull = returnsNull;
  }

  boolean wasReached() {
    return failures > 0;
  }

  boolean breaks(Class<?> type) {
    return broken.getDeclaringClass().equals(type);
  }

  /** Returns an implementation of the interface. */
  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // T differs from the type only by its type arguments
  <T> T as(Class<? super T> type) {
    return (T) proxy(List.of(type), this::answer);
  }

  /** Returns the factory of a plugin that has the broken method, and whatever else it needs for that to be called. */
  PluginFactory factory(Consumer<Handle> setUp) {
    Set<Class<?>> types =
        new LinkedHashSet<>(List.of(PreFilterPlugin.class, PreFilterExtensions.class, FilterPlugin.class, ScorePlugin.class,
            ScoreExtensions.class, PreBindPlugin.class, PostFilterPlugin.class, EnqueueExtensions.class, PodGroupSource.class,
            PlacementGeneratePlugin.class, PreemptionExtensions.class));
    if (Plugin.class.isAssignableFrom(broken.getDeclaringClass())) {
      types.add(broken.getDeclaringClass());
    }
    return (PluginFactory) proxy(List.of(PluginFactory.class), (proxy, method, args) -> {
      if (method.isDefault()) {
        return InvocationHandler.invokeDefault(proxy, method, args);
      }
      setUp.accept((Handle) args[0]);
      return proxy(types, this::answer);
    });
  }

  @SuppressWarnings("ReferenceEquality") // a proxy equals itself only
  private Object proxy(Collection<Class<?>> types, InvocationHandler working) {
    return Proxy.newProxyInstance(getClass().getClassLoader(), types.toArray(Class<?>[]::new), (proxy, method, args) -> {
      if (method.getDeclaringClass().equals(Object.class)) {
        return method.getName().equals("equals") ? proxy == args[0] : method.invoke(this);
      }
      if (!method.equals(broken) || !failsFor(args == null ? new Object[0] : args)) {
        return working.invoke(proxy, method, args);
      }
      failures++;
      if (returnsNull) {
        return null;
      }
      throw exception;
    });
  }

  private boolean failsFor(Object[] args) {
    if (breaks(Runnable.class) || broken.getDeclaringClass().getName().endsWith("Observer")) {
      return true;
    }
    Optional<String> subject = Stream.of(args).map(BrokenCode::nameOf).filter(Objects::nonNull).findFirst();
    return subject.map(name -> name.startsWith("odd")).orElse(failures < FAILURES_WITHOUT_POD);
  }

  private static @Nullable String nameOf(@Nullable Object argument) {
    if (argument instanceof PodInfo pod) {
      return pod.name();
    }
    if (argument instanceof Pod pod) {
      return pod.getMetadata().getName();
    }
    if (argument instanceof PodGroupState gang) {
      return gang.root().name();
    }
    return argument instanceof PodGroupInfo gang ? gang.name() : null;
  }

  private @Nullable Object answer(Object proxy, Method method, Object[] args) throws Throwable {
    return switch (method.getName()) {
      case "name" -> PLUGIN;
      case "preFilter" -> preFilter((CycleState) args[0], (Snapshot) args[2]);
      case "filter" -> filter((CycleState) args[0], (PodInfo) args[1]);
      case "filterSignature" -> isRefused((PodInfo) args[1]);
      case "copy" -> proxy;
      case "postFilter" -> CompletableFuture.completedStage(PostFilterResult.unschedulable());
      case "podGroupPostFilter" -> PostFilterResult.unschedulable();
      case "permit" -> PermitDecision.allow();
      case "preBindPreFlight" -> PreFlightDecision.run();
      case "preBind" -> preBind((PodInfo) args[1], (Cancellation) args[3]);
      case "bind" -> CompletableFuture.completedStage(Status.SKIP);
      case "eventsToRegister" -> List.of(new ClusterEventWithHint<PodInfo>(ClusterEvent.of(EventResource.ASSIGNED_POD, ActionType.DELETE),
          as(QueueingHintFn.class), as(PreQueueingHintFn.class)));
      case "hint" -> QueueingHint.QUEUE_SKIP;
      case "preHint" -> PreQueueingHint.ALL_PODS;
      case "victimsOf" -> args.length == 1 ? as(VictimEligibility.class) : InvocationHandler.invokeDefault(proxy, method, args);
      case "groupKeyOf" -> ((PodInfo) args[0]).labels().get(GANG_LABEL);
      case "resolve" -> member((PodInfo) args[0]);
      case "generatePlacements" -> ((Placement) args[1]).nodes().stream().map(node -> new Placement(node, List.of(node))).toList();
      case "groupPath" -> List.of(((PodInfo) args[0]).name());
      case "groupKey", "apply" -> "key";
      case "of" -> EffectiveRequests.upstream().of((Pod) args[0]);
      case "solve" -> method.invoke(new LocalSearch(), args);
      default -> method.isDefault() ? InvocationHandler.invokeDefault(proxy, method, args) : consent(method.getReturnType());
    };
  }

  private static @Nullable Object consent(Class<?> type) {
    return Map.of(Status.class, Status.SUCCESS, PreemptionEligibility.class, PreemptionEligibility.ELIGIBLE,
        long.class, 0L, int.class, 0, boolean.class, false).get(type);
  }

  private PreFilterDecision preFilter(CycleState state, Snapshot snapshot) {
    state.write(STATE, this.<Data>as(Data.class));
    return breaks(PreFilterPlugin.class)
        ? PreFilterDecision.only(snapshot.nodes().stream().map(NodeInfo::name).collect(Collectors.toSet()))
        : PreFilterDecision.allNodes();
  }

  private static Status filter(CycleState state, PodInfo pod) {
    if (pod.name().startsWith("odd")) {
      state.read(STATE); // copies the data in a dry run
    }
    return isRefused(pod) ? Status.unresolvable("refused") : Status.SUCCESS;
  }

  private static boolean isRefused(PodInfo pod) {
    return pod.name().endsWith("-refused");
  }

  private CompletionStage<Status> preBind(PodInfo pod, Cancellation cancellation) {
    var cancelled = new CompletableFuture<Status>();
    cancellation.onCancel(as(Runnable.class));
    cancellation.onCancel(() -> cancelled.complete(Status.error("cancelled")));
    return pod.name().endsWith("-slow") ? cancelled : CompletableFuture.completedStage(Status.SUCCESS);
  }

  private static PodGroupSource.Resolution member(PodInfo pod) {
    PodGroupInfo gang = PodGroupInfo.builder("gang", pod.labels().get(GANG_LABEL)).minPods(2).build();
    return new PodGroupSource.Resolution.Member(gang, gang);
  }
}
