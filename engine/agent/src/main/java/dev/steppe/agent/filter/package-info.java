/**
 * Which rows does the {@code filter} parameter of a list select?
 *
 * <p>Parses the expression, checks it against the schemas of the API and evaluates it with bounded work. A filter is
 * owned by its request. Not here: pages ({@code agent.routing}).
 */
@NullMarked
package dev.steppe.agent.filter;

import org.jspecify.annotations.NullMarked;
