package dev.steppe.server;

import dev.steppe.api.EngineAnswer;
import dev.steppe.api.ReleasedCalls;
import dev.steppe.api.SessionRequest;
import dev.steppe.api.SessionResponse;
import dev.steppe.api.WorkReport;
import dev.steppe.api.WorkerRequest;
import dev.steppe.api.WorkerResponse;
import dev.steppe.api.WorkerResponse.Status;
import dev.steppe.command.Command;
import dev.steppe.command.DecisionFields;
import dev.steppe.command.NodeReport;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.leader.node.HeartbeatConfig;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.field.Fields;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.remote.WorkerProtocol;
import dev.steppe.state.StateView;
import dev.steppe.worker.WorkerSessions;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One call of a worker at any member ({@code engine/docs/embed/protocol.md}): opens the session, renews the lease,
 * stores what is new, and waits for work. The member only proposes; apply decides on sessions and claims. The steps
 * follow each other, on any thread.
 *
 * <p>The heartbeat is sent between two reads. The first ensures that it reaches a server that has led since the call
 * was sent, so that every later leader starts the lease later. The second shows a loss of the node that was decided
 * before. From then on the lease is the worker's: if an entry is refused or slow, the response comes from that second
 * view.
 *
 * <p>Ends do not wait for the lease. If its node is ready, a call with ends sends its entry right behind the heartbeat,
 * and responds when it has both the second view and the entry's result. Should the heartbeat fail, the entry has the
 * effect of a call whose response was lost.
 *
 * <p>A member whose own disk is full gets no current view, although a leader hears it. If the reads are overdue, it
 * takes the same three steps with reads that the leader answers. These renew the lease and stop work, but start no
 * work.
 */
public final class WorkerCall {
    private static final long WAIT_MAX_MS = WorkerProtocol.WAIT_MAX_MS;
    /** A lease counts from the sending of a call, so it has to cover two waits, and an election besides. */
    private static final int WAITS_IN_INTERVAL = 4;
    /** A view or an entry is awaited for half as long as a worker awaits a response that does not wait. */
    private static final int STEPS_IN_INTERVAL = 8;

    private static final long STEP_MAX_MS = 5_000;
    /** The limit on the reports in one entry, by an upper bound of their size. */
    private static final int REPORTS_MAX_BYTES = 256 << 10;

    private static final int REPORT_BYTES = 64;
    private static final String SLOW = "the log is slow";
    private static final String BEHIND = "this member is behind its leader; another member may store the news";

    private final Host host;
    private final SessionRequest request;
    private final boolean withJobs;
    private final @Nullable HeartbeatConfig heartbeats;
    /** Completes once the call has its second view, or has ended. */
    private final CompletableFuture<Boolean> hasView = new CompletableFuture<>();

    /** The member that serves a call: an engine, or a simulated server. */
    public interface Host {
        /** Its newest view. */
        StateView view();

        /** A view with all that was committed before; fails if no leader confirms that. */
        CompletableFuture<StateView> current();

        /** The allocations of a node as a confirmed leader has them; fails without one. Needs no view here. */
        CompletableFuture<GatewayMessage.AllocationStates> readAtLeader(String nodeId);

        /** Sends a request to the leader. After {@code Accepted}, {@link #view} has the entry. */
        CompletableFuture<EngineAnswer> send(LongFunction<GatewayMessage.Ask> message);

        /**
         * Like {@link #send}, but without a switch of threads: the result may complete on an agent, so the next step
         * must be brief.
         */
        default CompletableFuture<EngineAnswer> sendInPlace(LongFunction<GatewayMessage.Ask> message) {
            return send(message);
        }

        /** Continues a call after each wait. */
        default Executor steps() {
            return Runnable::run;
        }

        /**
         * Completes with the first difference that is not {@linkplain WorkerDifference#isIdle idle}, from
         * {@code latest} on, or empty after {@code waitMs}.
         */
        CompletableFuture<Optional<WorkerDifference>> await(WorkerDifference latest, long waitMs);

        /** The result of {@code future}, or {@code late} if it has none after {@code timeoutMs}. */
        <T> CompletableFuture<T> within(CompletableFuture<T> future, long timeoutMs, T late);

        /** The settings of heartbeats; null if nodes never time out. */
        @Nullable
        HeartbeatConfig heartbeats();

        /** Why the server did not accept a request. */
        String busyReason();
    }

    public WorkerCall(Host host, SessionRequest request) {
        this(host, request, false);
    }

    private WorkerCall(Host host, SessionRequest request, boolean withJobs) {
        this.host = host;
        this.request = request;
        this.withJobs = withJobs;
        heartbeats = host.heartbeats();
    }

