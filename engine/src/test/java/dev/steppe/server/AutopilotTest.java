package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.steppe.api.Cluster;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.MemberChange;
import dev.steppe.keyvalue.AutopilotConfig;
import dev.steppe.keyvalue.Tables;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.raft.api.Member;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.runtime.IdleChoice;
import dev.steppe.runtime.ThreadLayout;
import dev.steppe.state.StateView;
import dev.steppe.transport.tcp.PortReservations;
import dev.steppe.waiting.Eventually;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The leader's autopilot in a server that is driven by this thread, on a clock of the test. */
final class AutopilotTest {
    private static final long MINUTE_MS = 60_000;
    private static final long STEP_MS = 500;

    private final AtomicLong skippedNs = new AtomicLong();
    private StateView view;

    @TempDir
    private Path directory;

    /** Member 2 is a learner and member 3 a non-voting server; neither is ever heard. */
    @Test
    void removesASilentServerAndItsAddressOnlyWhenOperatorsHaveEnabledThat() throws Exception {
        ServerWorld real = ServerWorld.real();
        ServerWorld world = new ServerWorld(
                () -> real.clock().nanoTime() + skippedNs.get(),
                real.wallClock(),
                real.entropy(),
                real.haltSwitch(),
                null,
                newer -> view = newer);
        List<Member> members = List.of(new Member(1, "127.0.0.1", PortReservations.reserve(2)));
        RaftConfig raft = new RaftConfig(1, "local", 1, members, RaftConfig.Timing.DEFAULT, RaftConfig.Limits.SMALL);
        ServerConfig.Work work = new ServerConfig.Work(ThreadLayout.INVOKED, IdleChoice.BACK_OFF, 0, 0);
        ServerConfig config = new ServerConfig(raft, directory, ServerConfig.Lanes.NONE, work, new TreeMap<>());
        try (ClusterLoops loops = new ClusterLoops("local", Cluster.member(1, members), real);
                RegionServer server = RegionServer.open(config, world.with(loops.network(), world.views()))) {
            drive(server, server::hasLed);
            int port = PortReservations.reserve(2);
            accept(server, new GatewayMessage.ChangeMembers(1, MemberChange.ADD, 2, "127.0.0.1", port));
            write(server, Tables.SERVER_ADDRESSES.put(1, "a:1", 0), Tables.SERVER_ADDRESSES.put(2, "a:2", 0));
            int proxyPort = PortReservations.reserve(2);
            accept(server, new GatewayMessage.ChangeMembers(1, MemberChange.ADD_NON_VOTING, 3, "127.0.0.1", proxyPort));
            KeyValue row = Tables.NON_VOTERS.stored(view, 3);
            accept(server, new GatewayMessage.ChangeMembers(1, MemberChange.ADD_NON_VOTING, 3, "127.0.0.1", proxyPort));
            write(server, Tables.SERVER_ADDRESSES.put(3, "a:3", 0));
            assertEquals(row, Tables.NON_VOTERS.stored(view, 3), "a repeated request writes nothing");
            assertEquals(
                    new GatewayMessage.ApiAddresses(1, List.of("a:1", "a:2")),
                    request(server, new GatewayMessage.FindApiAddresses(1)));
            pass(server, 11 * MINUTE_MS);
            assertEquals(3, memberCount(server));

            AutopilotConfig off = AutopilotConfig.DEFAULT;
            AutopilotConfig on =
                    new AutopilotConfig(true, off.silentMax(), 1, 0, off.stabilization(), off.unsupported());
            write(server, AutopilotConfig.TABLE.put("", on, 0));
            pass(server, MINUTE_MS);
            skippedNs.addAndGet(TimeUnit.HOURS.toNanos(1)); // A leader that was paused has observed no silence.
            pass(server, 9 * MINUTE_MS);
            assertEquals(3, memberCount(server));
            pass(server, 2 * MINUTE_MS);
            drive(server, () -> memberCount(server) == 2);
            pass(server, MINUTE_MS);
            drive(server, () -> Tables.SERVER_ADDRESSES.keys(view).equals(List.of(1, 3)));

            assertEquals(List.of(3), Tables.NON_VOTERS.keys(view));
            accept(server, new GatewayMessage.ChangeMembers(1, MemberChange.REMOVE, 3));
            pass(server, MINUTE_MS);
            drive(server, () -> Tables.NON_VOTERS.keys(view).isEmpty());
        }
    }

    private void pass(RegionServer server, long ms) {
        for (long passedMs = 0; passedMs < ms; passedMs += STEP_MS) {
            skippedNs.addAndGet(TimeUnit.MILLISECONDS.toNanos(STEP_MS));
            server.doWork();
        }
    }

    private static void drive(RegionServer server, BooleanSupplier isReached) {
        Eventually.holds("the server has done its work", () -> {
            for (int cycle = 0; cycle < 100 && !isReached.getAsBoolean(); cycle++) {
                server.doWork();
            }
            return isReached.getAsBoolean();
        });
    }

    private static GatewayMessage.Answer request(RegionServer server, GatewayMessage.Ask request) {
        CompletableFuture<GatewayMessage.Answer> response = new CompletableFuture<>();
        server.ask(request, response::complete);
        ServerFixture.driveUntil(server::doWork, response::isDone);
        return response.join();
    }

    private static void accept(RegionServer server, GatewayMessage.Ask request) {
        GatewayMessage.Answer response = request(server, request);
        assertInstanceOf(GatewayMessage.Accepted.class, response, response::toString);
    }

    private static void write(RegionServer server, Write... writes) {
        accept(server, new GatewayMessage.Propose(1, new Command.WriteKeyValues(List.of(writes))));
    }

    private static int memberCount(RegionServer server) {
        return ((GatewayMessage.Members) request(server, new GatewayMessage.DescribeMembers(1)))
                .members()
                .size();
    }
}
