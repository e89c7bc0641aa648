package dev.steppe.sim.engine;

import dev.steppe.command.Command;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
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
 * The world of pipelines, for {@link Simulation}: workers call any of three servers, and run jobs that await each
 * other. The production classes are those of {@link EngineSimulation}, and the worker's session, its call, joint
 * submissions and the forwarding to the leader. Beside the rules of that world, it checks those of
 * {@code PipelineChecker}, {@code SessionChecker}, {@code BacklogChecker} and {@code HandOverChecker}.
 */
public final class PipelineSimulation implements World<PipelineSetup> {
    static final PipelineSimulation WORLD = new PipelineSimulation();

    static final SceneFormat<PipelineSetup> FORMAT = new SceneFormat<>(
            "pipeline",
            PipelineSetup.class,
            List.of(
                    PipelineAction.class,
                    Fault.class,
                    Command.StopJob.class,
                    Command.PurgeJob.class,
                    Command.ScaleGroup.class,
                    Command.HoldJob.class,
                    Command.ResumePipeline.class,
                    Command.DrainNodes.class,
                    Command.SetEligibility.class),
            List.of(
                    PipelineSetup.CALM,
                    PipelineGenerator.TASK,
                    PipelineGenerator.GROUP,
                    HandlerShape.DEFAULT,
                    new PipelineAction.SubmitTasks(HandlerShape.DEFAULT, List.of("task"), List.of()),
                    Job.batch("job", PipelineGenerator.GROUP),
                    new Command.ScaleGroup(JobKey.of("job"), PipelineGenerator.GROUP.name(), 1, Command.ANY_INDEX, 0)),
            (setup, step) ->
                    step instanceof Scene.Given ? "nothing is given in this world; this action needs a time" : "");

    private PipelineSimulation() {}

    /** {@link Simulation#run} for this world. */
    public static Map<String, Object> run(
            long firstSeed, long seedCount, long safetyNs, @Nullable PrintWriter lines, Consumer<String> narrator) {
        return Simulation.run(List.of(WORLD), firstSeed, seedCount, safetyNs, lines, narrator);
    }

    /** {@link Simulation#replay} for this world. */
    public static Map<String, Object> replay(String scene, @Nullable PrintWriter lines, Consumer<String> narrator)
            throws ParseException {
        return Simulation.replay(List.of(WORLD), scene, lines, narrator);
    }

    @Override
    public SceneFormat<PipelineSetup> format() {
        return FORMAT;
    }

    @Override
    public PipelineSetup drawSetup(Course course) {
        return PipelineSetup.draw(course.seed());
    }

    @Override
    public SeedOutcome play(PipelineSetup setup, Course course, long faultsMs, @Nullable PrintWriter lines) {
        return new PipelineRun(setup, course, lines).play(faultsMs);
    }
}
