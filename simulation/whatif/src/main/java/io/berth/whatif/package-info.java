/**
 * Simulations, capacity questions and plans for Kubernetes manifests, without a cluster. Start at {@link io.berth.whatif.WhatIf}.
 *
 * <p>Artifact: {@code io.berth:berth-whatif}
 */
@NullMarked
package io.berth.whatif;

import org.jspecify.annotations.NullMarked;
