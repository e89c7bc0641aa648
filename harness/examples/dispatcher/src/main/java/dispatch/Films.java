package dispatch;

import dev.steppe.api.PayloadCodec;
import dev.steppe.api.TaskContext;
import dev.steppe.api.TaskRequest;
import dev.steppe.api.TaskType;
import dev.steppe.api.Worker;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Node;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The tasks of the service. A film is fetched, rendered in frames that share licences, and published. A watch runs
 * until it is canceled. Each task prints what it does, and {@code films.py} has the same handlers in Python.
 */
final class Films {
    static final int LICENCES = 8;
    static final int FRAMES = 3;

    static final TaskType<String, String> FETCH = type("fetch");
    static final TaskType<String, String> RENDER = type("render").withLimit("licence", 1);
    static final TaskType<String, String> PUBLISH = type("publish");
    /** Each node has one channel. */
    static final TaskType<String, String> WATCH =
            type("watch").withResources(Resources.cores(0.5)).withAmount("channels", 1);

    private Films() {}

    private static TaskType<String, String> type(String name) {
        return TaskType.of(name, PayloadCodec.TEXT, PayloadCodec.TEXT);
    }

    static Node node(String id) {
        return Node.of(id, "dc1", Resources.cores(2.5).memoryGib(16).diskGib(100))
                .withAmount("channels", 1);
    }

    /** The tasks of one film; the last one publishes it. The input of each is its name in the records. */
    static List<TaskRequest<String>> pipeline(String film) {
        TaskRequest<String> fetch = FETCH.request(film + "-fetch");
        List<TaskRequest<String>> frames = IntStream.range(0, FRAMES)
                .mapToObj(frame -> RENDER.request(film + "-render-" + frame).after(fetch.id()))
                .toList();
        TaskRequest<String> publish = PUBLISH.request(film + "-publish")
                .after(frames.stream().map(TaskRequest::id).toList());
        return Stream.of(List.of(fetch), frames, List.of(publish))
                .flatMap(List::stream)
                .toList();
    }

    /** The result of publishing the film, which has passed through all its tasks. */
    static String published(String film) {
        return IntStream.range(0, FRAMES)
                .mapToObj(frame -> film + "-render-" + frame + "(" + film + "-fetch())")
                .collect(Collectors.joining(",", film + "-publish(", ")"));
    }

    static Worker start(Worker.Builder worker) {
        return worker.handle(FETCH, (name, task) -> work(name, task, List.of(), briefMs()))
                .handle(RENDER, (name, task) -> work(name, task, task.resultsOf(FETCH), briefMs()))
                .handle(PUBLISH, (name, task) -> work(name, task, task.resultsOf(RENDER), briefMs()))
                .handle(WATCH, (name, task) -> work(name, task, List.of(), TimeUnit.DAYS.toMillis(1)))
                .start();
    }

    private static long briefMs() {
        return ThreadLocalRandom.current().nextInt(300);
    }

    private static String work(String name, TaskContext task, List<String> awaited, long durationMs)
            throws InterruptedException {
        print("start", name, task);
        try {
            Thread.sleep(durationMs);
            print("done", name, task);
            return name + "(" + String.join(",", awaited) + ")";
        } finally {
            print("end", name, task);
        }
    }

    private static void print(String event, String name, TaskContext task) {
        System.out.println(Instant.now() + " " + event + " " + name + " " + task.fence());
    }
}
