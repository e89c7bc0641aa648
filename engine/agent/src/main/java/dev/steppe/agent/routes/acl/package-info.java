/**
 * How are policies, roles and tokens managed through the API, and replicated from the authoritative region?
 *
 * <p>Handlers run on any thread, and use no route of another subject. The rows belong to the replicated state. Not
 * here: the check of a request's token ({@code agent.serving}), and what a policy grants ({@code model.acl}).
 */
@NullMarked
package dev.steppe.agent.routes.acl;

import org.jspecify.annotations.NullMarked;
