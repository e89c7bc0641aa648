package dev.steppe.sim.engine;

import dev.steppe.api.EngineAnswer;
import dev.steppe.check.InvariantViolated;
import dev.steppe.command.Command;
import dev.steppe.command.Submission;
import dev.steppe.command.WaitingTask;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.model.job.Dependency;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Progress;
import dev.steppe.model.placement.Progress.Outcome;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.pipeline.JobGate;
import dev.steppe.pipeline.RunOutcomes;
import dev.steppe.server.JointSubmission;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.stream.Collectors;

/** Sends the requests of a dispatcher, each through the next member, and brings all pipelines to their end (W7). */
final class PipelineOperator {
    private static final long RETRY_MS = 300;
    private static final long CHECK_EVERY_MS = 1_000;
    /** Longer than a node is held back that was lost again and again. */
    private static final int HELD_BACK_INTERVALS = 400;
    /** Longer than a new leader waits for a node. */
    private static final int FAILOVER_INTERVALS = 32;
    /** Longer than a time limit and its grace. */
    private static final long SILENCE_MAX_MS = 70_000;
    /** For hanging tasks, one after the other, and the grace of their time limits. */
    private static final long REST_MAX_MS = 300_000;
    /** A submission may leave a failed job as it is, and a resumption a purged one. */
    private static final int ROUNDS_MAX = 3;

    private final EngineWorld world;
    private final PipelineChecker checker;
    private final BacklogChecker backlogs;
    private final WorkerFleet fleet;
    private int requestCount;
    private int openCount;

    PipelineOperator(EngineWorld world, PipelineChecker checker, BacklogChecker backlogs, WorkerFleet fleet) {
        this.backlogs = backlogs;
        this.fleet = fleet;
        this.world = world;
        this.checker = checker;
    }

    private SimCallHost nextMember() {
        return new SimCallHost(world, 1 + requestCount++ % Setup.SERVER_COUNT);
    }

    /** Sends a request once. */
    void send(LongFunction<Ask> request) {
        openCount++;
        CompletableFuture<Void> _ = nextMember().send(request).thenRun(() -> openCount--);
    }

    void propose(Command command) {
        send(id -> new GatewayMessage.Propose(id, command));
    }

    /** Submits the whole list again until each job is accepted or refused, as the manual says. */
    void submitAll(List<Job> jobs) {
        openCount++;
        CompletableFuture<List<EngineAnswer>> _ = JointSubmission.submit(
                        jobs.stream().map(JointSubmission.Step::of).toList(), new StepSender(nextMember(), jobs))
                .whenComplete((answers, fault) -> {
                    world.findings().check(fault == null, "W8", "a joint submission fails", fault);
                    boolean isOpen = fault == null && answers.stream().anyMatch(EngineAnswer.Unknown.class::isInstance);
                    world.write("operator", () -> "gets " + answers);
                    checker.metIf(isOpen, PipelineMark.SUBMISSION_REPEATED);
                    world.after(RETRY_MS, () -> {
                        openCount--;
                        if (isOpen) {
                            submitAll(jobs);
                        }
                    });
                });
    }

    /** Submits the tasks again until they are accepted or refused, as {@code Engine.tasks} does. */
    void submitTasks(PipelineAction.SubmitTasks tasks) {
        openCount++;
        backlogs.submitted(tasks);
        CompletableFuture<Void> _ = nextMember()
                .send(id -> requestOf(tasks, id))
                .thenAccept(answer -> {
                    world.write("operator", () -> "gets " + answer + " for " + tasks.names());
                    if (answer instanceof EngineAnswer.Refused refused) {
                        world.findings().check(!isMalformed(refused.code()), "W14", "valid tasks are refused", refused);
                    }
                    if (answer instanceof EngineAnswer.Accepted
                            || (answer instanceof EngineAnswer.Refused refused
                                    && refused.code().category() == RefusalCode.Category.INDEX_CONFLICT)) {
                        backlogs.accepted(tasks);
                    }
                    world.after(RETRY_MS, () -> {
                        openCount--;
                        if (answer instanceof EngineAnswer.Unknown) {
                            submitTasks(tasks);
                        }
                    });
                });
    }

    /** The namespace or the awaited task may be gone, or still on its way. */
    private static boolean isMalformed(RefusalCode code) {
        return code == RefusalCode.COMMAND_UNREADABLE
                || (code.category() == RefusalCode.Category.INVALID_JOB
                        && code != RefusalCode.DEPENDENCY_UNKNOWN
                        && code != RefusalCode.JOB_NAMESPACE_MISSING);
    }

    private static Ask requestOf(PipelineAction.SubmitTasks tasks, long requestId) {
        List<WaitingTask> rows =
                tasks.names().stream().map(tasks.shape()::taskOf).toList();
        if (rows.size() > 1) {
            Job shape = tasks.shape().jobOf(new WaitingTask(rows.get(0).name(), Opaque.NONE));
            return new GatewayMessage.Propose(
                    requestId, new Command.Submit(new Submission(shape, 0, 0).with(Submission.TASKS, rows)));
        }
        Job job = tasks.shape().jobOf(rows.get(0));
        String[] awaitedIds =
                tasks.awaited().stream().map(name -> WaitingTask.PREFIX + name).toArray(String[]::new);
        return new GatewayMessage.Submit(
                requestId, awaitedIds.length == 0 ? job : job.afterSuccessOf(awaitedIds), 0, 0);
    }

