package dev.steppe.api;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Why an engine ended by itself: a disk that failed, a directory that was deleted, an error in the engine.
 *
 * @param directory of the engine; null if it is in memory
 * @param region of the engine
 * @param sentence what happened; open and later requests are answered with it
 * @param cause what was thrown
 * @param isDirectoryFree whether the directory can already be opened again; false if a thread of the engine still
 *     hangs, such as in a call to the disk: {@link Engine#close()} waits for it
 */
public record EngineFault(
        @Nullable Path directory, String region, String sentence, Throwable cause, boolean isDirectoryFree) {}
