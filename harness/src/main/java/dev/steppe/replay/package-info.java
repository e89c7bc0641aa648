/**
 * How would Steppe have placed a published workload?
 *
 * <p>Reads the tables of a trace and submits its pods or virtual machines to a region of one production server, with
 * its log in memory or on disk. Reports how much was placed, how fast, and whether anything was allocated twice. For
 * the log of a batch system or a GPU cluster, reports how long its jobs wait. Owned by the calling thread.
 *
 * <p>Not here: generated load with clients ({@code load}), options and output ({@code cli.tools}).
 */
@NullMarked
package dev.steppe.replay;

import org.jspecify.annotations.NullMarked;
