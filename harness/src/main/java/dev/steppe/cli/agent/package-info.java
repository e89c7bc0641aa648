/**
 * Which commands work on this machine's agent and its files?
 *
 * <p>They start an agent, explain its configuration, create certificates, and inspect, back up and repair data
 * directories. Owned by the main thread. Not here: commands that use the HTTP API ({@code cli.operator}).
 */
@NullMarked
package dev.steppe.cli.agent;

import org.jspecify.annotations.NullMarked;
