package dev.steppe.sim.engine;

import dev.steppe.api.SessionRequest;
import dev.steppe.api.SessionResponse;
import dev.steppe.api.Work;
import dev.steppe.api.WorkReport;
import dev.steppe.api.WorkerSession;
import dev.steppe.fault.SeededRandom;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.Outcome;
import dev.steppe.model.placement.AllocationId;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One process of a worker: the production {@link WorkerSession}, its tasks, and a transport that calls any member. A
 * call and its response may be late, repeated or lost. Its tasks die with it.
 */
final class SimWorker implements WorkerSession.Effects {
    private static final long LATENCY_MS = 1;
    /** As the manual states it. */
    private static final long FAREWELL_MS = 10_000;

    private static final long TASK_MAX_MS = 4_000;
    /** About the time of two commits. */
    private static final long END_JITTER_MS = 20;

    private static final long REPEAT_MAX_MS = 30_000;
    private static final long HANG_CHECK_MS = 10_000;
    private static final long REBOOT_MS = 300;
    /** Of the tasks that may still run when their silent node goes down. */
    private static final int LONG_PERMILLE = 100;
    /** Of the calls that go to another member although the last one has responded. */
    private static final int SWITCH_PERMILLE = 200;

    private enum CallFate {
        PROMPT,
        LOST,
        LATE,
        /** It arrives at once, and much later again at any member. */
        REPEATED,
        RESPONSE_LOST,
        RESPONSE_LATE;

        static final List<CallFate> ALL = List.of(values());
    }

    private enum TaskFate {
        SUCCEEDS,
        FAILS,
        KILLS_WORKER,
        /** Only if its job has a time limit. */
        HANGS;

        static final List<TaskFate> ALL = List.of(values());
    }

    private record Call(long number, SessionRequest request, long sentMs, CallFate fate, SimCallHost host) {}

    private final EngineWorld world;
    private final WorkerFleet fleet;
    private final PipelineChecker checker;
    private final SessionChecker sessions;
    private final BacklogChecker backlogs;
    private final String nodeId;
    private final SeededRandom random;
    private final WorkerSession session;
    private final long intervalMs;
    private final SortedMap<AllocationId, TaskRecord> tasks = new TreeMap<>();
    private final List<AllocationId> completed = new ArrayList<>();
    /** The newest call, and whether it is answered. */
    private @Nullable Call call;

    private boolean isAnswered;
    private int memberId;
    private long timerMs;
    private long leaseEndMs;
    private long frozenUntilMs;
    private long silentUntilMs;
    /** Since when its calls have reached a leader without a fault. */
    private long heardSinceMs;

    private long leaveMs = Long.MAX_VALUE;
    private long returnAfterMs;
    private long lastEndMs;
    private boolean isDead;

    SimWorker(PipelineRun run, Node node, String sessionId) {
        world = run.world();
        fleet = run.fleet();
        checker = run.checker();
        sessions = run.sessions();
        backlogs = run.backlogs();
        nodeId = node.id();
        random = new SeededRandom(world.setup().seed() * 31 + sessionId.hashCode()).split();
        session = new WorkerSession(node, sessionId, this, WorkerSession.QUIET_MS);
        intervalMs = world.setup().scheduling().heartbeatMs();
        memberId = anyMember();
        later(0, () -> {});
    }

    void kill() {
        isDead = true;
        tasks.values().forEach(task -> checker.ended(task, false));
        tasks.clear();
    }

    boolean hasTasks() {
        return !tasks.isEmpty();
    }

    /** The next worker starts {@code afterMs} after it has left; 0 = never, unless the faults have ended by then. */
    void leave(long graceMs, long afterMs) {
        later(0, () -> {
            returnAfterMs = afterMs;
            lastEndMs = leaveMs == Long.MAX_VALUE ? world.nowMs() : lastEndMs;
            leaveMs = Math.min(leaveMs, world.nowMs() + graceMs);
            session.leave(leaveMs);
        });
    }

    private void onLeft() {
        checker.metIf(true, PipelineMark.WORKER_LEFT);
        if (world.nowMs() < Math.max(leaveMs, lastEndMs + FAREWELL_MS)) {
            sessions.leftEarly(completed);
        }
        if (returnAfterMs == 0 && !world.isResting()) {
            fleet.kill(nodeId);
        } else {
            fleet.restart(nodeId, returnAfterMs);
        }
    }

