/**
 * How does the client touch files that a task controls? The client may be root, and a task may replace any part of a
 * path at any moment. {@link dev.steppe.client.files.ConfinedDirectory} is the only way to open such a path, and
 * {@link dev.steppe.client.files.TaskFiles} writes through it. Holds no shared state; calls block.
 */
@NullMarked
package dev.steppe.client.files;

import org.jspecify.annotations.NullMarked;
