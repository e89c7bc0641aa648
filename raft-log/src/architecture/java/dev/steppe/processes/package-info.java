/**
 * How tests start JVMs, and what ends the processes that a failed test leaves. Each module compiles this package into
 * its own tests. Not here: servers, which {@code ChildServer} of the testkit runs.
 */
package dev.steppe.processes;
