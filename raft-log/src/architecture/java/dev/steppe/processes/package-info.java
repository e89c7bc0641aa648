/**
 * How tests start JVMs, and what ends the processes that a failed test leaves. Each module compiles this package into
 * its own tests. Not here: agents, which {@code AgentFixture} of the harness configures.
 */
package dev.steppe.processes;
