/**
 * What runs in the process of an agent?
 *
 * <p>{@link dev.steppe.agent.process.AgentProcess} starts the roles that a configuration enables: a server, a client,
 * and the HTTP API in front of them. Not here: how the configuration is read ({@code agent.config}).
 */
@NullMarked
package dev.steppe.agent.process;

import org.jspecify.annotations.NullMarked;
