/**
 * Where the time of a placement goes, and how much work waits, measured by every server all the time. Each number has
 * one agent that writes it without allocation or lock; any thread reads. No decision depends on a measurement. Names
 * and formats for collectors are not here, but in {@code server} and in the agent.
 */
@NullMarked
package dev.steppe.metrics;

import org.jspecify.annotations.NullMarked;
