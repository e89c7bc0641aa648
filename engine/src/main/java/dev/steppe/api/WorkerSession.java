package dev.steppe.api;

import static dev.steppe.api.StartedWork.NEVER;

import dev.steppe.base.Internal;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation.Outcome;
import dev.steppe.model.placement.AllocationId;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The rules of a {@link Worker}: when it calls and what it sends, and what it starts and stops. Deterministic: time is
 * an argument, in milliseconds of a monotonic clock. Owned by one thread, which calls {@link #onTime} after each event.
 *
 * <p>It remembers each piece of work from its start until its end is stored. The engine offers work only until then, so
 * nothing starts twice.
 */
@Internal
public final class WorkerSession {
    /**
     * After a response that has replaced each end with a start, the node is as full as before, and its next change is
     * most likely another end. A call that only waits is therefore delayed by this time, and mostly never sent.
     */
    public static final long QUIET_MS = 10;

    private static final long WAIT_MAX_MS = 10_000;
    /**
     * A call waits for a sixth of the lease. After twice as long it is given up, which leaves time for two more calls.
     */
    private static final int WAITS_IN_LEASE = 6;

    private static final long RETRY_MIN_MS = 20;
    private static final long RETRY_MAX_MS = 1_000;
    private static final long SLACK_MAX_MS = 4_000;
    /** Progress alone replaces a waiting call only this long after that call was sent. */
    private static final long PROGRESS_PERIOD_MS = 1_000;
    /** How long a worker without tasks tries to report that it leaves. */
    private static final long FAREWELL_MS = 10_000;
    /** The limit on the results and messages in one request. The other ends follow in the next one. */
    private static final int ENDS_MAX_BYTES = 1 << 20;

    private static final String LEFT = "its worker was closed";

    private final Node node;
    private final String id;
    private final Effects effects;
    private final long quietMs;
    private final Map<AllocationId, StartedWork> running = new LinkedHashMap<>();
    private final Map<AllocationId, WorkReport> ended = new LinkedHashMap<>();
    private long index;
    private boolean isOpen;
    /** When the last accepted call was sent. */
    private long contactMs;

    private long leaseMs;

    /**
     * No running work lapses, is judged or restarts before this time, so earlier events need not scan the running work.
     */
    private long superviseMs = NEVER;

    private @Nullable Call call;
    private long callCount;
    /** When the call is given up; without a call, when the next one is sent. */
    private long dueMs = Long.MIN_VALUE;

    /** Until this time, the worker calls only if it has a change to report; see {@link #QUIET_MS}. */
    private long quietUntilMs = Long.MIN_VALUE;

    private long waitMs = 1_000;
    private long retryMs;
    /**
     * Added to the timeout of a call after earlier calls had no response. Otherwise every call to a slow engine would
     * time out.
     */
    private long slackMs;
    /** Whether there is a change to report since the last request. */
    private boolean hasNews;

    private boolean hasProgress;

    /** When a leaving worker stops its tasks. */
    private long leaveMs = NEVER;

    private long idleSinceMs = NEVER;
    /** Whether the worker's leaving is stored, or need not be reported. */
    private boolean isClosed;

    private boolean isOver;
    private @Nullable String fault;

    /** What a session does. No method calls the session back. */
    @Internal
    public interface Effects {
        /** {@link #onResponse} or {@link #onFailure} may follow. */
        void send(long callNumber, SessionRequest request);

        /** {@link #onEnd} follows. A service may then be started again. */
        void start(Work work);

        void stop(AllocationId id);

        void log(Level level, String message);
    }

    private record Call(long number, SessionRequest request, long sentMs) {}

    public WorkerSession(Node node, String id, Effects effects, long quietMs) {
        this.quietMs = quietMs;
        this.node = node;
        this.id = id;
        this.effects = effects;
    }

    /** Does what is due; returns when to call it again, or {@code Long.MAX_VALUE}. */
    public long onTime(long nowMs) {
        long nextMs = superviseWork(nowMs);
        if (isLeaving()) {
            nextMs = Math.min(nextMs, proceedLeaving(nowMs));
        }
        if (isOver || fault != null || (isClosed && !isOpen)) {
            return nextMs;
        }
        if (nowMs >= nextCallMs()) {
            send(nowMs);
        }
        return Math.min(nextMs, nextCallMs());
    }

    /** Stops the work whose lease has ended, and judges and restarts services. */
    private long superviseWork(long nowMs) {
        if (nowMs < superviseMs) {
            return superviseMs;
        }
        long nextMs = NEVER;
        List<StartedWork> lapsed = new ArrayList<>();
        for (StartedWork task : running.values()) {
            if (task.report().isStopping()) {
                continue;
            }
            long lapseMs = contactMs + task.silenceMaxMs(leaseMs);
            if (lapseMs <= nowMs) {
                lapsed.add(task);
                continue;
            }
            hasNews |= task.judge(nowMs);
            if (task.restarts(nowMs)) {
                effects.start(task.work());
            }
            nextMs = Math.min(nextMs, Math.min(lapseMs, task.dueMs()));
        }
        if (!lapsed.isEmpty()) {
            warn("has lost its lease, and stops " + lapsed.size() + " of its tasks");
            lapsed.forEach(task -> stop(task, "the lease of its worker ended"));
        }
        superviseMs = nextMs;
        return nextMs;
    }

    /** Schedules the next supervision for work that has started, or has got another deadline. */
    private void superviseInTime(StartedWork task) {
        superviseMs = Math.min(superviseMs, Math.min(contactMs + task.silenceMaxMs(leaseMs), task.dueMs()));
    }

    private long proceedLeaving(long nowMs) {
        if (nowMs >= leaveMs
                || running.values().stream().allMatch(task -> task.work().isService())) {
            stopAll(LEFT);
        }
        if (!running.isEmpty()) {
            return nowMs < leaveMs ? leaveMs : NEVER;
        }
        idleSinceMs = Math.min(idleSinceMs, nowMs);
        // An end that no engine learns of is work that runs again, so it gets all the time that was given.
        long endMs = Math.max(idleSinceMs + FAREWELL_MS, ended.isEmpty() ? Long.MIN_VALUE : leaveMs);
        boolean isDone = fault != null || (isClosed && (ended.isEmpty() || !isOpen));
        if (!isOver && !isDone && nowMs >= endMs) {
            warn("leaves, although no engine has stored its departure; " + ended.size() + " ends are not reported");
        }
        isOver = isDone || nowMs >= endMs;
        return endMs;
    }

    /** When the next call is due. A change to report replaces a blocking call at once. */
    private long nextCallMs() {
        if (call == null) {
            return hasNews ? dueMs : Math.max(dueMs, quietUntilMs);
        } else if (call.request().waitMs() == 0) {
            return dueMs;
        }
        return hasNews ? call.sentMs() : Math.min(dueMs, hasProgress ? call.sentMs() + PROGRESS_PERIOD_MS : NEVER);
    }

    private void send(long nowMs) {
        if (call != null && nowMs >= dueMs) {
            slackMs = Math.min(SLACK_MAX_MS, Math.max(4 * RETRY_MIN_MS, 2 * slackMs));
            backOff("reaches no engine, and tries again: no response within " + (nowMs - call.sentMs()) + " ms", nowMs);
        }
        Call sent = new Call(++callCount, request(), nowMs);
        call = sent;
        hasNews = false;
        hasProgress = false;
        dueMs = nowMs + sent.request().waitMs() + waitMs + slackMs;
        effects.send(sent.number(), sent.request());
    }

    /**
     * Builds the next request. It is a blocking call only if nothing depends on its response: no end, no leaving, and
     * no lease after a failed call.
     */
    private SessionRequest request() {
        List<WorkReport> reports = new ArrayList<>(ended.size() + running.size());
        long bytes = 0;
        for (WorkReport end : ended.values()) {
            reports.add(
                    bytes < ENDS_MAX_BYTES
                            ? end
                            : WorkReport.builder(end.id()).stopping(true).build());
            bytes += end.result().lengthBytes() + 3L * end.message().length();
        }
        running.values().forEach(task -> reports.add(task.report()));
        boolean mayWait = isOpen && ended.isEmpty() && retryMs == 0 && isLeaving() == isClosed;
        return SessionRequest.builder(node.id(), id)
                .index(index)
                .node(isOpen ? null : node)
                .reports(reports)
                .leaving(isLeaving())
                .waitMs(mayWait ? waitMs : 0)
                .build();
    }

    /** Only the response to the newest call counts. */
    public void onResponse(long callNumber, SessionResponse response, long nowMs) {
        Call sent = call;
        if (sent == null || sent.number() != callNumber || fault != null) {
            return;
        }
        call = null;
        dueMs = nowMs;
        slackMs = 0;
        switch (response.status()) {
            case ACCEPTED -> onAccepted(sent, response, nowMs);
            case NO_SESSION -> onNoSession(response);
            case BUSY -> backOff("reaches no engine, and tries again: " + response.message(), nowMs);
            case SUPERSEDED, REFUSED -> fail(response.message());
        }
    }

    /** The call will get no response. */
    public void onFailure(long callNumber, String reason, long nowMs) {
        if (call != null && call.number() == callNumber) {
            call = null;
            backOff("reaches no engine, and tries again: " + reason, nowMs);
        }
    }

    private void onAccepted(Call sent, SessionResponse response, long nowMs) {
        superviseWork(nowMs); // A renewal does not revive what has lapsed meanwhile.
        isOpen = true;
        index = Math.max(index, response.index());
        contactMs = sent.sentMs();
        superviseMs = response.leaseMs() < leaseMs ? nowMs : superviseMs; // Any other renewal only postpones lapses.
        leaseMs = response.leaseMs();
        waitMs = Math.max(1, Math.min(WAIT_MAX_MS, leaseMs / WAITS_IN_LEASE));
        if (response.isStored()) {
            retryMs = 0;
            isClosed |= sent.request().isLeaving();
            int endCount = forgetEnds(sent.request());
            if (endCount > 0 && endCount == response.start().size() && ended.isEmpty()) {
                quietUntilMs = nowMs + Math.min(quietMs, waitMs);
            }
        } else {
            backOff("keeps its lease, but its news cannot be stored: " + response.message(), nowMs);
        }
        if (!response.unknown().isEmpty()) {
            warn("has reported work that the engine does not know: " + response.unknown());
        }
        response.stop().forEach(this::stopOnOrder);
        for (Work work : response.start()) {
            if (isLeaving()) {
                end(WorkReport.ended(work.id(), Outcome.LOST, LEFT));
            } else if (nowMs - sent.sentMs() < leaseMs) { // Otherwise the next response offers it, unless it is lost.
                StartedWork task = new StartedWork(work, nowMs);
                running.put(work.id(), task);
                superviseInTime(task);
                effects.start(work);
            }
        }
    }

    /** Returns how many ends the request had. */
    private int forgetEnds(SessionRequest stored) {
        int count = 0;
        for (WorkReport report : stored.reports()) {
            if (report.hasEnded()) {
                ended.remove(report.id());
                count++;
            }
        }
        return count;
    }

    /** The engine does not know the session. The next request opens it, unless the worker leaves. */
    private void onNoSession(SessionResponse response) {
        isOpen = false;
        isClosed = isLeaving();
        index = response.index();
        stopAll("its node was removed");
    }

    /** Warns once the delay has grown to its maximum: an election is not worth a warning. */
    private void backOff(String trouble, long nowMs) {
        long beforeMs = retryMs;
        retryMs = Math.min(RETRY_MAX_MS, Math.max(RETRY_MIN_MS, 2 * retryMs));
        dueMs = nowMs + Math.min(retryMs, waitMs);
        log(retryMs == RETRY_MAX_MS && beforeMs < retryMs ? Level.WARNING : Level.DEBUG, trouble);
    }

    /**
     * Stops work at the engine's request. The work is reported as lost and never as a success, since the engine may
     * want it again after a restore.
     */
    private void stopOnOrder(AllocationId workId) {
        StartedWork task = running.get(workId);
        if (task != null) {
            stop(task, "");
        } else if (!ended.containsKey(workId)) {
            end(WorkReport.ended(workId, Outcome.LOST, ""));
        }
    }

    private void stopAll(String reason) {
        List.copyOf(running.values()).forEach(task -> stop(task, reason));
    }

    private void stop(StartedWork task, String reason) {
        if (task.awaitsRestart()) {
            end(WorkReport.ended(task.work().id(), Outcome.LOST, reason));
        } else if (!task.report().isStopping()) {
            task.onStop(reason);
            effects.stop(task.work().id());
        }
    }

    private void end(WorkReport end) {
        running.remove(end.id());
        ended.put(end.id(), end);
        hasNews = true;
    }

    /** A running service has signalled that it is ready. */
    public void onReady(AllocationId workId, long nowMs) {
        StartedWork task = runningWork(workId);
        task.onReady(nowMs);
        superviseInTime(task);
    }

    /** Work that runs has reported its progress. */
    public void onProgress(AllocationId workId, String text) {
        runningWork(workId).onProgress(text);
        hasProgress = true;
    }

    /** Work that was started has returned or thrown. */
    public void onEnd(WorkReport own, long nowMs) {
        StartedWork task = runningWork(own.id());
        WorkReport afterStop = task.endAfterStop();
        if (afterStop == null && task.work().isService() && own.outcome() == Outcome.SUCCEEDED) {
            warn("starts " + task.work() + " again in " + task.onReturn(nowMs) + " ms: a service must not return");
            superviseInTime(task);
            hasNews = true;
        } else {
            end(afterStop == null ? own : afterStop);
        }
    }

    private StartedWork runningWork(AllocationId workId) {
        return Objects.requireNonNull(running.get(workId));
    }

    /** Closes the session, and stops at {@code deadlineMs} what still runs. */
    public void leave(long deadlineMs) {
        hasNews |= !isLeaving();
        leaveMs = Math.min(leaveMs, deadlineMs);
        isClosed |= index == 0; // Only a request with an index opens a session.
    }

    private boolean isLeaving() {
        return leaveMs != NEVER;
    }

    /** Stops all work, and calls no more. */
    public void fail(String reason) {
        fault = "the worker of node " + node.id() + " ends: " + reason;
        effects.log(Level.ERROR, fault);
        leave(Long.MIN_VALUE);
    }

    private void warn(String predicate) {
        log(Level.WARNING, predicate);
    }

    private void log(Level level, String predicate) {
        effects.log(level, "the worker of node " + node.id() + " " + predicate);
    }

    /** Whether the worker has left or failed, and runs nothing. */
    public boolean isOver() {
        return isOver;
    }

    /** Why it has failed; null if it has not. */
    public @Nullable String fault() {
        return fault;
    }
}