    /** Whether its newest call has met a fault other than one of its entries. */
    private boolean isCallDisturbed() {
        return call != null
                && (call.fate() != CallFate.PROMPT
                        || !call.host().reachesLeader()
                        || call.sentMs() <= Math.max(frozenUntilMs, silentUntilMs));
    }

    void freeze(long durationMs) {
        frozenUntilMs = Math.max(frozenUntilMs, world.nowMs() + durationMs);
        tasks.values().forEach(task -> task.freeze(frozenUntilMs));
    }

    void silence(long durationMs) {
        silentUntilMs = Math.max(silentUntilMs, world.nowMs() + durationMs);
    }

    /** Runs an event of this process, and then a cycle of its loop. */
    private void later(long delayMs, Runnable event) {
        world.after(delayMs, () -> {
            if (!isDead && world.nowMs() < frozenUntilMs) {
                later(frozenUntilMs - world.nowMs(), event);
            } else if (!isDead) {
                event.run();
                cycle();
            }
        });
    }

    private void cycle() {
        long nowMs = world.nowMs();
        if (isDead) {
            return;
        }
        long wakeMs = session.onTime(nowMs);
        if (session.isOver()) {
            onLeft();
        } else if (wakeMs != timerMs && wakeMs != Long.MAX_VALUE) {
            timerMs = wakeMs;
            later(wakeMs - nowMs, () -> {});
        }
    }

    @Override
    public void send(long callNumber, SessionRequest request) {
        long nowMs = world.nowMs();
        if (!isAnswered || random.hits(SWITCH_PERMILLE)) {
            memberId = memberId % Setup.SERVER_COUNT + 1;
        }
        heardSinceMs = isCallDisturbed() ? nowMs : heardSinceMs;
        CallFate fate = nowMs < silentUntilMs
                ? CallFate.LOST
                : world.course().choose("call of " + nodeId, world.faults().callPermille(), CallFate.ALL);
        Call sent = new Call(callNumber, request, nowMs, fate, new SimCallHost(world, memberId));
        call = sent;
        isAnswered = false;
        checker.metIf(fate == CallFate.LOST || fate == CallFate.RESPONSE_LOST, PipelineMark.CALL_LOST);
        checker.metIf(fate == CallFate.LATE || fate == CallFate.RESPONSE_LATE, PipelineMark.CALL_LATE);
        checker.metIf(fate == CallFate.REPEATED, PipelineMark.CALL_REPEATED);
        if (fate != CallFate.LOST) {
            deliver(sent, sent.host(), delayMs(fate == CallFate.LATE));
        }
        if (fate == CallFate.REPEATED) {
            int targetId = anyMember();
            world.after(random.skewed(REPEAT_MAX_MS), () -> deliver(sent, new SimCallHost(world, targetId), 0));
        }
    }

    private int anyMember() {
        return 1 + random.below(Setup.SERVER_COUNT);
    }

    private long delayMs(boolean isLate) {
        return LATENCY_MS + (isLate ? random.skewed(4 * intervalMs) : 0);
    }

    /** A request arrives also if its sender has died. */
    private void deliver(Call sent, SimCallHost host, long delayMs) {
        CallFate fate = sent.fate();
        world.after(
                delayMs,
                () -> host.serve(sent.request(), response -> {
                    if (fate != CallFate.RESPONSE_LOST && world.nowMs() >= silentUntilMs) {
                        later(delayMs(fate == CallFate.RESPONSE_LATE), () -> receive(sent, response));
                    }
                }));
    }

    private void receive(Call sent, SessionResponse response) {
        long nowMs = world.nowMs();
        if (call != null && call.number() == sent.number() && !isAnswered) {
            isAnswered = true;
            observe(sent, response, nowMs);
        }
        session.onResponse(sent.number(), response, nowMs);
    }

