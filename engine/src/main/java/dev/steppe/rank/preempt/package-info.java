/**
 * Which less important allocations should be preempted for a request that fits no node, or not its quota? Minimises the
 * loss; see {@code engine/docs/reference/preemption.md}.
 *
 * <p>Input: a request and a node of a proposal ({@link dev.steppe.rank.preempt.PreemptionSearch}). Output: the victims,
 * or a lower bound of their loss. Each planner owns its search, which caches the allocations of nodes. Not here:
 * whether a job may preempt ({@code planner}), which node is chosen ({@code rank}), which ports, cores and devices are
 * assigned ({@code rank.score}).
 */
@NullMarked
package dev.steppe.rank.preempt;

import org.jspecify.annotations.NullMarked;
