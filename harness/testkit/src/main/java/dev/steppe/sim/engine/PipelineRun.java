package dev.steppe.sim.engine;

import dev.steppe.base.InvariantBroken;
import dev.steppe.check.InvariantViolated;
import dev.steppe.command.Command;
import dev.steppe.fault.CoverageMark;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.sim.Course;
import dev.steppe.sim.Fault;
import dev.steppe.sim.QuietLog;
import dev.steppe.sim.Script;
import dev.steppe.sim.SeedOutcome;
import dev.steppe.sim.SeedOutcome.Failure;
import dev.steppe.sim.Trace;
import dev.steppe.workload.Workload;
import java.io.PrintWriter;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One run of pipelines, from empty disks until all have succeeded. It executes the steps of its course. */
final class PipelineRun {
    /** The faults that were injected last have begun after this time. */
    private static final long LAST_FAULTS_MS = 6_000;

    private static final List<Enum<?>> MARKS_OF_SERVERS = List.of(
            CoverageMark.LEADER_ELECTED,
            CoverageMark.PROCESS_KILLED,
            EngineMark.STATE_RESTORED,
            EngineMark.STATE_ROLLED_BACK,
            EngineMark.NODE_EXPIRED,
            EngineMark.NODE_COLLECTED,
            EngineMark.ALLOCATION_COLLECTED,
            EngineMark.UPDATED_IN_PLACE);

    private final EngineWorld world;
    private final PipelineChecker checker;
    private final SessionChecker sessions;
    private final BacklogChecker backlogs;
    private final PipelineOperator operator;
    private final WorkerFleet fleet = new WorkerFleet(this);
    private final Script script;

    /** {@code lines} receives a line for each event; null for none. */
    PipelineRun(PipelineSetup setup, Course course, @Nullable PrintWriter lines) {
        world = new EngineWorld(setup.servers(), course, new Trace(lines), true);
        checker = new PipelineChecker(world);
        sessions = new SessionChecker(world);
        backlogs = new BacklogChecker(world, checker);
        new HandOverChecker(world, checker, backlogs).watch();
        operator = new PipelineOperator(world, checker, backlogs, fleet);
        script = new Script(course, this::execute);
    }

    SeedOutcome play(long faultsMs) {
        Failure failure = null;
        QuietLog quiet = new QuietLog();
        try {
            world.start();
            new JobOperator(world).configure(RegionLimits.put(Workload.LICENCES, PipelineChecker.LICENCES));
            world.course().calm(false);
            long startNs = world.group().nowNs();
            script.play(
                    faultsMs,
                    atMs -> world.runUntil(startNs + TimeUnit.MILLISECONDS.toNanos(atMs), () -> false),
                    () -> new PipelineGenerator(this, script).start());
            rest();
        } catch (InvariantViolated violation) {
            failure = world.failure(violation);
        } catch (InvariantBroken broken) {
            failure = world.failure(new InvariantViolated("P7", String.valueOf(broken.getMessage())));
        } finally {
            quiet.restore();
        }
        SeedOutcome outcome = world.outcome(failure);
        SortedMap<String, Long> coverage = checker.coverage();
        MARKS_OF_SERVERS.stream()
                .map(Findings::label)
                .forEach(label -> coverage.put(label, outcome.coverage().getOrDefault(label, 0L)));
        return new SeedOutcome(failure, outcome.traceHash(), outcome.eventCount(), outcome.virtualNs(), coverage);
    }

    private void rest() {
        world.endFaults();
        world.group().heal();
        world.after(LAST_FAULTS_MS, world.group()::heal);
        if (fleet.isEmpty()) {
            fleet.start("spare");
        }
        long calmMs = world.nowMs() + LAST_FAULTS_MS;
        operator.finishAll();
        world.run(Math.max(0, calmMs - world.nowMs()) + 1);
        new FailoverProbe(this).play();
    }

    /** Executes a {@link PipelineAction}, a {@link Fault} or a {@link Command}. */
    private void execute(Record step) {
        world.tell(
                "step",
                step instanceof PipelineAction.SubmitAll all
                        ? "submits "
                                + all.jobs().stream().map(job -> job.key().id()).toList()
                        : PipelineSimulation.FORMAT.write(step));
        if (step instanceof PipelineAction action) {
            action.applyTo(this);
        } else if (step instanceof Fault fault) {
            world.group().inject(fault);
        } else {
            operator.propose((Command) step);
        }
    }

    EngineWorld world() {
        return world;
    }

    PipelineChecker checker() {
        return checker;
    }

    SessionChecker sessions() {
        return sessions;
    }

    BacklogChecker backlogs() {
        return backlogs;
    }

    PipelineOperator operator() {
        return operator;
    }

    WorkerFleet fleet() {
        return fleet;
    }
}
