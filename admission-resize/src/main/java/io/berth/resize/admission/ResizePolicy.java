package io.berth.resize.admission;

import static java.util.Objects.requireNonNullElse;

import io.berth.resize.kai.KaiConfig;

/** The settings of the resize decision. Immutable; the {@code with} methods return copies. */
public final class ResizePolicy {
  private static final ResizePolicy DEFAULTS = new ResizePolicy(true, false, DeltaRule.EFFECTIVE);

  private final boolean validateQuota;
  private final boolean blockUpsizeOnBoundedQueues;
  private final DeltaRule deltaRule;

  private ResizePolicy(boolean validateQuota, boolean blockUpsizeOnBoundedQueues, DeltaRule deltaRule) {
    this.validateQuota = validateQuota;
    this.blockUpsizeOnBoundedQueues = blockUpsizeOnBoundedQueues;
    this.deltaRule = deltaRule;
  }

  /** Returns the policy that admits growth while it fits, by {@link DeltaRule#EFFECTIVE}. */
  public static ResizePolicy defaults() {
    return DEFAULTS;
  }

  /** Returns whether resizes are checked at all. If not, {@link #blockUpsizeOnBoundedQueues} has no effect either. */
  public boolean validateQuota() {
    return validateQuota;
  }

  /** Returns whether growth is refused wherever a finite bound applies to it, even if it would fit. */
  public boolean blockUpsizeOnBoundedQueues() {
    return blockUpsizeOnBoundedQueues;
  }

  /** Returns the formula for growth. */
  public DeltaRule deltaRule() {
    return deltaRule;
  }

  /** Returns a copy with another {@link #validateQuota}. */
  public ResizePolicy withValidateQuota(boolean validate) {
    return new ResizePolicy(validate, blockUpsizeOnBoundedQueues, deltaRule);
  }

  /** Returns a copy with another {@link #blockUpsizeOnBoundedQueues}. */
  public ResizePolicy withBlockUpsizeOnBoundedQueues(boolean block) {
    return new ResizePolicy(validateQuota, block, deltaRule);
  }

  /** Returns a copy with another {@link #deltaRule}. */
  public ResizePolicy withDeltaRule(DeltaRule rule) {
    return new ResizePolicy(validateQuota, blockUpsizeOnBoundedQueues, rule);
  }

  /** Returns a copy with the settings that KAI's configuration sets. Unset ones keep their values. */
  public ResizePolicy with(KaiConfig config) {
    KaiConfig.InPlacePodResize settings = config.inPlacePodResize();
    return withValidateQuota(requireNonNullElse(settings.validateQuota(), validateQuota))
        .withBlockUpsizeOnBoundedQueues(requireNonNullElse(settings.blockUpsizeOnBoundedQueues(), blockUpsizeOnBoundedQueues));
  }

  @Override
  public String toString() {
    return "validateQuota=" + validateQuota + ", blockUpsizeOnBoundedQueues=" + blockUpsizeOnBoundedQueues + ", deltaRule=" + deltaRule;
  }
}
