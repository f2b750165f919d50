package io.berth.objects.internal.gpus;

/**
 * GPUs that a claim or a pod takes from a node. It is a lower bound, unlike the charge of a queue, so that a count which finds too little
 * room is never wrong. For example, "four GPUs, or else two" takes two until it is allocated.
 *
 * @param holder the claim, or else the pod. Pods that share a claim have the same uses, which count once
 * @param gpu the physical GPU of an allocated device, or the empty string if it is not known
 * @param eachDevice the part of one GPU that each of {@code devices} needs at least, or 0 if that is not known
 */
public record GpuUse(String holder, String gpu, double amount, double eachDevice, long devices) {
  /** Returns a use whose devices are not known. */
  public static GpuUse ofAmount(String holder, double amount) {
    return new GpuUse(holder, "", amount, 0, 0);
  }

  /** Returns whether this is the request of a claim that has no devices yet. Only such a use has a number of devices. */
  public boolean isUnallocated() {
    return devices > 0;
  }
}