    /** Serves a call with the records of release 1.1. */
    public static CompletableFuture<WorkerResponse> run(
            Host host, WorkerRequest request, Predicate<StateView> isAllowed) {
        return new WorkerCall(host, ReleasedCalls.current(request), true)
                .run(isAllowed)
                .thenApply(ReleasedCalls::released);
    }

    /** Serves the call. {@code isAllowed} tests whether the caller may act for the node in a view. */
    public CompletableFuture<SessionResponse> run(Predicate<StateView> isAllowed) {
        CompletableFuture<SessionResponse> response = host.current()
                .thenCompose(view -> isAllowed.test(view) ? enter(view) : declined(Status.REFUSED, EngineSender.DENIED))
                .exceptionally(fault -> response(Status.BUSY, 0, host.busyReason()));
        if (heartbeats == null || hasView.isDone() || request.reports().stream().allMatch(WorkReport::hasEnded)) {
            return response;
        }
        CompletableFuture<SessionResponse> first = response.whenComplete((given, fault) -> hasView.complete(true));
        CompletableFuture<Void> _ = host.within(hasView, waitMs() + stepMaxMs(heartbeats), false)
                .thenAccept(isInTime -> {
                    if (!isInTime && isAllowed.test(host.view()) && isOpenIn(host.view())) {
                        renewAtLeader(heartbeats.leaseMs(), first);
                    }
                });
        return first;
    }

    /**
     * Renews the lease with reads that the leader answers. Completes {@code response} unless a step fails, or the call
     * has got its view meanwhile.
     */
    private void renewAtLeader(long leaseMs, CompletableFuture<SessionResponse> response) {
        CompletableFuture<Void> _ = host.readAtLeader(request.nodeId())
                .thenCompose(confirmed -> host.send(this::beat))
                .thenCompose(answer -> answer instanceof EngineAnswer.Accepted
                        ? host.readAtLeader(request.nodeId())
                        : CompletableFuture.failedFuture(new CancellationException(host.busyReason())))
                .thenAccept(states -> {
                    if (!hasView.isDone()) {
                        response.complete(SessionResponse.builder(Status.ACCEPTED)
                                .index(request.index())
                                .leaseMs(leaseMs)
                                .stop(unwanted(states))
                                .message(BEHIND)
                                .build());
                    }
                });
    }

    private List<AllocationId> unwanted(GatewayMessage.AllocationStates states) {
        Set<AllocationId> wanted = new HashSet<>(); // look-up only
        states.states().forEach(state -> wanted.add(state.id()));
        return request.reports().stream()
                .filter(report -> !report.hasEnded() && !report.isStopping() && !wanted.contains(report.id()))
                .map(WorkReport::id)
                .toList();
    }

    private GatewayMessage.Ask beat(long requestId) {
        return new GatewayMessage.Beat(requestId, List.of(request.nodeId()));
    }

    private boolean isOpenIn(StateView view) {
        return WorkerSessions.isOpen(view, request.nodeId(), request.session());
    }

    private long waitMs() {
        long limitMs = heartbeats == null ? WAIT_MAX_MS : heartbeats.intervalMs() / WAITS_IN_INTERVAL;
        return Math.min(Math.min(request.waitMs(), WAIT_MAX_MS), limitMs);
    }

    private static long stepMaxMs(HeartbeatConfig heartbeats) {
        return Math.min(heartbeats.intervalMs() / STEPS_IN_INTERVAL, STEP_MAX_MS);
    }

    /**
     * Opens the session if necessary, and renews the lease. A leaving worker opens no session, since that might end the
     * session of its successor.
     */
    private CompletableFuture<SessionResponse> enter(StateView view) {
        Node node = request.node();
        if (!view.follows(ApplyRule.WORKERS_HAVE_SESSIONS)) {
            return declined(
                    Status.BUSY,
                    Refusal.of(RefusalCode.LEVEL_TOO_LOW, "serve workers").message());
        } else if (isOpenIn(view)) {
            return renew(view);
        } else if (node == null
                || request.isLeaving()
                || !WorkerSessions.mayOpen(view, request.nodeId(), request.index())) {
            return CompletableFuture.completedFuture(notOpen(view));
        }
        List<AllocationId> kept = request.reports().stream().map(WorkReport::id).toList();
        Command open = new Command.OpenSession(request.nodeId(), request.session(), request.index(), kept);
        return propose(registration(node, view), () -> propose(open, () -> renew(host.view())));
    }

    private static Command registration(Node node, StateView view) {
        Fields options = Fields.NONE.with(DecisionFields.OF_WORKER, view.follows(ApplyRule.SESSIONS_CLOSE));
        return new Command.RegisterNodes(List.of(node), options);
    }

