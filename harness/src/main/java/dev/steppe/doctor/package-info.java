/**
 * What is this machine fit for?
 *
 * <p>Reads the facts of machine and JVM, measures how long forces take, and judges each: a
 * {@link dev.steppe.doctor.Check} has the figure, the verdict, and advice with its reason. What the system does not
 * tell is unknown, which is no fault. Owned by the calling thread.
 *
 * <p>Not here: options and output ({@code cli.tools}).
 */
@NullMarked
package dev.steppe.doctor;

import org.jspecify.annotations.NullMarked;
