/**
 * What does {@code steppe agent --dev} run?
 *
 * <p>Real servers with simulated nodes, one region after the other, behind the HTTP API. Not here: the API
 * ({@code agent.routes}), and the servers and clients themselves ({@code cluster}).
 */
@NullMarked
package dev.steppe.agent.dev;

import org.jspecify.annotations.NullMarked;
