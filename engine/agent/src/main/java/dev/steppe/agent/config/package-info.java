/**
 * What shall this agent be? Reads the configuration of servers and clients.
 *
 * <p>{@link dev.steppe.agent.config.AgentConfig} is the result. Its files are in HCL or JSON, with Nomad's words. Owned
 * by the calling thread. Not here: starting anything.
 */
@NullMarked
package dev.steppe.agent.config;

import org.jspecify.annotations.NullMarked;
