/**
 * What would a client refuse or ignore in a job?
 *
 * <p>Servers call {@link dev.steppe.client.jobcheck.JobCheck} before they accept a job. It applies the rules of
 * {@code client.setup} to an imagined allocation, and starts nothing. A running client uses nothing of this package.
 */
@NullMarked
package dev.steppe.client.jobcheck;

import org.jspecify.annotations.NullMarked;
