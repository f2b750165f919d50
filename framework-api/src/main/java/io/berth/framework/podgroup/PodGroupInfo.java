package io.berth.framework.podgroup;

import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A pod group, or a subgroup of one: a node of an immutable tree whose leaves have the pods. A node has its minimum if it has at least
 * {@link #minPods} pods in all its leaves, and at least {@link #minChildren} children that have theirs.
 */
public final class PodGroupInfo {
  private final String kind;
  private final String name;
  private final String label;
  private final int minPods;
  private final int minChildren;
  private final List<PodGroupInfo> children;
  private final List<String> requiredKeys;
  private final List<String> preferredKeys;
  private final DisruptionMode disruptionMode;

  /** The rule for evicting the running members of a group. */
  public enum DisruptionMode {
    /** Each member may be evicted alone, also below the minimum. */
    SINGLE,
    /** Elastic members may be evicted alone, and the rest only together. */
    CORE,
    /** The members are evicted together. */
    ALL
  }

  private PodGroupInfo(Builder builder) {
    kind = builder.kind;
    name = builder.name;
    label = kind + " " + name;
    minPods = builder.minPods;
    minChildren = builder.minChildren;
    children = builder.children;
    requiredKeys = builder.requiredKeys;
    preferredKeys = builder.preferredKeys;
    disruptionMode = builder.disruptionMode;
  }

  /**
   * Starts a leaf without a minimum, with the rule {@link DisruptionMode#CORE}. Kind and name appear in messages. They identify a root
   * within its source, and any other node within its tree.
   */
  public static Builder builder(String kind, String name) {
    return new Builder(kind, name);
  }

  /** Returns the kind, such as {@code PodGroup} or {@code subgroup}. */
  public String kind() {
    return kind;
  }

  /** Returns the name, for an object {@code namespace/name}. */
  public String name() {
    return name;
  }

  /** Returns the number of pods that this node needs in all its leaves together. */
  public int minPods() {
    return minPods;
  }

  /** Returns the number of children that must have their minimum. */
  public int minChildren() {
    return minChildren;
  }

  /** Returns the children in the order in which they are tried; empty for a leaf. */
  public List<PodGroupInfo> children() {
    return children;
  }

  /** Returns the node labels whose values all members must share, the widest first. */
  public List<String> requiredKeys() {
    return requiredKeys;
  }

  /** Returns further labels whose values the members should share, the widest first. The last is given up first. */
  public List<String> preferredKeys() {
    return preferredKeys;
  }

  /** Returns the rule for evictions. That of the highest node which is not {@code SINGLE} applies to all pods below it. */
  public DisruptionMode disruptionMode() {
    return disruptionMode;
  }

  /**
   * Returns whether this root has the rule {@link DisruptionMode#CORE}. Such a group places all cores before any elastic member, and
   * preempts for its core alone. Any other group is placed and preempts in upstream's order.
   */
  public boolean putsCoreFirst() {
    return disruptionMode == DisruptionMode.CORE;
  }

  /** Returns whether this node has a required or a preferred key. */
  public boolean hasTopology() {
    return !requiredKeys.isEmpty() || !preferredKeys.isEmpty();
  }

  /** Returns this node and all its descendants, parents first. */
  public Stream<PodGroupInfo> tree() {
    return Stream.concat(Stream.of(this), children.stream().flatMap(PodGroupInfo::tree));
  }

  /** Returns the number of pods below this node, given the number in each leaf. */
  public int count(ToIntFunction<PodGroupInfo> podsOfLeaf) {
    return children.isEmpty() ? podsOfLeaf.applyAsInt(this) : children.stream().mapToInt(child -> child.count(podsOfLeaf)).sum();
  }

  /** Returns whether this node has its minimum, given the number of pods in each leaf. */
  public boolean hasMinimum(ToIntFunction<PodGroupInfo> podsOfLeaf) {
    return count(podsOfLeaf) >= minPods
        && (minChildren == 0 || children.stream().filter(child -> child.hasMinimum(podsOfLeaf)).count() >= minChildren);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return this == other || (other instanceof PodGroupInfo that && name.equals(that.name) && kind.equals(that.kind)
        && minPods == that.minPods && minChildren == that.minChildren && disruptionMode == that.disruptionMode
        && requiredKeys.equals(that.requiredKeys) && preferredKeys.equals(that.preferredKeys) && children.equals(that.children));
  }

  @Override
  public int hashCode() {
    return name.hashCode();
  }

  /** Returns kind and name, such as {@code PodGroup team/train}. */
  @Override
  public String toString() {
    return label;
  }

  /** A builder of one node. */
  public static final class Builder {
    private final String kind;
    private final String name;
    private int minPods;
    private int minChildren;
    private List<PodGroupInfo> children = List.of();
    private List<String> requiredKeys = List.of();
    private List<String> preferredKeys = List.of();
    private DisruptionMode disruptionMode = DisruptionMode.CORE;

    private Builder(String kind, String name) {
      this.kind = requireNonNull(kind, "kind");
      this.name = requireNonNull(name, "name");
    }

    /** Sets {@link PodGroupInfo#minPods}. A negative number counts as 0. */
    public Builder minPods(int pods) {
      minPods = Math.max(0, pods);
      return this;
    }

    /** Sets the children, and how many of them are needed. A negative number counts as 0. */
    public Builder children(List<PodGroupInfo> all, int needed) {
      children = List.copyOf(all);
      minChildren = Math.max(0, needed);
      return this;
    }

    /** Sets {@link PodGroupInfo#requiredKeys} and {@link PodGroupInfo#preferredKeys}. */
    public Builder topology(List<String> required, List<String> preferred) {
      requiredKeys = List.copyOf(required);
      preferredKeys = List.copyOf(preferred);
      return this;
    }

    /** Sets {@link PodGroupInfo#disruptionMode}. */
    public Builder disruptionMode(DisruptionMode rule) {
      disruptionMode = requireNonNull(rule, "rule");
      return this;
    }

    /** Returns the node. */
    public PodGroupInfo build() {
      return new PodGroupInfo(this);
    }
  }
}
