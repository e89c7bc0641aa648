/**
 * Plugins that make PIT affordable on a large module: a selection of mutants, a budget of tests for each, and one warm
 * JVM for many classes. {@code .ci/mutation} runs PIT with them. Not here: mutators, which are PIT's defaults.
 */
package dev.steppe.pit;