    private record StepSender(SimCallHost member, List<Job> jobs) implements JointSubmission.Sender<EngineAnswer> {
        @Override
        public CompletableFuture<EngineAnswer> submit(int position, List<String> togetherIds) {
            Job job = jobs.get(position);
            if (togetherIds.isEmpty()) {
                return member.send(id -> new GatewayMessage.Submit(id, job, Command.ANY_INDEX, 0));
            }
            var submission = new Command.Submit(new Submission(job, Command.ANY_INDEX, 0));
            Command step = new Command.Submit(submission.items().get(0).with(Submission.TOGETHER_IDS, togetherIds));
            return member.send(id -> new GatewayMessage.Propose(id, step));
        }

        @Override
        public boolean isAccepted(EngineAnswer response) {
            return response instanceof EngineAnswer.Accepted;
        }

        @Override
        public boolean isRefused(EngineAnswer response) {
            return response instanceof EngineAnswer.Refused;
        }

        @Override
        public EngineAnswer refuse(int position, Refusal refusal) {
            return EngineAnswer.Refused.of(refusal);
        }
    }

    /** Faults have ended. Resumes what has not succeeded, and submits it again if that does not help. */
    void finishAll() {
        awaitEnds();
        for (int round = 0; round < ROUNDS_MAX && !undone().isEmpty(); round++) {
            for (Job job : undone()) {
                propose(new Command.ResumePipeline(job.key(), 0));
            }
            awaitEnds();
            undone().stream()
                    .map(job -> job.totalCount() > 0 ? job : PipelineGenerator.withCount(job, 1))
                    .collect(Collectors.groupingBy(job -> job.key().namespace(), TreeMap::new, Collectors.toList()))
                    .values()
                    .forEach(this::submitAll);
            awaitEnds();
        }
        for (Job job : undone()) {
            world.findings().violate("W7", job.key().id() + " does not succeed: " + describe(job));
        }
        backlogs.checkAtRest(world.view());
        world.findings().throwViolation();
    }

    private List<Job> undone() {
        return checker.jobs().stream()
                .filter(job -> outcomeOf(job.key()) != Outcome.SUCCEEDED)
                .toList();
    }

    private void awaitEnds() {
        long intervalMs = world.setup().scheduling().heartbeatMs();
        long endMs = world.nowMs() + REST_MAX_MS + HELD_BACK_INTERVALS * intervalMs;
        long changedMs = world.nowMs();
        for (String unrest = unrest(); !unrest.isEmpty(); unrest = unrest()) {
            if (world.nowMs() > Math.min(endMs, changedMs + SILENCE_MAX_MS + FAILOVER_INTERVALS * intervalMs)) {
                throw new InvariantViolated(unrest.equals(backlogs.unrest()) ? "W15" : "W7", unrest);
            }
            long hash = world.view().stateHash();
            liftObstacles();
            world.run(CHECK_EVERY_MS);
            changedMs = world.view().stateHash() == hash && fleet.isReadyIn(world.view()) ? changedMs : world.nowMs();
        }
    }

    /** Empty if each job has ended, or awaits one that a drain has left undone. */
    private String unrest() {
        for (Job job : checker.jobs()) {
            boolean awaitsOthers = Dependency.allOf(job).stream()
                    .map(id -> outcomeOf(new JobKey(job.key().namespace(), id)))
                    .anyMatch(other -> other == Outcome.UNFINISHED || other == Outcome.DRAINED);
            boolean isBusy = !new JobDemand(world.view(), job.key()).live().isEmpty();
            if (outcomeOf(job.key()) == Outcome.UNFINISHED && (isBusy || !awaitsOthers)) {
                return job.key().id() + " does not end: " + describe(job);
            }
        }
        return openCount > 0 ? "a request gets no response" : backlogs.unrest();
    }

    private Outcome outcomeOf(JobKey key) {
        Progress end = RunOutcomes.valueOf(
                RunOutcomes.row(world.view(), key, world.view().job(key)));
        return end == null ? Outcome.UNFINISHED : end.outcome();
    }

    private String describe(Job job) {
        StateView view = world.view();
        return Findings.label(outcomeOf(job.key())) + ", waits for "
                + JobGate.of(view, job.key()).reasons(view, job.key()) + ", "
                + Descriptions.describe(view.allocationsOfJob(job.key()));
    }

    /** Releases jobs and opens nodes. */
    private void liftObstacles() {
        StateView view = world.view();
        for (Job job : checker.jobs()) {
            if (JobGate.of(view, job.key()).isHeld()) {
                world.propose(new Command.HoldJob(job.key(), false));
            }
        }
        for (int ordinal = 0; ordinal < view.nodeCount(); ordinal++) {
            NodeRow node = view.nodeAt(ordinal);
            if (node.eligibility() == NodeRow.Eligibility.INELIGIBLE) {
                world.propose(new Command.SetEligibility(List.of(node.node().id()), NodeRow.Eligibility.ELIGIBLE));
            }
        }
    }
}
