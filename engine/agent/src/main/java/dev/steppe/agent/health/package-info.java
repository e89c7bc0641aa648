/**
 * What is wrong with this agent, or soon will be?
 *
 * <p>A part of the agent adds a source of {@link dev.steppe.agent.health.Problem}s to
 * {@link dev.steppe.agent.health.HealthSources}, from which the health route, the metrics and the log take them. The
 * parts own what they know. Not here: whether the server is current and the client known ({@code agent.routes}).
 */
@NullMarked
package dev.steppe.agent.health;

import org.jspecify.annotations.NullMarked;
