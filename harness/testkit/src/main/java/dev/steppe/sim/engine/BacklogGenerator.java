package dev.steppe.sim.engine;

import dev.steppe.command.Command;
import dev.steppe.fault.SeededRandom;
import dev.steppe.keyvalue.Namespace;
import dev.steppe.model.config.QueuePolicy;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.sim.Script;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Draws more work than the nodes can run at once: arrays, runs of single jobs, and tasks with a handler. So work waits,
 * and freed room is handed over. It changes only the script.
 */
final class BacklogGenerator {
    /** The allocations of one seed. A single worker must be able to run them after the faults. */
    private static final int WORK_MAX = 120;

    private static final String TEAM = "team";
    private static final List<Integer> PRIORITIES = List.of(50, 50, 40, 60);
    /** The last size fills a node, and so needs a reservation. */
    private static final List<Integer> MEMORIES_MB = List.of(100, 100, 100, 100, 100, 60, 170, 300);

    private static final List<Long> GAPS_MS = List.of(0L, 2L, 20L, 300L);

    private enum Kind {
        ARRAY,
        SINGLE_JOBS,
        TASK_LIST,
        SINGLE_TASKS
    }

    private final Script script;
    private final SeededRandom random;
    private final Consumer<List<Job>> dispatcher;
    private final List<Kind> kinds = new ArrayList<>(List.of(Kind.values()));
    private final List<String> namespaces = new ArrayList<>(List.of(Namespace.DEFAULT));
    private final List<HandlerShape> shapes = new ArrayList<>();
    private final List<PipelineAction.SubmitTasks> submissions = new ArrayList<>();
    private int workCount;

    /** {@code dispatcher} submits jobs, and goes on to treat them like a pipeline. */
    BacklogGenerator(Script script, SeededRandom random, Consumer<List<Job>> dispatcher) {
        this.script = script;
        this.random = random;
        this.dispatcher = dispatcher;
        Kind kept = random.of(kinds);
        kinds.removeIf(kind -> kind != kept && random.hits(400));
        if (random.hits(400)) {
            script.act(new PipelineAction.AlignEnds(random.between(100, 1_500)));
        }
        if (random.hits(150)) {
            namespaces.add(TEAM);
            script.act(new PipelineAction.SetWeight(TEAM, (int) random.between(1, 4)));
        }
        if (random.hits(300)) {
            script.act(new PipelineAction.SetSmallFirst(
                    random.hits(500) ? random.between(500, 10_000) : QueuePolicy.DEFAULT.smallFirstMs()));
        }
        for (long left = random.between(1, 3); left > 0; left--) {
            int licenceCount = random.hits(150) ? 1 : 0;
            shapes.add(new HandlerShape(
                    random.of(namespaces),
                    random.of(PRIORITIES),
                    random.of(MEMORIES_MB),
                    licenceCount,
                    random.below(3),
                    random.hits(250) ? random.between(1_000, 25_000) : 0));
        }
    }

    void submit() {
        if (workCount >= WORK_MAX) {
            return;
        }
        switch (random.of(kinds)) {
            case ARRAY ->
                dispatcher.accept(List.of(drawJob(random.of(namespaces), "array-", (int) random.between(10, 40))));
            case SINGLE_JOBS -> {
                String namespace = random.of(namespaces);
                List<Job> jobs = new ArrayList<>();
                for (long left = random.between(3, 12); left > 0; left--) {
                    jobs.add(drawJob(namespace, "single-", 1));
                }
                dispatcher.accept(jobs);
            }
            case TASK_LIST -> submitTasks(random.of(shapes), (int) random.between(2, 30), List.of());
            case SINGLE_TASKS -> submitAlone(random.of(shapes), random.between(3, 12));
        }
    }

    private Job drawJob(String namespace, String prefix, int count) {
        Task task = PipelineGenerator.TASK.withMemoryMb(random.of(MEMORIES_MB));
        TaskGroup group = TaskGroup.of(PipelineGenerator.GROUP.name(), count, task)
                .withReschedule(random.of(PipelineGenerator.POLICIES));
        String id = prefix + workCount;
        workCount += count;
        return Job.batch(id, group).withKey(new JobKey(namespace, id)).withPriority(random.of(PRIORITIES));
    }

    private void submitAlone(HandlerShape shape, long count) {
        submitTasks(shape, 1, List.of());
        if (count > 1) {
            script.after(random.of(GAPS_MS), () -> submitAlone(shape, count - 1));
        }
    }

    private void submitTasks(HandlerShape shape, int count, List<String> awaited) {
        List<String> names = new ArrayList<>();
        while (names.size() < count) {
            names.add("t" + workCount++);
        }
        PipelineAction.SubmitTasks submission = new PipelineAction.SubmitTasks(shape, names, awaited);
        submissions.add(submission);
        script.act(submission);
    }

    /** Awaits, repeats or cancels tasks. The newest are the most likely to wait. */
    void request() {
        if (submissions.isEmpty()) {
            return;
        }
        PipelineAction.SubmitTasks earlier =
                submissions.get(submissions.size() - 1 - (int) random.skewed(submissions.size()));
        String name = random.of(earlier.names());
        JobKey task = earlier.shape().keyOf(name);
        switch (random.below(10)) {
            case 0, 1, 2 -> submitTasks(earlier.shape(), 1, List.of(name));
            case 3 -> script.act(earlier);
            case 4 -> script.act(new PipelineAction.SubmitTasks(earlier.shape(), List.of(name), earlier.awaited()));
            case 5, 6, 7 -> script.act(new Command.StopJob(task));
            case 8 -> script.act(new Command.PurgeJob(task, 0));
            default -> script.act(new PipelineAction.EndBacklog(task, random.hits(500)));
        }
    }
}
