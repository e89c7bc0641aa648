package dev.steppe.client.process;

import dev.steppe.client.driver.TaskExit;
import dev.steppe.client.process.RunFiles.Claim;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * One run of a task, as far as this client has learned about it from its files. Completed by the thread of the
 * {@link RunTable}, or by the thread that began to follow it.
 */
final class Run {
    private static final String SUPERVISOR_KILLED = "the process that waited for its exit code was killed";
    private static final String RECORDS_LOST = "the client's records of its process were damaged or deleted";

    private final RunFiles files;
    private final ControlGroups groups;
    private final CompletableFuture<TaskExit> exit = new CompletableFuture<>();

    Run(RunFiles files, ControlGroups groups) {
        this.files = files;
        this.groups = groups;
    }

    RunFiles files() {
        return files;
    }

    CompletableFuture<TaskExit> exit() {
        return exit;
    }

    /** Ends the run if its exit is recorded. */
    synchronized void readExit() throws IOException {
        try {
            Optional<Integer> code = exit.isDone() ? Optional.empty() : files.exitCode();
            if (code.isPresent()) {
                end(
                        code.get() == TaskExit.UNKNOWN
                                ? TaskExit.unseen(files.process().isEmpty() ? RECORDS_LOST : SUPERVISOR_KILLED)
                                : TaskExit.of(code.get(), groups.isOomKilled(files.runId())));
            }
        } catch (DamagedRecordException e) {
            giveUp(RECORDS_LOST);
        }
    }

    /**
     * Ends a run whose exit nobody will record, and has a process adopted that has lost its supervisor. That happens
     * only if the supervisor was killed, the machine restarted, or a record damaged.
     */
    synchronized void audit() throws IOException {
        readExit();
        if (exit.isDone()) {
            return;
        }
        try {
            Optional<Claim> claim = files.claim();
            if (claim.isEmpty()) {
                giveUp(RECORDS_LOST);
            } else if (!claim.get().supervisor().isAlive()) {
                auditOrphan(claim.get());
            } else if (claim.get().settings() != null && !files.isExitReserved()) {
                auditOrphan(claim.get()); // The supervisor is done with it, or only the reservation was deleted.
            } else {
                files.process(); // Without it, the task could not be stopped.
            }
        } catch (DamagedRecordException e) {
            giveUp(RECORDS_LOST);
        }
    }

    private void auditOrphan(Claim claim) throws IOException {
        if (files.liveProcess().isPresent()) {
            if (claim.settings() != null) {
                SupervisorLink.get(files.directory()).adopt(files);
            }
            return;
        }
        readExit(); // It may have been the last thing that the supervisor wrote.
        if (exit.isDone()) {
            return;
        } else if (!claim.supervisor().bootId().equals(ProcessIdentity.currentBoot())) {
            end(TaskExit.unseen("the machine was restarted while it ran"));
        } else {
            giveUp(claim.supervisor().isAlive() ? RECORDS_LOST : SUPERVISOR_KILLED);
        }
    }

    /** Kills by every means that is left, since another run may follow. */
    private void giveUp(String reason) throws IOException {
        StrayRuns.kill(files.directory(), files.runId()::equals, groups);
        try {
            Optional<ProcessIdentity> process = files.liveProcess();
            if (process.isPresent()) {
                SignalSender.send("KILL", List.of("-" + process.get().pid()));
            }
        } catch (DamagedRecordException e) {
            end(TaskExit.unseen(RECORDS_LOST));
        }
        end(TaskExit.unseen(reason));
    }

    private void end(TaskExit how) {
        SignalSender.killAll(groups, files.runId());
        exit.complete(how);
    }
}
