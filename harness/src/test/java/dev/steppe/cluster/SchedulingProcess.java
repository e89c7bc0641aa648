package dev.steppe.cluster;

import dev.steppe.codec.CommandCodec;
import dev.steppe.codec.MalformedBytes;
import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.raft.api.Member;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.raft.api.RaftStatus;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.runtime.IdleChoice;
import dev.steppe.runtime.ThreadLayout;
import dev.steppe.server.RegionServer;
import dev.steppe.server.ServerConfig;
import dev.steppe.server.ServerWorld;
import dev.steppe.state.StateView;
import dev.steppe.transport.tcp.PortReservations;
import dev.steppe.transport.tcp.TcpLoops;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A server process with three planners, which takes requests on the port after its Raft port. Uses only the API of
 * release 45d43702, since it also runs with that jar. Arguments, {@code stop}, {@code status} and {@code level} are
 * those of {@link ServerProcess}; {@code lead ID} requests a transfer of the leadership, and {@code job NAME} prints
 * {@code job VERSION}, followed by {@code ID,VERSION,STATUS} for each allocation. {@code rows NAME} also prints the
 * number of pending evaluations, and each allocation's node and desired status. {@code propose HEX} proposes an encoded
 * command, and prints the kind of the response. At every hash mark it prints {@code mark INDEX HASH}.
 */
public final class SchedulingProcess {
    static final String REGION = "upgrade";
    static final long FEDERATION_ID = 1;

    private static final int MARK_ENTRIES = 1 << 10;
    /** So long that no node goes down while a loaded machine starts servers. */
    private static final long HEARTBEAT_MS = 60_000;

    private SchedulingProcess() {}

    /** See the class. */
    public static void main(String[] arguments) throws Exception {
        ServerWorld real = ServerWorld.real();
        HaltSwitch halt = HaltSwitch.process();
        ServerWorld.Network network = ServerWorld.Network.plaintextOnLoopback(
                new TcpLoops("raft", real.clock(), real.entropy().get(), halt),
                new TcpLoops("forward", real.clock(), real.entropy().get(), halt));
        RegionServer server = RegionServer.open(
                config(arguments),
                new ServerWorld(
                        real.clock(), real.wallClock(), real.entropy(), halt, network, SchedulingProcess::onView));
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            System.out.println(respond(server, line.split(" ", -1)));
        }
        System.exit(0);
    }

    /** Where the servers with these Raft ports take requests. */
    static List<ServerConfig.ServerLane> lanes(List<Integer> ports) {
        return IntStream.range(0, ports.size())
                .mapToObj(i -> new ServerConfig.ServerLane(i + 1, PortReservations.HOST + ":" + (ports.get(i) + 1)))
                .toList();
    }

    private static ServerConfig config(String[] arguments) {
        int memberId = Integer.parseInt(arguments[1]);
        List<Member> members = new ArrayList<>();
        for (int i = 2; i < arguments.length; i++) {
            members.add(new Member(i - 1, PortReservations.HOST, Integer.parseInt(arguments[i])));
        }
        List<ServerConfig.ServerLane> lanes =
                lanes(members.stream().map(Member::port).toList());
        RaftConfig.Options options =
                new RaftConfig.Options(new RaftConfig.Snapshots(256 << 10, 0, 1 << 30), -1, 10, 4_096, false);
        return new ServerConfig(
                new RaftConfig(
                        7, REGION, memberId, members, RaftConfig.Timing.DEFAULT, RaftConfig.Limits.SMALL, options),
                Path.of(arguments[0]),
                new ServerConfig.Lanes(
                        FEDERATION_ID,
                        lanes.get(memberId - 1).address(),
                        List.of(new ServerConfig.RegionLane(REGION, lanes))),
                new ServerConfig.Work(ThreadLayout.SHARED, IdleChoice.BACK_OFF, 3, HEARTBEAT_MS),
                new TreeMap<>());
    }

    private static void onView(StateView view) {
        if (view.index() % MARK_ENTRIES == 0) {
            System.out.println("mark " + view.index() + " " + view.stateHash());
        }
    }

    private static String respond(RegionServer server, String[] words) throws MalformedBytes {
        RaftStatus status = server.status();
        return switch (words[0]) {
            case "stop" -> "stopped";
            case "level" -> "level " + server.view().level();
            case "job" -> describe(server.view(), JobKey.of(words[1]));
            case "rows" -> describeRows(server.view(), JobKey.of(words[1]));
            case "propose" -> propose(server, HexFormat.of().parseHex(words[1]));
            case "lead" -> {
                int target = Integer.parseInt(words[1]);
                yield "lead "
                        + server.request(id -> new GatewayMessage.ChangeMembers(
                                        id, GatewayMessage.MemberChange.LEAD, target, "", 0))
                                .join();
            }
            default ->
                "status " + status.role() + " " + status.indexes().appliedIndex() + " "
                        + status.indexes().lastIndex() + " " + status.stateHash();
        };
    }

    private static String propose(RegionServer server, byte[] bytes) throws MalformedBytes {
        Command command = new CommandCodec().decode(new UnsafeBuffer(bytes), 0, bytes.length);
        Object response =
                server.request(id -> new GatewayMessage.Propose(id, command)).join();
        return "proposed " + response.getClass().getSimpleName();
    }

    private static String describeRows(StateView view, JobKey key) {
        JobVersion job = view.job(key);
        long pendingCount = view.evaluationsOfJob(key).stream()
                .filter(evaluation -> evaluation.status() == Evaluation.Status.PENDING)
                .count();
        return "rows version=" + (job == null ? -1 : job.version()) + " pending=" + pendingCount
                + view.allocationsOfJob(key).stream()
                        .map(row -> describe(row) + "," + row.nodeId() + ","
                                + row.status().desired())
                        .sorted()
                        .collect(Collectors.joining());
    }

    private static String describe(StateView view, JobKey key) {
        JobVersion job = view.job(key);
        return "job " + (job == null ? -1 : job.version())
                + view.allocationsOfJob(key).stream()
                        .map(SchedulingProcess::describe)
                        .collect(Collectors.joining());
    }

    private static String describe(Allocation row) {
        return " " + row.id().term() + "/" + row.id().sequence() + ","
                + row.origin().jobVersion() + "," + row.status().client().name();
    }
}
