/**
 * Cron expressions in a time zone, and their next time after a given instant.
 *
 * <p>Not here: a clock, and launching periodic jobs ({@code leader.job}).
 */
@NullMarked
package dev.steppe.model.timetable;

import org.jspecify.annotations.NullMarked;
