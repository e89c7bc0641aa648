package dev.steppe.benchmarks.place;

import dev.steppe.api.Engine;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.EngineThreads;
import dev.steppe.base.OperatingFault;
import dev.steppe.bench.place.Fleet;
import dev.steppe.bench.place.JobShape;
import dev.steppe.benchmarks.fixture.Costs;
import dev.steppe.meter.ProcessorMeter;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.openjdk.jmh.annotations.AuxCounters;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;
import org.openjdk.jmh.infra.BenchmarkParams;

/**
 * What parallel planners give when planning is the limit. An operation submits a backlog of jobs to a new engine in
 * memory, which has a thread for each agent, and lasts until all jobs are placed. No two nodes are alike, and no two
 * jobs. The leader activates further planners by its usual rule.
 *
 * <p>The time falls only if the machine has a core for each busy thread. The {@link Threads} do not depend on that.
 *
 * <p>{@code java -jar benchmarks/target/benchmarks.jar HardJobsBenchmark}. Baseline: one planner.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.SingleShotTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
@Warmup(iterations = 5)
@Measurement(iterations = 5)
@Fork(3)
public class HardJobsBenchmark {
    private static final int RETRIES_MAX = 10;

    /** Why a job is hard to place. */
    public enum Difficulty {
        /** A regular expression of its own, on a value that differs on every node, allows one node in ten. */
        PATTERN,
        /** It has constraints of its own, an affinity and a spread: {@link JobShape#ALL}. */
        PREFERENCES
    }

    @Param
    public Difficulty difficulty;

    /** The most planners that may work. */
    @Param({"1", "2", "4"})
    public int planners;

    /** See {@link Fleet}; its kind must be {@code own}. */
    @Param("own10k")
    public String fleet;

    /** The jobs of the backlog. */
    @Param("1000")
    public int jobs;

    /** Allocations of a job. */
    @Param("8")
    public int jobSize;

    private Engine engine;
    private List<Job> backlog = List.of();

    /** The processor time of the engine's threads in one operation; see {@link Costs}. */
    @State(Scope.Thread)
    @AuxCounters(AuxCounters.Type.EVENTS)
    public static class Threads {
        /** No number of cores places the backlog in less time. */
        public double busiestThreadMs;

        /** The sum of all planners. It grows with lost races, and with the nodes that each planner reads. */
        public double plannersMs;

        /** The largest share of one planner in that sum. */
        public double busiestPlannerPct;

        /** The smallest share; near 0 if a planner gets no work. */
        public double idlestPlannerPct;

        private void record(ProcessorMeter.Sample used, int plannerCount, double share) {
            LongSummaryStatistics plannerNs = IntStream.range(0, plannerCount)
                    .mapToLong(number ->
                            used.of(name -> name.endsWith("-planner-" + number)).cpuNs())
                    .summaryStatistics();
            if (plannerNs.getSum() == 0) {
                throw new IllegalStateException("no planner's thread has worked: " + used.byName());
            }
            long busiestNs = used.threads().values().stream()
                    .filter(thread -> thread.name().startsWith("steppe-"))
                    .mapToLong(thread -> thread.usage().cpuNs())
                    .max()
                    .orElseThrow();
            busiestThreadMs = share * busiestNs / 1e6;
            plannersMs = share * plannerNs.getSum() / 1e6;
            busiestPlannerPct = share * 100 * plannerNs.getMax() / plannerNs.getSum();
            idlestPlannerPct = share * 100 * plannerNs.getMin() / plannerNs.getSum();
        }
    }

    /** What the planners' races cost in one operation; see {@link Costs}. */
    @State(Scope.Thread)
    @AuxCounters(AuxCounters.Type.EVENTS)
    public static class Races {
        /**
         * Jobs whose evaluation has lost too many races. The engine would retry them after a minute, so the benchmark
         * evaluates them again at once.
         */
        public double retriedJobs;
    }

    /** Opens a new engine, so that every operation finds the fleet empty and one planner active. */
    @Setup(Level.Invocation)
    public void open() throws OperatingFault {
        Fleet nodes = Fleet.named(fleet);
        backlog = difficulty == Difficulty.PATTERN
                ? IntStream.range(0, jobs).mapToObj(this::jobWithPattern).toList()
                : Stream.generate(JobShape.ALL.jobs(nodes, jobSize)).limit(jobs).toList();
        engine = Engine.open(EngineConfig.builder()
                .inMemory()
                .threads(EngineThreads.DEDICATED)
                .planners(planners)
                .build());
        engine.register(nodes.nodes()).join().orElseThrow();
    }

    /** The second alternative matches no node, and keeps jobs from sharing a cached result. */
    private Job jobWithPattern(int number) {
        Constraint serial = new Constraint("${meta.serial}", "regexp", "^s.*" + number % 10 + "$|^job" + number);
        TaskGroup group = TaskGroup.of("work", jobSize, Task.of("run", "exec", 100, 256));
        return Job.batch("job-" + number, group.withConstraints(List.of(serial)));
    }

    @TearDown(Level.Invocation)
    public void close() {
        engine.close();
    }

    /** Places the backlog. */
    @Benchmark
    public void place(Threads threads, Races races, BenchmarkParams run) {
        ProcessorMeter.Sample start = ProcessorMeter.OWN.sample();
        engine.submitAll(backlog).join().forEach(EngineAnswer::orElseThrow);
        List<Job> unplaced = unplacedOf(backlog);
        races.retriedJobs = Costs.share(run) * unplaced.size();
        for (int retry = 0; !unplaced.isEmpty(); retry++) {
            if (retry == RETRIES_MAX) {
                engine.close();
                throw new IllegalStateException(unplaced.size() + " jobs are not wholly placed: choose a larger fleet"
                        + " of the kind own, or fewer jobs");
            }
            unplaced.stream()
                    .map(job -> engine.evaluate(job.key(), false))
                    .toList()
                    .forEach(response -> response.join().orElseThrow());
            unplaced = unplacedOf(unplaced);
        }
        threads.record(ProcessorMeter.OWN.sample().since(start), planners, Costs.share(run));
    }

    /** Awaits the evaluations of these jobs, and returns the jobs that lack allocations. */
    private List<Job> unplacedOf(List<Job> evaluated) {
        return evaluated.stream()
                .filter(job -> engine.settled(job.key()).join().running().size() < jobSize)
                .toList();
    }
}
