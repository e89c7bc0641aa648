package dev.steppe.client.process;

import com.sun.jna.Native;
import dev.steppe.client.process.SupervisorProtocol.Adopt;
import dev.steppe.client.process.SupervisorProtocol.Request;
import dev.steppe.client.process.SupervisorProtocol.Response;
import dev.steppe.client.process.SupervisorProtocol.Start;
import java.io.BufferedReader;
import java.io.DataOutputStream;
import java.io.File;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemNotFoundException;
import java.nio.file.Path;
import java.security.CodeSource;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The client's end of the pipes to a {@link Supervisor}. All drivers of a JVM share one supervisor, which learns from
 * the end of its input that the JVM has ended. Any thread.
 */
final class SupervisorLink {
    private static final System.Logger LOG = System.getLogger(SupervisorLink.class.getName());

    /** A small heap, one compiler, and neither files in /tmp nor handlers for the signals that it ignores. */
    private static final List<String> JVM_OPTIONS = List.of(
            "-XX:+IgnoreUnrecognizedVMOptions",
            "-Xms4m",
            "-Xmn2m",
            "-Xmx256m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:-UsePerfData",
            "-XX:+DisableAttachMechanism",
            "-Xrs",
            "--enable-native-access=ALL-UNNAMED",
            "-Djna.encoding=UTF-8",
            "-Djna.platform.library.path="); // Or JNA runs ldconfig.

    private static @Nullable SupervisorLink shared;

    private final Process process;
    private final DataOutputStream requests;
    private final AtomicLong requestCount = new AtomicLong();
    private final ConcurrentMap<Long, CompletableFuture<String>> pending = new ConcurrentHashMap<>();
    private volatile String lastWarning = "it was killed";
    private volatile boolean isEnded;

    private SupervisorLink(Process process) {
        this.process = process;
        requests = new DataOutputStream(process.getOutputStream());
    }

    /**
     * Starts a supervisor unless this JVM has one, and does not wait for it.
     *
     * @param directory a place for a temporary file, should {@code java.io.tmpdir} not do
     */
    static synchronized SupervisorLink get(Path directory) throws IOException {
        SupervisorLink link = shared;
        if (link == null || link.isEnded || !link.process.isAlive()) {
            link = new SupervisorLink(launch(directory));
            Thread thread = new Thread(link::readResponses, "steppe-supervisor");
            thread.setDaemon(true);
            thread.start();
            shared = link;
        }
        return link;
    }

    /** Spares the first task the start of a JVM. A failure shows when that task starts. */
    static void warmUp(Path directory) {
        try {
            get(directory);
        } catch (IOException e) {
            LOG.log(Level.WARNING, "the supervisor of tasks cannot be started: {0}", e.getMessage());
        }
    }

    private static Process launch(Path directory) throws IOException {
        Set<String> classPath = new LinkedHashSet<>(List.of(location(SupervisorLink.class), location(Native.class)));
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(JVM_OPTIONS);
        command.addAll(List.of("-cp", String.join(File.pathSeparator, classPath), SupervisorMain.class.getName()));
        command.add(SupervisorProtocol.VERSION);
        command.add(new File(System.getProperty("java.io.tmpdir")).getAbsolutePath());
        command.add(directory.toAbsolutePath().toString());
        command.add("/dev/shm");
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(new File("/")).redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().put("LC_ALL", "C.UTF-8");
        builder.environment().put("MALLOC_ARENA_MAX", "1");
        return builder.start();
    }

    private static String location(Class<?> type) throws IOException {
        CodeSource source = type.getProtectionDomain().getCodeSource();
        String problem = "the supervisor of tasks is a JVM of its own, so " + type.getName()
                + " must come from a jar file or a directory; unpack nested jars";
        if (source == null
                || source.getLocation() == null
                || !source.getLocation().getProtocol().equals("file")) {
            throw new IOException(problem);
        }
        try {
            return Path.of(source.getLocation().toURI()).toString();
        } catch (URISyntaxException | IllegalArgumentException | FileSystemNotFoundException e) {
            throw new IOException(problem, e);
        }
    }

    /** Completes once the task is set up, or was started before, with an empty text; else with the reason. */
    CompletableFuture<String> start(RunFiles files, RunSettings settings, List<String> words) {
        long number = requestCount.incrementAndGet();
        CompletableFuture<String> response = new CompletableFuture<>();
        pending.put(number, response);
        send(new Start(number, files, settings, words));
        if (isEnded) {
            failPending();
        }
        return response;
    }

    /** The claim of the run shows whether it has worked. */
    void adopt(RunFiles files) {
        send(new Adopt(files));
    }

    private synchronized void send(Request request) {
        try {
            SupervisorProtocol.write(request, requests);
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "the supervisor of tasks has ended; the end of its output fails the request", e);
        }
    }

    private void readResponses() {
        try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                Response response = Response.parse(line);
                CompletableFuture<String> waiting = response == null ? null : pending.remove(response.number());
                if (response != null && waiting != null) {
                    waiting.complete(response.failure());
                    lastWarning = "it was killed";
                } else {
                    LOG.log(Level.WARNING, "supervisor of tasks: {0}", line);
                    lastWarning = line;
                }
            }
        } catch (IOException e) {
            lastWarning = e.toString();
        }
        LOG.log(Level.WARNING, "the supervisor of tasks has ended; a new one adopts its tasks");
        isEnded = true;
        failPending();
    }

    private void failPending() {
        pending.values().forEach(response -> response.complete("the supervisor of tasks has ended: " + lastWarning));
    }
}
