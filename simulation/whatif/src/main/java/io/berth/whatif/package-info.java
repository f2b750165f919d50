/** Simulations, capacity questions and plans for Kubernetes manifests, without a cluster. Start at {@link io.berth.whatif.WhatIf}. */
@NullMarked
package io.berth.whatif;

import org.jspecify.annotations.NullMarked;
