package dev.steppe.benchmarks.task;

import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A new PostgreSQL on loopback, as a child of this process. It has its defaults, so it forces every commit. PostgreSQL
 * refuses to run as root, so root runs it as {@code nobody}. Needs Linux. Owned by the thread that starts it.
 */
final class PostgresServer implements AutoCloseable {
    private static final Path DEBIAN_VERSIONS = Path.of("/usr/lib/postgresql");
    private static final String USER = "postgres";
    private static final String UNPRIVILEGED = "nobody";
    private static final boolean IS_ROOT = System.getProperty("user.name").equals("root");
    private static final long TIMEOUT_SECONDS = 60;
    private static final long POLL_MS = 20;

    /** The fields utime, stime, cutime and cstime of {@code /proc/PID/stat}, counted from behind the name. */
    private static final int TIMES_FROM = 11;

    private static final int TIMES_COUNT = 4;
    private static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private final Path directory;
    private final String url;
    private final Process process;

    /** Creates a database in the empty {@code directory}, and returns when the server accepts connections. */
    PostgresServer(Path programs, Path directory) throws IOException, InterruptedException {
        this.directory = directory;
        String password = UUID.randomUUID().toString();
        Files.writeString(directory.resolve("password"), password);
        if (IS_ROOT) {
            var nobody =
                    directory.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(UNPRIVILEGED);
            Files.setOwner(directory, nobody);
            Files.setOwner(directory.resolve("password"), nobody);
        }
        if (start(programs.resolve("initdb"), "-D data -A scram-sha-256 --pwfile password -U " + USER)
                        .waitFor()
                != 0) {
            throw failure("initdb failed");
        }
        int port = freePort();
        url = "jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=" + USER + "&password=" + password;
        process = start(programs.resolve("postgres"), "-D data -h 127.0.0.1 -c unix_socket_directories= -p " + port);
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroy));
        awaitConnection();
    }

    /** The directory of {@code initdb} and {@code postgres}: on the path, or of Debian's newest version. */
    static Optional<Path> findPrograms() throws IOException {
        List<Path> candidates = new ArrayList<>();
        for (String entry : System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1)) {
            candidates.add(Path.of(entry));
        }
        if (Files.isDirectory(DEBIAN_VERSIONS)) {
            try (Stream<Path> versions = Files.list(DEBIAN_VERSIONS)) {
                versions.sorted(Comparator.reverseOrder()).forEach(version -> candidates.add(version.resolve("bin")));
            }
        }
        return candidates.stream().filter(PostgresServer::hasPrograms).findFirst();
    }

    static boolean hasPrograms(Path programs) {
        return Files.isExecutable(programs.resolve("initdb")) && Files.isExecutable(programs.resolve("postgres"));
    }

    private Process start(Path program, String arguments) throws IOException {
        List<String> command = new ArrayList<>();
        if (IS_ROOT) {
            // Unlike runuser, setpriv becomes the program, which therefore gets the signals.
            command.addAll(List.of("setpriv", "--reuid", UNPRIVILEGED, "--regid", "65534", "--clear-groups"));
        }
        command.add(program.toAbsolutePath().toString());
        command.addAll(List.of(arguments.split(" ", -1)));
        return new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile())
                .start();
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    private void awaitConnection() throws IOException, InterruptedException {
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        while (true) {
            try {
                DriverManager.getConnection(url).close();
                return;
            } catch (SQLException refusal) {
                if (process.waitFor(POLL_MS, TimeUnit.MILLISECONDS) || System.nanoTime() - deadlineNs > 0) {
                    close();
                    throw failure("PostgreSQL has not started (" + refusal.getMessage() + ")");
                }
            }
        }
    }

    private IOException failure(String problem) throws IOException {
        String hint = IS_ROOT ? "; the user " + UNPRIVILEGED + " must be able to reach " + directory : "";
        return new IOException(problem + hint + ": "
                + Files.readString(directory.resolve("log")).strip());
    }

    /** For JDBC, with user and password. */
    String url() {
        return url;
    }

    /** The processor time of the server and of all its processes, including those that have ended. */
    long cpuNs() throws IOException {
        long ticks = ticksOf(process.pid());
        for (ProcessHandle child : process.children().toList()) {
            ticks += ticksOfChild(child.pid());
        }
        return ticks * TICK_NS;
    }

    private static long ticksOfChild(long pid) {
        try {
            return ticksOf(pid);
        } catch (IOException ended) {
            return 0; // The server's own fields have its time from now on.
        }
    }

    private static long ticksOf(long pid) throws IOException {
        String stat = Files.readString(Path.of("/proc", Long.toString(pid), "stat"));
        return Stream.of(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1))
                .skip(TIMES_FROM)
                .limit(TIMES_COUNT)
                .mapToLong(Long::parseLong)
                .sum();
    }

    /** Ends the server, which waits until its clients have left. */
    @Override
    public void close() {
        process.destroy();
        process.onExit()
                .completeOnTimeout(process, TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .join()
                .destroyForcibly();
    }
}
