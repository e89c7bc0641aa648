package dev.steppe.client.process;

import dev.steppe.client.driver.TaskExit;
import dev.steppe.client.process.RunFiles.Claim;
import dev.steppe.client.process.SupervisorProtocol.Response;
import dev.steppe.client.process.SupervisorProtocol.Start;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A run as its {@link Supervisor} knows it, from its claim until its exit code is recorded. Guarded by that one's lock.
 */
final class SupervisedRun {
    private static final int NONE = -1;

    private final RunFiles files;
    private final PipePoller poller;
    private final Consumer<String> toClient;
    private final List<OutputPipe> outputs = new ArrayList<>();
    private Claim claim;
    private @Nullable ProcessIdentity process;
    private int childPid = NONE;
    private int readyDescriptor = NONE;
    /** The request that waits for its response. */
    private long requestNumber = NONE;

    private OptionalInt exitCode = OptionalInt.empty();
    private boolean hasWarned;

    /** @param toClient takes responses and warnings */
    SupervisedRun(RunFiles files, Claim claim, PipePoller poller, Consumer<String> toClient) {
        this.files = files;
        this.claim = claim;
        this.poller = poller;
        this.toClient = toClient;
    }

    /**
     * Starts the process, and responds once that is set up or has exited. After a failure, {@link #abandon} the run.
     */
    void start(Start request, ChildProcesses children) throws IOException {
        OutputPipe.create(files.stdoutPipe());
        OutputPipe.create(files.stderrPipe());
        openOutputs(request.settings());
        int[] ready = new int[2];
        Libc.checked(Libc.pipe2(ready, Libc.O_CLOEXEC | Libc.O_NONBLOCK), "pipe2");
        try {
            poller.add(ready[0], this::onReady);
            readyDescriptor = ready[0];
            childPid = children.spawn(request.words(), files.stdoutPipe(), files.stderrPipe(), ready[1]);
        } finally {
            Libc.close(ready[1]);
        }
        ProcessIdentity started = ProcessIdentity.of(childPid);
        process = started;
        files.recordProcess(started);
        requestNumber = request.number();
    }

    /** Takes over the pipes of a process that is no child, so that its exit code stays unknown. */
    void adopt(ProcessIdentity orphan, RunSettings settings, ProcessIdentity supervisor) throws IOException {
        process = orphan;
        openOutputs(settings);
        try {
            claim = files.replaceClaim(supervisor, settings);
        } catch (IOException e) {
            toClient.accept("the adoption of " + files.runId() + " cannot be recorded: " + e.getMessage());
        }
    }

    private void openOutputs(RunSettings settings) throws IOException {
        openOutput(files.stdoutPipe(), settings.stdout(), settings);
        openOutput(files.stderrPipe(), settings.stderr(), settings);
    }

    private void openOutput(Path pipe, Path log, RunSettings settings) throws IOException {
        outputs.add(new OutputPipe(pipe, log, settings.limits(), poller, toClient));
    }

    RunFiles files() {
        return files;
    }

    /** Negative if there is no child, or not any more. */
    int childPid() {
        return childPid;
    }

    private void onReady(ByteBuffer bytes) {
        if (bytes.hasRemaining()) {
            respond("");
        }
        closeReady();
    }

    private void closeReady() {
        poller.close(readyDescriptor);
        readyDescriptor = NONE;
    }

    private void respond(String failure) {
        if (requestNumber != NONE) {
            toClient.accept(new Response(requestNumber, failure).line());
            requestNumber = NONE;
        }
    }

    /** Ends what the process has left in its group, and completes its logs. False until the exit is recorded. */
    boolean exited(int code) {
        poller.read(readyDescriptor);
        exitCode = OptionalInt.of(code);
        String lastLine = release();
        boolean isRecorded = recordExit(code);
        respond("the process could not be set up: " + (lastLine.isEmpty() ? "exit code " + code : lastLine));
        return isRecorded;
    }

    private boolean recordExit(int code) {
        try {
            if (isClaimed()) {
                files.recordExit(code);
            }
            return true;
        } catch (IOException e) {
            if (!hasWarned) {
                toClient.accept("the exit of " + files.runId() + " cannot be recorded yet: " + e.getMessage());
            }
            hasWarned = true;
            return false;
        }
    }

    /** Kills the run and records nothing: its files are gone, or belong to another run by now. */
    void abandon() {
        if (exitCode.isEmpty()) {
            release();
            respond("the files of the run were deleted while it started");
        }
    }

    /** Returns the last line of the standard error. */
    private String release() {
        long group = process == null ? childPid : process.pid();
        if (group > 1) {
            Libc.kill((int) -group, Libc.SIGKILL);
        }
        childPid = NONE;
        closeReady();
        String lastLine = "";
        for (OutputPipe output : outputs) {
            output.close();
            lastLine = output.lastLine();
        }
        outputs.clear();
        return lastLine;
    }

    /**
     * Notices what no event reports: the end of an adopted process, room for the exit code, and records so damaged that
     * no client could stop the run. Returns whether the run is over.
     */
    boolean audit() {
        if (exitCode.isPresent()) {
            return recordExit(exitCode.getAsInt());
        }
        try {
            if (childPid == NONE && process != null && !process.isAlive()) {
                return exited(TaskExit.UNKNOWN);
            } else if (isClaimed() && files.process().equals(Optional.ofNullable(process))) {
                return false;
            }
        } catch (IOException e) {
            if (!(e instanceof DamagedRecordException)) {
                return false; // No reason to end a task.
            }
        }
        toClient.accept(files.runId() + " is killed, since its records in " + files.directory() + " are lost");
        exited(TaskExit.UNKNOWN);
        return true;
    }

    private boolean isClaimed() throws IOException {
        try {
            return files.claim().equals(Optional.of(claim));
        } catch (DamagedRecordException e) {
            return false;
        }
    }
}
