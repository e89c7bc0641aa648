package dispatch;

import dev.steppe.api.Worker;
import dev.steppe.base.OperatingFault;
import dev.steppe.remote.WorkerClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * A worker in a process of its own, which leaves on SIGTERM. Its token is in {@code WORKER_TOKEN}.
 *
 * <p>Arguments: the id of its node, the file of the authorities, and the addresses of the instances.
 */
public final class RemoteWorker {
    public static void main(String[] arguments) throws OperatingFault {
        List<String> addresses = List.of(arguments).subList(2, arguments.length);
        WorkerClient client = WorkerClient.connect(addresses, Path.of(arguments[1]), System.getenv("WORKER_TOKEN"));
        Worker worker = Films.start(Worker.builder(Films.node(arguments[0]), client));

        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(() -> worker.leave(Duration.ofSeconds(30)).join()));
        worker.ended().join();
    }
}
