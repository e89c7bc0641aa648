package dev.steppe.server;

import dev.steppe.api.Engine;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.Placements;
import dev.steppe.base.OperatingFault;
import dev.steppe.leader.LeaderMessage;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.raft.api.Member;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.runtime.IdleChoice;
import dev.steppe.runtime.ThreadLayout;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Servers, nodes and jobs for tests. */
public final class ServerFixture {
    private ServerFixture() {}

    /** The only server of its region. */
    public static RegionServer server(Path directory, ThreadLayout layout, ServerWorld world) throws OperatingFault {
        return server(directory, layout, world, 1, 0);
    }

    /** With this many planners, and a heartbeat time-out. */
    public static RegionServer server(
            Path directory, ThreadLayout layout, ServerWorld world, int planners, long heartbeatMs)
            throws OperatingFault {
        return RegionServer.open(config(directory, layout, planners, heartbeatMs), world);
    }

    /** The configuration of such a server. */
    static ServerConfig config(Path directory, ThreadLayout layout, int planners, long heartbeatMs) {
        RaftConfig raft = new RaftConfig(
                1,
                "local",
                1,
                List.of(new Member(1, "localhost", 0)),
                RaftConfig.Timing.DEFAULT,
                RaftConfig.Limits.SMALL);
        ServerConfig.Work work = new ServerConfig.Work(layout, IdleChoice.BACK_OFF, planners, heartbeatMs);
        return new ServerConfig(raft, directory, ServerConfig.Lanes.NONE, work, new TreeMap<>());
    }

    /** Drives an invoked server until it leads, and sends it a message; false is back-pressure. */
    static boolean postOnceLed(RegionServer server, LeaderMessage.External message) {
        driveUntil(server::doWork, server::hasLed);
        return server.post(message);
    }

    public static Node node(String id) {
        return Node.of(id, "dc1", new Resources(4_000, 8_192, 100_000));
    }

    public static Job job(JobKey key, int count) {
        return Job.of(key.id(), TaskGroup.of("web", count, Task.of("server", "docker", 500, 256)));
    }

    public static Job twoRegionJob(JobKey key) {
        return job(key, 2)
                .withMultiregion(new Multiregion(
                        1,
                        OnFailure.DEFAULT,
                        List.of(
                                new Multiregion.RegionSpec("local", 1, List.of(), new TreeMap<>()),
                                new Multiregion.RegionSpec("other", 1, List.of(), new TreeMap<>()))));
    }

    public static Placements placeThree(Engine engine, JobKey key) {
        engine.register(node("n1")).join();
        engine.register(node("n2")).join();
        engine.submit(job(key, 3)).join();
        return engine.settled(key).join();
    }

    /** Reads linearizably by writing: a registration is applied after all earlier entries. */
    public static void awaitIndex(Engine engine, long leastIndex) {
        EngineAnswer response = engine.register(node("n1")).join();
        if (!(response instanceof EngineAnswer.Accepted accepted) || accepted.index() < leastIndex) {
            throw new AssertionError("not reached " + leastIndex + ": " + response);
        }
    }

    /** Runs an invoked engine until {@code future} is done. */
    public static <T> T drive(Engine engine, CompletableFuture<T> future) {
        driveUntil(engine::doWork, future::isDone);
        return future.join();
    }

    /** Runs the duty cycle of an invoked server or engine until {@code condition} holds, but not for ever. */
    public static void driveUntil(Runnable dutyCycle, BooleanSupplier condition) {
        for (int round = 0; !condition.getAsBoolean(); round++) {
            dutyCycle.run();
            if (round > 50_000_000) {
                throw new AssertionError("not done after " + round + " rounds");
            }
        }
    }
}
