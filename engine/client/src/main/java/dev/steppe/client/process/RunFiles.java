package dev.steppe.client.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The files by which supervisors and clients, also of different builds, speak about one run of a task.
 *
 * <pre>
 * .claim           who supervises the run, and its settings; whoever creates this file starts the task
 * .pid             the started process, which leads the task's session and process group
 * .exit.new        room for the exit code, so that a full disk does not lose it; exists while the run is supervised
 * .exit            the exit code, once the logs are complete; -1 if it is unknown
 * .stdout .stderr  named pipes
 * .env             see {@link EnvironmentScript}
 * .mnt             a link to the task's {@link MountNamespace}, while the task starts
 * .volumes         exists for a run with volumes that a release without supervisors has started
 * </pre>
 *
 * <p>None is forced to the disk: no process survives a power cut either.
 */
record RunFiles(Path directory, String runId) {
    static final String EXIT = ".exit";
    private static final String CLAIM = ".claim";
    private static final String PID = ".pid";
    private static final String STDOUT = ".stdout";
    private static final String STDERR = ".stderr";
    private static final String NEW = ".new";
    private static final String BLANK_EXIT = "    ";
    private static final String ENVIRONMENT = ".env";
    private static final String VOLUMES = ".volumes";
    private static final String MOUNTS = ".mnt";
    private static final List<String> KINDS =
            List.of(ENVIRONMENT, VOLUMES, MOUNTS, STDOUT, STDERR, PID + NEW, PID, EXIT + NEW, EXIT, CLAIM);

    /**
     * @param settings null if a release without supervisors has started the run, by a shell of its own and without
     *     pipes
     */
    record Claim(ProcessIdentity supervisor, @Nullable RunSettings settings) {
        static Claim parse(String text) {
            String[] lines = text.split("\n", -1);
            return new Claim(ProcessIdentity.parse(lines[0]), lines.length > 1 ? RunSettings.parse(lines[1]) : null);
        }
    }

    /** The runs in {@code directory} that were claimed, in no order. */
    static List<String> started(Path directory) throws IOException {
        String[] names = directory.toFile().list();
        if (names == null) {
            throw new IOException(directory + " cannot be listed");
        }
        List<String> runIds = new ArrayList<>();
        for (String name : names) {
            if (name.endsWith(CLAIM)) {
                runIds.add(runOf(name));
            }
        }
        return runIds;
    }

    /** The run that a file belongs to. */
    static String runOf(String fileName) {
        int dot = fileName.lastIndexOf('.');
        return dot < 0 ? fileName : fileName.substring(0, dot);
    }

    /** What the names of all its files begin with. */
    Path prefix() {
        return directory.resolve(runId);
    }

    /** False only if the claim is known to be absent, since a run without one is killed. */
    boolean isClaimed() {
        return !Files.notExists(file(CLAIM));
    }

    Path environment() {
        return file(ENVIRONMENT);
    }

    Path mounts() {
        return file(MOUNTS);
    }

    Path volumes() {
        return file(VOLUMES);
    }

    static boolean isPipe(String fileName) {
        return fileName.endsWith(STDOUT) || fileName.endsWith(STDERR);
    }

    Path stdoutPipe() {
        return file(STDOUT);
    }

    Path stderrPipe() {
        return file(STDERR);
    }

    Optional<Claim> claim() throws IOException {
        return read(CLAIM, Claim::parse);
    }

    /** Empty if the run is claimed already, perhaps by the supervisor of a client that was killed a moment ago. */
    Optional<Claim> tryClaim(ProcessIdentity supervisor, RunSettings settings) throws IOException {
        if (Files.exists(file(CLAIM))) {
            return Optional.empty();
        }
        Files.writeString(file(EXIT + NEW), BLANK_EXIT, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        Path draft = claimDraft(supervisor);
        try {
            Files.createLink(file(CLAIM), writeClaim(draft, supervisor, settings));
            return Optional.of(new Claim(supervisor, settings));
        } catch (FileAlreadyExistsException taken) {
            return Optional.empty();
        } finally {
            Files.deleteIfExists(draft);
        }
    }

    Claim replaceClaim(ProcessIdentity supervisor, RunSettings settings) throws IOException {
        Path draft = claimDraft(supervisor);
        try {
            Files.move(writeClaim(draft, supervisor, settings), file(CLAIM), StandardCopyOption.ATOMIC_MOVE);
            return new Claim(supervisor, settings);
        } finally {
            Files.deleteIfExists(draft);
        }
    }

    private Path claimDraft(ProcessIdentity supervisor) {
        return file(CLAIM + "." + supervisor.pid());
    }

    private static Path writeClaim(Path draft, ProcessIdentity supervisor, RunSettings settings) throws IOException {
        return Files.writeString(draft, supervisor.line() + "\n" + settings.line() + "\n");
    }

    /** The process that was started; empty while there is none yet. */
    Optional<ProcessIdentity> process() throws IOException {
        return read(PID, ProcessIdentity::parse);
    }

    /** The process that receives the task's signals; empty if it does not run. */
    Optional<ProcessIdentity> mainProcess() throws IOException {
        int depth = claim().map(Claim::settings).map(RunSettings::mainDepth).orElse(0);
        Optional<ProcessIdentity> started = process();
        return started.isEmpty() ? started : ifAlive(started.get().descendant(depth));
    }

    /** The process that was started; empty if it does not run. */
    Optional<ProcessIdentity> liveProcess() throws IOException {
        return ifAlive(process());
    }

    private static Optional<ProcessIdentity> ifAlive(Optional<ProcessIdentity> process) throws IOException {
        return process.isPresent() && process.get().isAlive() ? process : Optional.empty();
    }

    void recordProcess(ProcessIdentity process) throws IOException {
        Files.move(
                Files.writeString(file(PID + NEW), process.line() + "\n"), file(PID), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Empty while it runs. */
    Optional<Integer> exitCode() throws IOException {
        return read(EXIT, Integer::parseInt);
    }

    boolean isExitReserved() {
        return !Files.notExists(file(EXIT + NEW));
    }

    /** Overwrites the reservation in place. */
    void recordExit(int code) throws IOException {
        Files.writeString(
                file(EXIT + NEW), Integer.toString(code), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        Files.move(file(EXIT + NEW), file(EXIT), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Deletes all of them; the claim last, since it stands for the others. */
    void delete() throws IOException {
        for (String kind : KINDS) {
            Files.deleteIfExists(file(kind));
        }
    }

    private <T> Optional<T> read(String kind, Function<String, T> parser) throws IOException {
        try {
            return Optional.of(
                    parser.apply(new String(Files.readAllBytes(file(kind)), StandardCharsets.ISO_8859_1).strip()));
        } catch (NoSuchFileException none) {
            return Optional.empty();
        } catch (IllegalArgumentException e) {
            throw new DamagedRecordException(file(kind), e);
        }
    }

    private Path file(String kind) {
        return directory.resolve(runId + kind);
    }
}
