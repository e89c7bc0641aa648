package dev.steppe.demo;

import dev.steppe.base.OperatingFault;
import dev.steppe.server.ServerWorld;
import dev.steppe.text.DurationText;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Carries out a script on real servers and compares what the regions come to with what it expects. Ends with the first
 * difference. Owned by the calling thread.
 */
public final class ScriptRun {
    private static final long TIMEOUT_MS = 10_000;
    private static final long POLL_NS = 2_000_000;
    private static final long TICK_MIN_MS = 100;
    private static final long TICK_MS = 5_000;
    private static final long GRACE_MS = 2_000;
    private static final long STALL_MS = 600_000;

    private final RolloutScript script;
    private final double speed;
    private final Path directory;
    private final ServerWorld world;
    private final Consumer<String> transcript;
    private final RolloutHistory history;
    /** The version whose statuses are shown, and the line up to which the script has followed it. */
    private long version = -1;

    private int position;

    /**
     * @param speed divides all durations of the script
     * @param directory where data is stored
     * @param transcript receives each step with its output
     */
    public ScriptRun(
            RolloutScript script, double speed, Path directory, ServerWorld world, Consumer<String> transcript) {
        this.script = script;
        this.speed = speed;
        this.directory = directory;
        this.world = world;
        this.transcript = transcript;
        this.history = new RolloutHistory(ScriptJob.KEY, script.regions());
    }

    /** The first difference between expected and actual output, in a message; empty if there is none. */
    public Optional<String> run() throws OperatingFault {
        TreeMap<String, String> watcher = new TreeMap<>();
        watcher.put("tickMs", String.valueOf(Math.max(TICK_MIN_MS, watcherMs("tick", TICK_MS))));
        watcher.put("barrierGraceMs", String.valueOf(watcherMs("grace", GRACE_MS)));
        watcher.put("stallMs", String.valueOf(watcherMs("stall", STALL_MS)));
        try (ScriptRegions regions = new ScriptRegions(script, directory, watcher, world, history)) {
            ScriptOperator operator = new ScriptOperator(
                    regions, history, new ScriptJob(script.regions(), script.counts(), speed), script.job());
            if (!isReached(regions, regions::isReady)) {
                throw new OperatingFault(
                        "the nodes of the regions could not register: run it again on a quieter machine");
            }
            for (ScriptStep step : script.steps()) {
                String output = output(step, regions, operator);
                transcript.accept(
                        step.expected().isEmpty() && output.isEmpty() ? step.text() : step.shown() + "-> " + output);
                if (step.expected().isEmpty() ? !output.isEmpty() : !step.accepts(output)) {
                    return Optional.of(difference(step, output));
                }
            }
            return Optional.empty();
        }
    }

    private long watcherMs(String name, long defaultMs) {
        return ScriptJob.scaledMs(script.watcher().getOrDefault(name, defaultMs), speed);
    }

    private String difference(ScriptStep step, String output) {
        String expected = step.expected().isEmpty() ? "nothing" : "'" + String.join("' or '", step.expected()) + "'";
        return script.file() + ", line " + step.line() + ": expected " + expected + ", but it came to '" + output + "'";
    }

    private String output(ScriptStep step, ScriptRegions regions, ScriptOperator operator) throws OperatingFault {
        if (step.verb() == ScriptVerb.AFTER) {
            long restMs =
                    ScriptJob.scaledMs(TimeUnit.NANOSECONDS.toMillis(DurationText.nanosOf(step.operand(0))), speed);
            long untilNs = world.clock().nanoTime() + TimeUnit.MILLISECONDS.toNanos(restMs);
            while (world.clock().nanoTime() - untilNs < 0) {
                LockSupport.parkNanos(POLL_NS);
            }
        }
        if (step.verb() == ScriptVerb.RELEASE) {
            isReached(regions, () -> !history.isCompletionPending(version));
        }
        String refusal = operator.carryOut(step);
        if (operator.version() != version) {
            version = operator.version();
            position = 0;
        } else if (step.verb() != ScriptVerb.WAIT && !step.verb().isQuestion()) {
            position = history.position(version);
        }
        if (!refusal.isEmpty() || step.expected().isEmpty()) {
            return refusal;
        }
        if (step.verb().isQuestion()) {
            Supplier<String> response = () -> operator.response(step.verb(), version);
            isReached(regions, () -> step.accepts(response.get()));
            return response.get();
        }
        return isReached(regions, () -> follow(step))
                ? String.join(" ", history.lines(version, position).get(0))
                : String.join(" ", history.line(version));
    }

    /** Looks for an expected line from where the last step ended, so that none is missed on a busy machine. */
    private boolean follow(ScriptStep step) {
        List<List<String>> lines = history.lines(version, position);
        for (int i = 0; i < lines.size(); i++) {
            if (step.accepts(String.join(" ", lines.get(i)))) {
                position += i;
                return true;
            }
        }
        return false;
    }

    /** Waits for {@code condition}; false if it does not hold although nothing has moved for a long time. */
    private boolean isReached(ScriptRegions regions, BooleanSupplier condition) throws OperatingFault {
        long timeoutMs = TIMEOUT_MS + watcherMs("stall", STALL_MS);
        RolloutDeadline deadline = new RolloutDeadline(
                timeoutMs, history.changeCount(), world.clock().nanoTime());
        while (!condition.getAsBoolean()) {
            if (!regions.isRunning()) {
                throw new OperatingFault("the simulated machines stopped: run the script again");
            }
            if (deadline.isOver(history.changeCount(), world.clock().nanoTime())) {
                return false;
            }
            LockSupport.parkNanos(POLL_NS);
        }
        return true;
    }
}
