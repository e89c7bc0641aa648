package dev.steppe.agent.state;

import static dev.steppe.agent.http.HttpStatus.ERROR;
import static dev.steppe.agent.http.HttpStatus.UNAVAILABLE;

import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.state.RefusalResponses.Operation;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.fsm.Namespaces;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.jobspec.PublicIds;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * One region behind the API: its access, its newest state and its held reads. Any thread.
 *
 * @param access leads to the servers
 * @param feed follows the state
 * @param barrier holds reads while the state may lag behind the leader's
 * @param heldReads reads that wait for a change
 * @param answers answers that equal reads share
 * @param workers compute answers: agents of a server only hand them over
 */
public record Region(
        RegionAccess access,
        RegionFeed feed,
        ReadBarrier barrier,
        HeldReads heldReads,
        SharedAnswers answers,
        Executor workers) {

    /**
     * A request was carried out.
     *
     * @param index the log entry; 0 if none was written
     * @param version the job's version; -1 if the request concerned no job
     * @param state a state that contains the entry
     */
    public record Done(long index, long version, RegionState state) {
        /** The evaluation that the entry created for the job; 0 if it created none. */
        public long evaluationOf(JobKey job) {
            for (Evaluation one : state.view().evaluationsOfJob(job)) {
                if (one.createIndex() == index) {
                    return one.id();
                }
            }
            return 0;
        }
    }

    /**
     * The result of a write to the key-value table.
     *
     * @param index the log entry
     * @param failedKey the first key whose condition did not hold; empty if everything was written
     * @param state a state that contains the entry, so that it has the value that was in the way
     */
    public record Attempt(long index, String failedKey, RegionState state) {
        public boolean isWritten() {
            return failedKey.isEmpty();
        }
    }

    public String name() {
        return access.region();
    }

    public PublicIds ids() {
        return feed.state().rows().ids();
    }

    public CompletionStage<Done> propose(Command command) {
        return ask(requestId -> new GatewayMessage.Propose(requestId, command));
    }

    /**
     * Writes to the key-value table, everything or nothing. A condition that does not hold is a result; the stage fails
     * with {@link RequestRefused} for any other reason.
     */
    public CompletionStage<Attempt> write(Write... writes) {
        return attempt(new Command.WriteKeyValues(List.of(writes)));
    }

    /** The same for any command that writes key-value rows. */
    public CompletionStage<Attempt> attempt(Command command) {
        return answer(requestId -> new GatewayMessage.Propose(requestId, command))
                .thenComposeAsync(
                        answer -> answer instanceof GatewayMessage.ConditionFailed failed
                                ? attempt(failed.index(), failed.key())
                                : attempt(accepted(answer).index(), ""),
                        workers);
    }

    /**
     * Whether a command and its key-value rows can be one entry, which older servers of the region could not decode.
     */
    public boolean commitsTogether() {
        return access.view().follows(ApplyRule.COMMANDS_COMMIT_TOGETHER);
    }

    /**
     * Proposes a command together with the unconditional write of a row that it owns. Where they cannot be one entry,
     * the row is written before its owner and deleted after it.
     */
    public CompletionStage<Done> propose(Command.Combinable command, Write row) {
        if (commitsTogether()) {
            return propose(new Command.WithKeyValues(command, new Command.WriteKeyValues(List.of(row))));
        }
        if (row.kind() == Command.WriteKeyValues.Kind.PUT) {
            return write(row).thenCompose(unused -> propose(command));
        }
        KeyValue stored = access.view().keyValue(row.key());
        // If the owner is created again meanwhile, its new row stays.
        Write deletion = Write.delete(row.key(), stored == null ? 0 : stored.modifyIndex());
        return propose(command).thenCompose(done -> write(deletion).thenApply(unused -> done));
    }

    /**
     * Runs a check of namespaces against the view of this server, as long as apply does not run it: until every server
     * of the region has been upgraded.
     */
    public void checkUndeclared(Function<StateView, @Nullable Refusal> check) {
        StateView view = feed.state().view();
        Refusal refusal = Namespaces.areDeclared(view) ? null : check.apply(view);
        if (refusal != null) {
            throw refused(refusal, Operation.OTHER);
        }
    }

    /** Sends a request; the stage fails with {@link RequestRefused} if it was not carried out. Ends on a worker. */
    public CompletionStage<Done> ask(LongFunction<Ask> ask) {
        return commit(ask).whenCompleteAsync((done, fault) -> {}, workers);
    }

    /** The same without a worker: the stage ends on the thread of the feed, so what follows must be quick. */
    public CompletionStage<Done> commit(LongFunction<Ask> ask) {
        CompletableFuture<Done> done = new CompletableFuture<>();
        access.ask(ask, answer -> {
            long index = answer instanceof GatewayMessage.Accepted accepted ? accepted.index() : 0;
            feed.whenReached(index, state -> {
                try {
                    done.complete(
                            new Done(index, accepted(unrefused(answer, ask)).version(), state));
                } catch (RuntimeException fault) {
                    done.completeExceptionally(fault);
                }
            });
        });
        return done;
    }

    /** The state as soon as it has everything that was committed before this call. */
    public CompletionStage<RegionState> newestState() {
        return ask(GatewayMessage.Read::new).thenApply(Done::state);
    }

    private CompletionStage<Attempt> attempt(long index, String failedKey) {
        return feed.reached(index).thenApplyAsync(state -> new Attempt(index, failedKey, state), workers);
    }

    /** The stage fails if the request is refused. */
    private CompletableFuture<Answer> answer(LongFunction<Ask> ask) {
        CompletableFuture<Answer> answered = new CompletableFuture<>();
        access.ask(ask, answered::complete);
        return answered.thenApply(answer -> unrefused(answer, ask));
    }

    private Answer unrefused(Answer answer, LongFunction<Ask> ask) {
        if (answer instanceof GatewayMessage.Refused refused) {
            throw refused(refused.refusal(), Operation.of(ask.apply(refused.requestId())));
        }
        return answer;
    }

    /** The response to a refusal, with the ids that users know. */
    public RequestRefused refused(Refusal refusal, Operation operation) {
        return RefusalResponses.of(refusal, operation, ids(), name());
    }

    private GatewayMessage.Accepted accepted(Answer answer) {
        if (answer instanceof GatewayMessage.Accepted accepted) {
            return accepted;
        }
        throw refusal(answer);
    }

    /** Sends a request whose answer is a {@code type}; the stage fails with {@link RequestRefused} otherwise. */
    public <T extends Answer> CompletionStage<T> read(LongFunction<Ask> ask, Class<T> type) {
        return answer(ask)
                .thenApplyAsync(
                        answer -> {
                            if (!type.isInstance(answer)) {
                                throw refusal(answer);
                            }
                            return type.cast(answer);
                        },
                        workers);
    }

    private RequestRefused refusal(Answer answer) {
        if (answer instanceof GatewayMessage.ConditionFailed failed) {
            return new RequestRefused(ERROR, failed.sentence());
        }
        if (answer instanceof GatewayMessage.Busy) {
            return new RequestRefused(UNAVAILABLE, "region " + name() + " is busy: try again");
        }
        if (answer instanceof GatewayMessage.Unknown unknown) {
            return new RequestRefused(ERROR, "the outcome is not known: " + unknown.sentence());
        }
        return noLeader();
    }

    public static RequestRefused noLeader() {
        return new RequestRefused(ERROR, "No cluster leader");
    }
}
