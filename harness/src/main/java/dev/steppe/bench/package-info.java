/**
 * How fast is this build on this machine?
 *
 * <p>A fixed suite of parts. Each measurement runs in a new JVM with the flags of an agent, and writes a JSON document;
 * the {@link dev.steppe.bench.Suite} reads the figures from these, and writes one document of its own. Owned by the
 * calling thread.
 *
 * <p>Not here: the load tests that most parts run ({@code load}), tables and charts ({@code load.report}).
 */
@NullMarked
package dev.steppe.bench;

import org.jspecify.annotations.NullMarked;
