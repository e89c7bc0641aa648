package dev.steppe.planner;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.command.Command;
import dev.steppe.command.Command.ConcludeEvaluations.Conclusion;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.command.ReportItem;
import dev.steppe.keyvalue.Quota;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.model.retention.Cutoffs;
import dev.steppe.state.StateView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * What has happened in a region before a scene begins. In a new region many wrong expressions have the right value: an
 * age equals a time, every node is ready, and every row is live. Nothing of this past may change the result of a scene.
 */
public final class Past {
    /** The log time before the first row, which no int holds. */
    public static final long AGE_MS = Duration.ofDays(40).toMillis();
    /** Entries before the first row, for fixtures that number their own entries. No int holds that index. */
    public static final long ENTRY_COUNT = 5_000_000_000L;
    /** How long the work of a scene has run before anything happens to it; longer than every default deadline. */
    public static final long RUN_MS = Duration.ofHours(3).toMillis();
    /** This node stays down, and is larger than all nodes of a scene together. */
    public static final Node RETIRED = Node.of("retired", "dc1", new Resources(1 << 28, 1 << 28, 1 << 28));
    /** The earlier jobs need this limit. */
    public static final String LIMIT = "former_seat";

    private static final String QUOTA = "former-quota";
    private static final Task TASK = Task.of("t", "exec", 1_000, 1_000).withLimit(LIMIT, 1);

    /** A batch job that has succeeded on {@link #RETIRED}. */
    public static final Job BATCH = Job.batch("former-batch", TaskGroup.of("g", 2, TASK));
    /** A service that has run there, and was stopped. */
    public static final Job SERVICE =
            Job.of("former-service", TaskGroup.of("g", 1, TASK).withUpdate(Update.NONE));

    private final Region region;

    /** What the past needs of a fixture. */
    public interface Region {
        /** Applies the command, and plans and commits whatever it calls for. */
        void settle(Command command);

        void pass(long ms);

        StateView view();
    }

    private Past(Region region) {
        this.region = region;
    }

    /** Leaves an old region with ended jobs and a node that is down, whose quota and limit have changed. */
    public static void play(Region region) {
        new Past(region).play();
    }

    /** For a fixture without planners: the commands that plan and conclude the open evaluations. */
    public static List<Command> plansOf(StateView view, long term) {
        List<Command> commands = new ArrayList<>();
        view.forEachOpenEvaluation(evaluation -> {
            Plan plan =
                    new Planner(PlannerConfig.DEFAULT).attempt(evaluation, view).plan();
            Conclusion done = new Conclusion(evaluation.id(), Evaluation.Status.COMPLETE, view.index(), List.of());
            commands.add(
                    plan == null
                            ? new Command.ConcludeEvaluations(term, List.of(done))
                            : new Command.CommitPlans(
                                    term,
                                    List.of(new Command.CommitPlans.Numbered(
                                            view.index(), plan.concludingAt(view.index())))));
        });
        return commands;
    }

    private void play() {
        region.pass(AGE_MS);
        region.settle(new Command.RegisterNodes(List.of(RETIRED)));
        write(Quota.TABLE.put(QUOTA, Quota.of(QuotaLimit.of(3_000, 0)), Command.ANY_INDEX));
        write(Quota.ASSIGNMENTS.put("default", QUOTA, Command.ANY_INDEX));
        region.settle(RegionLimits.put(LIMIT, 3));
        for (Job job : List.of(BATCH, SERVICE)) {
            region.settle(new Command.Submit(job, Command.ANY_INDEX, 0));
            report(job, ClientStatus.RUNNING);
        }
        region.pass(RUN_MS);
        region.settle(new Command.StopJob(SERVICE.key()));
        report(BATCH, ClientStatus.COMPLETE);
        report(SERVICE, ClientStatus.COMPLETE);
        write(RegionLimits.TABLE.delete(LIMIT, Command.ANY_INDEX));
        write(Quota.ASSIGNMENTS.delete("default", Command.ANY_INDEX));
        write(Quota.TABLE.delete(QUOTA, Command.ANY_INDEX));
        region.settle(new Command.SetNodeStatus(List.of(RETIRED.id()), NodeStatus.DOWN));
        Cutoffs nothing = new Cutoffs(0, 0, 0, 0, 0); // The last collection has found these rows too young.
        region.settle(new Command.Collect(nothing, List.of(), List.of(), List.of(), List.of(), List.of()));
    }

    private void write(Write write) {
        region.settle(new Command.WriteKeyValues(List.of(write)));
    }

    private void report(Job job, ClientStatus status) {
        List<Allocation> rows = region.view().allocationsOfJob(job.key());
        assertEquals(job.totalCount(), rows.size());
        region.settle(Command.Report.of(
                RETIRED.id(),
                rows.stream()
                        .map(row -> new ReportItem(row.id(), status, Health.HEALTHY))
                        .toList()));
    }
}
