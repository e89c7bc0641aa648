package dev.steppe.server;

import dev.steppe.api.AllocationReport;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.WorkerRequest;
import dev.steppe.api.WorkerResponse;
import dev.steppe.api.WorkerResponse.Status;
import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.leader.node.HeartbeatConfig;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.state.StateView;
import dev.steppe.worker.WorkerSessions;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One call of a worker at any member ({@code engine/docs/embed/workers.md#the-call}): opens the session, renews the
 * lease, stores what is new, and waits for work. The member only proposes; apply decides on sessions and claims. The
 * steps follow each other, on any thread.
 *
 * <p>The heartbeat stands between two reads. The first ensures that it reaches a server that has led since the call was
 * sent, so that every later leader starts the lease later. The second shows a loss of the node that was decided before.
 */
public final class WorkerCall {
    private static final long WAIT_MAX_MS = 60_000;
    /** A lease counts from the sending of a call, so it has to cover two waits, and an election besides. */
    private static final int WAITS_IN_TTL = 4;
    /** Of the reports in one entry, by an upper bound. */
    private static final int REPORTS_MAX_BYTES = 256 << 10;

    private static final int REPORT_BYTES = 64;

    private final Host host;
    private final WorkerRequest request;

    /** The member that serves a call: an engine, or a simulated server. */
    public interface Host {
        /** Its newest view. */
        StateView view();

        /** A view with all that was committed before; fails if no leader confirms that. */
        CompletableFuture<StateView> current();

        /** Sends a request to the leader. After {@code Accepted}, {@link #view} has the entry. */
        CompletableFuture<EngineAnswer> send(LongFunction<GatewayMessage.Ask> message);

        /** Completes with true once the worker {@linkplain #hasNews has news}, or with false after {@code waitMs}. */
        CompletableFuture<Boolean> await(WorkerRequest request, long waitMs);

        /** Null if nodes never time out. */
        @Nullable
        HeartbeatConfig heartbeats();

        /** Why a request was not taken. */
        String busyReason();
    }

    public WorkerCall(Host host, WorkerRequest request) {
        this.host = host;
        this.request = request;
    }

    /** Whether the worker has something to learn from the view. */
    public static boolean hasNews(WorkerRequest request, StateView view) {
        return !new WorkerDifference(request, view).isIdle();
    }

    /** {@code isAllowed} tests whether the caller may speak for nodes in a view. */
    public CompletableFuture<WorkerResponse> run(Predicate<StateView> isAllowed) {
        return host.current()
                .thenCompose(
                        view -> isAllowed.test(view) ? enter(view) : completed(Status.REFUSED, 0, EngineSender.DENIED))
                .exceptionally(fault -> response(Status.BUSY, 0, host.busyReason()));
    }

    private CompletableFuture<WorkerResponse> enter(StateView view) {
        Node node = request.node();
        if (!view.follows(ApplyRule.WORKERS_HAVE_SESSIONS)) {
            return completed(
                    Status.BUSY,
                    0,
                    Refusal.of(RefusalCode.LEVEL_TOO_LOW, "serve workers").message());
        } else if (isOpenIn(view)) {
            return renew(view);
        } else if (node == null || !WorkerSessions.mayOpen(view, request.nodeId(), request.index())) {
            return CompletableFuture.completedFuture(notOpen(view));
        }
        List<AllocationId> kept =
                request.reports().stream().map(AllocationReport::id).toList();
        Command open = new Command.OpenSession(request.nodeId(), request.session(), request.index(), kept);
        return propose(
                new Command.RegisterNodes(List.of(node)), () -> proposeInSession(open, () -> renew(host.view())));
    }

    private CompletableFuture<WorkerResponse> renew(StateView view) {
        NodeRow row = view.node(request.nodeId());
        if (host.heartbeats() != null) {
            return host.send(requestId -> new GatewayMessage.Beat(requestId, List.of(request.nodeId())))
                    .thenCompose(answer -> answer instanceof EngineAnswer.Accepted
                            ? host.current().thenCompose(this::report)
                            : completed(Status.BUSY, 0, host.busyReason()));
        } else if (row != null && row.status() == NodeStatus.DOWN) { // Without heartbeats, only this brings it back.
            return propose(new Command.RegisterNodes(List.of(row.node())), () -> report(host.view()));
        }
        return report(view);
    }

    private CompletableFuture<WorkerResponse> report(StateView view) {
        return store(new WorkerDifference(request, view), 0, this::awaitWork);
    }

    private CompletableFuture<WorkerResponse> awaitWork(WorkerDifference difference) {
        HeartbeatConfig heartbeats = host.heartbeats();
        long limitMs = heartbeats == null ? WAIT_MAX_MS : ttlMs(heartbeats) / WAITS_IN_TTL;
        long waitMs = Math.min(Math.min(request.waitMs(), WAIT_MAX_MS), limitMs);
        if (waitMs == 0 || !difference.isOpen() || !difference.starts().isEmpty()) {
            return respond(difference);
        }
        return host.await(request, waitMs)
                .thenCompose(hasNews -> host.current().thenCompose(view -> {
                    WorkerDifference later = new WorkerDifference(request, view);
                    // No one may read this response: a worker that has closed would lose what is claimed here.
                    return hasNews && !later.namesEndedWork() ? store(later, 0, this::respond) : respond(later);
                }));
    }

    /** Stores the news from {@code from} on, in as many entries as they need; the last one also claims. */
    private CompletableFuture<WorkerResponse> store(
            WorkerDifference difference, int from, Function<WorkerDifference, CompletableFuture<WorkerResponse>> next) {
        List<AllocationReport> news = difference.news();
        if (news.isEmpty() && difference.claimable().isEmpty()) {
            return next.apply(difference);
        }
        int end = endOfEntry(news, from);
        boolean isLast = end == news.size();
        Command command = new Command.SyncSession(
                request.session(),
                request.index(),
                Reports.of(request.nodeId(), news.subList(from, end)),
                isLast ? difference.claimable() : List.of());
        return proposeInSession(
                command,
                () -> isLast ? next.apply(new WorkerDifference(request, host.view())) : store(difference, end, next));
    }

    private static int endOfEntry(List<AllocationReport> reports, int from) {
        int end = from;
        for (long bytes = 0; end < reports.size() && bytes < REPORTS_MAX_BYTES; end++) {
            bytes += REPORT_BYTES + 3L * reports.get(end).message().length();
        }
        return end;
    }

    private CompletableFuture<WorkerResponse> respond(WorkerDifference difference) {
        return CompletableFuture.completedFuture(
                difference.isOpen()
                        ? new WorkerResponse(
                                Status.ACCEPTED,
                                difference.view().index(),
                                leaseMs(),
                                difference.starts(),
                                difference.stops(),
                                "")
                        : notOpen(difference.view()));
    }

    /** How long no leader declares a node down after a heartbeat, less half of the grace. */
    private long leaseMs() {
        HeartbeatConfig heartbeats = host.heartbeats();
        return heartbeats == null ? WorkerResponse.UNLIMITED : ttlMs(heartbeats) + heartbeats.graceMs() / 2;
    }

    private long ttlMs(HeartbeatConfig heartbeats) {
        return heartbeats.ttlMs(host.view().nodes().nodeCount());
    }

    private WorkerResponse notOpen(StateView view) {
        String nodeId = request.nodeId();
        return request.node() == null && WorkerSessions.isTaken(view, nodeId, request.index())
                ? response(
                        Status.SUPERSEDED,
                        view.index(),
                        "another worker has opened a session for node " + nodeId + "; give each worker its own node id")
                : response(
                        Status.NO_SESSION,
                        view.index(),
                        "this is not the session of node " + nodeId + "; to open it, send the node with this index");
    }

    private boolean isOpenIn(StateView view) {
        return WorkerSessions.isOpen(view, request.nodeId(), request.session());
    }

    /** For a command that apply refuses if another session has come between. */
    private CompletableFuture<WorkerResponse> proposeInSession(
            Command command, Supplier<CompletableFuture<WorkerResponse>> next) {
        return send(command)
                .thenCompose(answer ->
                        isAboutSession(answer) ? host.current().thenApply(this::notOpen) : after(answer, next));
    }

    private static boolean isAboutSession(EngineAnswer answer) {
        return answer instanceof EngineAnswer.Refused refused
                && (refused.code() == RefusalCode.SESSION_NOT_OPEN || refused.code() == RefusalCode.NODE_NOT_FOUND);
    }

    private CompletableFuture<WorkerResponse> propose(
            Command command, Supplier<CompletableFuture<WorkerResponse>> next) {
        return send(command).thenCompose(answer -> after(answer, next));
    }

    private CompletableFuture<EngineAnswer> send(Command command) {
        return host.send(requestId -> new GatewayMessage.Propose(requestId, command));
    }

    private CompletableFuture<WorkerResponse> after(
            EngineAnswer answer, Supplier<CompletableFuture<WorkerResponse>> next) {
        if (answer instanceof EngineAnswer.Refused refused) {
            boolean isPermanent = refused.code().category() != RefusalCode.Category.WRONG_STATE
                    && refused.code().category() != RefusalCode.Category.STALE_TERM;
            return completed(isPermanent ? Status.REFUSED : Status.BUSY, 0, refused.sentence());
        }
        if (answer instanceof EngineAnswer.Accepted) {
            return next.get();
        }
        return completed(
                Status.BUSY,
                0,
                answer instanceof EngineAnswer.Unknown unknown ? unknown.sentence() : host.busyReason());
    }

    private static CompletableFuture<WorkerResponse> completed(Status status, long index, String message) {
        return CompletableFuture.completedFuture(response(status, index, message));
    }

    private static WorkerResponse response(Status status, long index, String message) {
        return new WorkerResponse(status, index, 0, List.of(), List.of(), message);
    }
}
