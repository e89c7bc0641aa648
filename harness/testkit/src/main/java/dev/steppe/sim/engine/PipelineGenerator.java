package dev.steppe.sim.engine;

import dev.steppe.command.Command;
import dev.steppe.fault.SeededRandom;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.node.NodeRow;
import dev.steppe.sim.Fault;
import dev.steppe.sim.Script;
import dev.steppe.workload.Workload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Draws the steps of one seed of pipelines. It reads the world and changes only the script. Many seeds lack a kind of
 * step, since faults hide each other.
 */
final class PipelineGenerator {
    static final Task TASK = Task.of("run", "own", 100, 100);
    static final TaskGroup GROUP = TaskGroup.of("g", 1, TASK);

    private static final int PIPELINES_MAX = 4;
    /** The time to the next chance of an event: events may follow each other before the first has had its effect. */
    private static final List<Long> GAPS_MS = List.of(400L, 0L, 3L, 30L);

    static final List<Reschedule> POLICIES = List.of(
            Reschedule.NEVER, Reschedule.OF_BATCH, new Reschedule(0, 0, 5_000, Reschedule.Growth.CONSTANT, 0, true));

    private enum Request {
        SUBMIT_AGAIN,
        CHANGE_WORK,
        EDIT,
        SCALE,
        STOP,
        PURGE,
        RESUME,
        HOLD,
        STOP_ALLOCATION,
        DRAIN,
        COLLECT
    }

    private final EngineWorld world;
    private final WorkerFleet fleet;
    private final Script script;
    private final SeededRandom random;
    private final List<Request> requests = new ArrayList<>(List.of(Request.values()));
    private final List<String> nodes = new ArrayList<>();
    /** As last submitted, each in the order of its dependencies. */
    private final List<List<Job>> pipelines = new ArrayList<>();

    private int drawnPipelineCount;

    PipelineGenerator(PipelineRun run, Script script) {
        this.script = script;
        world = run.world();
        fleet = run.fleet();
        random = new SeededRandom(~world.course().seed());
    }

    static Job withCount(Job job, int count) {
        return job.withGroups(List.of(job.groups().get(0).withCount(count)));
    }

    /** Draws the first events, each of which schedules the next. */
    void start() {
        requests.removeIf(request -> request != Request.RESUME && random.hits(350));
        for (long left = random.between(2, 4); left > 0; left--) {
            nodes.add("n" + left);
            script.act(new PipelineAction.StartWorker("n" + left));
        }
        Rates rates = Rates.of(world.course().seed());
        world.faults().failLeader(rates.step());
        world.faults().disturbCalls(rate(400));
        fleet.disturbTasks(rate(300));
        submitPipeline();
        repeat(50, this::submitPipeline);
        repeat(rate(700), this::request);
        repeat(rate(250), this::strikeWorker);
        repeat(2 * rates.server(), this::strikeServer);
        if (Math.floorMod(world.course().seed(), 4) != 1) { // One seed of four has only pipelines.
            BacklogGenerator backlogs = new BacklogGenerator(script, random.split(), this::add);
            backlogs.submit();
            repeat((int) random.between(100, 500), backlogs::submit);
            repeat(rate(500), backlogs::request);
        }
    }

    private int rate(int permilleMax) {
        return random.hits(150) ? 0 : (int) random.between(0, permilleMax);
    }

    private void repeat(int permille, Runnable event) {
        long gapMs = GAPS_MS.get(0);
        if (random.hits(permille)) {
            gapMs = random.of(GAPS_MS);
            event.run();
        }
        script.after(gapMs, () -> repeat(permille, event));
    }

    private void submitPipeline() {
        if (drawnPipelineCount == PIPELINES_MAX) {
            return;
        }
        drawnPipelineCount++;
        List<Job> jobs = new ArrayList<>();
        for (long left = random.between(2, 4); left > 0; left--) {
            Job job = Job.batch("p" + pipelines.size() + "-" + (char) ('a' + jobs.size()), drawGroup());
            for (int i = 0; i < jobs.size(); i++) {
                String id = jobs.get(i).key().id();
                if (i == jobs.size() - 1 || random.hits(300)) {
                    job = random.hits(200) ? job.afterEndOf(id) : job.afterSuccessOf(id);
                }
            }
            jobs.add(job);
        }
        add(jobs);
    }

    private void add(List<Job> jobs) {
        pipelines.add(new ArrayList<>(jobs));
        submit(jobs);
    }

    private TaskGroup drawGroup() {
        Task task = random.hits(500) ? TASK.withLimit(Workload.LICENCES, random.hits(200) ? 2 : 1) : TASK;
        TaskGroup group = TaskGroup.of(GROUP.name(), (int) random.between(1, 4), task)
                .withReschedule(random.of(POLICIES))
                .withMaxLosses(random.hits(300) ? (int) random.between(1, 2) : 0);
        return random.hits(100) ? withTimeLimit(group) : group;
    }

