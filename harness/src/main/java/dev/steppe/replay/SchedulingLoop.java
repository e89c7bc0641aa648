package dev.steppe.replay;

import dev.steppe.applier.PlanAnswer;
import dev.steppe.applier.PlanCommitter;
import dev.steppe.base.Invariant;
import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command;
import dev.steppe.command.Command.ConcludeEvaluations.Conclusion;
import dev.steppe.command.CommandOutcome;
import dev.steppe.model.job.Job;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.planner.EvaluationRun;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Registers jobs with a region and processes their evaluations: plans, verifies, commits and concludes them. Owned by
 * the replaying thread.
 *
 * <p>A log batch contains the plans of one round and the conclusions of the previous one, so that every round plans on
 * one new view. A planner plans several jobs in a round and takes its own earlier placements into account. Different
 * planners do not see each other's placements; a plan rejected because of a conflict is planned again in the next
 * round.
 */
final class SchedulingLoop implements AutoCloseable {
    /** Most plans in a log entry; small enough that the log has work while planners are busy. */
    private static final int PLANS_MAX = 16;

    /** Plans that the replaying thread awaits together, since being woken costs more than verifying one. */
    private static final int WAKE_COUNT = 8;

    private final RegionLog log;
    private final Listener listener;
    private final PlanCommitter committer;
    private final List<Planner> planners = new ArrayList<>();
    private final PlannerThreads plannerThreads;
    private final int slotCount;
    private final ArrayDeque<Queued> waiting = new ArrayDeque<>();
    private final List<EvaluationInProgress> open = new ArrayList<>();
    private final List<Runnable> responses = new ArrayList<>();
    private final List<Sent> sent = new ArrayList<>();
    private final List<Conclusion> conclusions = new ArrayList<>();
    private final DecisionTimes clock = new DecisionTimes();
    private List<Job> aheadJobs = List.of();
    private @Nullable Sent ahead;
    private long offerCount;
    private long conflictCount;

    /** Receives the results. */
    interface Listener {
        /** The evaluation is answered, and the region's view contains its placements. */
        void answered(Evaluation evaluation, EvaluationRun.Step.Conclude response);
    }

    /** Prepares the next evaluations on the replaying thread, while the planners make their first plans. */
    interface Prefetch<E extends Exception> {
        void run() throws OperatingFault, E;
    }

    private record Queued(Evaluation evaluation, long atIndex) {}

    /** A batch being written; {@code entries} start at position {@code entriesFrom}. */
    private record Sent(List<Command.CommitPlans> entries, int entriesFrom, Future<List<CommandOutcome>> outcomes) {
        private List<CommandOutcome> await() throws OperatingFault {
            try {
                return outcomes.get();
            } catch (ExecutionException e) {
                if (e.getCause() instanceof OperatingFault fault) {
                    throw fault;
                }
                throw new IllegalStateException(e.getCause());
            } catch (InterruptedException e) {
                throw new IllegalStateException("interrupted while the log was at work", e);
            }
        }
    }

    /** Starts {@code plannerCount} planners, each of which processes up to {@code jobsMax} jobs in a round. */
    SchedulingLoop(RegionLog log, int plannerCount, int jobsMax, Listener listener) {
        this.log = log;
        slotCount = plannerCount * jobsMax;
        plannerThreads = new PlannerThreads(log, log.isForAnyThread() && slotCount > 1 ? plannerCount : 0);
        this.listener = listener;
        committer = new PlanCommitter(log::view, log.term());
        for (int i = 0; i < plannerCount; i++) {
            planners.add(new Planner(PlannerConfig.DEFAULT.at(i, plannerCount)));
        }
    }

    /** Registers the jobs, which are planned as soon as a planner is free. A rejected job is an operating fault. */
    void register(List<Job> jobs) throws OperatingFault {
        if (jobs.isEmpty()) {
            return;
        }
        enqueue(jobs, log.write(submissions(jobs)));
    }

    /**
     * Starts to register jobs that are planned only after {@link #admit}. Meant for the {@code prefetch} of
     * {@link #plan(Prefetch)}, when the log has no other work.
     */
    void registerAhead(List<Job> jobs) throws OperatingFault {
        aheadJobs = jobs;
        ahead = new Sent(List.of(), 0, plannerThreads.register(submissions(jobs)));
        sent.add(ahead);
    }

    /** Queues the jobs of the last {@link #registerAhead}, if they are not queued yet. */
    void admit() throws OperatingFault {
        Sent registration = ahead;
        ahead = null;
        if (registration != null) {
            enqueue(aheadJobs, registration.await());
        }
    }

    private static List<Command> submissions(List<Job> jobs) {
        List<Command> commands = new ArrayList<>(jobs.size());
        jobs.forEach(job -> commands.add(new Command.SubmitJob(job, Command.ANY_INDEX, 0)));
        return commands;
    }

    private void enqueue(List<Job> jobs, List<CommandOutcome> outcomes) throws OperatingFault {
        for (int i = 0; i < outcomes.size(); i++) {
            if (!(outcomes.get(i) instanceof CommandOutcome.JobRegistered registered)) {
                throw new OperatingFault("job " + jobs.get(i).key() + " was not taken: " + outcomes.get(i));
            }
            Evaluation evaluation = Objects.requireNonNull(log.view().evaluation(registered.evalId()));
            waiting.add(new Queued(evaluation, registered.index()));
        }
    }

    /** How many more jobs the next round can process. */
    int freeSlotCount() {
        return Math.max(0, slotCount - open.size() - waiting.size());
    }

