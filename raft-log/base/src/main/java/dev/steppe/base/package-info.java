/**
 * Basics that every package may use: broken invariants, the root of operating faults, null checks, a source of
 * randomness, and the marks of the API. Clocks are Agrona's ({@code NanoClock}, {@code EpochClock}) and are passed as
 * arguments.
 *
 * <p>Not here: anything with a subject of its own.
 */
@NullMarked
package dev.steppe.base;

import org.jspecify.annotations.NullMarked;
