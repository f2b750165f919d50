package io.berth.scheduler.internal.runtime;

import io.berth.framework.Cancellation;
import io.berth.framework.Code;
import io.berth.framework.CycleState;
import io.berth.framework.ExtensionPoint;
import io.berth.framework.NominatingInfo;
import io.berth.framework.PostFilterPlugin;
import io.berth.framework.PostFilterResult;
import io.berth.framework.Status;
import io.berth.framework.model.PodInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs PostFilter, one plugin after the other, without holding the thread meanwhile.
 *
 * <p>Source: pkg/scheduler/framework/runtime/framework.go (RunPostFilterPlugins), v1.38.0-rc.0.
 */
final class PostFilterRunner {
  private static final String POINT = ExtensionPoint.POST_FILTER.toString();

  private final PostFilterPlugin[] plugins;
  private final String[] names;
  private final SchedulingThread thread;
  private final Meter meter;

  PostFilterRunner(List<PostFilterPlugin> plugins, SchedulingThread thread, Meter meter) {
    this.plugins = plugins.toArray(PostFilterPlugin[]::new);
    this.names = ProfilePlugins.names(plugins);
    this.thread = thread;
    this.meter = meter;
  }

  boolean hasPlugins() {
    return plugins.length > 0;
  }

  /** Runs the plugins up to the first that succeeds, fails, or says that nothing can help; then calls back on the scheduler's thread. */
  void run(FailedSearch search, PodInfo pod, Cancellation cancellation, Consumer<PostFilterResult> callback) {
    new Round(search, pod, cancellation, callback).next();
  }

  private final class Round {
    private final FailedSearch search;
    private final PodInfo pod;
    private final Cancellation cancellation;
    private final Consumer<PostFilterResult> callback;
    private final List<String> reasons = new ArrayList<>();
    private final Set<String> waitsFor = new TreeSet<>();
    private final long start = meter.start();
    private NominatingInfo nominating = NominatingInfo.NOOP;
    private @Nullable String rejector;
    private int i;
    private boolean waited;

    Round(FailedSearch search, PodInfo pod, Cancellation cancellation, Consumer<PostFilterResult> callback) {
      this.search = search;
      this.pod = pod;
      this.cancellation = cancellation;
      this.callback = callback;
    }

    void next() {
      if (i == plugins.length || cancellation.isCancelled() || !search.stillFails(waited)) {
        Status status = new Status(Code.UNSCHEDULABLE, reasons, rejector, null);
        end(new PostFilterResult(status, nominating, waitsFor));
        return;
      }
      CycleState state = search.state();
      long pluginStart = state.recordPluginMetrics() ? meter.start() : 0;
      int called = i;
      waited = false;
      search.calling(names[i]);
      thread.whenDone(
          PluginStage.call(() -> plugins[i].postFilter(state, pod, search.statuses(), cancellation)),
          (result, thrown) -> {
            PostFilterResult answer = answer(names[called], result, thrown);
            if (state.recordPluginMetrics()) {
              meter.plugin(names[i], POINT, answer.status().code(), pluginStart);
            }
            take(answer);
          });
      waited |= i == called;
    }

    private void take(PostFilterResult answer) {
      Status status = answer.status();
      if (status.isSuccess()) {
        end(answer);
      } else if (status.code() == Code.UNSCHEDULABLE_AND_UNRESOLVABLE) {
        waitsFor.addAll(answer.waitsFor());
        end(new PostFilterResult(status.withPlugin(names[i]), answer.nominating(), waitsFor));
      } else if (!status.isRejected()) {
        Status error = new Status(Code.ERROR, status.reasons(), names[i], status.cause());
        end(new PostFilterResult(error, NominatingInfo.NOOP));
      } else {
        if (answer.nominating().mode() != NominatingInfo.Mode.NOOP) {
          nominating = answer.nominating();
        }
        if (!status.reasons().isEmpty()) { // a comma follows the earlier reasons
          reasons.replaceAll(reason -> reason.endsWith(".") ? reason.substring(0, reason.length() - 1) : reason);
        }
        reasons.addAll(status.reasons());
        waitsFor.addAll(answer.waitsFor());
        rejector = rejector == null ? names[i] : rejector;
        i++;
        next();
      }
    }

    private void end(PostFilterResult result) {
      meter.point(ExtensionPoint.POST_FILTER, result.status().code(), start);
      callback.accept(result);
    }
  }

  private static PostFilterResult answer(String plugin, @Nullable PostFilterResult result, @Nullable Throwable thrown) {
    if (thrown == null) {
      return Objects.requireNonNull(result);
    }
    Status status = PluginFailure.of(plugin, thrown);
    return new PostFilterResult(PluginFailure.wrap(PluginFailure.running(POINT, plugin), status), NominatingInfo.NOOP);
  }
}
