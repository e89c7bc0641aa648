package dev.steppe.server;

import dev.steppe.apply.ApplyTx;
import dev.steppe.fsm.JobReferences;
import dev.steppe.model.job.Dependency;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Submits jobs in the order of their dependencies ({@code engine/docs/jobs/dependencies.md#submitting-jobs-together}).
 * A job is sent only after all jobs of the submission that it awaits were accepted, so it cannot bind to their earlier
 * runs, whichever servers lead meanwhile. Used once; its steps follow each other through futures.
 *
 * @param <A> the response to one job
 */
public final class JointSubmission<A> {
    /** The most jobs in flight at a time, so that one submission does not fill the queues of the leader. */
    private static final int OPEN_MAX = 256;

    private final List<Step> steps;
    private final Sender<A> sender;
    /** For each step, the positions of the steps that it awaits. */
    private final List<List<Integer>> awaited = new ArrayList<>();
    /** The response of each step; null until the step is sent or refused. */
    private final List<@Nullable CompletableFuture<A>> responses;
    /** For each step, how many of the steps that it awaits have no response yet. */
    private final int[] openCounts;

    private final List<List<Integer>> dependents = new ArrayList<>();
    private final ArrayDeque<Integer> ready = new ArrayDeque<>();

    /**
     * A job and the ids of the jobs that it awaits. An invalid job is a step too, so that its dependents are not sent.
     */
    public record Step(JobKey job, List<String> awaitedIds) {
        public static Step of(Job job) {
            return new Step(job.key(), Dependency.allOf(job));
        }
    }

    /** Sends single jobs, and reads their responses. */
    public interface Sender<A> {
        /**
         * Submits the job at {@code position}: with {@code Submission.TOGETHER_IDS}, unless the region's level lacks
         * that field.
         *
         * @param togetherIds the jobs of this submission that it awaits, all of them accepted
         */
        CompletableFuture<A> submit(int position, List<String> togetherIds);

        boolean isAccepted(A response);

        /** Whether repeating the request cannot help. The jobs behind any other failure get the same response. */
        boolean isRefused(A response);

        /** The response for the job at {@code position}, which is not sent. */
        A refuse(int position, Refusal refusal);
    }

    private JointSubmission(List<Step> steps, Sender<A> sender) {
        this.steps = steps;
        this.sender = sender;
        responses = new ArrayList<>(Collections.nCopies(steps.size(), null));
        openCounts = new int[steps.size()];
        Map<JobKey, List<Integer>> positions = new HashMap<>(); // look-up only
        for (int position = 0; position < steps.size(); position++) {
            positions
                    .computeIfAbsent(steps.get(position).job(), _ -> new ArrayList<>())
                    .add(position);
            dependents.add(new ArrayList<>());
        }
        for (int position = 0; position < steps.size(); position++) {
            link(position, positions);
        }
    }

    /** Completes with a response for each step, in the order of {@code steps}. */
    public static <A> CompletableFuture<List<A>> submit(List<Step> steps, Sender<A> sender) {
        return new JointSubmission<>(steps, sender).submitRest();
    }

    /** Links a step to the steps that it awaits. A job that awaits itself is sent, and refused as invalid. */
    private void link(int position, Map<JobKey, List<Integer>> positions) {
        JobKey job = steps.get(position).job();
        List<Integer> earlier = new ArrayList<>();
        for (String id : steps.get(position).awaitedIds()) {
            if (!id.isEmpty() && !id.equals(job.id())) {
                earlier.addAll(positions.getOrDefault(new JobKey(job.namespace(), id), List.of()));
            }
        }
        awaited.add(earlier);
        earlier.forEach(other -> dependents.get(other).add(position));
        openCounts[position] = earlier.size();
        if (earlier.isEmpty()) {
            ready.add(position);
        }
    }

    private CompletableFuture<List<A>> submitRest() {
        while (!ready.isEmpty()) {
            List<CompletableFuture<A>> part = submitPart();
            CompletableFuture<Void> all = CompletableFuture.allOf(part.toArray(CompletableFuture<?>[]::new));
            for (CompletableFuture<A> response : part) {
                if (!response.isDone() || response.isCompletedExceptionally()) {
                    // Derived from a future of the engine, so that a callback cannot wait for it either.
                    return response.thenCompose(_ -> all).thenCompose(_ -> submitRest());
                }
            }
        }
        List<A> result = new ArrayList<>();
        for (int position = 0; position < steps.size(); position++) {
            if (responses.get(position) == null) {
                refuseCycleBefore(position);
            }
            result.add(responseAt(position));
        }
        return CompletableFuture.completedFuture(List.copyOf(result));
    }

    /**
     * Sends a part of the ready steps. The steps that become ready here are sent with a later part, when this part has
     * its responses. Each dependency costs two rows, so their number also limits a part: other requests wait behind it
     * in the log.
     */
    private List<CompletableFuture<A>> submitPart() {
        List<CompletableFuture<A>> part = new ArrayList<>();
        int dependencyCount = 0;
        for (int left = Math.min(ready.size(), OPEN_MAX); left > 0 && dependencyCount < ApplyTx.STEPS_MAX; left--) {
            int position = ready.removeFirst();
            dependencyCount += steps.get(position).awaitedIds().size();
            CompletableFuture<A> response = submitAt(position);
            responses.set(position, response);
            part.add(response);
            for (int dependent : dependents.get(position)) {
                if (--openCounts[dependent] == 0) {
                    ready.add(dependent);
                }
            }
        }
        return part;
    }

    private CompletableFuture<A> submitAt(int position) {
        Set<String> togetherIds = new LinkedHashSet<>();
        for (int other : awaited.get(position)) {
            A response = responseAt(other);
            JobKey otherJob = steps.get(other).job();
            if (sender.isRefused(response)) {
                Refusal refusal = Refusal.of(
                        RefusalCode.DEPENDENCY_REFUSED, steps.get(position).job(), otherJob);
                return CompletableFuture.completedFuture(sender.refuse(position, refusal));
            } else if (!sender.isAccepted(response)) {
                return CompletableFuture.completedFuture(response);
            }
            togetherIds.add(otherJob.id());
        }
        return sender.submit(position, List.copyOf(togetherIds));
    }

    private A responseAt(int position) {
        return Objects.requireNonNull(responses.get(position)).join();
    }

    /**
     * Refuses a step that never became ready. Each such step awaits another such step, so this follows the chain up to
     * a cycle or a refused step, and refuses all steps on it.
     */
    private void refuseCycleBefore(int first) {
        Set<Integer> path = new LinkedHashSet<>();
        int position = first;
        while (responses.get(position) == null && path.add(position)) {
            position = awaited.get(position).stream()
                    .filter(other -> openCounts[other] > 0)
                    .findFirst()
                    .orElseThrow();
        }
        List<Integer> walked = List.copyOf(path);
        int start = responses.get(position) == null ? walked.indexOf(position) : walked.size();
        List<String> cycle = walked.subList(start, walked.size()).stream()
                .map(step -> steps.get(step).job().id())
                .toList();
        for (int i = 0; i < walked.size(); i++) {
            JobKey next = steps.get(i + 1 < walked.size() ? walked.get(i + 1) : position)
                    .job();
            Refusal refusal = i >= start
                    ? JobReferences.cycleOf(cycle)
                    : Refusal.of(
                            RefusalCode.DEPENDENCY_REFUSED,
                            steps.get(walked.get(i)).job(),
                            next);
            responses.set(walked.get(i), CompletableFuture.completedFuture(sender.refuse(walked.get(i), refusal)));
        }
    }
}
