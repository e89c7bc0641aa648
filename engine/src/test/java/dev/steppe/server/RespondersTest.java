package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.Engine;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.EngineThreads;
import dev.steppe.api.PayloadCodec;
import dev.steppe.api.TaskType;
import dev.steppe.api.Worker;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Node;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** On which threads the calls of workers go on. */
final class RespondersTest {
    private static final TaskType<String, String> ECHO = TaskType.of("echo", PayloadCodec.TEXT, PayloadCodec.TEXT);
    private static final Node NODE = Node.of("n1", "dc1", Resources.cores(2).memoryGib(2));

    private static EngineConfig.Builder config() {
        return EngineConfig.builder().inMemory().heartbeats(Duration.ofSeconds(10));
    }

    @ParameterizedTest
    @EnumSource(names = {"SHARED", "DEDICATED"})
    void anEmbedderGetsTheResponsesAmongItsCallbacks(EngineThreads threads) throws Exception {
        Set<String> threadNames = ConcurrentHashMap.newKeySet();
        try (Engine engine = Engine.open(config().threads(threads).build())) {
            Worker.Transport noting = request -> engine.exchange(request)
                    .whenComplete((response, fault) ->
                            threadNames.add(Thread.currentThread().getName()));
            Worker worker = Worker.builder(NODE, noting)
                    .handle(ECHO, (word, task) -> word)
                    .start();
            engine.tasks()
                    .submitAll(IntStream.range(0, 200)
                            .mapToObj(number -> ECHO.request("w" + number))
                            .toList())
                    .join()
                    .forEach(id -> engine.tasks().await(id).join());
            threadNames.removeIf(name -> name.contains("callbacks") || name.startsWith("steppe-worker"));
            assertEquals(Set.of(), threadNames);
            worker.close();
        }
    }

    @Test
    void aWorkerOfTheProcessGoesOnWhileTheCallbacksAreHeldUp() throws Exception {
        ExecutorService callbacks = Executors.newSingleThreadExecutor();
        CompletableFuture<Void> released = new CompletableFuture<>();
        CountDownLatch ran = new CountDownLatch(3);
        try (Engine engine = Engine.open(config().callbacks(callbacks).build())) {
            engine.tasks()
                    .submitAll(List.of(ECHO.request("a"), ECHO.request("b"), ECHO.request("c")))
                    .join();
            callbacks.execute(released::join);

            Worker worker = Worker.builder(NODE, engine)
                    .handle(ECHO, (word, task) -> {
                        ran.countDown();
                        return word;
                    })
                    .start();
            ran.await();

            worker.close();
            assertTrue(worker.ended().isDone());
        } finally {
            released.complete(null);
            callbacks.shutdown();
        }
    }
}
