package dev.steppe.agent.serving;

import static dev.steppe.agent.http.HttpStatus.UNAVAILABLE;

import dev.steppe.agent.http.HttpServer.Exchange;
import dev.steppe.agent.http.HttpServer.Request;
import dev.steppe.agent.http.HttpServer.Response;
import dev.steppe.agent.http.MemoryBudget;
import dev.steppe.agent.routes.job.ParseRoute;
import dev.steppe.agent.routing.RouteTable;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.runtime.NamedThreads;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The threads that compute responses. Each kind of work has a pool and a bounded queue of its own, so that it delays no
 * other kind: writes, reads, scans of whole tables, job files and large bodies. Thread-safe.
 *
 * <p>Writes and reads get a thread for every two processors, and scans one for every four.
 */
final class ApiWorkers implements AutoCloseable {
    private static final int QUEUE_MAX = 10_000;
    private static final int SLOW_QUEUE_MAX = 256;

    private final ThreadPoolExecutor writes;
    private final ThreadPoolExecutor reads;
    private final ThreadPoolExecutor scans;
    private final ThreadPoolExecutor jobFiles;
    private final ThreadPoolExecutor largeBodies;
    private final List<ThreadPoolExecutor> all;

    /** The pools together may use every processor; the kernel shares the processors among those that are busy. */
    ApiWorkers(int processorCount) {
        writes = pool("api", Math.max(2, processorCount / 2), QUEUE_MAX);
        reads = pool("api-read", Math.max(2, processorCount / 2), QUEUE_MAX);
        scans = pool("api-scan", Math.max(2, processorCount / 4), QUEUE_MAX);
        jobFiles = pool("api-hcl", Math.max(1, processorCount / 8), SLOW_QUEUE_MAX);
        // One at a time: the tree of a large body takes many times its bytes.
        largeBodies = pool("api-large", 1, SLOW_QUEUE_MAX);
        all = List.of(writes, reads, scans, jobFiles, largeBodies);
    }

    private static ThreadPoolExecutor pool(String name, int threadCount, int queueMax) {
        return new ThreadPoolExecutor(
                threadCount,
                threadCount,
                0,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(queueMax),
                new NamedThreads(name, HaltSwitch.log()));
    }

    /** Also continues requests that have waited for the log or for another agent. */
    Executor writes() {
        return writes;
    }

    Executor reads() {
        return reads;
    }

    Executor scans() {
        return scans;
    }

    /** Quick enough for an event loop: it does not look for the route. */
    Executor of(Request request) {
        int bodyBytes = request.body().bytes().length;
        if (bodyBytes > 0 && RouteTable.spells(request.path(), ParseRoute.PATH)) {
            return jobFiles;
        } else if (bodyBytes > MemoryBudget.SMALL_MAX_BYTES) {
            return largeBodies;
        }
        return looksLikeRead(request) ? reads : writes;
    }

    private static boolean looksLikeRead(Request request) {
        String path = request.path();
        return request.method().equals("GET")
                || request.method().equals("HEAD")
                || path.startsWith("/v1/search")
                || path.startsWith("/v1/validate/")
                || (path.startsWith("/v1/job/") && path.endsWith("/plan"));
    }

    /** Computes responses on {@code executor}, or refuses the requests if too many wait. */
    static void compute(Executor executor, List<Exchange> exchanges, Runnable work) {
        try {
            executor.execute(work);
        } catch (RejectedExecutionException full) {
            Response refusal = Response.text(UNAVAILABLE, "the server is busy: try again");
            exchanges.forEach(exchange -> exchange.respond(refusal));
        }
    }

    /** Requests that wait for a thread. */
    int waitingCount() {
        return all.stream().mapToInt(pool -> pool.getQueue().size()).sum();
    }

    @Override
    public void close() {
        all.forEach(ThreadPools::stop);
    }
}
