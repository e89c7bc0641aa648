package dev.steppe.benchmarks.load;

import com.sun.management.ThreadMXBean;
import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.raft.api.Member;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.runtime.IdleChoice;
import dev.steppe.runtime.ThreadLayout;
import dev.steppe.server.RegionServer;
import dev.steppe.server.ServerConfig;
import dev.steppe.server.ServerWorld;
import dev.steppe.state.StateView;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A single server whose agents the calling thread runs, and the cost of its duty cycles that found work. The log is in
 * memory where possible, since a disk would decide about the time.
 */
final class InvokedServer implements AutoCloseable {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(2);

    private final Path directory;
    private final RegionServer server;
    private long lastRequestId;
    private int unansweredCount;
    private String refusal = "";
    private long cpuNs;
    private long allocatedBytes;

    /** A server that leads, at the newest level. */
    InvokedServer() throws IOException, OperatingFault {
        Path memory = Path.of("/dev/shm");
        directory = Files.isWritable(memory)
                ? Files.createTempDirectory(memory, "steppe-invoked-")
                : Files.createTempDirectory("steppe-invoked-");
        List<Member> members = List.of(new Member(1, "127.0.0.1", 1));
        server = RegionServer.open(
                new ServerConfig(
                        new RaftConfig(1, "load", 1, members, RaftConfig.Timing.DEFAULT, RaftConfig.Limits.DEFAULT),
                        directory,
                        ServerConfig.Lanes.NONE,
                        new ServerConfig.Work(ThreadLayout.INVOKED, IdleChoice.BACK_OFF, 1, 0),
                        new TreeMap<>()),
                ServerWorld.real());
        runUntil(view -> Stream.of(ApplyRule.values()).allMatch(view::follows));
    }

    StateView view() {
        return server.view();
    }

    void submit(Job job) {
        request(new GatewayMessage.Submit(++lastRequestId, job, Command.ANY_INDEX, 0));
    }

    void propose(Command command) {
        request(new GatewayMessage.Propose(++lastRequestId, command));
    }

    private void request(GatewayMessage.Ask request) {
        unansweredCount++;
        boolean isTaken = server.ask(request, response -> {
            unansweredCount--;
            if (!(response instanceof GatewayMessage.Accepted)) {
                refusal = response.toString();
            }
        });
        if (!isTaken) {
            throw new IllegalStateException("too many requests are waiting: " + unansweredCount);
        }
    }

    /** Runs the agents until they are idle, every request is accepted, and {@code isDone}. */
    void runUntil(Predicate<StateView> isDone) {
        long startNs = System.nanoTime();
        do {
            runWhileBusy();
            if (!refusal.isEmpty()) {
                throw new IllegalStateException("a request was not accepted: " + refusal);
            }
            if (System.nanoTime() - startNs > TIMEOUT_NS) {
                throw new IllegalStateException("the server makes no progress at index " + view().index());
            }
        } while (unansweredCount > 0 || !isDone.test(view()));
    }

    private void runWhileBusy() {
        long startBytes = THREADS.getCurrentThreadAllocatedBytes();
        long startNs = THREADS.getCurrentThreadCpuTime();
        int busyCount = 0;
        while (server.doWork() > 0) {
            busyCount++;
        }
        if (busyCount > 0) {
            cpuNs += THREADS.getCurrentThreadCpuTime() - startNs;
            allocatedBytes += THREADS.getCurrentThreadAllocatedBytes() - startBytes;
        }
    }

    long cpuNs() {
        return cpuNs;
    }

    long allocatedBytes() {
        return allocatedBytes;
    }

    /** Ends the server and deletes its log. */
    @Override
    public void close() throws IOException {
        server.close();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
