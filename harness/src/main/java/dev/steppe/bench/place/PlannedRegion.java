package dev.steppe.bench.place;

import dev.steppe.applier.PlanAnswer;
import dev.steppe.applier.PlanCommitter;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.model.job.Job;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Plan;
import dev.steppe.replay.RegionLog;
import dev.steppe.replay.UnloggedRegion;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** A region and its applier, in one thread. Owned by one thread. */
public final class PlannedRegion {
    private static final int NODES_AT_ONCE = 1_000;

    private final RegionLog region;
    private final CommandWriter writer;
    private final PlanCommitter committer;

    /** A region without a log, with these nodes, all ready. */
    public PlannedRegion(List<Node> nodes) {
        this(nodes, new UnloggedRegion());
    }

    /** A region whose commands go to {@code region}, which is empty. */
    public PlannedRegion(List<Node> nodes, RegionLog region) {
        this.region = region;
        writer = new CommandWriter(region);
        for (int from = 0; from < nodes.size(); from += NODES_AT_ONCE) {
            int to = Math.min(nodes.size(), from + NODES_AT_ONCE);
            writer.write(List.of(new Command.RegisterNodes(nodes.subList(from, to))));
        }
        committer = new PlanCommitter(region::view, region.term());
    }

    public StateView view() {
        return region.view();
    }

    /** Registers jobs; returns their evaluations, with the view that contains all of them. */
    public List<Churn.Step> submit(List<Job> jobs) {
        List<Command> commands = new ArrayList<>();
        jobs.forEach(job -> commands.add(new Command.SubmitJob(job, Command.ANY_INDEX, 0)));
        List<Churn.Step> steps = new ArrayList<>();
        for (CommandOutcome outcome : writer.write(commands)) {
            if (!(outcome instanceof CommandOutcome.JobRegistered registered)) {
                throw new IllegalStateException("a job was refused: " + outcome);
            }
            steps.add(new Churn.Step(Objects.requireNonNull(view().evaluation(registered.evalId())), view()));
        }
        return steps;
    }

    /** Verifies the plans in order and commits what is valid. Returns an answer for each. */
    public List<PlanAnswer> commit(List<Plan> plans) {
        return committer.commit(plans, entry -> writer.write(List.of(entry)).get(0));
    }

    /** Their clients report these allocations as complete. */
    void complete(List<Allocation> allocations) {
        writer.report(allocations, ClientStatus.COMPLETE, Allocation.Health.UNKNOWN);
    }
}
