package dev.steppe.cluster;

import dev.steppe.api.AllocationReport;
import dev.steppe.api.Engine;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.EngineFault;
import dev.steppe.api.EngineThreads;
import dev.steppe.api.EngineView;
import dev.steppe.base.OperatingFault;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.retention.Retention;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An embedded engine in memory, on a clock that the caller moves, with workers that take no time. They start each
 * allocation as soon as it may start, and end it when the engine stops it or the caller completes it. Every method
 * returns when engine and workers have nothing left to do. Owned by one thread.
 */
public final class ManualRegion implements AutoCloseable {
    /** The date at which the clock begins. */
    private static final long EPOCH_MS = 1_893_456_000_000L;

    /** Fewer than the engine's mailbox takes. */
    private static final int OPEN_REPORTS_MAX = 512;

    /** An answer may need a timer of the engine, but none that is as long as this. */
    private static final int ANSWER_MAX_MS = 900;

    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private final Engine engine;
    private final Listener listener;
    private final Set<AllocationId> running = new HashSet<>(); // look-up only, never iterated
    private final Map<AllocationId, Allocation> changed = new LinkedHashMap<>();
    private final List<CompletableFuture<EngineAnswer>> openReports = new ArrayList<>();
    private long nowMs;
    private long engineCpuNs;
    private @Nullable EngineFault fault;

    /** Learns what the workers do. Must not call the region. */
    public interface Listener {
        /** A worker starts the allocation. */
        void onStart(Allocation allocation) throws OperatingFault;

        /** A worker ends an allocation that it has started. */
        void onEnd(Allocation allocation);
    }

    /** The state has used up its budget, which is a part of the heap. */
    public static final class StateFull extends OperatingFault {
        private static final long serialVersionUID = 1;

        private StateFull(String message) {
            super(message);
        }
    }

    /** Opens a region without nodes, which has the settings of a new region. */
    public ManualRegion(Retention retention, Listener listener) throws OperatingFault {
        this.listener = listener;
        engine = Engine.open(EngineConfig.builder()
                .inMemory()
                .threads(EngineThreads.INVOKED)
                .retention(retention)
                .onFault(met -> fault = met)
                .clock(() -> Instant.ofEpochMilli(EPOCH_MS + nowMs))
                .build());
        Consumer<Allocation> note = allocation -> changed.put(allocation.id(), allocation);
        engine.watch(change -> change.allocations().forEach(note), Runnable::run);
        work();
    }

    /** The engine; pass its futures to {@link #await} or {@link #require}. */
    public Engine engine() {
        return engine;
    }

    /** The time since the opening. */
    public long nowMs() {
        return nowMs;
    }

    /** The processor time of the engine's duty cycles so far. */
    public long engineCpuNs() {
        return engineCpuNs;
    }

    /** Whether a worker has started the allocation, and has not ended it. */
    public boolean isRunning(AllocationId id) {
        return running.contains(id);
    }

    /** Moves the clock in one step, but never backwards. */
    public void moveClockTo(long timeMs) throws OperatingFault {
        nowMs = Math.max(nowMs, timeMs);
        settle();
    }

    /** Ends those of the allocations that run, with success. */
    public void complete(List<Allocation> allocations) throws OperatingFault {
        for (Allocation allocation : allocations) {
            if (end(allocation)) {
                report(allocation, AllocationReport.complete(allocation.id()));
            }
        }
        settle();
    }

    /** The result of a request. */
    public <T> T await(CompletableFuture<T> request) throws OperatingFault {
        settle();
        for (int waitedMs = 0; !request.isDone(); waitedMs++) {
            if (waitedMs == ANSWER_MAX_MS) {
                throw new OperatingFault("the engine has not answered a request: report this");
            }
            moveClockTo(nowMs + 1);
        }
        return request.join();
    }

    /** Fails unless the engine accepts the request. */
    public void require(CompletableFuture<EngineAnswer> request) throws OperatingFault {
        requireAccepted(await(request));
    }

    /** Fails with the reason of any other answer than an acceptance. */
    public static void requireAccepted(EngineAnswer answer) throws OperatingFault {
        if (answer instanceof EngineAnswer.Refused refused && refused.code() == RefusalCode.STATE_FULL) {
            throw new StateFull("the engine has not accepted a request: " + refused.sentence());
        } else if (!(answer instanceof EngineAnswer.Accepted)) {
            throw new OperatingFault("the engine has not accepted a request: "
                    + (answer instanceof EngineAnswer.Refused refused ? refused.sentence() : answer));
        }
    }

    private void settle() throws OperatingFault {
        do {
            work();
            for (CompletableFuture<EngineAnswer> report : openReports) {
                if (report.isDone()) {
                    requireAccepted(report.join());
                }
            }
            openReports.removeIf(CompletableFuture::isDone);
        } while (!changed.isEmpty() && react());
    }

    /** Lets the workers follow the changed allocations; returns whether any of them has reported. */
    private boolean react() throws OperatingFault {
        EngineView view = engine.view();
        List<Allocation> allocations = List.copyOf(changed.values());
        changed.clear();
        boolean hasReported = false;
        for (Allocation allocation : allocations) {
            AllocationId id = allocation.id();
            Allocation.ClientStatus status = allocation.status().client();
            if (status.isTerminal()) {
                end(allocation);
            } else if (allocation.isServerTerminal()) {
                end(allocation);
                report(allocation, AllocationReport.complete(id));
                hasReported = true;
            } else if (status == Allocation.ClientStatus.PENDING && !running.contains(id)) {
                if (view.startsAfter(id).isEmpty()) {
                    running.add(id);
                    listener.onStart(allocation);
                    report(allocation, AllocationReport.running(id));
                    hasReported = true;
                } else {
                    changed.putIfAbsent(id, allocation);
                }
            }
        }
        return hasReported;
    }

    private boolean end(Allocation allocation) {
        boolean wasRunning = running.remove(allocation.id());
        if (wasRunning) {
            listener.onEnd(allocation);
        }
        return wasRunning;
    }

    private void report(Allocation allocation, AllocationReport report) throws OperatingFault {
        openReports.add(engine.report(allocation.nodeId(), List.of(report)));
        if (openReports.size() % OPEN_REPORTS_MAX == 0) {
            work();
        }
    }

    private void work() throws OperatingFault {
        long startNs = THREADS.getCurrentThreadCpuTime();
        engine.runUntilIdle();
        engineCpuNs += THREADS.getCurrentThreadCpuTime() - startNs;
        if (fault != null) {
            throw new OperatingFault(fault.sentence(), fault.cause());
        }
    }

    @Override
    public void close() {
        engine.close();
    }
}
