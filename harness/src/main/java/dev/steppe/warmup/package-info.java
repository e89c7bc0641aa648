/**
 * How does a new server get its code compiled before the first real job?
 *
 * <p>{@link dev.steppe.warmup.WarmUp} decides whether and how long generated jobs run in a second region of the same
 * JVM. Its one thread owns that region, and only reads the real server.
 *
 * <p>Not here: the jobs ({@code workload}), and the training of the packages' caches ({@code cli}).
 */
@NullMarked
package dev.steppe.warmup;

import org.jspecify.annotations.NullMarked;
