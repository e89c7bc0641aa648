/**
 * The embedder's interface to the log: propose commands, read linearizably, supply a
 * {@link dev.steppe.raft.api.machine.StateMachine}, query the status.
 *
 * <p>Holds no state. Not here: consensus ({@code raft.core}), storage ({@code raft.log}), threads ({@code raft.node}).
 */
@Api
@NullMarked
package dev.steppe.raft.api;

import dev.steppe.base.Api;
import org.jspecify.annotations.NullMarked;
