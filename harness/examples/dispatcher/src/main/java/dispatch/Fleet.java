package dispatch;

import static dispatch.Requests.accepted;

import dev.steppe.api.Cluster;
import dev.steppe.api.ClusterMember;
import dev.steppe.api.Engine;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.EngineConfig;
import java.io.File;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The processes of a trial: three instances, and workers in Java and Python. The trial itself is a fourth member of the
 * cluster, which does not vote, so it submits and awaits tasks without a transport of its own.
 */
final class Fleet {
    private final Path directory;
    private final int firstPort = freePorts();
    private final List<Child> children = new CopyOnWriteArrayList<>();
    private final Engine engine;
    private final String token;
    /** Null if the system allows none. */
    private final SmallDisk disk;

    Fleet(Path directory) throws Exception {
        this.directory = Files.createDirectories(directory).toRealPath();
        Runtime.getRuntime().addShutdownHook(new Thread(this::killAll));
        issueCertificates();
        disk = mount(Files.createDirectory(this.directory.resolve("data")));
        for (int id = 1; id <= 3; id++) {
            List<String> command = new ArrayList<>(disk == null ? List.of() : disk.prefix());
            command.addAll(java(Instance.class));
            command.addAll(List.of("" + id, this.directory + "/data/" + id, this.directory.toString(), "" + firstPort));
            children.add(new Child("instance" + id, directory, new ProcessBuilder(command)));
        }
        Cluster cluster = Cluster.member(4, Instance.members(4, firstPort)).tls(Instance.credentials(directory));
        engine = Engine.open(EngineConfig.builder()
                .directory(directory.resolve("trial"))
                .cluster(cluster.nonVoting())
                .heartbeats(Instance.HEARTBEAT)
                .build());
        accepted(() -> engine.putLimit("licence", Films.LICENCES).thenApply(EngineAnswer::orElseThrow));
        accepted(() -> engine.declareAmount("channels").thenApply(EngineAnswer::orElseThrow));
        token = accepted(() -> engine.acls().createWorkerToken("remote-*").thenApply(issued -> {
            issued.response().orElseThrow();
            return issued.secret();
        }));
    }

    /** An authority, and one certificate for all servers of the region. */
    private void issueCertificates() throws IOException, InterruptedException {
        String request = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -days 2 ";
        Child.run(directory, (request + "-subj /CN=authority -keyout ca-key.pem -out ca.pem").split(" "));
        Child.run(
                directory,
                (request + "-subj /CN=server -keyout server-key.pem -out server.pem -CA ca.pem -CAkey ca-key.pem"
                                + " -addext basicConstraints=CA:FALSE -addext extendedKeyUsage=serverAuth,clientAuth"
                                + " -addext subjectAltName=URI:sched://dispatcher/local/server")
                        .split(" "));
    }

    private static SmallDisk mount(Path mountPoint) {
        try {
            return SmallDisk.mount(mountPoint);
        } catch (IOException forbidden) {
            System.out.println("no disk will fill, since none can be mounted: " + forbidden.getMessage());
            return null;
        }
    }

    private static List<String> java(Class<?> program) {
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-XX:-UsePerfData",
                "--add-exports=java.base/jdk.internal.misc=ALL-UNNAMED",
                "-cp",
                Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                        .map(entry -> new File(entry).getAbsolutePath())
                        .collect(Collectors.joining(File.pathSeparator)),
                program.getName());
    }

    /** Starts a worker with a new node. Each prefers another instance. */
    void addWorker(boolean isPython) throws Exception {
        String nodeId = (isPython ? "remote-python" : "remote-java") + children.size();
        List<String> command = new ArrayList<>(
                isPython
                        ? List.of(
                                "python3",
                                "-B",
                                Path.of(Fleet.class.getResource("/films.py").toURI())
                                        .toString())
                        : java(RemoteWorker.class));
        command.addAll(List.of(nodeId, directory.resolve("ca.pem").toString()));
        for (int turn = 0; turn < 3; turn++) {
            command.add(Instance.workersAddress((children.size() + turn) % 3 + 1, firstPort));
        }
        ProcessBuilder process = new ProcessBuilder(command);
        process.environment().put("WORKER_TOKEN", token);
        children.add(new Child(nodeId, directory, process));
    }

    Engine engine() {
        return engine;
    }

    Optional<SmallDisk> disk() {
        return Optional.ofNullable(disk);
    }

    /** The instances first, and then the workers, also those that have gone for good. */
    List<Child> children() {
        return children;
    }

    List<Child> alive() {
        return children.stream().filter(Child::isAlive).toList();
    }

    Child leader() {
        return children.get(accepted(engine::members).stream()
                        .filter(ClusterMember::isLeader)
                        .findFirst()
                        .orElseThrow()
                        .id()
                - 1);
    }

    void killAll() {
        children.forEach(Child::kill);
    }

    /** Below the ports that the system gives to outgoing connections. */
    private static int freePorts() {
        return new Random()
                .ints(2_000, 9_000)
                .filter(first -> IntStream.range(first, first + 12).allMatch(Fleet::isFree))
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
