/**
 * Which events did each log entry cause, and which of them has a subscriber yet to receive?
 *
 * <p>The {@link dev.steppe.agent.event.EventRecorder} compares the views before and after each entry, and packs the
 * changed rows into a ring. The {@link dev.steppe.agent.event.EventPublisher} unpacks and encodes the changes that its
 * subscribers want. Each has a thread of its own. Not here: the route and its access rules ({@code agent.routes}).
 */
@NullMarked
package dev.steppe.agent.event;

import org.jspecify.annotations.NullMarked;
