package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.api.Cluster;
import dev.steppe.api.Engine;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.EngineThreads;
import dev.steppe.api.Planning;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Progress;
import dev.steppe.processes.JavaCommand;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.raft.api.Member;
import dev.steppe.transport.tcp.PortReservations;
import java.io.File;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * An application server that unloads a program gets the class loader of its closed engines back. Each test has its own
 * JVM, since the JDK starts some threads only once, and they retain the loader of their first user.
 */
@StartsProcesses
@Tag("portable")
final class UnloadingTest {
    @TempDir
    private Path directory;

    @Test
    void enginesWithoutAClusterLeaveNoClassLoader() throws Exception {
        assertEquals("unloaded", run(0));
    }

    @Test
    void aClusterLeavesNoClassLoader() throws Exception {
        assertEquals("unloaded", run(PortReservations.reserve(6)));
    }

    private String run(int firstPort) throws Exception {
        // The JDK's caches of records are soft references, which only time or a lack of memory clears.
        Process child = JavaCommand.of(Host.class)
                .options("-XX:SoftRefLRUPolicyMSPerMB=0")
                .arguments(directory, firstPort)
                .builder()
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        return new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
    }

    /** The application server: its threads outlive the program, which has its own copy of all libraries. */
    static final class Host {
        private static final int COLLECTIONS_MAX = 300;

        private Host() {}

        public static void main(String[] arguments) throws Exception {
            ExecutorService pool = Executors.newSingleThreadExecutor();
            pool.submit(() -> {}).get();
            try {
                WeakReference<ClassLoader> loader = deploy(arguments, pool);
                for (int i = 0; i < COLLECTIONS_MAX && !loader.refersTo(null); i++) {
                    System.gc();
                    LockSupport.parkNanos(100_000_000); // Netty's and Steppe's timers end when they are idle.
                }
                System.out.println(loader.refersTo(null) ? "unloaded" : "retained");
            } finally {
                pool.shutdown();
            }
        }

        private static WeakReference<ClassLoader> deploy(String[] arguments, ExecutorService pool) throws Exception {
            List<URL> urls = new ArrayList<>();
            for (String entry : JavaCommand.ownClassPath().split(File.pathSeparator, -1)) {
                urls.add(Path.of(entry).toUri().toURL());
            }
            ClassLoader before = Thread.currentThread().getContextClassLoader();
            try (var loader = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
                Thread.currentThread().setContextClassLoader(loader);
                var run = loader.loadClass(Program.class.getName())
                        .getDeclaredMethod("run", Path.class, int.class, ExecutorService.class);
                run.setAccessible(true);
                run.invoke(null, Path.of(arguments[0]), Integer.parseInt(arguments[1]), pool);
                return new WeakReference<>(loader);
            } finally {
                Thread.currentThread().setContextClassLoader(before);
            }
        }
    }

    /** Uses engines and closes them. */
    static final class Program {
        private static final JobKey KEY = JobKey.of("hello");

        private Program() {}

        static void run(Path directory, int firstPort, ExecutorService pool) throws Exception {
            if (firstPort != 0) {
                runCluster(directory, firstPort, pool);
                return;
            }
            Planning.of(List.of(ServerFixture.node("n1")), List.of()).place(List.of(ServerFixture.job(KEY, 1)));
            for (EngineConfig config : List.of(
                    EngineConfig.builder().inMemory().build(),
                    EngineConfig.builder().directory(directory).callbacks(pool).build())) {
                try (Engine engine = Engine.open(config)) {
                    use(engine, pool);
                }
            }
            try (Engine engine = Engine.open(EngineConfig.builder()
                    .directory(directory)
                    .threads(EngineThreads.INVOKED)
                    .build())) {
                ServerFixture.drive(engine, engine.submit(ServerFixture.job(KEY, 1)));
            }
        }

        private static void runCluster(Path directory, int firstPort, ExecutorService pool) throws Exception {
            List<Member> members = new ArrayList<>();
            for (int id = 1; id <= 3; id++) {
                members.add(new Member(id, "127.0.0.1", firstPort + 2 * (id - 1)));
            }
            List<Engine> engines = new ArrayList<>();
            for (int id = 1; id <= 3; id++) {
                engines.add(Engine.open(EngineConfig.builder()
                        .directory(directory.resolve("member-" + id))
                        .cluster(Cluster.member(id, members))
                        .build()));
            }
            engines.forEach(engine -> use(engine, pool));
            engines.forEach(Engine::close);
        }

        private static void use(Engine engine, ExecutorService pool) {
            CompletableFuture<Void> changed = new CompletableFuture<>();
            engine.watch(change -> changed.complete(null), pool);
            Job job = ServerFixture.job(KEY, 3);
            AtomicBoolean isFirst = new AtomicBoolean(true);
            Engine.retrying(() -> isFirst.getAndSet(false)
                            ? CompletableFuture.completedFuture(new EngineAnswer.Busy())
                            : engine.submit(job))
                    .join();
            ServerFixture.placeThree(engine, KEY);
            engine.explain(job).join();
            engine.metrics();
            CompletableFuture<Progress> unused = engine.finished(KEY);
            changed.join();
        }
    }
}
