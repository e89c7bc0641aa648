/**
 * Which fields do the objects of the HTTP API have?
 *
 * <p>One record for each object, with its components in the order of the JSON fields. Agents write the records,
 * commands read them, and the OpenAPI schemas and the field types of filters are derived from them;
 * {@link dev.steppe.agent.object.ApiJson} has the rules. Not here: looking rows up in a region's state
 * ({@code agent.api}), and the job specification ({@code jobspec}).
 */
@NullMarked
package dev.steppe.agent.object;

import org.jspecify.annotations.NullMarked;
