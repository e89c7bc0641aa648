package dev.steppe.agent.serving;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.agent.http.Content;
import dev.steppe.agent.http.HttpServer.Request;
import dev.steppe.agent.http.Provenance;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ApiWorkersTest {
    private final ApiWorkers workers = new ApiWorkers(32);
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    @AfterEach
    void close() {
        released.complete(null);
        workers.close();
    }

    private Executor of(String method, String path) {
        return workers.of(new Request(method, path, "", null, "", Provenance.DIRECT, "", Content.NONE, false));
    }

    /** Returns once that many threads are held up, and one more task waits. */
    private void occupy(Executor pool, int threadCount) throws InterruptedException {
        CountDownLatch running = new CountDownLatch(threadCount);
        for (int i = 0; i <= threadCount; i++) {
            pool.execute(() -> {
                running.countDown();
                released.join();
            });
        }
        running.await();
    }

    @Test
    void servesAWriteWhileEveryReadAndScanIsHeldUp() throws InterruptedException {
        occupy(workers.scans(), 8);
        occupy(of("GET", "/v1/jobs"), 16);

        CompletableFuture.runAsync(() -> {}, of("PUT", "/v1/jobs")).join();

        assertEquals(2, workers.waitingCount());
    }

    @Test
    void countsPlansAndSearchesAsReads() {
        for (String path : List.of("/v1/job/web/plan", "/v1/search/fuzzy", "/v1/validate/job")) {
            assertEquals(workers.reads(), of("PUT", path), path);
        }
    }
}
