package dev.steppe.client.process;

import dev.steppe.client.process.RunFiles.Claim;
import dev.steppe.client.process.SupervisorProtocol.Adopt;
import dev.steppe.client.process.SupervisorProtocol.Request;
import dev.steppe.client.process.SupervisorProtocol.Response;
import dev.steppe.client.process.SupervisorProtocol.Start;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * The parent of tasks, in a process of its own that outlives the client: starts them, copies their output into rotated
 * files, and records how they end. It serves the client that started it, and then stays until its last task has ended.
 *
 * <p>Three threads block outside the lock, for requests, exits and output, and work inside it.
 */
final class Supervisor {
    private static final int AUDIT_MS = 2_000;
    /** The exit code of a run that never had a process, as of {@code env} or {@code timeout}. */
    private static final int NOT_STARTED = 125;

    /** Fair, since the thread for output takes it without pause while a task floods its pipe. */
    private final ReentrantLock lock = new ReentrantLock(true);

    private final Condition hasChildren = lock.newCondition();
    private final ProcessIdentity self =
            ProcessIdentity.of(ProcessHandle.current().pid());
    private final ChildProcesses children = new ChildProcesses();
    private final PipePoller poller = new PipePoller();
    private final Map<RunFiles, SupervisedRun> runs = new HashMap<>();
    /** Also those of abandoned runs, until they are reaped. */
    private final Map<Integer, SupervisedRun> byChild = new HashMap<>();

    private final Consumer<String> toClient;
    private final Runnable onFinished;
    private boolean isClientGone;

    /**
     * @param toClient takes responses and warnings
     * @param onFinished called when neither the client nor a run is left
     */
    Supervisor(Consumer<String> toClient, Runnable onFinished) throws IOException {
        this.toClient = toClient;
        this.onFinished = onFinished;
    }

    /** Returns when the client has ended. */
    void serveRequests(DataInputStream in) {
        try {
            while (true) {
                Request request = SupervisorProtocol.read(in);
                locked(() -> handle(request));
            }
        } catch (IOException clientEnded) {
            locked(() -> isClientGone = true);
        }
    }

    private void handle(Request request) {
        try {
            if (request instanceof Start start) {
                start(start);
            } else if (request instanceof Adopt && !runs.containsKey(request.files())) {
                adopt(request.files());
            }
        } catch (IOException | RuntimeException e) {
            toClient.accept(
                    request instanceof Start start
                            ? new Response(start.number(), "the process could not be started: " + e.getMessage()).line()
                            : request.files().runId() + " cannot be adopted: " + e.getMessage());
        }
    }

    private void start(Start request) throws IOException {
        RunFiles files = request.files();
        Optional<Claim> claim = files.tryClaim(self, request.settings());
        if (claim.isEmpty()) {
            toClient.accept(new Response(request.number(), "").line());
            return;
        }
        SupervisedRun run = new SupervisedRun(files, claim.get(), poller, toClient);
        SupervisedRun wiped = runs.remove(files);
        if (wiped != null) {
            wiped.abandon();
        }
        try {
            run.start(request, children);
            runs.put(files, run);
        } finally {
            if (run.childPid() > 0) {
                byChild.put(run.childPid(), run);
                hasChildren.signal();
            }
            if (!runs.containsKey(files)) {
                run.abandon(); // Its claim stays, and the client removes it as that of any ended run.
                files.recordExit(NOT_STARTED);
            }
        }
    }

    private void adopt(RunFiles files) throws IOException {
        Claim claim = files.claim().orElse(null);
        RunSettings settings = claim == null ? null : claim.settings();
        Optional<ProcessIdentity> orphan = files.liveProcess();
        if (claim == null || settings == null || claim.supervisor().isAlive() || orphan.isEmpty()) {
            return;
        }
        SupervisedRun run = new SupervisedRun(files, claim, poller, toClient);
        runs.put(files, run);
        run.adopt(orphan.get(), settings, self);
    }

    /** Never returns. */
    void reapChildren() {
        while (true) {
            locked(() -> {
                for (ChildProcesses.Exit exit = children.reap(); exit != null; exit = children.reap()) {
                    SupervisedRun run = byChild.remove(exit.pid());
                    if (run != null && run.childPid() == exit.pid() && run.exited(exit.code())) {
                        runs.remove(run.files());
                    }
                }
            });
            locked(() -> {
                while (byChild.isEmpty()) {
                    hasChildren.awaitUninterruptibly();
                }
            });
            children.awaitExit();
        }
    }

    /** Never returns. */
    void copyOutput() throws IOException {
        long auditNs = System.nanoTime();
        while (true) {
            int count = poller.await(AUDIT_MS);
            locked(() -> poller.deliver(count));
            if (count == 0 || System.nanoTime() - auditNs >= TimeUnit.MILLISECONDS.toNanos(AUDIT_MS)) {
                locked(() -> runs.values().removeIf(SupervisedRun::audit));
                auditNs = System.nanoTime();
            }
        }
    }

    private void locked(Runnable action) {
        lock.lock();
        try {
            action.run();
            if (isClientGone && runs.isEmpty()) {
                onFinished.run();
            }
        } finally {
            lock.unlock();
        }
    }
}
