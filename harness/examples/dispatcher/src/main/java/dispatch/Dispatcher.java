package dispatch;

import com.sun.net.httpserver.HttpServer;
import dev.steppe.api.*;
import dev.steppe.model.job.*;
import dev.steppe.model.placement.Progress;
import dev.steppe.raft.api.Member;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.Function;

/**
 * One of three processes that run pipelines. It serves workers and users on the loopback interface.
 *
 * <p>Arguments: its number from 1 to 3, its directory, and the first of nine free ports.
 */
public final class Dispatcher {
    static final Duration HEARTBEAT = Duration.ofSeconds(4);
    static final int LICENCES = 8;
    static final int FRAMES = 3;

    private final Engine engine;
    private final HttpServer http;

    private Dispatcher(int id, Path directory, int firstPort) throws Exception {
        List<Member> members = new ArrayList<>();
        for (int member = 1; member <= 3; member++) {
            members.add(new Member(member, "127.0.0.1", httpPort(member, firstPort) + 1));
        }
        engine = Engine.open(EngineConfig.builder()
                .directory(directory)
                .cluster(Cluster.member(id, members))
                .heartbeats(HEARTBEAT)
                .build());
        http = HttpServer.create(new InetSocketAddress("127.0.0.1", httpPort(id, firstPort)), 0);
        http.setExecutor(Executors.newCachedThreadPool());
    }

    static int httpPort(int id, int firstPort) {
        return firstPort + 3 * (id - 1);
    }

    public static void main(String[] arguments) throws Exception {
        System.setProperty("sun.net.httpserver.nodelay", "true");
        var self = new Dispatcher(Integer.parseInt(arguments[0]), Path.of(arguments[1]), Integer.parseInt(arguments[2]));
        self.serve("/sync", WorkerRequest.class, request -> self.engine.sync(request).join());
        self.serve("/submit", String.class, self::submit);
        self.serve("/outcomes", String[].class, self::outcomes);
        self.http.start();
    }

    private <T> void serve(String path, Class<T> type, Function<T, Object> handler) {
        http.createContext(path, exchange -> {
            try (exchange) {
                Object result = handler.apply(Wire.JSON.readValue(exchange.getRequestBody(), type));
                boolean isBusy = result instanceof WorkerResponse response && response.status() == WorkerResponse.Status.BUSY;
                byte[] body = Wire.JSON.writeValueAsBytes(result);
                exchange.sendResponseHeaders(isBusy ? 503 : 200, body.length);
                exchange.getResponseBody().write(body);
            }
        });
    }

    /** Whether the whole pipeline is accepted. If not, the user submits it again. */
    private boolean submit(String name) {
        Task task = Task.of("run", Resources.cores(1).memoryGib(1));
        List<Job> steps = List.of(
                Job.batch(name + "-publish", TaskGroup.of("all", 1, task)).afterSuccessOf(name + "-render"),
                Job.batch(name + "-render", TaskGroup.of("frame", FRAMES, task.withLimit("licence", 1)))
                        .afterSuccessOf(name + "-fetch"),
                Job.batch(name + "-fetch", TaskGroup.of("all", 1, task)));
        if (engine.view().limits().isEmpty()) {
            engine.putLimit("licence", LICENCES).join();
        }
        return engine.submitAll(steps).join().stream().allMatch(EngineAnswer.Accepted.class::isInstance);
    }

    private List<Progress.Outcome> outcomes(String[] names) {
        EngineView view = engine.view();
        return Arrays.stream(names)
                .map(name -> view.progress(JobKey.of(name + "-publish")))
                .map(progress -> progress.map(Progress::outcome).orElse(Progress.Outcome.UNFINISHED))
                .toList();
    }
}
