package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.Engine;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.EngineView;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Lineage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Dispatches children of one job, each with a number of its own, until it is stopped. A request that was carried out
 * twice leaves two children with the same number.
 */
final class DispatchLoad {
    private static final JobKey PARENT = JobKey.of("parent");
    private static final String NUMBER = "number";

    final Semaphore accepted = new Semaphore(0);
    private final Map<String, EngineAnswer> responses = new ConcurrentHashMap<>();
    private final AtomicInteger nextNumber = new AtomicInteger();
    private final List<CompletableFuture<Void>> ends = new ArrayList<>();
    private volatile boolean isStopped;

    /** Submits the parent. */
    static void prepare(Engine engine) {
        Job job = ServerFixture.job(PARENT, 1);
        Lineage.Parameterized rule =
                new Lineage.Parameterized(Lineage.PayloadRule.OPTIONAL, List.of(NUMBER), List.of());
        ClusterTest.must(engine.submit(job.withType(JobType.BATCH).withLineage(new Lineage(null, rule, "", false))));
    }

    /** Keeps {@code width} requests open at {@code engine}. */
    void start(Engine engine, int width) {
        for (int i = 0; i < width; i++) {
            CompletableFuture<Void> end = new CompletableFuture<>();
            ends.add(end);
            next(engine, end);
        }
    }

    private void next(Engine engine, CompletableFuture<Void> end) {
        if (isStopped) {
            end.complete(null);
            return;
        }
        String number = "" + nextNumber.getAndIncrement();
        CompletableFuture<EngineAnswer> unused = engine.dispatch(
                        PARENT, new TreeMap<>(Map.of(NUMBER, number)), new byte[0])
                .whenCompleteAsync((response, fault) -> {
                    responses.put(number, response);
                    if (response instanceof EngineAnswer.Accepted) {
                        accepted.release();
                    }
                    next(engine, end);
                });
    }

    /** Waits for the last responses. */
    void stop() {
        isStopped = true;
        ends.forEach(CompletableFuture::join);
    }

    /** Every accepted request has one child in {@code view}, and every other one at most that. */
    void verify(EngineView view) {
        Map<String, Integer> children = new TreeMap<>();
        for (JobVersion job : view.jobs()) {
            if (job.spec().lineage().dispatched()) {
                children.merge(job.spec().meta().get(NUMBER), 1, Integer::sum);
            }
        }
        responses.forEach((number, response) -> {
            int count = children.getOrDefault(number, 0);
            if (response instanceof EngineAnswer.Accepted) {
                assertEquals(1, count, () -> "children of request " + number);
            } else if (response instanceof EngineAnswer.Unknown) {
                assertTrue(count <= 1, () -> "children of request " + number + ": " + count);
            } else {
                assertEquals(0, count, () -> "children of request " + number + ", which was answered " + response);
            }
        });
        assertTrue(responses.keySet().containsAll(children.keySet()));
    }
}
