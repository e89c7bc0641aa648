/**
 * Where would this work run, without an engine? {@link dev.steppe.offline.OfflineRegion} builds a state from a
 * program's own records, and {@link dev.steppe.offline.BatchPlanner} places many jobs in it and improves the result.
 *
 * <p>The calling thread owns all state. The search only proposes: the rules of placement are those of {@code planner}.
 * See {@code engine/docs/embed/planning.md}.
 */
@NullMarked
package dev.steppe.offline;

import org.jspecify.annotations.NullMarked;
