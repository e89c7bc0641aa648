package dev.steppe.api;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Assignment;
import dev.steppe.model.placement.Move;
import dev.steppe.model.placement.MovePlan;
import dev.steppe.model.placement.Progress;
import dev.steppe.model.placement.RebalanceGoal;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The part of an {@link Engine} that follows and steers work which was submitted: its workers, its progress, single
 * allocations, limits of the region, adoption and rebalancing. Like {@code Engine}, it is not for implementing.
 */
public interface WorkControl {
    /** The tasks of the namespace {@code default} ({@code engine/docs/embed/tasks.md}). */
    default TaskQueue tasks() {
        return tasks("default");
    }

    /** The tasks of a namespace, which has its own share of the workers, its own quota and its own keys. */
    default TaskQueue tasks(String namespace) {
        throw notSupported();
    }

    /**
     * The one call of a worker: its heartbeat, its report, and its claim of new work ({@link Worker} makes it for you).
     * Every member answers it. It writes an entry only if it changes something. It waits for at most a quarter of the
     * interval of heartbeats and at most a minute, by the platform's clock. The future never completes exceptionally.
     */
    default CompletableFuture<SessionResponse> exchange(SessionRequest request) {
        throw notSupported();
    }

    /** The same call as {@link #exchange}, with the records of release 1.1, in which each start has its whole job. */
    default CompletableFuture<WorkerResponse> sync(WorkerRequest request) {
        throw notSupported();
    }

    /**
     * The job's progress once its {@linkplain Progress#outcome() outcome} is decided. Call it after the submission was
     * accepted. For a batch job that was purged or collected, the {@linkplain EngineView#outcome stored outcome}.
     * Completes exceptionally with {@code NoSuchElementException} if neither exists, and with
     * {@code CancellationException} if the engine closes first.
     */
    default CompletableFuture<Progress> finished(JobKey job) {
        throw notSupported();
    }

    /**
     * Resumes the pipeline of {@code job}: all jobs that dependencies connect with it. What has failed, timed out, or
     * was drained, stopped or canceled runs again, in order and with fresh attempts. Jobs and allocations that have
     * succeeded do not. A refusal resumes none of them, and a large pipeline is resumed in several entries
     * ({@code engine/docs/jobs/dependencies.md}).
     */
    default CompletableFuture<Resumption> resumePipeline(JobKey job) {
        throw notSupported();
    }

    /**
     * Replaces one allocation that has failed, was lost too often, or that a drain has ended, now and whatever its
     * reschedule policy says.
     */
    default CompletableFuture<EngineAnswer> retry(AllocationId allocation) {
        throw notSupported();
    }

    /**
     * Stops a live allocation now, and places its successor on the best other node; refused if there is none. If other
     * work takes or reserves that node first, the allocation stays, and {@link EngineView#moves()} says why. Plans on
     * the calling thread, like {@link Engine#explain}.
     */
    default CompletableFuture<EngineAnswer> move(AllocationId allocation) {
        return move(allocation, "");
    }

    /** Like {@link #move(AllocationId)}, but places the successor on this node. */
    default CompletableFuture<EngineAnswer> move(AllocationId allocation, String toNodeId) {
        throw notSupported();
    }

    /**
     * Lets a service or batch job start no allocation until its {@link #release}, in any version. What runs goes on.
     */
    default CompletableFuture<EngineAnswer> hold(JobKey job) {
        throw notSupported();
    }

    /** Ends a {@link #hold}. The job has kept its place in the queue. */
    default CompletableFuture<EngineAnswer> release(JobKey job) {
        throw notSupported();
    }

    /**
     * Removes a node. Allocations that it still has are lost, as after {@link Engine#down}; drain it first to let them
     * end. Refused, with the node down, while an allocation waits for it to reconnect.
     */
    default CompletableFuture<EngineAnswer> removeNode(String nodeId) {
        throw notSupported();
    }

    /**
     * Lets jobs name an amount that no node has had yet ({@code engine/docs/jobs/amounts.md#known-amounts}). They wait
     * in the {@linkplain Engine#queue() queue}, where an autoscaler sees their demand.
     *
     * @param name 1 to 64 letters, digits, dashes or underscores
     */
    default CompletableFuture<EngineAnswer> declareAmount(String name) {
        throw notSupported();
    }

    /** Makes an amount unknown to new jobs; jobs that name it stay. Refused while a node has it. */
    default CompletableFuture<EngineAnswer> deleteAmount(String name) {
        throw notSupported();
    }

    /**
     * Sets a limit of the whole region, such as a number of licences ({@code engine/docs/jobs/amounts.md}). A lower
     * limit stops nothing that runs.
     *
     * @param amount 0 to {@link dev.steppe.model.job.NamedAmounts#MAX}
     */
    default CompletableFuture<EngineAnswer> putLimit(String name, long amount) {
        throw notSupported();
    }

    /** Deletes a limit; jobs that name it then wait. Refused while an allocation holds some of it. */
    default CompletableFuture<EngineAnswer> deleteLimit(String name) {
        throw notSupported();
    }

    /**
     * Creates jobs whose allocations run already on registered nodes, and count as healthy, or have
     * {@linkplain Assignment#succeeded() succeeded}. The jobs await no dependency. If any allocation does not fit, none
     * is adopted. They are committed in groups: after {@code Busy} or {@code Unknown}, send the same list again.
     */
    default CompletableFuture<EngineAnswer> adopt(List<Assignment> running) {
        throw notSupported();
    }

    /**
     * Plans at most {@code movesMax} moves towards the goal, without any effect, like {@link Engine#explain}. Completes
     * exceptionally with {@code IllegalArgumentException} if the goal names an unknown amount or an invalid job.
     */
    default CompletableFuture<MovePlan> planMoves(RebalanceGoal goal, int movesMax) {
        throw notSupported();
    }

    /**
     * Carries out up to 10,000 moves within the budgets of their jobs, whichever server leads
     * ({@code engine/docs/operate/rebalancing.md}). It allows the {@linkplain MovePlan#outages() outages} that the plan
     * names, and keeps the freed room for the job that the plan is {@linkplain MovePlan#roomFor() for}, also the room
     * that {@linkplain MovePlan#keptFor() batch work frees}. The answer comes when the moves are stored;
     * {@link EngineView#moves()} shows how far they are. Refused while earlier moves wait for their turn; earlier moves
     * that have stalled are given up.
     */
    default CompletableFuture<EngineAnswer> rebalance(MovePlan plan) {
        throw notSupported();
    }

    /**
     * Like {@link #rebalance(MovePlan)}, for moves without a plan: a move that would be an outage is skipped, and the
     * freed room goes to the queue.
     */
    default CompletableFuture<EngineAnswer> rebalance(List<Move> moves) {
        throw notSupported();
    }

    /** Gives up the moves that have not begun. */
    default CompletableFuture<EngineAnswer> cancelMoves() {
        throw notSupported();
    }

    private static UnsupportedOperationException notSupported() {
        return new UnsupportedOperationException(Engine.NOT_SUPPORTED);
    }
}
