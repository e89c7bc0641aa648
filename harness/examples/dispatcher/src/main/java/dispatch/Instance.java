package dispatch;

import dev.steppe.api.Cluster;
import dev.steppe.api.Engine;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.Worker;
import dev.steppe.base.OperatingFault;
import dev.steppe.raft.api.Member;
import dev.steppe.transport.tls.TlsConfig;
import dev.steppe.transport.tls.TlsCredentials;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * One of three instances of the service. It has an engine and a worker, serves further workers, and leaves on SIGTERM.
 *
 * <p>Arguments: its number from 1 to 3, its directory, that of the certificates, and the first of twelve free ports.
 */
public final class Instance {
    static final Duration HEARTBEAT = Duration.ofSeconds(4);

    public static void main(String[] arguments) throws OperatingFault {
        int id = Integer.parseInt(arguments[0]);
        int firstPort = Integer.parseInt(arguments[3]);
        Cluster cluster = Cluster.member(id, members(3, firstPort)).tls(credentials(Path.of(arguments[2])));

        Engine engine = Engine.open(EngineConfig.builder()
                .directory(Path.of(arguments[1]))
                .cluster(cluster)
                .heartbeats(HEARTBEAT)
                .build());
        engine.serveWorkers(workersAddress(id, firstPort));
        Worker worker = Films.start(Worker.builder(Films.node("instance" + id), engine));

        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            try (engine) {
                worker.leave(Duration.ofSeconds(30)).join();
            }
        }));
    }

    /** A member uses its port and the next one. It serves workers on the third. */
    static List<Member> members(int count, int firstPort) {
        List<Member> members = new ArrayList<>();
        for (int id = 1; id <= count; id++) {
            members.add(new Member(id, "127.0.0.1", firstPort + 3 * (id - 1)));
        }
        return members;
    }

    static String workersAddress(int id, int firstPort) {
        return "127.0.0.1:" + (firstPort + 3 * id - 1);
    }

    static TlsCredentials credentials(Path tls) throws OperatingFault {
        TlsConfig files =
                new TlsConfig.Pem(tls.resolve("ca.pem"), tls.resolve("server.pem"), tls.resolve("server-key.pem"));
        return TlsCredentials.open(files, System::currentTimeMillis);
    }
}
