package dev.steppe.load;

import dev.steppe.base.OperatingFault;
import dev.steppe.server.ServerWorld;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The load runs of this process, and what they have in common: the JIT compiler, which makes the later ones faster.
 * Owned by one thread.
 */
public final class LoadSession {
    private static final int WARM_UPS_MAX = 1_000;

    private final ServerWorld world;
    private final Consumer<Progress> listener;
    private final CompilerWatch compiler = new CompilerWatch();
    private final Phase cold = new Phase();
    private long quietAfterMs;
    private String step = "";

    /**
     * How far a run has come.
     *
     * @param step what is done, such as {@code warm-up 2}; empty for the only measurement
     * @param wanted allocations to be placed, or jobs of the profile {@code mixed}; 0 while none is
     * @param elapsedNs since the first of them was submitted
     */
    public record Progress(String step, long placed, long wanted, long elapsedNs) {}

    /** {@code listener} is called every second, on the calling thread. */
    public LoadSession(ServerWorld world, Consumer<Progress> listener) {
        this.world = world;
        this.listener = listener;
    }

    /**
     * Places the jobs of {@link LoadOptions#warmUp} in regions of their own: once, and again until the JIT compiler is
     * quiet or {@code limitNs} are over.
     */
    public void warmUp(LoadOptions options, long limitNs) throws OperatingFault {
        long startNs = world.clock().nanoTime();
        for (int i = 1; i <= WARM_UPS_MAX && options.warmUpJobs() > 0; i++) {
            step = "warm-up " + i;
            runOnce(options.warmUp(i));
            if (isWarm() || world.clock().nanoTime() - startNs >= limitNs) {
                break;
            }
        }
        step = "";
    }

    /** Runs one test; a fault names the step that did not complete. */
    public LoadReport run(LoadOptions options) throws OperatingFault {
        return new LoadRun(options, world, this).run();
    }

    /**
     * Runs a test at growing rates, each in a region of its own, to find the highest that keeps the objective. Returns
     * the report of that rate; of the lowest one if none does.
     *
     * @param seconds how long jobs are submitted at each rate
     */
    public LoadReport ramp(LoadOptions options, KneeSearch search, Objective objective, double seconds)
            throws OperatingFault {
        List<Ramp.Step> steps = new ArrayList<>();
        LoadReport best = null;
        for (double rate = search.next(); rate > 0; rate = search.next()) {
            step = String.format(Locale.ROOT, "%,.0f/s", rate);
            LoadReport report = runOnce(options.atRate(rate, seconds, steps.size() + 1));
            Ramp.Step result = Ramp.Step.of(rate, report, objective);
            steps.add(result);
            search.tried(rate, result.isKept());
            best = best == null || (result.isKept() && rate >= search.knee()) ? report : best;
        }
        step = "";
        if (best == null) {
            throw new IllegalStateException("a search has at least one rate");
        }
        return best.with(new Ramp(objective, search.knee(), steps));
    }

    /** Runs a test and removes its data, since there may be many such tests, and each server allocates its log. */
    private LoadReport runOnce(LoadOptions options) throws OperatingFault {
        LoadReport report = run(options);
        try (Stream<Path> tree = Files.walk(options.directory())) {
            for (Path path : tree.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        } catch (IOException fault) {
            throw new OperatingFault("cannot remove " + options.directory() + "; remove it yourself", fault);
        }
        return report;
    }

    void report(long placed, long wanted, long elapsedNs) {
        listener.accept(new Progress(step, placed, wanted, elapsedNs));
    }

    /** Adds a time in which jobs were placed. */
    void observe(long elapsedNs, long cpuNs, long compilerNs) {
        compiler.add(elapsedNs, cpuNs, compilerNs);
        if (quietAfterMs == 0 && compiler.isQuiet()) {
            quietAfterMs = ManagementFactory.getRuntimeMXBean().getUptime();
        }
    }

    boolean isWarm() {
        return compiler.isQuiet();
    }

    /** Everything that was placed before the compiler became quiet. */
    Phase cold() {
        return cold;
    }

    /** Age of the JVM when the compiler became quiet; 0 if it has not yet. */
    long quietAfterMs() {
        return quietAfterMs;
    }
}
