/**
 * Persistent data structures for the tables of {@code state}: pages of 256 rows under a shallow tree, copied on write
 * in chunks of 32, so that each root is an immutable view; indexes from names to row numbers; runs of row numbers.
 *
 * <p>Written by the thread of the transaction, while any thread reads older roots. Knows nothing about jobs, nodes or
 * allocations. Not here: the tables themselves ({@code state}, {@code state.table}).
 */
@NullMarked
package dev.steppe.state.page;

import org.jspecify.annotations.NullMarked;
