/**
 * How much time and memory may a program from a user take: a job file, a template or a filter?
 *
 * <p>Work is counted, never timed, so the same input is refused on every machine. Texts, lists and pattern matches are
 * charged while they grow, before the memory is taken. A budget is owned by the thread that evaluates. Not here: the
 * languages and their limits.
 */
@NullMarked
package dev.steppe.budget;

import org.jspecify.annotations.NullMarked;
