package dev.steppe.server;

import dev.steppe.api.DryRun;
import dev.steppe.api.EngineAnswer;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.leader.LeaderMessage;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.raft.api.RaftStatus;
import dev.steppe.runtime.Delays;
import dev.steppe.runtime.GuardedFuture;
import dev.steppe.state.StateView;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests of an embedder to the leader, and waits for views that are new enough. Every future ends: with its
 * response, or with the reason if the engine ends first. Thread-safe.
 */
final class LeaderClient {
    static final String CLOSED = "the engine was closed before the outcome was known";

    private static final String BUSY = "the engine is busy: try again later";
    private static final Executor LATER = Delays.after(50);
    private static final int POLLS_MAX_COUNT = 40;
    private static final long ELECTION_WAIT_NS = 10_000_000_000L;

    private final RegionServer server;
    private final OpenRequests requests;
    private final GuardedFuture.Guard guard;
    private final boolean isAlone;
    private final Recovery recovery;
    private final Executor completions;

    LeaderClient(RegionServer server, OpenRequests requests, GuardedFuture.Guard guard) {
        this.server = server;
        this.requests = requests;
        this.guard = guard;
        isAlone = requests.config().cluster() == null;
        recovery = new Recovery(server);
        completions = requests.callbacks();
        if (!isAlone) {
            awaitCurrent(new CompletableFuture<>());
        }
    }

    private LeaderClient(LeaderClient other, Executor completions) {
        server = other.server;
        requests = other.requests;
        guard = other.guard;
        isAlone = other.isAlone;
        recovery = other.recovery;
        this.completions = completions;
    }

    /** A copy of this client whose futures complete on {@code executor} instead of among the embedder's callbacks. */
    LeaderClient completingOn(Executor executor) {
        return new LeaderClient(this, executor);
    }

    /** A future that may be handed to the embedder. */
    private <T> CompletableFuture<T> newFuture() {
        return new GuardedFuture<>(guard);
    }

    /** A completed future that may be handed to the embedder; the stages that depend on it may not be complete. */
    private <T> CompletableFuture<T> completed(T result) {
        CompletableFuture<T> future = newFuture();
        future.complete(result);
        return future;
    }

    CompletableFuture<EngineAnswer> send(LongFunction<Ask> message) {
        CompletableFuture<EngineAnswer> future = newFuture();
        server.request(message, completing(future));
        return future;
    }

    /** The embedder's future for a request that the server has already accepted. */
    CompletableFuture<EngineAnswer> await(CompletableFuture<Answer> response) {
        CompletableFuture<EngineAnswer> future = newFuture();
        var _ = response.thenAccept(completing(future));
        return future;
    }

    private Consumer<Answer> completing(CompletableFuture<EngineAnswer> future) {
        long requestId = requests.open(reason -> complete(future, () -> new EngineAnswer.Unknown(reason)));
        return response -> {
            requests.close(requestId);
            if (response instanceof GatewayMessage.Accepted accepted && accepted.index() > 0) {
                recovery.confirm();
            }
            complete(future, () -> responseOf(response));
        };
    }

    /**
     * Sends a request, and completes with the value that {@code result} extracts from the response. The future is
     * cancelled with the reason if there is no value, or the engine ends.
     */
    <T> CompletableFuture<T> read(LongFunction<Ask> message, Function<Answer, Optional<T>> result) {
        CompletableFuture<T> future = newFuture();
        long requestId = requests.open(reason -> cancel(future, reason));
        server.request(message, response -> {
            requests.close(requestId);
            result.apply(response)
                    .ifPresentOrElse(found -> complete(future, () -> found), () -> cancel(future, busyReason()));
        });
        return future;
    }

    private <T> void complete(CompletableFuture<T> future, Supplier<T> result) {
        var _ = future.completeAsync(result, completions);
    }

    private void cancel(CompletableFuture<?> future, String reason) {
        completions.execute(() -> future.completeExceptionally(new CancellationException(reason)));
    }

    /** Sends a request whose response does not matter; false if the server did not accept it. */
    boolean isTaken(LongFunction<Ask> message) {
        CompletableFuture<Answer> response = server.request(message);
        return !response.isDone()
                || !(response.join() instanceof GatewayMessage.Busy
                        || response.join() instanceof GatewayMessage.Unknown);
    }

    Recovery recovery() {
        return recovery;
    }

    /**
     * A view with everything that was committed before the call. An engine that is alone has it at once, unless it was
     * just opened.
     */
    CompletableFuture<StateView> current() {
        return isAlone && server.hasSettledLead()
                ? completed(server.view())
                : read(GatewayMessage.Read::new, this::viewAfter);
    }

    /** Like {@link #current}, but retried for up to ten seconds: a read fails at once if its leader dies. */
    CompletableFuture<StateView> currentAcrossElections() {
        return currentUntil(System.nanoTime() + ELECTION_WAIT_NS);
    }

    private CompletableFuture<StateView> currentUntil(long deadlineNs) {
        return current().exceptionallyCompose(fault -> {
            if (isAlone || !server.isRunning() || System.nanoTime() - deadlineNs >= 0) {
                return CompletableFuture.failedFuture(fault);
            }
            CompletableFuture<Long> pause = newFuture();
            LATER.execute(() -> complete(pause, () -> deadlineNs));
            return pause.thenCompose(this::currentUntil);
        });
    }

    private Optional<StateView> viewAfter(Answer response) {
        return isCurrentAfter(response) ? Optional.of(server.view()) : Optional.empty();
    }

    /** Whether the response to a {@code Read} proves that the view is current, which also confirms the recovery. */
    private boolean isCurrentAfter(Answer response) {
        boolean isCurrent = response instanceof GatewayMessage.Accepted;
        if (isCurrent) {
            recovery.confirm();
        }
        return isCurrent;
    }

