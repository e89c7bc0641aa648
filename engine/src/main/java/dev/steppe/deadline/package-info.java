/**
 * Which of many things is due next?
 *
 * <p>Each queue is owned by the component that created it, and time is an argument.
 */
@NullMarked
package dev.steppe.deadline;

import org.jspecify.annotations.NullMarked;
