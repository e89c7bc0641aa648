package dev.steppe.client.process;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** The files by which a shim and the clients that follow each other speak about one run of a task; see task-shim.sh. */
record RunFiles(Path directory, String runId) {
    static final String CLAIM = ".claim";
    static final String PID = ".pid";
    static final String EXIT = ".exit";
    private static final String ENVIRONMENT = ".env";
    private static final String VOLUMES = ".volumes";
    private static final String USER = "# user ";

    /** The runs in {@code directory} that a shim has started, in no order. */
    static List<String> started(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return new ArrayList<>(files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(CLAIM))
                    .map(name -> name.substring(0, name.length() - CLAIM.length()))
                    .toList());
        }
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

    boolean isClaimed() {
        return Files.exists(file(CLAIM));
    }

    /** The shell commands that set up the task; readable for the owner only, since they contain secrets. */
    Path environment() {
        return file(ENVIRONMENT);
    }

    /** @param user who runs the task; empty = the client's user */
    void writeEnvironment(String user, String commands) throws IOException {
        Path fresh = Files.createTempFile(directory, runId, ".new"); // for its owner only
        Files.writeString(fresh, USER + user + "\n" + commands);
        Files.move(fresh, environment(), StandardCopyOption.ATOMIC_MOVE);
    }

    /** The shell commands that mount the task's volumes; missing if it has none. */
    Path volumes() {
        return file(VOLUMES);
    }

    Path ready() {
        return file(".ready");
    }

    /** Who runs the task; empty = the client's user. */
    String user() throws IOException {
        try (Stream<String> lines = Files.lines(environment())) {
            return lines.findFirst()
                    .filter(line -> line.startsWith(USER))
                    .orElse(USER)
                    .substring(USER.length());
        }
    }

    /** The task's main process; empty while it does not run yet. */
    Optional<ProcessIdentity> process() throws IOException {
        return read(PID, ProcessIdentity::parse);
    }

    /** The shim. */
    Optional<ProcessIdentity> shim() throws IOException {
        return read(CLAIM, ProcessIdentity::parse);
    }

    /** The exit code; empty while it runs. */
    Optional<Integer> exitCode() throws IOException {
        return read(EXIT, Integer::parseInt);
    }

    /** Whether they are so damaged that the end of the run will never be known. */
    boolean isBeyondUse() throws IOException {
        boolean isShimAlive = false;
        try {
            isShimAlive = shim().filter(ProcessIdentity::isAlive).isPresent();
            process();
            exitCode();
            return false;
        } catch (IOException e) {
            if (e.getCause() instanceof IllegalArgumentException || e instanceof CharacterCodingException) {
                return !isShimAlive;
            }
            throw e;
        }
    }

    /** Deletes all of them; the claim last, since it stands for the others. */
    void delete() throws IOException {
        for (String kind : List.of(ENVIRONMENT, VOLUMES, ".ready", PID, EXIT, CLAIM)) {
            Files.deleteIfExists(file(kind));
        }
    }

    private <T> Optional<T> read(String kind, Function<String, T> parser) throws IOException {
        try {
            return Optional.of(parser.apply(Files.readString(file(kind)).strip()));
        } catch (NoSuchFileException none) {
            return Optional.empty();
        } catch (IllegalArgumentException e) {
            throw new IOException(file(kind) + " is damaged", e);
        }
    }

    private Path file(String kind) {
        return directory.resolve(runId + kind);
    }
}
