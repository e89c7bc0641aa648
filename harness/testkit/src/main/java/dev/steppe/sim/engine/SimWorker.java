package dev.steppe.sim.engine;

import dev.steppe.api.WorkerRequest;
import dev.steppe.api.WorkerResponse;
import dev.steppe.api.WorkerResponse.Start;
import dev.steppe.api.WorkerSession;
import dev.steppe.fault.SeededRandom;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.AllocationId;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One process of a worker: the production {@link WorkerSession}, its tasks, and a loop that calls any member. A call
 * and its response may be late, repeated or lost. Its tasks die with it.
 */
final class SimWorker implements WorkerSession.Tasks {
    private static final long LATENCY_MS = 1;
    private static final long RETRY_MS = 100;
    private static final long FAREWELL_MS = 10_000;
    private static final long TASK_MAX_MS = 4_000;
    private static final long REPEAT_MAX_MS = 30_000;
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

    private record Call(long number, WorkerRequest request, long sentMs) {}

    private final EngineWorld world;
    private final WorkerFleet fleet;
    private final PipelineChecker checker;
    private final String nodeId;
    private final SeededRandom random;
    private final WorkerSession session;
    private final long intervalMs;
    private final SortedMap<AllocationId, TaskRecord> tasks = new TreeMap<>();
    private @Nullable Call call;
    private long callCount;
    private int memberId;
    /** When the call is given up; without a call, when the next one is sent. */
    private long dueMs;

    private long timerMs;
    private long leaseEndMs;
    private long frozenUntilMs;
    private long silentUntilMs;
    private long farewellEndMs = Long.MAX_VALUE;
    private boolean isDead;

    SimWorker(PipelineRun run, Node node, String sessionId) {
        world = run.world();
        fleet = run.fleet();
        checker = run.checker();
        nodeId = node.id();
        random = new SeededRandom(world.setup().seed() * 31 + sessionId.hashCode()).split();
        session = new WorkerSession(node, sessionId, this);
        intervalMs = world.setup().scheduling().heartbeatMs();
        memberId = anyMember();
        later(0, () -> {});
    }

    void kill() {
        isDead = true;
        tasks.values().forEach(task -> checker.ended(task, false));
        tasks.clear();
    }

    /** Interrupts its tasks and reports them. The fleet then starts the next worker. */
    void close() {
        later(0, () -> {
            farewellEndMs = Math.min(farewellEndMs, world.nowMs() + FAREWELL_MS);
            session.close();
        });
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
        } else if (farewellEndMs < Long.MAX_VALUE
                && !session.hasTasks()
                && (!session.hasEnds() || nowMs >= farewellEndMs)) {
            fleet.restart(nodeId, 0);
            return;
        }
        if (nowMs >= dueMs || (call != null && call.request().waitMs() > 0 && session.hasEnds())) {
            send(nowMs);
        }
        long wakeMs = Math.min(dueMs, session.onTime(nowMs));
        if (wakeMs != timerMs) {
            timerMs = wakeMs;
            later(wakeMs - nowMs, () -> {});
        }
    }

    private void send(long nowMs) {
        if (call != null || random.hits(SWITCH_PERMILLE)) {
            memberId = memberId % Setup.SERVER_COUNT + 1;
        }
        Call sent = new Call(++callCount, session.request(intervalMs / 4), nowMs);
        call = sent;
        dueMs = nowMs + intervalMs * 3 / 4;
        CallFate fate = nowMs < silentUntilMs
                ? CallFate.LOST
                : world.course().choose("call of " + nodeId, world.faults().callPermille(), CallFate.ALL);
        checker.metIf(fate == CallFate.LOST || fate == CallFate.RESPONSE_LOST, PipelineMark.CALL_LOST);
        checker.metIf(fate == CallFate.LATE || fate == CallFate.RESPONSE_LATE, PipelineMark.CALL_LATE);
        checker.metIf(fate == CallFate.REPEATED, PipelineMark.CALL_REPEATED);
        if (fate != CallFate.LOST) {
            deliver(sent, memberId, delayMs(fate == CallFate.LATE), fate);
        }
        if (fate == CallFate.REPEATED) {
            deliver(sent, anyMember(), random.skewed(REPEAT_MAX_MS), fate);
        }
    }

    private int anyMember() {
        return 1 + random.below(Setup.SERVER_COUNT);
    }

    private long delayMs(boolean isLate) {
        return LATENCY_MS + (isLate ? random.skewed(4 * intervalMs) : 0);
    }

    /** A request arrives also if its sender has died. */
    private void deliver(Call sent, int targetId, long delayMs, CallFate fate) {
        world.after(
                delayMs,
                () -> new SimCallHost(world, targetId).serve(sent.request(), response -> {
                    if (fate != CallFate.RESPONSE_LOST && world.nowMs() >= silentUntilMs) {
                        later(delayMs(fate == CallFate.RESPONSE_LATE), () -> receive(sent, response));
                    }
                }));
    }

    private void receive(Call sent, WorkerResponse response) {
        if (call == null || call.number() != sent.number()) {
            return;
        }
        long nowMs = world.nowMs();
        call = null;
        dueMs = nowMs;
        switch (response.status()) {
            case ACCEPTED -> {
                leaseEndMs = sent.sentMs() + intervalMs * 3 / 2; // As the manual states it.
                tasks.values().forEach(task -> task.renew(leaseEndMs, nowMs));
                session.onAccepted(sent.request(), response, sent.sentMs(), nowMs);
            }
            case NO_SESSION -> session.onNoSession(response);
            case BUSY -> {
                dueMs = nowMs + RETRY_MS;
                memberId = memberId % Setup.SERVER_COUNT + 1;
            }
            case SUPERSEDED, REFUSED ->
                world.findings().violate("W8", "the only worker of " + nodeId + " must end: " + response.message());
        }
    }

    @Override
    public void start(Start start) {
        TaskRecord task = new TaskRecord(start, leaseEndMs);
        tasks.put(start.id(), task);
        checker.started(task, nodeId);
        TaskFate fate = world.course().choose("task of " + start.slot().job().id(), fleet.taskPermille(), TaskFate.ALL);
        if (fate == TaskFate.HANGS && start.group().policies().maxRunDurationMs() > 0) {
            return;
        }
        long durationMs = random.hits(LONG_PERMILLE) ? random.between(0, 4 * intervalMs) : random.skewed(TASK_MAX_MS);
        long limitMs = start.group().policies().maxRunDurationMs();
        // Passing the time limit is a fault, and those end.
        later(world.isResting() && limitMs > 0 ? Math.min(durationMs, limitMs / 2) : durationMs, () -> {
            if (fate == TaskFate.KILLS_WORKER && !task.isInterrupted()) {
                fleet.restart(nodeId, REBOOT_MS);
            } else if (!task.isInterrupted()) {
                end(task, fate == TaskFate.FAILS ? "it has failed" : null);
            }
        });
    }

    /** An interrupted task returns normally, like a careless one, within the half interval that it has. */
    @Override
    public void stop(AllocationId id) {
        TaskRecord task = Objects.requireNonNull(tasks.get(id));
        task.interrupt();
        later(random.between(0, intervalMs * 2 / 5), () -> end(task, null));
    }

    private void end(TaskRecord task, @Nullable String failure) {
        tasks.remove(task.start().id());
        checker.ended(task, failure == null && !task.isInterrupted());
        session.onEnd(task.start().id(), failure);
    }
}
