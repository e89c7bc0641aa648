/**
 * When did an entry of the log happen, by the wall clock? Rows store log indexes and log time; the
 * {@link dev.steppe.model.time.Timeline} of the state translates both, equally on every server and after every restart.
 *
 * <p>The apply agent owns the newest timeline, and views share it. Not here: the age by which rows are collected
 * ({@code model.retention}), which never depends on a wall clock.
 */
@NullMarked
package dev.steppe.model.time;

import org.jspecify.annotations.NullMarked;
