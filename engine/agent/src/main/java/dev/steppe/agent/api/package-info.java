/**
 * How does the state of a region look in the objects of the HTTP API?
 *
 * <p>Writes rows as JSON in the format of Nomad's API, and translates identifiers and times between both. Nothing here
 * has a thread or keeps state, except {@link dev.steppe.agent.api.ObservedTimes}. Not here: which request gets which
 * object ({@code agent.routes}), and documents that are read ({@code jobspec}).
 */
@NullMarked
package dev.steppe.agent.api;

import org.jspecify.annotations.NullMarked;
