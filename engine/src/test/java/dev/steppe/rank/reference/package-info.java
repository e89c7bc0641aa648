/**
 * How good are the results of the search in {@code rank}? Simple reference searches to compare with: a full scan, and
 * the sampling search of {@code engine/docs/reference/scoring.md}, Search.
 *
 * <p>Input: a view, or scores by node. Output: a node.
 */
@NullMarked
package dev.steppe.rank.reference;

import org.jspecify.annotations.NullMarked;
