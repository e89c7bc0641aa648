/**
 * What does an agent write into its log, and who reads it?
 *
 * <p>{@link dev.steppe.agent.log.AgentLog} sets which lines standard error shows, and passes lines on to readers who
 * want others. Thread-safe. Not here: how readers are reached ({@code agent.routes}).
 */
@NullMarked
package dev.steppe.agent.log;

import org.jspecify.annotations.NullMarked;