    /** Commits the remaining plans and processes the outcomes. Returns false once every job is concluded. */
    boolean settle() throws OperatingFault {
        do {
            receive();
            send(true);
            receive();
            committer.flush(); // The applier may hold back plans while too many are in flight.
        } while (committer.hasEntries());
        responses.forEach(Runnable::run);
        responses.clear();
        concludeAnswered();
        return !open.isEmpty() || !waiting.isEmpty() || !conclusions.isEmpty();
    }

    /** Plans every open evaluation once; meanwhile the first plans are verified and committed. */
    void plan() throws OperatingFault {
        this.<OperatingFault>plan(() -> {});
    }

    /** The same; runs {@code prefetch} as soon as the planners have started. */
    <E extends Exception> void plan(Prefetch<E> prefetch) throws OperatingFault, E {
        while (open.size() < slotCount && !waiting.isEmpty()) {
            Queued queued = waiting.remove();
            int planner = (int) (offerCount++ % planners.size());
            EvaluationRun run = EvaluationRun.pipelined(planners.get(planner), queued.evaluation(), queued.atIndex());
            open.add(new EvaluationInProgress(planner, run));
        }
        plannerThreads.plan(open, log.view());
        prefetch.run();
        int offeredCount = 0;
        for (int i = 0; i < open.size(); i++) {
            if (i % WAKE_COUNT == 0) {
                open.get(Math.min(open.size(), i + WAKE_COUNT) - 1).await();
            }
            EvaluationInProgress evaluationInProgress = open.get(i);
            EvaluationRun.Step step = evaluationInProgress.await();
            clock.note(evaluationInProgress.tookNs());
            if (step instanceof EvaluationRun.Step.Submit submit) {
                committer.offer(submit.plan(), response -> respond(evaluationInProgress, response));
                offeredCount++;
            }
            if (offeredCount == PLANS_MAX) {
                committer.flush();
                send(false);
                offeredCount = 0;
            }
        }
        committer.flush();
    }

    /**
     * Writes the conclusions of the previous round and the proposed plans.
     *
     * @param isLast whether there is nothing else to do meanwhile; then the calling thread writes the batch
     */
    private void send(boolean isLast) throws OperatingFault {
        List<Command.CommitPlans> entries = committer.takeEntries();
        List<Command> batch = new ArrayList<>(entries.size() + 1);
        if (!conclusions.isEmpty()) {
            batch.add(new Command.ConcludeEvaluations(log.term(), conclusions));
            conclusions.clear();
        }
        if (!batch.isEmpty() || !entries.isEmpty()) {
            int entriesFrom = batch.size();
            batch.addAll(entries);
            Future<List<CommandOutcome>> outcomes =
                    isLast ? CompletableFuture.completedFuture(log.write(batch)) : plannerThreads.write(batch);
            sent.add(new Sent(entries, entriesFrom, outcomes));
        }
    }

    private void receive() throws OperatingFault {
        for (Sent plan : sent) {
            List<CommandOutcome> outcomes = plan.await();
            for (int i = 0; i < plan.entries().size(); i++) {
                committer.judged(plan.entries().get(i), outcomes.get(plan.entriesFrom() + i));
            }
        }
        sent.clear();
    }

    private void concludeAnswered() {
        int leftCount = 0;
        for (EvaluationInProgress evaluationInProgress : open) {
            if (!isOver(evaluationInProgress)) {
                open.set(leftCount++, evaluationInProgress);
            }
        }
        open.subList(leftCount, open.size()).clear();
    }

    /** Whether the evaluation is answered; if so, concludes it. */
    private boolean isOver(EvaluationInProgress evaluationInProgress) {
        if (!(evaluationInProgress.step() instanceof EvaluationRun.Step.Conclude end)) {
            return false;
        }
        Evaluation evaluation = evaluationInProgress.evaluation();
        conclusions.add(
                new Conclusion(evaluation.id(), end.status(), end.snapshotIndex(), end.failures(), end.waiting()));
        listener.answered(evaluation, end);
        return true;
    }

    /** Deferred until no planner is running, since planners own their evaluations until then. */
    private void respond(EvaluationInProgress evaluationInProgress, PlanAnswer response) {
        if (response instanceof PlanAnswer.Committed committed) {
            responses.add(() -> evaluationInProgress.answered(EvaluationRun.PlanOutcome.FULL, committed.index()));
        } else if (response instanceof PlanAnswer.Partial partial) {
            conflictCount++;
            responses.add(() -> evaluationInProgress.answered(EvaluationRun.PlanOutcome.PARTIAL, partial.index()));
        } else if (response instanceof PlanAnswer.Refused refused) {
            conflictCount++;
            responses.add(
                    () -> evaluationInProgress.answered(EvaluationRun.PlanOutcome.REFUSED, refused.refreshIndex()));
        } else {
            throw Invariant.broken("a plan without an answer, and the term never changed", response.toString());
        }
    }

    /** CPU time of the planner threads in nanoseconds; 0 if there are none. */
    long plannerCpuNs() {
        return plannerThreads.plannerCpuNs();
    }

    /** CPU time of the log thread in nanoseconds; 0 if there is none. */
    long writerCpuNs() {
        return plannerThreads.writerCpuNs();
    }

    @Override
    public void close() {
        plannerThreads.close();
    }

    /** The planning times. */
    DecisionTimes clock() {
        return clock;
    }

    /** Plans rejected wholly or in part because of a conflict, and planned again. */
    long conflictCount() {
        return conflictCount;
    }
}