    private TaskGroup withTimeLimit(TaskGroup group) {
        GroupPolicies own = group.policies();
        long limitMs = 1_000 * random.between(1, 5);
        return group.withPolicies(new GroupPolicies(own.reschedule(), own.migrate(), own.disconnect(), limitMs, null));
    }

    private void submit(List<Job> jobs) {
        List<Job> shuffled = new ArrayList<>();
        jobs.forEach(job -> shuffled.add(random.below(shuffled.size() + 1), job));
        script.act(new PipelineAction.SubmitAll(shuffled));
    }

    private void request() {
        // The newest pipelines are the most likely to be under way.
        List<Job> pipeline = pipelines.get(pipelines.size() - 1 - (int) random.skewed(pipelines.size()));
        int position = random.below(pipeline.size());
        Job job = pipeline.get(position);
        JobKey key = job.key();
        Request request = random.of(requests);
        switch (request) {
            case SUBMIT_AGAIN -> submit(pipeline);
            case CHANGE_WORK, EDIT -> {
                pipeline.set(position, request == Request.EDIT ? edited(job) : withOtherWork(job));
                submit(random.hits(600) ? pipeline : List.of(pipeline.get(position)));
            }
            case SCALE -> script.act(new Command.ScaleGroup(key, GROUP.name(), random.below(6), Command.ANY_INDEX, 0));
            case STOP -> script.act(new Command.StopJob(key));
            case PURGE -> script.act(new Command.PurgeJob(key, 0));
            case RESUME -> script.act(new Command.ResumePipeline(key, 0));
            case HOLD -> {
                script.act(new Command.HoldJob(key, true));
                script.after(random.skewed(8_000), () -> script.act(new Command.HoldJob(key, false)));
            }
            case STOP_ALLOCATION -> script.act(new PipelineAction.StopAllocation(key, random.below(job.totalCount())));
            case DRAIN -> drain(List.of(random.of(nodes)));
            case COLLECT -> script.act(new PipelineAction.Collect());
        }
    }

    private void drain(List<String> nodeIds) {
        script.act(new Command.DrainNodes(nodeIds, DrainSpec.within(Duration.ofMillis(random.between(1, 2_000)))));
        script.after(3_000, () -> script.act(new Command.SetEligibility(nodeIds, NodeRow.Eligibility.ELIGIBLE)));
    }

    private Job withOtherWork(Job job) {
        Task task = job.groups().get(0).tasks().get(0);
        return withTask(job, task.withEnv(new TreeMap<>(Map.of("INPUT", "v" + random.below(3)))));
    }

    /** An edit that repeats no finished work. Some restart the running allocations. */
    private Job edited(Job job) {
        TaskGroup group = job.groups().get(0);
        Task task = group.tasks().get(0);
        return switch (random.below(5)) {
            case 0 -> job.withPriority((int) random.between(45, 55));
            case 1 -> withCount(job, (int) random.between(1, 5));
            case 2 -> withTask(job, task.withMemoryMb((int) random.between(100, 120)));
            case 3 -> withTask(job, task.withLimit(Workload.LICENCES, random.between(1, 2)));
            default -> job.withGroups(List.of(withTimeLimit(group)));
        };
    }

    private static Job withTask(Job job, Task task) {
        return job.withGroups(List.of(job.groups().get(0).withTasks(List.of(task))));
    }

    private void strikeWorker() {
        List<String> busy = nodes.stream().filter(fleet::isBusy).toList();
        String node = random.of(busy.isEmpty() || random.hits(300) ? nodes : busy);
        long durationMs = 1 + random.skewed(8 * world.setup().scheduling().heartbeatMs());
        script.act(
                switch (random.below(13)) {
                    case 0 -> new PipelineAction.KillWorker(node, random.hits(300) ? 0 : durationMs);
                    case 1, 2 -> new PipelineAction.KillWorker(node, 1 + random.skewed(300));
                    case 3, 4 -> {
                        long graceMs = random.hits(250) ? 0 : random.between(1, 6_000);
                        yield new PipelineAction.LeaveWorker(
                                node, graceMs, random.hits(150) ? 0 : 1 + random.skewed(3_000));
                    }
                    case 5, 6 -> new PipelineAction.BlockNews(random.between(1, 10_000), random.hits(500));
                    case 7, 8, 9 -> new PipelineAction.FreezeWorker(node, durationMs);
                    default -> new PipelineAction.SilenceWorker(node, durationMs);
                });
    }

    /** Strikes a server, often the leader. */
    private void strikeServer() {
        int member = random.hits(600) ? Fault.LEADER : 1 + random.below(Setup.SERVER_COUNT);
        if (random.hits(200)) {
            script.act(new Fault.Isolate(member, random.between(500, 10_000)));
        } else {
            world.group()
                    .draw(random.of(EngineGenerator.NEMESES), member, random)
                    .ifPresent(fault -> script.act((Record) fault));
        }
    }
}
