/**
 * How many placements per second does a region make, and where is the time spent? What does one job, dispatch or report
 * cost its leader?
 *
 * <p>Starts real servers, logs and links in one process, submits jobs at their intended times, however late the
 * responses are, and returns a {@link dev.steppe.load.LoadReport}. {@link dev.steppe.load.RemoteSession} does the same
 * through the API of a running region. Owned by the calling thread.
 *
 * <p>Not here: generated nodes and jobs ({@code workload}), starting servers ({@code cluster}), options and output
 * ({@code cli.tools}).
 */
@NullMarked
package dev.steppe.load;

import org.jspecify.annotations.NullMarked;
