/**
 * The file of {@code operator snapshot save}: the state of a region in the archive that the {@code nomad} command
 * verifies. Reads and writes streams, and has no state of its own. The routes are in {@code agent.routes}; the engine
 * replaces the state.
 */
@NullMarked
package dev.steppe.agent.snapshot;

import org.jspecify.annotations.NullMarked;
