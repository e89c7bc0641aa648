/**
 * Which costs and rules of its own can a program add to the search of {@code Planning}? Each is created anew for one
 * search from an {@link dev.steppe.search.spi.Inventory}, is called by one thread, millions of times, and must depend
 * on nothing but the calls so far. See {@code engine/docs/embed/planning.md#terms-and-rules-of-your-own}.
 */
@Api
@NullMarked
package dev.steppe.search.spi;

import dev.steppe.base.Api;
import org.jspecify.annotations.NullMarked;
