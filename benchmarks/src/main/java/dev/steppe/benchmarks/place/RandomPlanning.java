package dev.steppe.benchmarks.place;

import dev.steppe.applier.PlanAnswer;
import dev.steppe.applier.PlanCommitter;
import dev.steppe.bench.place.CommandWriter;
import dev.steppe.bench.place.Fleet;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.fsm.EngineFsm;
import dev.steppe.leader.Decisions;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.planner.EvaluationRun;
import dev.steppe.planner.EvaluationRun.PlanOutcome;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import dev.steppe.workload.FleetGenerator;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.zip.CRC32;

/**
 * Plans random work and keeps a checksum of all plans and conclusions: new and changed jobs with preferences, distinct
 * constraints, ports, canaries and preemption, while allocations end and nodes go down. Up to three planners have
 * several plans in flight, and the fleet is large enough for their index. Owned by one thread.
 */
final class RandomPlanning {
    private static final String PLATFORM = "${attr." + FleetGenerator.PLATFORM + "}";
    private static final Pattern ALLOCATION_ID = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
    private static final long TERM = 1;
    private static final int JOBS_AT_ONCE = 4;
    private static final int[] COUNTS = {0, 1, 1, 3, 20, 70, 400};
    private static final GroupNeeds PORT = new GroupNeeds(
            new NetworkAsk("", List.of(new NetworkAsk.Port("http", 0, 0, "", false))), List.of(), false, false);

    private final SplittableRandom random;
    /** Not a server: its leader's entries and its clock would change indexes and times, which the checksum contains. */
    private final EngineFsm fsm = new EngineFsm(newer -> view = newer);

    private final PlanCommitter committer = new PlanCommitter(() -> this.view, TERM);
    private final List<Planner> planners = new ArrayList<>();
    private final List<Job> jobs = new ArrayList<>();
    /** The checksum has a label for each ID, since IDs depend on whether a refused plan takes a sequence number. */
    private final Map<String, String> labels = new HashMap<>();

    private final CRC32 checksum = new CRC32();
    private StateView view = new StateStore().view();
    private long logTimeMs;
    private long placeCount;
    private long stopCount;
    private long evictionCount;

    RandomPlanning(int seed) {
        random = new SplittableRandom(seed);
        write(new Command.RegisterNodes(new Fleet(Fleet.Kind.FLEET, random.nextInt(260, 500), seed).nodes()));
        int plannerCount = 1 + seed % 3;
        for (int i = 0; i < plannerCount; i++) {
            planners.add(new Planner(PlannerConfig.DEFAULT.at(i, plannerCount)));
        }
        write(new Command.SetSchedulerConfig(new SchedulerConfig(
                seed % 4 == 3 ? SchedulerConfig.Algorithm.SPREAD : SchedulerConfig.Algorithm.BINPACK,
                new SchedulerConfig.Preemption(true, false, false, true),
                false,
                false,
                false)));
    }

    private CommandOutcome write(Command command) {
        return write(List.of(command)).get(0);
    }

    /** Applies the commands and publishes one view, a millisecond after the last. */
    private List<CommandOutcome> write(List<Command> commands) {
        List<CommandOutcome> outcomes = new ArrayList<>();
        long index = view.index();
        logTimeMs++;
        for (Command command : commands) {
            outcomes.add(fsm.apply(
                    new EntryPosition().at(++index, TERM, logTimeMs),
                    Decisions.of(command, view, view.index(), logTimeMs)));
        }
        fsm.applied(index, logTimeMs);
        return outcomes;
    }

    /** Plans some jobs; then allocations start or end, and sometimes a node goes down. */
    void runRound() {
        planRound();
        disturb();
    }

    /** Sums over all plans so far. */
    record Totals(long placeCount, long stopCount, long evictionCount, long checksum) {}

    Totals totals() {
        return new Totals(placeCount, stopCount, evictionCount, checksum.getValue());
    }

    /** Each job is planned on a newer view than the job before, whose plan is still in flight. */
    private void planRound() {
        List<EvaluationRun> runs = new ArrayList<>();
        List<EvaluationRun.Step> steps = new ArrayList<>();
        int first = random.nextInt(Math.max(1, jobs.size()));
        int knownCount = jobs.size();
        for (int i = 0; i < JOBS_AT_ONCE; i++) {
            Job job = first + i < knownCount && random.nextBoolean() ? changed(first + i) : added();
            Planner planner = planners.get(random.nextInt(planners.size()));
            var registered = (CommandOutcome.JobRegistered) write(new Command.Submit(job, Command.ANY_INDEX, 0));
            runs.add(EvaluationRun.pipelined(planner, Objects.requireNonNull(view.evaluation(registered.evalId())), 0));
            steps.add(runs.get(i).plan(view));
        }
        for (int i = 0; i < JOBS_AT_ONCE; i++) {
            steps.set(i, commit(runs.get(i), steps.get(i)));
        }
        for (int i = 0; i < JOBS_AT_ONCE; i++) {
            EvaluationRun.Step step = steps.get(i);
            while (step instanceof EvaluationRun.Step.Await) {
                step = commit(runs.get(i), runs.get(i).plan(view));
            }
            EvaluationRun.Step.Conclude end = (EvaluationRun.Step.Conclude) step;
            note(List.of(
                    end.status(),
                    end.snapshotIndex(),
                    end.failures().stream().map(GroupFailure::unplacedCount).toList()));
        }
    }

