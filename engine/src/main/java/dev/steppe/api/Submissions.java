package dev.steppe.api;

import dev.steppe.model.job.Job;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Submits a list of jobs part by part, so that it does not fill the queues of the leader. Used once. */
final class Submissions {
    private static final int OPEN_MAX = 512;

    private final Engine engine;
    private final List<Job> jobs;
    private final List<CompletableFuture<EngineAnswer>> answers = new ArrayList<>();

    Submissions(Engine engine, List<Job> jobs) {
        this.engine = engine;
        this.jobs = jobs;
    }

    /** Submits the jobs that are left; completes with the answers to all. */
    CompletableFuture<List<EngineAnswer>> answers() {
        while (answers.size() < jobs.size()) {
            int first = answers.size();
            jobs.subList(first, Math.min(jobs.size(), first + OPEN_MAX))
                    .forEach(job -> answers.add(engine.submit(job)));
            CompletableFuture<Void> part = CompletableFuture.allOf(
                    answers.subList(first, answers.size()).toArray(CompletableFuture<?>[]::new));
            if (!part.isDone() || part.isCompletedExceptionally()) {
                // Derived from a future of the engine, so that a callback cannot wait for it either.
                return answers.get(answers.size() - 1).thenCompose(_ -> part).thenCompose(_ -> answers());
            }
        }
        return CompletableFuture.completedFuture(
                answers.stream().map(CompletableFuture::join).toList());
    }
}
