package dev.steppe.benchmarks.history;

import dev.steppe.codec.CommandCodec;
import dev.steppe.command.Command;
import dev.steppe.command.Command.ReportAllocations.Report;
import dev.steppe.command.CommandOutcome;
import dev.steppe.fsm.EngineFsm;
import dev.steppe.fsm.HistorySink;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.retention.Cutoffs;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import org.agrona.ExpandableArrayBuffer;

/**
 * A region that applies encoded entries, one for each view, as a server does with its log; therefore its heap usage is
 * that of a server. Does not plan: each job has a node of its own. Owned by one thread.
 */
final class LoggedFleet {
    /** Allocations of one job. */
    static final int JOB_ROWS = 100;

    private static final long TERM = 1;
    /** More than the number of simultaneous batch jobs. */
    private static final int SPARE_NODES = 50;

    private static final int NODES_EACH = 1_000;

    private final CommandCodec codec = new CommandCodec();
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(1 << 16);
    private final EntryPosition at = new EntryPosition();
    private final EngineFsm fsm;
    private final int liveNodeCount;
    private StateView view = new StateStore().view();
    private long index;
    private long planCount;
    private long jobCount;
    private int nextLiveNode;
    private int nextSpareNode;

    /** Nodes for {@code liveCount} allocations of services, and {@link #SPARE_NODES} for batch jobs. */
    LoggedFleet(int liveCount, HistorySink sink) {
        fsm = new EngineFsm(newer -> view = newer, sink);
        liveNodeCount = liveCount / JOB_ROWS;
        int nodeCount = liveNodeCount + SPARE_NODES;
        for (int from = 0; from < nodeCount; from += NODES_EACH) {
            List<Node> nodes = new ArrayList<>();
            for (int i = from; i < Math.min(nodeCount, from + NODES_EACH); i++) {
                nodes.add(Node.of("node-" + i, "dc1", new Resources(64_000, 256_000, 1_000_000)));
            }
            apply(new Command.RegisterNodes(nodes));
        }
    }

    StateView view() {
        return view;
    }

    /** Adds a job whose allocations are all running. */
    JobKey run(JobType type) {
        JobKey key = JobKey.of("work-" + jobCount++);
        Task task = Task.of("main", "docker", 500, 256);
        Job job = Job.of(key.id(), TaskGroup.of("workers", JOB_ROWS, task)).withType(type);
        apply(new Command.SubmitJob(job, Command.ANY_INDEX, 0));
        boolean isLongRunning = type == JobType.SERVICE;
        place(key, isLongRunning ? nextLiveNode++ : liveNodeCount + nextSpareNode++ % SPARE_NODES);
        report(key, ClientStatus.RUNNING);
        return key;
    }

    private void place(JobKey key, int node) {
        JobVersion job = view.job(key);
        if (job == null) {
            throw new IllegalStateException("refused: " + key);
        }
        List<Plan.Place> places = new ArrayList<>(JOB_ROWS);
        for (int i = 0; i < JOB_ROWS; i++) {
            places.add(new Plan.Place(
                    "workers", i, "node-" + node, view.nodeAt(node).specIndex(), job.version(), false, null, 500_000));
        }
        long evalId = openEvaluations(key).get(0).id();
        Plan.Basis basis = new Plan.Basis(job.indexes().createIndex(), job.version(), 0, 0, 0);
        Plan plan = new Plan(evalId, key, basis, false, places, List.of(), List.of(), Plan.DeploymentChange.NONE);
        planCount++;
        apply(new Command.CommitPlans(TERM, List.of(new Command.CommitPlans.Numbered(planCount, plan))));
        if (view.allocationsOfJob(key).size() != JOB_ROWS) {
            throw new IllegalStateException("not all placed: " + key);
        }
        conclude(key);
    }

    /** Completes all allocations of the job, and the job itself. */
    void finish(JobKey key) {
        report(key, ClientStatus.COMPLETE);
        conclude(key);
    }

    private void report(JobKey key, ClientStatus client) {
        boolean isEnded = client == ClientStatus.COMPLETE;
        List<Allocation> rows = view.allocationsOfJob(key);
        History.Tasks tasks = new History.Tasks(isEnded ? index : 0, isEnded, index);
        apply(new Command.ReportAllocations(
                rows.get(0).nodeId(),
                rows.stream()
                        .map(row -> new Report(row.id(), client, Allocation.Health.UNKNOWN, tasks))
                        .toList()));
    }

    private void conclude(JobKey key) {
        List<Command.ConcludeEvaluations.Conclusion> conclusions = new ArrayList<>();
        for (Evaluation open : openEvaluations(key)) {
            conclusions.add(new Command.ConcludeEvaluations.Conclusion(
                    open.id(), Evaluation.Status.COMPLETE, view.index(), List.of()));
        }
        apply(new Command.ConcludeEvaluations(TERM, conclusions));
    }

    private List<Evaluation> openEvaluations(JobKey key) {
        return view.evaluationsOfJob(key).stream()
                .filter(evaluation -> !evaluation.status().isTerminal())
                .toList();
    }

    /** Removes the job and its allocations from the state; returns their ids. */
    List<AllocationId> collect(JobKey key) {
        List<AllocationId> ids =
                view.allocationsOfJob(key).stream().map(Allocation::id).toList();
        apply(new Command.Collect(
                new Cutoffs(index, index, index, index, index),
                List.of(key),
                ids,
                view.evaluationsOfJob(key).stream().map(Evaluation::id).toList(),
                List.of(),
                List.of()));
        if (!view.allocationsOfJob(key).isEmpty()) {
            throw new IllegalStateException("not all collected: " + key);
        }
        return ids;
    }

    private void apply(Command command) {
        index++;
        int lengthBytes = codec.encode(command, buffer, 0);
        CommandOutcome outcome = fsm.apply(at.at(index, TERM, index), buffer, 0, lengthBytes);
        if (outcome instanceof CommandOutcome.Refused refused) {
            throw new IllegalStateException(refused.sentence());
        }
        fsm.applied(index, index);
    }
}