    /**
     * Like {@link #current}, but waits for a leader without a limit; cancelled if the engine ends before its recovery.
     * May complete on an agent, so it is not for the embedder.
     */
    CompletableFuture<StateView> untilCurrent() {
        if (isAlone && server.hasLed()) {
            return completed(server.view());
        }
        CompletableFuture<StateView> future = newFuture();
        awaitCurrent(future);
        return future;
    }

    private void awaitCurrent(CompletableFuture<StateView> future) {
        server.request(GatewayMessage.Read::new, response -> {
            if (isCurrentAfter(response)) {
                future.complete(server.view());
            } else if (server.isRunning()) {
                LATER.execute(() -> awaitCurrent(future));
            } else if (recovery.isDone()) {
                future.complete(server.view());
            } else {
                future.completeExceptionally(new CancellationException(endReason()));
            }
        });
    }

    /** Sends a request that depends on the state. */
    CompletableFuture<EngineAnswer> onceCurrent(Function<StateView, CompletableFuture<EngineAnswer>> request) {
        return current()
                .handle((view, fault) -> fault == null ? Optional.of(view) : Optional.<StateView>empty())
                .thenCompose(view -> view.map(request).orElseGet(() -> completed(notSent())))
                .exceptionally(fault -> busyOrEnded());
    }

    /** The answer if this server could not get the view on which a request depends. */
    private EngineAnswer notSent() {
        Refusal diskFull = diskFull();
        return diskFull == null ? busyOrEnded() : EngineAnswer.Refused.of(diskFull);
    }

    private @Nullable Refusal diskFull() {
        RaftStatus status = server.status();
        return server.isRunning() && status.disk().isFull()
                ? Refusal.of(RefusalCode.DISK_FULL, status.memberId())
                : null;
    }

    /** The first view that passes the test, or the newest one after two seconds. Only for an engine of a cluster. */
    CompletableFuture<StateView> soon(Predicate<StateView> test) {
        CompletableFuture<StateView> future = newFuture();
        poll(test, POLLS_MAX_COUNT, future);
        return future;
    }

    private void poll(Predicate<StateView> test, int leftCount, CompletableFuture<StateView> future) {
        StateView view = server.view();
        if (leftCount == 0 || test.test(view)) {
            complete(future, () -> view);
        } else {
            LATER.execute(() -> poll(test, leftCount - 1, future));
        }
    }

    /** The result of the first view in which every present evaluation of the job is finished. */
    <T> CompletableFuture<T> settled(JobKey job, Function<StateView, T> result) {
        CompletableFuture<T> future = newFuture();
        long requestId = requests.open(reason -> cancel(future, reason));
        LeaderMessage.AwaitSettled message = new LeaderMessage.AwaitSettled(
                job,
                view -> {
                    if (server.isRunning()) {
                        requests.close(requestId);
                        complete(future, () -> result.apply(view));
                    }
                },
                reason -> requests.end(requestId, reason));
        Consumer<Answer> current = response -> {
            if (!isCurrentAfter(response) || !server.post(message)) {
                requests.end(requestId, busyReason());
            }
        };
        if (isAlone && server.hasLed()) {
            current.accept(new GatewayMessage.Accepted(0, 0, -1));
        } else {
            server.request(GatewayMessage.Read::new, current);
        }
        return future;
    }

    EngineAnswer busyOrEnded() {
        return server.isRunning() ? new EngineAnswer.Busy() : new EngineAnswer.Unknown(endReason());
    }

    /** The refusal of a dry run by an engine that is busy or has ended; a dry run has no other way to fail. */
    DryRun notPlanned() {
        return DryRun.refused(
                Refusal.of(server.isRunning() ? RefusalCode.ENGINE_BUSY : RefusalCode.ENGINE_ENDED, busyReason()));
    }

    /** Why the server did not accept a request. */
    String busyReason() {
        if (!server.isRunning()) {
            return endReason();
        }
        Refusal diskFull = diskFull();
        if (diskFull != null) {
            return diskFull.message();
        }
        RaftStatus status = server.status();
        if (status.start().isWaiting()) {
            return "the cluster has not started, as not every first member is heard of: "
                    + status.start().awaited().stream()
                            .map(awaited -> "member " + awaited.memberId() + " at " + awaited.address() + " ("
                                    + awaited.sentence() + ")")
                            .collect(Collectors.joining(", "));
        }
        return isAlone || status.leaderId() > 0
                ? BUSY
                : "no member of the cluster leads: start more of them, or try again later";
    }

    String endReason() {
        String fault = server.fault();
        return fault == null ? CLOSED : OpenRequests.afterFault(fault);
    }

    private EngineAnswer responseOf(Answer response) {
        if (server.fault() != null) {
            return new EngineAnswer.Unknown(endReason()); // A response given after a fault is not reliable.
        }
        return answerOf(response);
    }

    static EngineAnswer answerOf(Answer response) {
        if (response instanceof GatewayMessage.Accepted accepted) {
            return new EngineAnswer.Accepted(accepted.index(), accepted.version());
        }
        if (response instanceof GatewayMessage.Refused refused) {
            return EngineAnswer.Refused.of(refused.refusal());
        }
        if (response instanceof GatewayMessage.ConditionFailed failed) {
            return EngineAnswer.Refused.of(Refusal.of(RefusalCode.CHANGED_MEANWHILE, failed.sentence()));
        }
        if (response instanceof GatewayMessage.Busy) {
            return new EngineAnswer.Busy();
        }
        return new EngineAnswer.Unknown(
                response instanceof GatewayMessage.Unknown unknown ? unknown.sentence() : "the engine stopped");
    }
}
