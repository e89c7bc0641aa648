/**
 * Tests the tests: takes the production sources with one known mistake put in, and asks whether the test that was named
 * for it fails.
 *
 * <p>In come the mutants of {@code src/mutants}, one file per mistake, and the production sources; out go verdicts, and
 * classes with a mistake for {@code steppe sim --mutant}. Nothing in production knows of it: a mutant is compiled apart
 * and loaded by a loader of its own. {@code FaultMapTest} checks that every mutant, and every fault of
 * {@code FAULTS.md}, has a test.
 */
@NullMarked
package dev.steppe.mutants;

import org.jspecify.annotations.NullMarked;
