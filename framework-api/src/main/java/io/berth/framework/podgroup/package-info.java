/**
 * Pod groups: pods that are placed together or not at all. A {@link io.berth.framework.podgroup.PodGroupSource} maps an API to the one
 * model, and the engine keeps the members and runs the group cycle:
 *
 * <pre>
 *  PreEnqueue ► PlacementGenerate ► for each placement: [each member: PreFilter ► Filter ► Score] ► PlacementFeasible
 *             ► PlacementScore ► each member: Reserve ► Permit ► PreBind ► all of the core have passed ► Bind
 *             └► PodGroupPostFilter, if no placement is feasible
 * </pre>
 *
 * <p>The <em>core</em> of a group is the members that it needs for its minimum; the others are <em>elastic</em>. A member that needs no
 * other pending member, and has no topology constraint, takes the path of a single pod.
 *
 * <p>Artifact: {@code io.berth:berth-framework-api}
 */
@NullMarked
package io.berth.framework.podgroup;

import org.jspecify.annotations.NullMarked;
