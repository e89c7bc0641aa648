/**
 * Which job does a JSON document describe, and what is wrong with it?
 *
 * <p>{@link dev.steppe.jobspec.JobDocumentReader} reads jobs in Nomad's JSON format, and
 * {@link dev.steppe.jobspec.JobDocumentWriter} writes them. A rejected document yields
 * {@link dev.steppe.jobspec.DocumentProblem}s with line and column. Readers are owned by the calling thread. Not here:
 * HCL ({@code jobfile}), and whether a job could be scheduled.
 */
@NullMarked
package dev.steppe.jobspec;

import org.jspecify.annotations.NullMarked;