    /** Commits the step's plan, if it has one; returns the next step. */
    private EvaluationRun.Step commit(EvaluationRun run, EvaluationRun.Step step) {
        if (!(step instanceof EvaluationRun.Step.Submit submit)) {
            return step;
        }
        note(ALLOCATION_ID.matcher(submit.plan().toString()).replaceAll(id -> labels.get(id.group())));
        placeCount += submit.plan().places().size();
        stopCount += submit.plan().stops().size();
        evictionCount += submit.plan().evictions().size();
        long index = view.index();
        PlanAnswer response = committer.commit(submit.plan(), this::write);
        if (view.index() == index) {
            // Some builds refuse a plan without an entry. Indexes are part of the checksum, so they must stay equal.
            write(new Command.RegisterNodes(List.of()));
        }
        for (Allocation allocation : view.allocationsOfJob(submit.plan().job())) {
            labels.putIfAbsent(allocation.id().toString(), "allocation " + labels.size());
        }
        PlanOutcome outcome = response instanceof PlanAnswer.Committed
                ? PlanOutcome.FULL
                : response instanceof PlanAnswer.Partial ? PlanOutcome.PARTIAL : PlanOutcome.REFUSED;
        return run.answered(outcome, view.index());
    }

    /** An update that is bound to no registration of its node counts as in the releases that lack this field. */
    private void note(Object result) {
        String text = result.toString().replace(", nodeSpecIndex=0]", "]");
        checksum.update(text.getBytes(StandardCharsets.UTF_8));
    }

    private Job added() {
        TaskGroup[] groups = random.nextInt(4) == 0
                ? new TaskGroup[] {group("first"), group("second")}
                : new TaskGroup[] {group("first")};
        Job job = Job.of("job-" + jobs.size(), groups)
                .withType(random.nextBoolean() ? JobType.BATCH : JobType.SERVICE)
                .withPriority(random.nextInt(4) == 0 ? 80 : 40);
        jobs.add(random.nextInt(10) == 0 ? job.withAllAtOnce(true) : job);
        return jobs.get(jobs.size() - 1);
    }

    private Job changed(int number) {
        Job job = jobs.get(number);
        List<TaskGroup> groups = new ArrayList<>(job.groups());
        TaskGroup group = groups.get(0);
        groups.set(
                0,
                switch (random.nextInt(3)) {
                    case 0 -> group.withCount(group.count() + random.nextInt(1, 30));
                    case 1 -> group.withTasks(List.of(task()));
                    default -> group("first");
                });
        jobs.set(number, job.withGroups(groups).withPriority(job.priority() + 1));
        return jobs.get(number);
    }

    private Task task() {
        return Task.of("run", "exec", 250 << random.nextInt(7), 512 << random.nextInt(7));
    }

    private TaskGroup group(String name) {
        Update rolling =
                Update.DEFAULT.toBuilder().maxParallel(random.nextInt(1, 50)).build();
        TaskGroup group = TaskGroup.of(name, COUNTS[random.nextInt(COUNTS.length)], task())
                .withUpdate(List.of(Update.NONE, rolling, rolling.withCanary(2, true))
                        .get(random.nextInt(3)));
        Constraint onPlatform = new Constraint(PLATFORM, Constraint.Operator.EQUAL, FleetGenerator.platform(1));
        return switch (random.nextInt(10)) {
            case 0 -> group.withSpread(PLATFORM);
            case 1 -> group.withAffinity(onPlatform, 50);
            case 2 -> group.withConstraints(List.of(onPlatform));
            case 3 -> group.withConstraints(List.of(new Constraint("", Constraint.Operator.DISTINCT_HOSTS, "true")));
            case 4 ->
                group.withConstraints(List.of(new Constraint(PLATFORM, Constraint.Operator.DISTINCT_PROPERTY, "15")));
            case 5 -> group.withNeeds(PORT);
            default -> group;
        };
    }

    /** Allocations of one job start, end or fail, and sometimes a node goes down. */
    private void disturb() {
        Job job = jobs.get(random.nextInt(jobs.size()));
        ClientStatus client = List.of(ClientStatus.RUNNING, ClientStatus.COMPLETE, ClientStatus.FAILED)
                .get(random.nextInt(3));
        List<Allocation> reported = new ArrayList<>(view.allocationsOfJob(job.key()));
        reported.removeIf(allocation -> allocation.isTerminal() || random.nextInt(4) == 0);
        write(CommandWriter.reports(
                reported, client, client == ClientStatus.RUNNING ? Health.HEALTHY : Health.UNKNOWN));
        if (random.nextInt(4) == 0) {
            String nodeId = view.nodeAt(random.nextInt(view.nodeCount())).node().id();
            write(new Command.SetNodeStatus(List.of(nodeId), NodeStatus.DOWN));
        }
    }
}
