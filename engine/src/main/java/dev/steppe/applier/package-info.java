/**
 * Which plans are committed next? Numbers plans, groups them into log entries, and returns the verdict of apply to each
 * planner.
 *
 * <p>The plans in flight are owned by the applier agent and dropped when the term changes. Not here: the rules of
 * verification ({@code verify}), the effects of a plan ({@code fsm}).
 */
@NullMarked
package dev.steppe.applier;

import org.jspecify.annotations.NullMarked;