    private CompletableFuture<SessionResponse> renew(StateView view) {
        NodeRow row = view.node(request.nodeId());
        if (heartbeats != null) {
            boolean sendsEnds = row != null && row.status() == NodeStatus.READY && hasEnd();
            WorkerDifference difference = sendsEnds ? new WorkerDifference(request, view) : null;
            return difference != null && difference.needsEntry()
                    ? reportAhead(difference)
                    : secondView(host.send(this::beat)).thenCompose(this::report);
        } else if (row != null
                && row.status() == NodeStatus.DOWN
                && !request.isLeaving()
                && !WorkerSessions.isClosed(view, request.nodeId())) {
            // Without heartbeats, only a registration brings the node back.
            return propose(registration(row.node(), view), () -> report(host.view()));
        }
        return report(view);
    }

    private CompletableFuture<SessionResponse> report(StateView view) {
        hasView.complete(true);
        return store(new WorkerDifference(request, view), this::afterReports);
    }

    private boolean hasEnd() {
        List<WorkReport> reports = request.reports();
        for (int i = 0; i < reports.size(); i++) {
            if (request.plainHealthAt(i) == null && reports.get(i).hasEnded()) {
                return true;
            }
        }
        return false;
    }

    /** The view after the heartbeat; fails unless the heartbeat is accepted. */
    private CompletableFuture<StateView> secondView(CompletableFuture<EngineAnswer> beat) {
        return beat.thenCompose(answer -> answer instanceof EngineAnswer.Accepted
                ? host.current()
                : CompletableFuture.failedFuture(new CancellationException(host.busyReason())));
    }

    /**
     * Sends the reports that the first view lacks right behind the heartbeat. The heartbeat's response mostly comes
     * first, and only triggers the read of the second view, so no thread is woken for it.
     */
    private CompletableFuture<SessionResponse> reportAhead(WorkerDifference difference) {
        CompletableFuture<StateView> second = secondView(host.sendInPlace(this::beat));
        CompletableFuture<Void> _ = second.thenRun(() -> hasView.complete(true));
        return writeInTime(difference)
                .thenCompose(answer -> (second.isDone()
                                ? second
                                : second.whenCompleteAsync((view, fault) -> {}, host.steps()))
                        .thenCompose(view ->
                                afterEntries(answer, () -> new WorkerDifference(request, view), this::afterReports)));
    }

    /**
     * Stores the lost handlers if they have changed. If the write fails, or a late call undoes it, a later call writes
     * them again.
     */
    private CompletableFuture<SessionResponse> afterReports(WorkerDifference difference) {
        Command update = difference.lostHandlersUpdate();
        return update == null ? awaitWork(difference) : inTime(send(update)).thenCompose(_ -> awaitWork(difference));
    }

    private CompletableFuture<SessionResponse> awaitWork(WorkerDifference difference) {
        long waitMs = waitMs();
        if (waitMs == 0 || !difference.isOpen() || !difference.starts().isEmpty() || !difference.isStored()) {
            return respond(difference);
        }
        return host.await(difference, waitMs)
                .thenCompose(news -> host.current().thenCompose(view -> {
                    WorkerDifference later =
                            news.isPresent() ? news.get().at(view) : new WorkerDifference(request, view);
                    // This response may never be read: a worker that has closed would lose the work that is claimed
                    // here.
                    return news.isPresent() && !later.namesEndedWork() ? store(later, this::respond) : respond(later);
                }));
    }

    /** Continues with the difference that is left after the entries, or responds without them. */
    private CompletableFuture<SessionResponse> store(
            WorkerDifference difference, Function<WorkerDifference, CompletableFuture<SessionResponse>> next) {
        return difference.needsEntry()
                ? writeInTime(difference).thenCompose(answer -> afterEntries(answer, () -> difference, next))
                : next.apply(difference);
    }

    private CompletableFuture<EngineAnswer> writeInTime(WorkerDifference difference) {
        return inTime(write(difference, 0));
    }

    private CompletableFuture<EngineAnswer> inTime(CompletableFuture<EngineAnswer> sent) {
        CompletableFuture<EngineAnswer> entries = sent;
        if (heartbeats != null) {
            entries = host.within(entries, stepMaxMs(heartbeats), new EngineAnswer.Unknown(SLOW));
        }
        return entries;
    }

