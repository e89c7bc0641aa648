/**
 * What a replicated state machine must implement, including its snapshots. The embedder implements it; the server's
 * apply agent calls it with committed commands in log order; a {@code SpeculativeStateMachine} gets those of its own
 * leadership earlier.
 *
 * <p>Not here: how to propose commands and read ({@code raft.api}).
 */
@Api
@NullMarked
package dev.steppe.raft.api.machine;

import dev.steppe.base.Api;
import org.jspecify.annotations.NullMarked;
