/**
 * When does each waiting job start? {@link dev.steppe.forecast.StartForecast} answers that by running the leader's own
 * broker, queue, planner and state machine on a private copy of the state
 * ({@code engine/docs/jobs/queue.md#expected-start}).
 *
 * <p>A forecast is deterministic, and belongs to the thread of one request. No rule of scheduling is here, and the
 * reasons for which a job has no start are in {@code queue}.
 */
@NullMarked
package dev.steppe.forecast;

import org.jspecify.annotations.NullMarked;
