/**
 * What the keys and values of a region's key-value rows mean: one {@link dev.steppe.keyvalue.KeyValueTable} for each
 * kind of key, see {@code engine/docs/internals/key-values.md}.
 *
 * <p>Tables have no state: they read a view or a transaction, and build writes. The rows are stored in {@code state}
 * and written by {@code fsm}, whose {@code AllTables} lists the tables. Not here: the tables of a subject that has a
 * package of its own ({@code move}, {@code pipeline}, {@code worker}, {@code claim}).
 */
@NullMarked
package dev.steppe.keyvalue;

import org.jspecify.annotations.NullMarked;
