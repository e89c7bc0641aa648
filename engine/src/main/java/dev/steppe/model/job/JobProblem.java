package dev.steppe.model.job;

import dev.steppe.base.Internal;

/**
 * A violation of one rule by a job.
 *
 * @param field path in the job document: {@code TaskGroups[0].Tasks[1].Resources.MemoryMB}
 * @param sentence what is wrong, where, and what to do; starts with {@code field}
 */
@Internal
public record JobProblem(String field, String sentence) {}
