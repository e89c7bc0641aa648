package dev.steppe.search.fleet;

import dev.steppe.model.placement.Allocation;
import dev.steppe.planner.PlacementTrial.Work;
import org.jspecify.annotations.Nullable;

/**
 * An allocation that needs a node. Those of one job are listed together.
 *
 * @param start the ordinal of a valid node to begin with, or -1
 * @param replaced the live allocation that ends just before this one is placed; null = none
 */
public record Wanted(Work work, int start, @Nullable Allocation replaced) {}
