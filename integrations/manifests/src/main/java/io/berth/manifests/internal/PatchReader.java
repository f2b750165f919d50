package io.berth.manifests.internal;

import io.berth.framework.cluster.ResourceKind;
import io.berth.manifests.Manifest;
import io.berth.manifests.Origin;
import io.berth.manifests.Problems;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads what patches make of objects. Not thread-safe. */
public final class PatchReader {

  private final Problems problems;
  private final DocumentReader documents;
  private @Nullable HasMetadata read;

  /** A reader that tells what is wrong there. */
  public PatchReader(Problems problems) {
    this(problems, List.of());
  }

  /** Creates a reader that also reads objects of these kinds. */
  public PatchReader(Problems problems, Collection<ResourceKind<?>> moreKinds) {
    this.problems = problems;
    documents = new DocumentReader(problems, manifest -> read = manifest.object(), moreKinds);
  }

  /**
   * What a patch makes of an object; {@code null} when an API server would refuse it, which is told.
   *
   * @param tree the object as maps, lists, text, numbers and truth values
   * @param origin where the step stands
   */
  public @Nullable HasMetadata read(MergePatch patch, HasMetadata object, Map<?, ?> tree, Origin origin) {
    if (!patch.keepsIdentity(new Manifest(object, origin), tree, problems)) {
      return null;
    }
    documents.setPatched(true);
    return read(patch.merged(tree, origin.line()), origin);
  }

  /** Reads and checks an object that is given as a tree. Returns null after reporting errors. */
  public @Nullable HasMetadata read(Map<?, ?> tree, Origin origin) {
    var tokens = new RecordedTokens();
    MergePatch.add(tree, origin.line(), tokens);
    documents.setPatched(false);
    return read(tokens, origin);
  }

  private @Nullable HasMetadata read(Tokens tokens, Origin origin) {
    read = null;
    documents.document(tokens, tokens.next(), origin);
    return read;
  }
}
