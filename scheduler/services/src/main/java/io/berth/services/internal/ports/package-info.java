/**
 * The links by which the engine and the built-in plugins answer each other. Each has a neutral answer until it is set.
 *
 * <table>
 *   <caption>The links, some of which are in the packages of their subjects</caption>
 *   <tr><th>link</th><th>set by</th><th>carries</th></tr>
 *   <tr><td>{@code EngineView}</td><td>the engine</td><td>others' watches, leadership, equal pods, actions before a cycle</td></tr>
 *   <tr><td>{@code QueueRules}</td><td>{@code Limits}, for {@code QueueCapacity}</td><td>node pools, allowed alternatives of claims, GPUs
 *       and checkpoints of pods, the search for victims, the remedies before a plan</td></tr>
 *   <tr><td>{@code ShareRules}</td><td>{@code SharedFairShare}</td><td>inherited ages, needless cycles, reclaimable pods</td></tr>
 *   <tr><td>{@code DeviceRules}</td><td>{@code DeviceManager}, {@code GpuPacking}</td><td>selectors, a pod's devices and size, the packing
 *       of servers</td></tr>
 *   <tr><td>{@code HeldRoom.TurnGiver}</td><td>{@code TurnsSetup}</td><td>the holds for jobs</td></tr>
 *   <tr><td>{@code Refusals.Survey}, {@code renewFiguresWith}</td><td>{@code PlacementSurvey}, {@code Backlog}</td><td>facts for
 *       messages</td></tr>
 *   <tr><td>{@code RoomPrecedence.openPlansWith}</td><td>{@code PlanMachine}</td><td>a plan's room for a job</td></tr>
 *   <tr><td>{@code ClusterFacts}</td><td>{@code InterPodAffinity}, {@code KaiPodGroups}, {@code VolumeRestrictions}</td><td>labels of
 *       namespaces, levels of the topology, {@code ReadWriteOncePod} claims</td></tr>
 *   <tr><td>{@code FitCheckLink}</td><td>the fit check, plugins</td><td>whether only questions are answered; doubts</td></tr>
 *   <tr><td>{@code PlanPremises}</td><td>{@code whatif}</td><td>how plans for a saved cluster differ</td></tr>
 * </table>
 *
 * <p>Other parts are records that several modules write and read: {@code RejectionKinds}, {@code AwaitedEvents}, {@code ProtectionEnds},
 * {@code RuleRefusals}, {@code SearchFailures} and {@code PendingPluginTimers}. {@code BrokenGangs} collects the tests by which plugins
 * spare a gang. The engine sees the room service as {@code RoomEvents}, and plugins see it as {@code RoomControl}.
 *
 * <p>The {@code SchedulingRules} and the three interfaces named {@code Rules} are fixed once all plugins exist.
 */
@NullMarked
package io.berth.services.internal.ports;

import org.jspecify.annotations.NullMarked;