    private void observe(Call sent, SessionResponse response, long nowMs) {
        switch (response.status()) {
            case ACCEPTED -> {
                leaseEndMs = sent.sentMs() + intervalMs * 3 / 2; // As the manual states it.
                tasks.values().forEach(task -> task.renew(leaseEndMs, nowMs));
                checker.metIf(!response.isStored() && hasTasks(), PipelineMark.LEASE_WITHOUT_ENTRY);
                memberId = response.isStored() || random.hits(500) ? memberId : anyMember();
                if (response.isStored() && sent.request().isLeaving()) {
                    sessions.closed(nodeId);
                }
            }
            case NO_SESSION -> {}
            case BUSY -> memberId = memberId % Setup.SERVER_COUNT + 1;
            case SUPERSEDED, REFUSED ->
                world.findings().violate("W8", "the only worker of " + nodeId + " must end: " + response.message());
        }
    }

    @Override
    public void log(Level level, String message) {
        if (level != Level.DEBUG) {
            world.tell(nodeId, message);
        }
    }

    @Override
    public void start(Work work) {
        TaskRecord task = checker.started(work, nodeId, leaseEndMs);
        backlogs.started(task);
        tasks.put(work.id(), task);
        long limitMs = task.job().groups().get(0).policies().maxRunDurationMs();
        TaskFate fate = world.course().choose("task of " + task.slot().job().id(), fleet.taskPermille(), TaskFate.ALL);
        if (task.slot().job().equals(FailoverProbe.JOB.key())) {
            return;
        }
        if (fate == TaskFate.HANGS && limitMs > 0) {
            hang(task);
            return;
        }
        long durationMs = random.hits(LONG_PERMILLE) ? random.between(0, 4 * intervalMs) : random.skewed(TASK_MAX_MS);
        long periodMs = fleet.endPeriodMs();
        if (periodMs > 0) {
            durationMs = periodMs - world.nowMs() % periodMs + random.skewed(END_JITTER_MS);
        }
        // Passing the time limit is a fault, and those end.
        later(world.isResting() && limitMs > 0 ? Math.min(durationMs, limitMs / 2) : durationMs, () -> {
            if (fate == TaskFate.KILLS_WORKER && !task.isInterrupted()) {
                fleet.restart(nodeId, REBOOT_MS);
            } else if (!task.isInterrupted()) {
                end(task, fate == TaskFate.FAILS ? "it has failed" : null);
            }
        });
    }

    /** An update in place may remove the time limit. The task then ends by itself, since nothing else may end it. */
    private void hang(TaskRecord task) {
        later(HANG_CHECK_MS, () -> {
            if (task.isInterrupted()) {
                return;
            }
            if (hasLostItsLimit(task)) {
                end(task, null);
            } else {
                hang(task);
            }
        });
    }

    private boolean hasLostItsLimit(TaskRecord task) {
        Allocation row = world.view().allocation(task.work().id());
        JobVersion job = world.view().job(task.slot().job());
        return row != null
                && job != null
                && row.origin().isOf(job)
                && job.spec().groups().get(0).policies().maxRunDurationMs() == 0;
    }

    /** An interrupted task returns normally, like a careless one, within the half interval that it has. */
    @Override
    public void stop(AllocationId id) {
        TaskRecord task = Objects.requireNonNull(tasks.get(id));
        if (world.nowMs() < leaveMs) {
            sessions.interrupted(task, !isCallDisturbed() && heardSinceMs + intervalMs <= world.nowMs());
        }
        task.interrupt();
        later(random.between(0, intervalMs * 2 / 5), () -> end(task, null));
    }

    private void end(TaskRecord task, @Nullable String failure) {
        tasks.remove(task.work().id());
        boolean isComplete = failure == null && !task.isInterrupted();
        checker.ended(task, isComplete);
        lastEndMs = world.nowMs();
        if (isComplete) {
            completed.add(task.work().id());
            sessions.completed(task.work().id());
            checker.metIf(leaveMs != Long.MAX_VALUE, PipelineMark.TASK_COMPLETED_IN_GRACE);
        }
        Outcome outcome = failure == null ? Outcome.SUCCEEDED : Outcome.FAILED;
        WorkReport report = WorkReport.ended(task.work().id(), outcome, failure == null ? "" : failure);
        if (failure == null && task.job().hasHandler()) {
            report = report.toBuilder()
                    .result(HandlerShape.resultOf(task.work().name()))
                    .build();
        }
        session.onEnd(report, world.nowMs());
    }
}
