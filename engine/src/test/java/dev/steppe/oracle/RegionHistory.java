package dev.steppe.oracle;

import dev.steppe.applier.PlanCommitter;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.ReportItem;
import dev.steppe.fsm.EngineFsm;
import dev.steppe.fsm.HistorySink;
import dev.steppe.leader.Decisions;
import dev.steppe.model.config.NodePool;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.History;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.model.volume.Volume;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * A small region that lives through whatever befalls one, through its own state machine: machines come, change, fall
 * silent and return; jobs of all types are submitted, scaled, reverted, stopped and purged; clients report; operators
 * drain, promote and pause.
 */
final class RegionHistory {
    static final long TERM = 1;
    static final int JOB_COUNT = 5;

    private static final int NODE_COUNT = 5;
    private static final JobType[] TYPES = {
        JobType.SERVICE, JobType.BATCH, JobType.SYSTEM, JobType.SYSBATCH, JobType.SERVICE
    };

    private final SplittableRandom random;
    private final NodeDraw nodes;
    private final JobDraw jobs;
    private final VolumeDraw volumes;
    private final EngineFsm fsm;
    private final EntryPosition at = new EntryPosition();
    private final List<Entry> log = new ArrayList<>();
    private StateView view = new StateStore().view();
    private long index;
    private long nowMs;

    /** A command and the log time at which it was applied, milliseconds. */
    record Entry(Command command, long nowMs) {}

    RegionHistory(SplittableRandom random) {
        this(random, HistorySink.NONE);
    }

    /** {@code sink} takes what is collected. */
    RegionHistory(SplittableRandom random, HistorySink sink) {
        this.random = random;
        fsm = new EngineFsm(newer -> view = newer, sink);
        nodes = new NodeDraw(random);
        jobs = new JobDraw(random);
        volumes = new VolumeDraw(random);
        apply(new Command.PutNodePool(new NodePool(
                NodeDraw.OTHER_POOL,
                "",
                random.nextBoolean() ? SchedulerConfig.Algorithm.SPREAD : null,
                random.nextInt(3) == 0 ? null : (Boolean) random.nextBoolean())));
        configure();
        for (int i = random.nextInt(NODE_COUNT); i >= 0; i--) {
            apply(new Command.RegisterNodes(List.of(nodes.node(i))));
        }
        for (int i = random.nextInt(12); i > 0; i--) {
            apply(new Command.PutVolume(volumes.volume(NODE_COUNT)));
        }
    }

    StateView view() {
        return view;
    }

    /** The log time of the next entry. */
    long nowMs() {
        return nowMs;
    }

    /** Every entry so far, from index 1. */
    List<Entry> log() {
        return log;
    }

    /** The next entry of the log. */
    CommandOutcome apply(Command command) {
        index++;
        Command decided = Decisions.of(command, view, view.index(), nowMs);
        log.add(new Entry(decided, nowMs));
        CommandOutcome outcome = fsm.apply(at.at(index, TERM, nowMs), decided);
        fsm.applied(index, nowMs);
        return outcome;
    }

    private static JobKey key(int number) {
        return JobKey.of("j" + number);
    }

    /** Something happens. */
    void disturb() {
        nowMs += random.nextInt(4) == 0 ? random.nextInt(40_000) : random.nextInt(500);
        int number = random.nextInt(JOB_COUNT);
        JobKey key = key(number);
        JobVersion job = view.job(key);
        int dice = random.nextInt(100);
        if (dice < 22 || job == null) {
            boolean isNew = job == null || random.nextInt(3) == 0;
            Job next = isNew ? jobs.job(key, TYPES[number]) : jobs.changed(job.spec());
            apply(new Command.Submit(next, Command.ANY_INDEX, 0));
        } else if (dice < 40) {
            disturbNode();
        } else if (dice < 62) {
            report(view.allocationsOfJob(key));
        } else if (dice < 72) {
            operate(job);
        } else if (dice < 80) {
            mark(view.allocationsOfJob(key));
        } else if (dice < 94) {
            deploy(view.deploymentsOfJob(key));
        } else if (dice < 97) {
            Volume volume = volumes.volume(NODE_COUNT);
            boolean isDropped = random.nextInt(4) == 0;
            apply(
                    isDropped
                            ? new Command.DropVolume(volume.namespace(), volume.id())
                            : new Command.PutVolume(VolumeDraw.claimed(volume, view.allocationsOfJob(key))));
        } else {
            configure();
            keep("key/" + random.nextInt(40));
        }
    }

    private void keep(String key) {
        Opaque value = Opaque.of("value " + random.nextInt(100));
        apply(new Command.WriteKeyValues(List.of(
                random.nextInt(4) == 0
                        ? Command.WriteKeyValues.Write.delete(key, Command.ANY_INDEX)
                        : Command.WriteKeyValues.Write.put(key, value, Command.ANY_INDEX))));
    }

    private void configure() {
        SchedulerConfig.Preemption preemption = new SchedulerConfig.Preemption(
                random.nextInt(4) > 0, random.nextBoolean(), random.nextBoolean(), random.nextBoolean());
        SchedulerConfig.Algorithm algorithm =
                random.nextBoolean() ? SchedulerConfig.Algorithm.BINPACK : SchedulerConfig.Algorithm.SPREAD;
        apply(new Command.SetSchedulerConfig(
                new SchedulerConfig(algorithm, preemption, random.nextBoolean(), false, false)));
    }

