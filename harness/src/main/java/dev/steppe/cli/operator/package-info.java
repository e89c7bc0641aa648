/**
 * Which commands operate a running region?
 *
 * <p>Each command sends requests to the HTTP API through {@code agent.remote} and prints the response as text or JSON.
 * Owned by the main thread. Not here: commands that open a data directory ({@code cli.agent}).
 */
@NullMarked
package dev.steppe.cli.operator;

import org.jspecify.annotations.NullMarked;
