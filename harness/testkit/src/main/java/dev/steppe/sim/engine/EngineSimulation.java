package dev.steppe.sim.engine;

import dev.steppe.command.Command;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.sim.Course;
import dev.steppe.sim.Fault;
import dev.steppe.sim.Scene;
import dev.steppe.sim.SceneFormat;
import dev.steppe.sim.SeedOutcome;
import dev.steppe.sim.Simulation;
import dev.steppe.sim.World;
import java.io.PrintWriter;
import java.text.ParseException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The world of one region's engine, for {@link Simulation}. Its {@link #run} plays the basic workload.
 *
 * <p>It has two workloads, whose scenes are alike:
 *
 * <ul>
 *   <li>The mixed workload runs on 6 to 17 nodes, which are shrunk until jobs contend for them. Jobs run for seconds,
 *       and periodic jobs launch every six. The operator also changes quotas, limits, weights, reservations, the
 *       queue's policy and single-writer volumes. Large and small jobs contend for each resource of a node, for quotas
 *       and for a limit, and some raise their time limits. Clients send task states before their reports. Two in five
 *       seeds also have named amounts and chains of jobs, and hold jobs and shrink nodes. Four in five move
 *       allocations, also to broken nodes, and just before other changes of their jobs, their nodes or the leader.
 *   <li>Only the basic workload has regions that begin at an older apply level.
 * </ul>
 *
 * <p>A run that does not come to rest within 15 million events violates {@code LIVENESS}.
 */
public final class EngineSimulation implements World<Setup> {
    static final EngineSimulation BASIC = new EngineSimulation(false);
    static final EngineSimulation MIXED = new EngineSimulation(true);

    private static final Task TASK = Task.of("main", "exec", 100, 100);
    private static final TaskGroup GROUP = TaskGroup.of("web", 1, TASK);

    static final SceneFormat<Setup> FORMAT = new SceneFormat<>(
            "engine",
            Setup.class,
            List.of(
                    Action.class,
                    Fault.class,
                    Command.StopJob.class,
                    Command.PurgeJob.class,
                    Command.RevertJob.class,
                    Command.EvaluateJob.class,
                    Command.ScaleGroup.class,
                    Command.SetSchedulerConfig.class,
                    Command.PutNodePool.class,
                    Command.PutVolume.class,
                    Command.DropVolume.class,
                    Command.WriteKeyValues.class),
            List.of(
                    Setup.CALM,
                    TASK,
                    GROUP,
                    Job.of("job", GROUP),
                    Node.of("node", "dc1", new Resources(4_000, 4_000, 8_000)),
                    new Action.Queue(List.of(), false, null),
                    new Command.RevertJob(JobKey.of("job"), 0, Command.ANY_INDEX, 0),
                    new Command.ScaleGroup(JobKey.of("job"), GROUP.name(), 1, Command.ANY_INDEX, 0),
                    Command.WriteKeyValues.Write.put("", Opaque.NONE, Command.ANY_INDEX)),
            EngineSimulation::objection);

    private final boolean isMixed;

    private EngineSimulation(boolean isMixed) {
        this.isMixed = isMixed;
    }

    /** The same world with the mixed workload. */
    public static final class Mixed {
        private Mixed() {}

        /** {@link Simulation#run} for this world. */
        public static Map<String, Object> run(
                long firstSeed, long seedCount, long safetyNs, @Nullable PrintWriter lines, Consumer<String> narrator) {
            return Simulation.run(List.of(MIXED), firstSeed, seedCount, safetyNs, lines, narrator);
        }
    }

    /** {@link Simulation#run} for this world. */
    public static Map<String, Object> run(
            long firstSeed, long seedCount, long safetyNs, @Nullable PrintWriter lines, Consumer<String> narrator) {
        return Simulation.run(List.of(BASIC), firstSeed, seedCount, safetyNs, lines, narrator);
    }

    /** {@link Simulation#replay} for this world. */
    public static Map<String, Object> replay(String scene, @Nullable PrintWriter lines, Consumer<String> narrator)
            throws ParseException {
        return Simulation.replay(List.of(BASIC), scene, lines, narrator);
    }

    private static String objection(Setup setup, Scene.Step step) {
        if (step instanceof Scene.Given given) {
            boolean prepares = given.action() instanceof Action.Join || given.action() instanceof Command;
            return prepares ? "" : "only nodes and settings are given; this action needs a time";
        }
        boolean harmsServer = !(step instanceof Scene.Timed timed)
                || timed.action() instanceof Fault
                || timed.action() instanceof Action.HangPlanner;
        return harmsServer && !setup.hasServerFaults() ? "this step needs hasServerFaults in the setup" : "";
    }

    @Override
    public SceneFormat<Setup> format() {
        return FORMAT;
    }

    @Override
    public Setup drawSetup(Course course) {
        return Setup.draw(course.seed(), isMixed);
    }

    @Override
    public SeedOutcome play(Setup setup, Course course, long faultsMs, @Nullable PrintWriter lines) {
        return new EngineRun(setup, course, lines).play(faultsMs);
    }
}
