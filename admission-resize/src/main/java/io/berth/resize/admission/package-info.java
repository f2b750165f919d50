/**
 * The decision on an in-place resize: whether the pod's growth fits the bounds of its queue and of every ancestor.
 *
 * <p>{@link io.berth.resize.admission.ResizeAdmission} is the decision alone. {@link io.berth.resize.admission.LiveResizeAdmission} adds
 * locking, cluster events and the optional ledger, in which a pod's reservation has these states:
 *
 * <pre>
 * none -- growth admitted, no dry run --&gt; reserved -- admitted again: the larger target, a new timeout --&gt; reserved
 * none &lt;-- outcome observed, pod deleted, or timeout -- reserved
 * </pre>
 *
 * <p>Artifact: {@code io.berth:berth-resize-accounting}
 */
@NullMarked
package io.berth.resize.admission;

import org.jspecify.annotations.NullMarked;
