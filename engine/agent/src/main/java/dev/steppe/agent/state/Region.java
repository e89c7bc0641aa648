package dev.steppe.agent.state;

import static dev.steppe.agent.http.HttpStatus.ERROR;
import static dev.steppe.agent.http.HttpStatus.UNAVAILABLE;

import dev.steppe.agent.http.Destination;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.state.RefusalResponses.Operation;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.command.EntryEffect;
import dev.steppe.fsm.Namespaces;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.jobspec.PublicIds;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.node.Node;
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
 * One region behind the API: its access, its newest state and its blocking queries. Any thread.
 *
 * @param access leads to the servers
 * @param feed follows the state
 * @param barrier decides whether the state is current
 * @param blockingQueries the queries that wait for a change
 * @param responseCache answers that equal reads share
 * @param workers compute responses: agents of a server only hand them over
 */
public record Region(
        RegionAccess access,
        RegionFeed feed,
        ReadBarrier barrier,
        BlockingQueries blockingQueries,
        ResponseCache responseCache,
        Executor workers) {
    private static final String NO_LEADER = "No cluster leader";

    /**
     * A request was carried out.
     *
     * @param index the log entry; 0 if none was written
     * @param version the job's version; -1 if the request concerned no job
     * @param effect null if the leader is of an older build, or the request has no command of its own
     * @param state a state that contains the entry, and perhaps later entries
     */
    public record Done(long index, long version, @Nullable EntryEffect effect, RegionState state) {
        /** Without an effect. */
        public Done(long index, long version, RegionState state) {
            this(index, version, null, state);
        }

        /** The evaluation that a command for this job has created; 0 if it created none. */
        public long evaluationOf(JobKey job) {
            if (effect != null) {
                return effect.firstEvalId();
            }
            for (Evaluation evaluation : state.view().evaluationsOfJob(job)) {
                if (evaluation.createIndex() == index) {
                    return evaluation.id();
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

    /** The agent of a server of this region; null if it has not announced its address. */
    public @Nullable Destination server(int memberId) {
        String address = ServerAddresses.of(this, memberId);
        return address.isEmpty() ? null : Destination.server(name(), memberId, address);
    }

    /** The agent of a node's client; null if the node is simulated or embedded. */
    public @Nullable Destination client(Node node) {
        String address = node.attributes().getOrDefault(NodeClient.ADDRESS_ATTRIBUTE, "");
        if (address.isEmpty()) {
            return null;
        }
        long clientId;
        try {
            clientId = Long.parseLong(node.attributes().get(Node.CLIENT_ATTRIBUTE));
        } catch (NumberFormatException unknown) {
            clientId = Destination.ANY_CLIENT;
        }
        return Destination.node(name(), ids().nodeText(node.id()), clientId, address);
    }

    public CompletionStage<Done> propose(Command command) {
        return request(requestId -> new GatewayMessage.Propose(requestId, command));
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
        return response(requestId -> new GatewayMessage.Propose(requestId, command))
                .thenComposeAsync(
                        response -> response instanceof GatewayMessage.ConditionFailed failed
                                ? attempt(failed.index(), failed.key())
                                : attempt(accepted(response).index(), ""),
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
            return write(row).thenCompose(_ -> propose(command));
        }
        KeyValue stored = access.view().keyValue(row.key());
        // If the owner is created again meanwhile, its new row stays.
        Write deletion = Write.delete(row.key(), stored == null ? 0 : stored.modifyIndex());
        return propose(command).thenCompose(done -> write(deletion).thenApply(_ -> done));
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
    public CompletionStage<Done> request(LongFunction<Ask> request) {
        return commit(request).whenCompleteAsync((done, fault) -> {}, workers);
    }

    /** The same without a worker: the stage ends on the thread of the feed, so what follows must be quick. */
    public CompletionStage<Done> commit(LongFunction<Ask> request) {
        CompletableFuture<Done> done = new CompletableFuture<>();
        access.request(requestId -> withEffect(request.apply(requestId)), received -> {
            Answer response = received instanceof GatewayMessage.Applied applied ? applied.accepted() : received;
            EntryEffect effect = received instanceof GatewayMessage.Applied applied ? applied.effect() : null;
            long index = response instanceof GatewayMessage.Accepted accepted ? accepted.index() : 0;
            feed.whenReached(index, state -> {
                try {
                    done.complete(new Done(
                            index, accepted(unrefused(response, request)).version(), effect, state));
                } catch (RuntimeException fault) {
                    done.completeExceptionally(fault);
                }
            });
        });
        return done;
    }

    private Ask withEffect(Ask request) {
        return request instanceof GatewayMessage.OfServer || !access.isServer()
                ? request
                : new GatewayMessage.WithEffect(request);
    }

    /** Whether apply decides the writes that depend on stored values, so that they need no retry. */
    public boolean decidesDependentWrites() {
        return access.view().follows(ApplyRule.DECIDES_DEPENDENT_WRITES);
    }

    /** The state as soon as it has everything that was committed before this call. */
    public CompletionStage<RegionState> newestState() {
        return request(GatewayMessage.Read::new).thenApply(Done::state);
    }

    private CompletionStage<Attempt> attempt(long index, String failedKey) {
        return feed.reached(index).thenApplyAsync(state -> new Attempt(index, failedKey, state), workers);
    }

    /** The stage fails if the request is refused. */
    private CompletableFuture<Answer> response(LongFunction<Ask> request) {
        CompletableFuture<Answer> answered = new CompletableFuture<>();
        access.request(request, answered::complete);
        return answered.thenApply(response -> unrefused(response, request));
    }

    private Answer unrefused(Answer response, LongFunction<Ask> request) {
        if (response instanceof GatewayMessage.Refused refused) {
            throw refused(refused.refusal(), Operation.of(request.apply(refused.requestId())));
        }
        return response;
    }

    /** The response to a refusal, with the ids that users know. */
    public RequestRefused refused(Refusal refusal, Operation operation) {
        return RefusalResponses.of(refusal, operation, ids(), name());
    }

    /** Ends on a worker, and fails with {@link RequestRefused} unless {@code response} is an acceptance. */
    public CompletionStage<GatewayMessage.Accepted> accepted(CompletionStage<Answer> response) {
        return response.thenApplyAsync(
                result -> {
                    if (result instanceof GatewayMessage.Refused refused) {
                        throw refused(refused.refusal(), Operation.OTHER);
                    }
                    return accepted(result);
                },
                workers);
    }

    private GatewayMessage.Accepted accepted(Answer response) {
        if (response instanceof GatewayMessage.Accepted accepted) {
            return accepted;
        }
        throw refusal(response);
    }

    /** Sends a request whose response is a {@code type}; the stage fails with {@link RequestRefused} otherwise. */
    public <T extends Answer> CompletionStage<T> read(LongFunction<Ask> request, Class<T> type) {
        return response(request)
                .thenApplyAsync(
                        response -> {
                            if (!type.isInstance(response)) {
                                throw refusal(response);
                            }
                            return type.cast(response);
                        },
                        workers);
    }

    private RequestRefused refusal(Answer response) {
        if (response instanceof GatewayMessage.ConditionFailed failed) {
            return new RequestRefused(ERROR, failed.sentence());
        }
        if (response instanceof GatewayMessage.Busy) {
            return new RequestRefused(UNAVAILABLE, "region " + name() + " is busy: try again");
        }
        if (response instanceof GatewayMessage.Unknown unknown) {
            return new RequestRefused(ERROR, "the outcome is not known: " + unknown.sentence());
        }
        return noLeader();
    }

    public static RequestRefused noLeader() {
        return new RequestRefused(ERROR, NO_LEADER, RequestRefused.Kind.NO_LEADER);
    }

    /** The same with an explanation. Clients recognize the first words, and try again. */
    public static RequestRefused noLeader(String explanation) {
        return new RequestRefused(ERROR, NO_LEADER + ": " + explanation);
    }

    public static boolean isNoLeader(Throwable fault) {
        return fault instanceof RequestRefused refused && refused.kind() == RequestRefused.Kind.NO_LEADER;
    }
}
