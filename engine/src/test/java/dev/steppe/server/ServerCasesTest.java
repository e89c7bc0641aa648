package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.steppe.api.Engine;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.EngineConfig;
import dev.steppe.base.OperatingFault;
import dev.steppe.cases.CaseFile;
import dev.steppe.cases.CaseLine;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.JobKey;
import dev.steppe.runtime.ThreadLayout;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Runs the cases of {@code cases/server.txt}, whose header explains the syntax. */
final class ServerCasesTest {
    /** Only reached if a test fails. */
    private static final long TIMEOUT_S = 60;

    @TempDir
    private Path directory;

    private int caseCount;

    @TestFactory
    Stream<DynamicTest> playsEachCase() throws IOException {
        return CaseFile.tests("server.txt", lines -> {
            CaseLine first = lines.get(0);
            ServerWorld world = ServerWorld.real();
            Path ownDirectory = directory.resolve("server" + caseCount++);
            try (Engine engine = new EmbeddedEngine(
                    ServerFixture.server(ownDirectory, ThreadLayout.DEDICATED, world, first.number("planners", 1), 0),
                    new OpenRequests(
                            EngineConfig.builder().directory(ownDirectory).build()),
                    world.wallClock(),
                    new ChangeFeed("local", true))) {
                Play play = new Play(engine);
                for (CaseLine line : lines.subList(1, lines.size())) {
                    line.check(play.say(line));
                }
            } catch (OperatingFault fault) {
                throw new AssertionError(fault);
            }
        });
    }

    /** One server and its client. */
    private static final class Play {
        private final Engine engine;
        private final List<CompletableFuture<?>> waiting = new ArrayList<>();
        private int passedCount;

        Play(Engine engine) {
            this.engine = engine;
        }

        String say(CaseLine line) {
            JobKey key = JobKey.of(line.word(1).isEmpty() ? "none" : line.word(1));
            switch (line.word(0)) {
                case "node" -> {
                    for (int i : line.numbers(1)) {
                        did(engine.register(ServerFixture.node("n" + i)));
                    }
                }
                case "job" -> did(engine.submit(ServerFixture.job(key, line.number("count", 1))));
                case "pause", "resume" -> did(engine.configure(planning(line.has("pause"))));
                case "passes" -> {
                    for (int i = Integer.parseInt(line.word(1)); i > 0; i--) {
                        did(engine.register(ServerFixture.node("later" + passedCount++)));
                    }
                }
                case "waits" -> waiting.add(engine.settled(key));
                case "close" -> {
                    engine.close();
                    return Long.toString(
                            waiting.stream().filter(future -> !future.isDone()).count());
                }
                case "throws" -> {
                    if (!line.word(1).isEmpty()) {
                        TouchyScorer.THROWS_LEFT.set(Integer.parseInt(line.word(1)));
                    }
                    return TouchyScorer.THROWS_LEFT.toString();
                }
                case "settled" -> {
                    return Integer.toString(await(engine.settled(key)).running().size());
                }
                case "runs" -> {
                    return Integer.toString(engine.view().allocations(key).size());
                }
                default -> throw new IllegalArgumentException(line.text());
            }
            return "";
        }

        private static SchedulerConfig planning(boolean isPaused) {
            return new SchedulerConfig(
                    SchedulerConfig.Algorithm.BINPACK, SchedulerConfig.DEFAULT.preemption(), false, false, isPaused);
        }

        private static void did(CompletableFuture<EngineAnswer> response) {
            assertInstanceOf(EngineAnswer.Accepted.class, await(response));
        }

        private static <T> T await(CompletableFuture<T> response) {
            return response.orTimeout(TIMEOUT_S, TimeUnit.SECONDS).join();
        }
    }
}