    private void disturbNode() {
        int number = random.nextInt(NODE_COUNT);
        List<String> node = List.of("n" + number);
        NodeRow row = view.node("n" + number);
        if (row != null && row.status() != NodeStatus.READY && random.nextBoolean()) {
            apply(new Command.SetNodeStatus(node, NodeStatus.READY));
            report(view.liveAllocationsOn(row.ordinal()));
            return;
        }
        switch (random.nextInt(8)) {
            case 0, 1 -> apply(new Command.RegisterNodes(List.of(nodes.node(number))));
            case 2 -> {
                NodeRow.Eligibility[] all = NodeRow.Eligibility.values();
                NodeRow.Eligibility next = all[random.nextInt(all.length)];
                boolean hasDeadline = next == NodeRow.Eligibility.DRAINING && number % 2 == 0;
                apply(
                        hasDeadline
                                ? new Command.DrainNodes(node, DrainSpec.atOnce())
                                : new Command.SetEligibility(node, next));
                apply(new Command.FinishDrain(node));
            }
            case 3 -> apply(new Command.SetNodeStatus(node, NodeStatus.DOWN));
            case 4, 5, 6 -> apply(new Command.SetNodeStatus(node, NodeStatus.DISCONNECTED));
            default -> apply(new Command.SetNodeStatus(node, NodeStatus.READY));
        }
    }

    private void report(List<Allocation> rows) {
        for (Allocation allocation : rows) {
            NodeRow node = view.node(allocation.nodeId());
            boolean isHeard = node != null && node.status() == NodeStatus.READY;
            if (!isHeard || allocation.status().client().isTerminal() || random.nextInt(3) == 0) {
                continue;
            }
            int dice = random.nextInt(12);
            ClientStatus client =
                    dice < 2 ? ClientStatus.FAILED : dice == 2 ? ClientStatus.COMPLETE : ClientStatus.RUNNING;
            Health health = dice < 2 || dice == 3 ? Health.UNHEALTHY : dice == 4 ? Health.UNKNOWN : Health.HEALTHY;
            History.Tasks tasks = new History.Tasks(
                    client.isTerminal() ? nowMs : 0,
                    client == ClientStatus.COMPLETE && random.nextInt(4) > 0,
                    nowMs / 2);
            apply(Command.Report.of(
                    allocation.nodeId(), List.of(new ReportItem(allocation.id(), client, health, tasks))));
        }
    }

    private void operate(JobVersion job) {
        switch (random.nextInt(6)) {
            case 0 -> apply(new Command.StopJob(job.key()));
            case 1 -> apply(new Command.PurgeJob(job.key(), 0));
            case 2 ->
                apply(new Command.RevertJob(job.key(), random.nextInt((int) job.version() + 1), Command.ANY_INDEX, 0));
            case 3 -> apply(new Command.EvaluateJob(job.key(), random.nextBoolean()));
            default ->
                apply(new Command.ScaleGroup(
                        job.key(),
                        job.spec().groups().get(0).name(),
                        job.spec().type().isOnEveryNode() ? random.nextInt(2) : random.nextInt(6),
                        Command.ANY_INDEX,
                        0));
        }
    }

    private void mark(List<Allocation> rows) {
        List<AllocationId> some = new ArrayList<>();
        for (Allocation allocation : rows) {
            if (random.nextInt(3) == 0) {
                some.add(allocation.id());
            }
        }
        if (!some.isEmpty()) {
            boolean migrate = random.nextBoolean();
            History.Transition transition =
                    new History.Transition(migrate, !migrate, !migrate && random.nextBoolean(), random.nextInt(5) == 0);
            apply(new Command.MarkAllocations(
                    some, transition, migrate ? Evaluation.Trigger.NODE_DRAIN : Evaluation.Trigger.ALLOC_RESCHEDULE));
        }
    }

    private void deploy(List<Deployment> rows) {
        if (!rows.isEmpty()) {
            long id = rows.get(rows.size() - 1).id();
            switch (random.nextInt(6)) {
                case 0 -> apply(new Command.FailDeployment(id, StatusReason.UNHEALTHY, ""));
                case 1 -> apply(new Command.PauseDeployment(id, random.nextInt(3) == 0));
                default -> apply(new Command.PromoteDeployment(id, List.of()));
            }
        }
    }

    /** An evaluation that is due, oldest first or any; one is asked for if there is none. */
    Evaluation due() {
        List<Evaluation> due = new ArrayList<>();
        view.forEachOpenEvaluation(evaluation -> {
            boolean isRequested = evaluation.status() == Evaluation.Status.PENDING || random.nextInt(8) == 0;
            if (isRequested && evaluation.waitUntilMs() <= nowMs) {
                due.add(evaluation);
            }
        });
        if (!due.isEmpty()) {
            return due.get(random.nextInt(due.size()));
        }
        for (int i = 0; i < JOB_COUNT; i++) {
            if (view.job(key(i)) != null) {
                apply(new Command.CreateEvaluations(List.of(
                        new Command.CreateEvaluations.Asked(key(i), Evaluation.Trigger.DEPLOYMENT_WATCHER, 0, 0))));
                return known(Evaluation.idAt(index, 0));
            }
        }
        disturb();
        return due();
    }

    /** The row of an evaluation that exists. */
    Evaluation known(long id) {
        Evaluation row = view.evaluation(id);
        if (row == null) {
            throw new AssertionError("no evaluation " + id);
        }
        return row;
    }

    /** The applier of a new leader. */
    PlanCommitter newCommitter() {
        return new PlanCommitter(this::view, TERM);
    }
}
