/**
 * The embeddable engine. Open it on a directory, register nodes, submit a job, read where it runs.
 *
 * <p>An engine is alone or belongs to a {@link dev.steppe.api.Cluster}; several regions are built with {@code server}.
 * This package has no thread, file or socket: the implementation is found by {@code ServiceLoader}.
 */
@Api
@NullMarked
package dev.steppe.api;

import dev.steppe.base.Api;
import org.jspecify.annotations.NullMarked;