    /** If the entries are not stored, the response comes from {@code leased}, whose view followed the heartbeat. */
    private CompletableFuture<SessionResponse> afterEntries(
            EngineAnswer answer,
            Supplier<WorkerDifference> leased,
            Function<WorkerDifference, CompletableFuture<SessionResponse>> next) {
        if (answer instanceof EngineAnswer.Accepted) {
            return next.apply(new WorkerDifference(request, host.view()));
        } else if (isAboutSession(answer)) {
            return host.current().thenApply(this::notOpen);
        }
        WorkerDifference difference = leased.get();
        return CompletableFuture.completedFuture(
                difference.isOpen() ? accepted(difference, false, reasonOf(answer)) : notOpen(difference.view()));
    }

    /**
     * Writes the new reports from {@code from} on, in as many entries as they need. The first entry closes the session,
     * so that no work that it gives up comes back to the node. The last entry has the claims.
     */
    private CompletableFuture<EngineAnswer> write(WorkerDifference difference, int from) {
        List<WorkReport> news = difference.news();
        int end = endOfEntry(news, from);
        boolean isLast = end == news.size();
        Command command = new Command.SyncSession(
                request.session(),
                request.index(),
                new NodeReport(
                        request.nodeId(),
                        news.subList(from, end).stream()
                                .map(report -> Reports.itemOf(report, difference.view()))
                                .toList()),
                isLast ? difference.claimable() : List.of(),
                Fields.NONE
                        .with(DecisionFields.CLOSES, from == 0 && difference.closes())
                        .with(DecisionFields.SPARE_STARTS, isLast ? difference.spareStartCount() : 0));
        CompletableFuture<EngineAnswer> entry = send(command);
        return isLast
                ? entry
                : entry.thenCompose(answer -> answer instanceof EngineAnswer.Accepted
                        ? write(difference, end)
                        : CompletableFuture.completedFuture(answer));
    }

    private static int endOfEntry(List<WorkReport> reports, int from) {
        int end = from;
        for (long bytes = 0; end < reports.size() && bytes < REPORTS_MAX_BYTES; end++) {
            WorkReport report = reports.get(end);
            bytes += REPORT_BYTES + report.result().lengthBytes();
            bytes += 3L * (report.message().length() + report.progress().length());
        }
        return end;
    }

    private CompletableFuture<SessionResponse> respond(WorkerDifference difference) {
        return CompletableFuture.completedFuture(
                difference.isOpen() ? accepted(difference, difference.isStored(), "") : notOpen(difference.view()));
    }

    private SessionResponse accepted(WorkerDifference difference, boolean isStored, String message) {
        return SessionResponse.builder(Status.ACCEPTED)
                .index(difference.view().index())
                .leaseMs(heartbeats == null ? WorkerResponse.UNLIMITED : heartbeats.leaseMs())
                .stored(isStored)
                .start(WorkStarts.of(difference.starts(), difference.view(), withJobs))
                .stop(difference.stops())
                .unknown(difference.unknown())
                .message(message)
                .build();
    }

    private SessionResponse notOpen(StateView view) {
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

    /** Apply refuses the commands of a session if another session has come between. */
    private static boolean isAboutSession(EngineAnswer answer) {
        return answer instanceof EngineAnswer.Refused refused
                && (refused.code() == RefusalCode.SESSION_NOT_OPEN || refused.code() == RefusalCode.NODE_NOT_FOUND);
    }

    /** Proposes a command that the lease depends on, and continues with {@code next} if it is accepted. */
    private CompletableFuture<SessionResponse> propose(
            Command command, Supplier<CompletableFuture<SessionResponse>> next) {
        return send(command).thenCompose(answer -> {
            if (answer instanceof EngineAnswer.Accepted) {
                return next.get();
            } else if (isAboutSession(answer)) {
                return host.current().thenApply(this::notOpen);
            }
            boolean isPermanent = answer instanceof EngineAnswer.Refused refused
                    && refused.code().category() != RefusalCode.Category.WRONG_STATE
                    && refused.code().category() != RefusalCode.Category.STALE_TERM;
            return declined(isPermanent ? Status.REFUSED : Status.BUSY, reasonOf(answer));
        });
    }

    private CompletableFuture<EngineAnswer> send(Command command) {
        return host.send(requestId -> new GatewayMessage.Propose(requestId, command));
    }

    private String reasonOf(EngineAnswer failure) {
        if (failure instanceof EngineAnswer.Refused refused) {
            return refused.sentence();
        }
        return failure instanceof EngineAnswer.Unknown unknown ? unknown.sentence() : host.busyReason();
    }

    private static CompletableFuture<SessionResponse> declined(Status status, String message) {
        return CompletableFuture.completedFuture(response(status, 0, message));
    }

    private static SessionResponse response(Status status, long index, String message) {
        return SessionResponse.builder(status).index(index).message(message).build();
    }
}
