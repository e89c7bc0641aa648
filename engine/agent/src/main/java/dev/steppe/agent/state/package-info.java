/**
 * How does the API read and write a region's state?
 *
 * <p>A {@link dev.steppe.agent.state.Region} follows the newest state of its
 * {@link dev.steppe.agent.state.RegionAccess}. Blocking queries own no thread: they are kept until the journal of a
 * newer state names a row that they have read. Any thread. Not here: the form of the objects ({@code agent.api}).
 */
@NullMarked
package dev.steppe.agent.state;

import org.jspecify.annotations.NullMarked;
