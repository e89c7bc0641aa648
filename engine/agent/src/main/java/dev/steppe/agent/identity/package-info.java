/**
 * Workload identities at a server: which claims a task gets, the keys that sign them, and whether a token is valid.
 *
 * <p>The keys are rows of the region, so every server verifies; only the leader is asked to sign. Tokens are never
 * stored. What an identity may do is decided by {@code Rights}; the routes are in {@code agent.routes}.
 */
@NullMarked
package dev.steppe.agent.identity;

import org.jspecify.annotations.NullMarked;
