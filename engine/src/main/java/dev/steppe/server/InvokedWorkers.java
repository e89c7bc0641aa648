package dev.steppe.server;

import dev.steppe.api.SessionRequest;
import dev.steppe.api.SessionResponse;
import dev.steppe.api.Worker;
import dev.steppe.api.WorkerHost;
import dev.steppe.api.WorkerResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Steps the workers of an invoked engine, on the thread that drives it. Workers may be added from any thread.
 *
 * <p>No call of such a worker waits in the engine, where it would wait by the platform's clock and be overdue after a
 * jump of a test's clock. Instead a response without news is held back here, until the state changes or the time of the
 * wait has passed. It is then delivered before the worker's step, so the worker never finds its call overdue.
 */
final class InvokedWorkers {
    /** After this long without a change, a worker learns that the engine was busy. */
    private static final long BUSY_HOLD_MS = 1_000;

    private final LongSupplier clockMs;
    private final LongSupplier stateIndex;
    private final List<Slot> slots = new CopyOnWriteArrayList<>();

    InvokedWorkers(LongSupplier clockMs, LongSupplier stateIndex) {
        this.clockMs = clockMs;
        this.stateIndex = stateIndex;
    }

    WorkerHost.Slot newSlot(Function<SessionRequest, CompletableFuture<SessionResponse>> engine) {
        return new Slot(engine);
    }

    boolean isEmpty() {
        return slots.isEmpty();
    }

    /** Returns how many workers had something to do. */
    int doWork() {
        int workCount = 0;
        for (Slot slot : slots) {
            workCount += slot.step() ? 1 : 0;
        }
        return workCount;
    }

    private record Call(SessionRequest request, long sentMs, CompletableFuture<SessionResponse> delivery) {}

    private final class Slot implements WorkerHost.Slot {
        private final Function<SessionRequest, CompletableFuture<SessionResponse>> engine;
        private @Nullable Worker worker;
        private CompletableFuture<Void> ended = new CompletableFuture<>();
        /** The open call; null unless the worker awaits a response. */
        private @Nullable Call call;

        private CompletableFuture<SessionResponse> answer = new CompletableFuture<>();
        /** The index of the state when the engine was last asked. */
        private long askedIndex;

        Slot(Function<SessionRequest, CompletableFuture<SessionResponse>> engine) {
            this.engine = engine;
        }

        @Override
        public LongSupplier clockMs() {
            return clockMs;
        }

        @Override
        public void drive(Worker started) {
            worker = started;
            ended = started.ended();
            slots.add(this);
        }

        @Override
        public CompletableFuture<SessionResponse> exchange(SessionRequest request) {
            Call next = new Call(request, clockMs.getAsLong(), new CompletableFuture<>());
            call = next;
            ask(request);
            return next.delivery();
        }

        private void ask(SessionRequest request) {
            askedIndex = stateIndex.getAsLong();
            answer = engine.apply(request.toBuilder().waitMs(0).build());
        }

        boolean step() {
            boolean hasAsked = call != null && answer.isDone() && deliverOrAskAgain(call, answer.join());
            boolean hasWorked = worker != null && worker.step();
            if (ended.isDone()) {
                slots.remove(this);
            }
            return hasAsked || hasWorked;
        }

        /**
         * Delivers the response, holds it back, or calls the engine again. Returns whether it has called again, which
         * spares the worker the pause after a failed call.
         */
        private boolean deliverOrAskAgain(Call open, SessionResponse response) {
            boolean hasChanged = stateIndex.getAsLong() != askedIndex;
            boolean isBusy = response.status() == WorkerResponse.Status.BUSY;
            boolean isIdle = response.status() == WorkerResponse.Status.ACCEPTED
                    && response.start().isEmpty()
                    && response.stop().isEmpty();
            long holdMs = isBusy ? BUSY_HOLD_MS : isIdle ? open.request().waitMs() : 0;
            if (clockMs.getAsLong() - open.sentMs() >= holdMs || (hasChanged && !isBusy)) {
                call = null;
                open.delivery().complete(response);
            } else if (hasChanged) {
                ask(open.request());
                return true;
            }
            return false;
        }
    }
}
