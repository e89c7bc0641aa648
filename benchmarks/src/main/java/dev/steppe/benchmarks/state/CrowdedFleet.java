package dev.steppe.benchmarks.state;

import dev.steppe.codec.CommandCodec;
import dev.steppe.command.Command;
import dev.steppe.command.Command.ReportAllocations.Report;
import dev.steppe.command.CommandOutcome;
import dev.steppe.fsm.EngineFsm;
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
import dev.steppe.model.placement.Plan;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.agrona.ExpandableArrayBuffer;

/**
 * Large nodes with equally many small allocations, and a job whose plan is applied repeatedly, as an entry of the log.
 * Owned by one thread.
 */
final class CrowdedFleet {
    private static final long TERM = 1;
    private static final int JOB_ROWS = 1_000;
    private static final int NODES_AT_ONCE = 1_000;
    private static final int NODE_MHZ = 64_000;
    private static final int TASK_MHZ = 20;
    private static final int SCORE = 500_000;

    private final CommandCodec codec = new CommandCodec();
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(1 << 16);
    private final EntryPosition at = new EntryPosition();
    private final EngineFsm fsm = new EngineFsm(newer -> view = newer);
    private final int nodeCount;
    private StateView view = new StateStore().view();
    private JobKey latest = JobKey.of("none");
    private long index;
    private long planCount;
    private int entryBytes;

    /** A fleet with {@code allocationCount} running allocations. */
    CrowdedFleet(int nodeCount, int allocationCount) {
        this.nodeCount = nodeCount;
        for (int from = 0; from < nodeCount; from += NODES_AT_ONCE) {
            List<Node> nodes = new ArrayList<>();
            for (int i = from; i < Math.min(nodeCount, from + NODES_AT_ONCE); i++) {
                nodes.add(Node.of("node-" + i, "dc1", new Resources(NODE_MHZ, 256_000, 1_000_000)));
            }
            apply(new Command.RegisterNodes(nodes));
        }
        for (int i = 0; i < allocationCount; i += JOB_ROWS) {
            prepare(Math.min(JOB_ROWS, allocationCount - i), i, 1);
            place();
            publish();
        }
        latest = JobKey.of("none");
    }

    /** The most running allocations that leave capacity for a plan of {@code rowCount}. CPU runs out first. */
    static long allocationsMax(int nodeCount, int rowCount) {
        int plannedOnNode = (rowCount + nodeCount - 1) / nodeCount;
        return (long) nodeCount * (NODE_MHZ / TASK_MHZ - plannedOnNode);
    }

    StateView view() {
        return view;
    }

    /**
     * Ends the allocations of the last {@link #place} and creates the entry of another plan: {@code rowCount}
     * allocations of one job, each {@code step} nodes after the previous one.
     */
    void turnOver(int rowCount, int step) {
        for (Allocation row : view.allocationsOfJob(latest)) {
            apply(new Command.ReportAllocations(
                    row.nodeId(), List.of(new Report(row.id(), ClientStatus.COMPLETE, Allocation.Health.UNKNOWN))));
        }
        prepare(rowCount, 0, step);
    }

    /** Applies the entry, which must be accepted: a rejected one costs almost nothing. */
    void place() {
        index++;
        CommandOutcome outcome = fsm.apply(at.at(index, TERM, index), buffer, 0, entryBytes);
        if (!(outcome instanceof CommandOutcome.PlansJudged judged)
                || !judged.plans().get(0).isFull()) {
            throw new IllegalStateException("the batch was refused: " + outcome);
        }
    }

    /** Publishes the resulting view. */
    void publish() {
        fsm.applied(index, index);
    }

    private void prepare(int rowCount, int firstNode, int step) {
        latest = JobKey.of("job-" + ++planCount);
        Task task = Task.of("run", "exec", TASK_MHZ, 40);
        apply(new Command.SubmitJob(
                Job.of(latest.id(), TaskGroup.of("work", rowCount, task)).withType(JobType.BATCH),
                Command.ANY_INDEX,
                0));
        publish();
        JobVersion job = Objects.requireNonNull(view.job(latest));
        List<Plan.Place> places = new ArrayList<>(rowCount);
        for (int i = 0; i < rowCount; i++) {
            int node = (firstNode + i * step) % nodeCount;
            places.add(new Plan.Place(
                    "work", i, "node-" + node, view.nodeAt(node).specIndex(), job.version(), false, null, SCORE));
        }
        Plan plan = new Plan(
                view.evaluationsOfJob(latest).get(0).id(),
                latest,
                new Plan.Basis(job.indexes().createIndex(), job.version(), 0, 0, 0),
                false,
                places,
                List.of(),
                List.of(),
                Plan.DeploymentChange.NONE);
        entryBytes = codec.encode(
                new Command.CommitPlans(TERM, List.of(new Command.CommitPlans.Numbered(planCount, plan))), buffer, 0);
    }

    private void apply(Command command) {
        index++;
        CommandOutcome outcome = fsm.apply(at.at(index, TERM, index), command);
        if (outcome instanceof CommandOutcome.Refused refused) {
            throw new IllegalStateException(refused.sentence());
        }
    }
}
