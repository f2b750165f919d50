package io.berth.testkit;

import io.berth.framework.cluster.ResourceEventHandler;
import io.berth.framework.cluster.ResourceKind;
import io.berth.framework.model.PodInfo;
import io.berth.framework.usage.Usage;
import io.berth.framework.usage.UsageBooks;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Feeds usage books from a fake handle. The cache's version of a pod takes precedence over the informer's. */
final class FakeUsageFeed implements ResourceEventHandler<Pod> {
  private final FakeHandle handle;
  private final UsageBooks<?> books;

  private FakeUsageFeed(FakeHandle handle, UsageBooks<?> books) {
    this.handle = handle;
    this.books = books;
  }

  static <K> Usage<K> feed(FakeHandle handle, UsageBooks<K> books) {
    FakeUsageFeed feed = new FakeUsageFeed(handle, books);
    handle.objects(ResourceKind.PODS).addHandler(feed);
    handle.cache().onPodChange(feed::cacheChanged);
    return books;
  }

  /** A pod that leaves the cache is pending again if the informer has it without a node. */
  private void cacheChanged(PodInfo pod) {
    PodInfo known = handle.pod(pod.key());
    count(pod.uid(), known != null && known.uid().equals(pod.uid()) && known.nodeName().isEmpty() ? known : null);
  }

  @Override
  public void onAdd(Pod object) {
    PodInfo pod = PodInfo.of(object, handle.effectiveRequests());
    count(pod.uid(), pod);
  }

  @Override
  public void onUpdate(Pod oldObject, Pod newObject) {
    if (!Objects.equals(oldObject.getMetadata().getUid(), newObject.getMetadata().getUid())) {
      onDelete(oldObject, true);
    }
    onAdd(newObject);
  }

  @Override
  public void onDelete(Pod object, boolean finalStateUnknown) {
    count(PodInfo.of(object, handle.effectiveRequests()).uid(), null);
  }

  private void count(String uid, @Nullable PodInfo reported) {
    PodInfo placed = handle.cache().pod(uid);
    PodInfo current = placed != null ? placed : reported;
    if (current == null) {
      books.remove(uid);
    } else {
      books.put(current);
    }
  }
}
