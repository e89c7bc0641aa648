package dispatch;

import dev.steppe.model.placement.Progress.Outcome;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.nio.file.*;
import java.time.Instant;
import java.util.*;
import java.util.concurrent.*;
import java.util.stream.*;

/**
 * Runs pipelines on three dispatchers and three workers, while it kills, freezes and restarts them. Then it audits the
 * tasks' records. It needs the command {@code kill}.
 *
 * <p>Arguments: an empty directory, the number of pipelines, and a seed.
 */
public final class Trial {
    private static final int OPEN_MAX = 20;
    private static final long STALL_MAX_NS = TimeUnit.MINUTES.toNanos(5);
    private static final long BEYOND_LEASE_MS = 3 * Dispatcher.HEARTBEAT.toMillis();

    private final Path directory;
    private final Random random;
    private final List<Child> dispatchers = new ArrayList<>();
    private final List<Child> workers = new ArrayList<>();
    private final Map<Path, List<Instant>> haltsByOutput = new LinkedHashMap<>();
    private final List<String> succeeded = Collections.synchronizedList(new ArrayList<>());
    private final Wire wire;
    private volatile boolean isOver;
    private int faultCount;

    /** A program that can be started again. */
    private final class Child {
        private final String name;
        private final List<String> command = new ArrayList<>();
        private volatile Process process;
        private List<Instant> halts;

        Child(String name, Class<?> program, Stream<?> arguments) throws IOException {
            this.name = name;
            command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
            command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", System.getProperty("java.class.path")));
            command.addAll(List.of("--add-exports=java.base/jdk.internal.misc=ALL-UNNAMED", program.getName()));
            arguments.forEach(argument -> command.add(argument.toString()));
            start();
        }

        void start() throws IOException {
            Path output = directory.resolve(name + "." + haltsByOutput.size());
            halts = new ArrayList<>();
            haltsByOutput.put(output, halts);
            process = new ProcessBuilder(command)
                    .redirectOutput(output.toFile())
                    .redirectError(ProcessBuilder.Redirect.appendTo(directory.resolve(name + ".log").toFile()))
                    .start();
        }

        void restart(long afterMs) throws IOException, InterruptedException {
            process.destroyForcibly().waitFor();
            halts.add(Instant.now());
            Thread.sleep(afterMs);
            start();
        }

        void freeze(long durationMs) throws IOException, InterruptedException {
            signal("-STOP");
            if (durationMs >= BEYOND_LEASE_MS) {
                halts.add(Instant.now());
            }
            Thread.sleep(durationMs);
            signal("-CONT");
        }

        private void signal(String signal) throws IOException, InterruptedException {
            new ProcessBuilder("kill", signal, Long.toString(process.pid())).start().waitFor();
        }
    }

    private Trial(Path directory, long seed) throws IOException {
        this.directory = Files.createDirectories(directory);
        random = new Random(seed);
        int firstPort = freePorts();
        List<String> ports = IntStream.rangeClosed(1, 3)
                .mapToObj(id -> Integer.toString(Dispatcher.httpPort(id, firstPort)))
                .toList();
        wire = new Wire(ports);
        for (int id = 1; id <= 3; id++) {
            String name = "dispatcher" + id;
            dispatchers.add(new Child(name, Dispatcher.class, Stream.of(id, directory.resolve(name), firstPort)));
            workers.add(new Child("worker" + id, WorkerProcess.class, Stream.concat(Stream.of("w" + id), ports.stream())));
        }
        Runtime.getRuntime().addShutdownHook(new Thread(this::killAll));
    }

    public static void main(String[] arguments) throws Exception {
        Trial trial = new Trial(Path.of(arguments[0]), Long.parseLong(arguments[2]));
        FutureTask<Void> faults = new FutureTask<>(trial::causeFaults, null);
        try {
            new Thread(faults).start();
            trial.runPipelines(Integer.parseInt(arguments[1]));
        } finally {
            trial.isOver = true;
            faults.get();
            trial.killAll();
        }
        Audit audit = new Audit();
        for (var output : trial.haltsByOutput.entrySet()) {
            audit.read(output.getKey(), output.getValue());
        }
        System.out.println(trial.succeeded.size() + " pipelines succeeded through " + trial.faultCount + " faults: "
                + audit.verdict(trial.succeeded));
    }

    private void runPipelines(int count) throws IOException, InterruptedException {
        List<String> open = new ArrayList<>();
        long progressNs = System.nanoTime();
        while (succeeded.size() < count) {
            int submittedCount = succeeded.size() + open.size();
            try {
                if (submittedCount < count && open.size() < OPEN_MAX) {
                    if (wire.post("/submit", "p" + submittedCount, Boolean.class).join()) {
                        open.add("p" + submittedCount);
                        continue;
                    }
                } else if (collectOutcomes(open)) {
                    progressNs = System.nanoTime();
                }
            } catch (CompletionException unanswered) {
                // The next call goes to another dispatcher.
            }
            if (System.nanoTime() - progressNs > STALL_MAX_NS) {
                throw new IllegalStateException("none of " + open + " ends; see the logs in " + directory);
            }
            Thread.sleep(100);
        }
    }

    private boolean collectOutcomes(List<String> open) throws IOException {
        Outcome[] outcomes = wire.post("/outcomes", open, Outcome[].class).join();
        for (int i = 0; i < outcomes.length; i++) {
            if (outcomes[i] == Outcome.SUCCEEDED) {
                succeeded.add(open.get(i));
            } else if (outcomes[i] != Outcome.UNFINISHED) {
                throw new IllegalStateException("pipeline " + open.get(i) + " is " + outcomes[i]);
            }
        }
        return open.removeAll(succeeded);
    }

    /** One fault at a time. The dispatchers take turns, so that every leader is hit. */
    private void causeFaults() {
        try {
            for (awaitSuccesses(10); !isOver; awaitSuccesses(10 + random.nextInt(25))) {
                Child child = faultCount % 2 == 0 ? dispatchers.get(faultCount / 2 % 3) : workers.get(random.nextInt(3));
                faultCount++;
                switch (random.nextInt(5)) {
                    case 0 -> child.freeze(BEYOND_LEASE_MS);
                    case 1 -> child.freeze(random.nextInt(2_500));
                    default -> child.restart(random.nextInt(2_000));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Faults follow the progress and not the clock, or a slow machine would do nothing but restart. */
    private void awaitSuccesses(int count) throws InterruptedException {
        for (int target = succeeded.size() + count; !isOver && succeeded.size() < target; ) {
            Thread.sleep(50);
        }
    }

    private void killAll() {
        Stream.concat(dispatchers.stream(), workers.stream())
                .forEach(child -> child.process.destroyForcibly().onExit().join());
    }

    /** Below the ports that the system gives to outgoing connections. */
    private static int freePorts() {
        return new Random()
                .ints(2_000, 9_000)
                .filter(first -> IntStream.range(first, first + 9).allMatch(Trial::isFree))
                .findFirst()
                .orElseThrow();
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port)) {
            return socket.isBound();
        } catch (IOException taken) {
            return false;
        }
    }
}
