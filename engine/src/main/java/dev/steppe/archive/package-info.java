/**
 * Where can an allocation be found after its removal from the state? In an archive outside the heap, in files of
 * Chronicle Map ({@link dev.steppe.archive.Archive}).
 *
 * <p>The archive agent writes collected rows in the order of the log; any thread may look them up, and snapshots
 * contain them. The files are only a copy: if they were not closed cleanly, they are rebuilt from snapshot and log. Not
 * here: which rows are collected ({@code leader.retention}).
 */
@NullMarked
package dev.steppe.archive;

import org.jspecify.annotations.NullMarked;
