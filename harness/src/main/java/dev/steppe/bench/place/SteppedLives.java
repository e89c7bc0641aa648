package dev.steppe.bench.place;

import dev.steppe.base.OperatingFault;
import dev.steppe.cluster.LocalFleet;
import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.metrics.ServerMeter;
import dev.steppe.metrics.Stage;
import dev.steppe.model.job.Job;
import dev.steppe.server.ServerWorld;
import dev.steppe.server.SteppedRegion;
import dev.steppe.state.StateView;
import dev.steppe.workload.ShortLives;
import dev.steppe.workload.Workload;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Plays {@link ShortLives} of the mixed workload in a {@link SteppedRegion} with simulated nodes, so equal calls give
 * equal counts. Work takes no time there: only what is due at the same tick, or what the server holds back, can share
 * an entry or a force. Owned by one thread.
 */
public final class SteppedLives implements AutoCloseable {
    private static final long TICK_MS = 10;

    private final SteppedRegion region;
    private final LocalFleet fleet;
    private final ShortLives lives;

    /** How jobs arrive. */
    public enum Arrival {
        /** 50 a second, one at a time. */
        PACED(1, 20),
        /** 640 a second, 64 at a time. */
        BURSTS(64, 100);

        private final int jobCount;
        private final long periodMs;

        Arrival(int jobCount, long periodMs) {
            this.jobCount = jobCount;
            this.periodMs = periodMs;
        }
    }

    /** What the server has written; {@code writtenBytes} includes all headers. */
    public record LogUse(long entryCount, long forceCount, long writtenBytes) {}

    /** Opens a region with the settings and the nodes of the workload. */
    public SteppedLives(long seed, int nodeCount) throws OperatingFault {
        Workload workload = Workload.mixed(seed);
        region = SteppedRegion.builder()
                .seed(seed)
                .retention(ShortLives.RETENTION)
                .open();
        ServerWorld real = ServerWorld.real();
        ServerWorld stepped = new ServerWorld(
                region.server()::nowNs, this::nowMs, real.entropy(), real.haltSwitch(), null, real.views());
        fleet = new LocalFleet(region.server(), "global", workload, nodeCount, stepped);
        lives = new ShortLives(workload, ShortLives.AFTER_SYSTEM_JOBS, UnaryOperator.identity());
        fleet.configure();
        settle();
        fleet.join();
        settle();
    }

    /** Submits the next jobs, and lets time pass until those that could run are collected. */
    public LogUse play(int jobCount, Arrival arrival) {
        LogUse before = use();
        for (int from = 0; from < jobCount; from += arrival.jobCount) {
            for (int i = from; i < Math.min(jobCount, from + arrival.jobCount); i++) {
                submit(lives.next(nowMs()));
            }
            pass(arrival.periodMs);
        }
        pass(ShortLives.LIFE_MAX_MS);
        LogUse after = use();
        return new LogUse(
                after.entryCount - before.entryCount,
                after.forceCount - before.forceCount,
                after.writtenBytes - before.writtenBytes);
    }

    private LogUse use() {
        ServerMeter meter = region.server().meter();
        return new LogUse(view().index(), meter.times(Stage.FORCE).count(), meter.writtenBytes());
    }

    private void submit(Job job) {
        fleet.send(id -> new GatewayMessage.Submit(id, job, Command.ANY_INDEX, nowMs()));
    }

    private void pass(long durationMs) {
        for (long passedMs = 0; passedMs < durationMs; passedMs += TICK_MS) {
            for (ShortLives.Change change = due(); change != null; change = due()) {
                Job job = change.job();
                if (change.isStop()) {
                    fleet.send(id -> new GatewayMessage.Propose(id, new Command.StopJob(job.key())));
                } else {
                    submit(job);
                }
            }
            settle();
            region.moveClock(TICK_MS);
        }
    }

    private ShortLives.@Nullable Change due() {
        return lives.poll(nowMs(), key -> false);
    }

    private void settle() {
        do {
            region.settle();
        } while (fleet.doWork() > 0);
    }

    private long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(region.server().nowNs());
    }

    StateView view() {
        return region.view();
    }

    long placementCount() {
        return region.server().meter().placementCount();
    }

    @Override
    public void close() {
        region.close();
    }
}
