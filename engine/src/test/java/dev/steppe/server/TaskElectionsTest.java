package dev.steppe.server;

import static dev.steppe.api.PayloadCodec.TEXT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.api.Engine;
import dev.steppe.api.TaskId;
import dev.steppe.api.TaskRequest;
import dev.steppe.api.TaskType;
import dev.steppe.api.Worker;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Node;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tasks in a cluster whose leader goes while they are submitted and run. */
@Tag("system")
final class TaskElectionsTest {
    private static final TaskType<String, String> ECHO = TaskType.of("echo", TEXT, TEXT);

    @TempDir
    private Path directory;

    @Test
    void aListThatTwoMembersSubmitThroughAnElectionRunsOnceAndAnyMemberHasItsResults() throws Exception {
        Queue<String> ran = new ConcurrentLinkedQueue<>();
        CountDownLatch someHaveRun = new CountDownLatch(20);
        List<String> words =
                IntStream.range(1_000, 4_000).mapToObj(String::valueOf).toList();
        List<TaskRequest<String>> requests = words.stream().map(ECHO::request).toList();
        try (ClusterFixture cluster = ClusterFixture.of(3, directory)) {
            int leaderId = cluster.leaderId();
            Engine first = cluster.engine(leaderId % 3 + 1);
            Engine second = cluster.engine((leaderId + 1) % 3 + 1);
            Worker worker = Worker.builder(
                            Node.of("n1", "dc1", Resources.cores(64).memoryGib(64)), first)
                    .handle(ECHO, (word, task) -> {
                        ran.add(word);
                        someHaveRun.countDown();
                        return word + "!";
                    })
                    .start();
            try {
                var unanswered = cluster.engine(leaderId).tasks().submitAll(requests);
                CompletableFuture<List<TaskId<String>>> submitted =
                        first.tasks().submitAll(requests);
                someHaveRun.await();

                cluster.close(leaderId);

                unanswered.handle((ids, failure) -> ids).join();
                List<String> results =
                        submitted.join().stream()
                                .map(id -> second.tasks().await(ECHO.id(id.toString())))
                                .toList()
                                .stream()
                                .map(CompletableFuture::join)
                                .toList();
                assertEquals(words.stream().map(word -> word + "!").toList(), results);
                assertEquals(words, ran.stream().sorted().toList());
            } finally {
                worker.close();
            }
        }
    }
}
