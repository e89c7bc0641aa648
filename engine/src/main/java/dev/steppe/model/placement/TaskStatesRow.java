package dev.steppe.model.placement;

import dev.steppe.base.Internal;

/**
 * The task states that a region has for an allocation.
 *
 * @param createIndex the log entry that first stored states of the allocation
 * @param modifyIndex the log entry that stored these
 */
@Internal
public record TaskStatesRow(PackedTaskStates states, long createIndex, long modifyIndex) {}
