package dispatch;

import dev.steppe.api.Worker;
import dev.steppe.api.WorkerResponse;
import dev.steppe.api.WorkerResponse.Start;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Node;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** A worker. Arguments: the id of its node, and the ports of the dispatchers. Its tasks print what they do. */
public final class WorkerProcess {
    public static void main(String[] arguments) {
        Wire wire = new Wire(List.of(arguments).subList(1, arguments.length));
        Node node = Node.of(arguments[0], "dc1", Resources.cores(6).memoryGib(16).diskGib(100));
        Worker worker = Worker.start(node, WorkerProcess::run, request -> wire.post("/sync", request, WorkerResponse.class));
        worker.ended().join();
    }

    private static void run(Start start) throws InterruptedException {
        print("start", start);
        try {
            Thread.sleep(ThreadLocalRandom.current().nextInt(300));
            print("done", start);
        } finally {
            print("end", start);
        }
    }

    private static void print(String event, Start start) {
        System.out.println(Instant.now() + " " + event + " " + start.id() + " " + start.slot().name());
    }
}
