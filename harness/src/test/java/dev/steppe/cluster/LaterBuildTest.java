package dev.steppe.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.client.link.GatewayClient;
import dev.steppe.codec.MalformedBytes;
import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayCodec;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.raft.api.Member;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.region.RegionMessage;
import dev.steppe.region.RegionMessageCodec;
import dev.steppe.region.spi.RegionView;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.runtime.IdleChoice;
import dev.steppe.runtime.SeededEntropy;
import dev.steppe.runtime.SystemClocks;
import dev.steppe.runtime.ThreadLayout;
import dev.steppe.server.RegionServer;
import dev.steppe.server.ServerConfig;
import dev.steppe.server.ServerConfig.RegionLane;
import dev.steppe.server.ServerConfig.ServerLane;
import dev.steppe.server.ServerWorld;
import dev.steppe.transport.Link;
import dev.steppe.transport.LinkDown;
import dev.steppe.transport.LinkListener;
import dev.steppe.transport.PeerIdentity;
import dev.steppe.transport.PeerPolicy;
import dev.steppe.transport.PeerRole;
import dev.steppe.transport.tcp.PortReservations;
import dev.steppe.transport.tcp.TcpConfig;
import dev.steppe.transport.tcp.TcpLoops;
import dev.steppe.transport.tcp.TcpTransport;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.BiConsumer;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Clients and servers of different builds on the forward lane. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LaterBuildTest {
    private static final String REGION = "eu";
    private static final String OTHER = "us";
    /** Version 1, kind 9, request 7. */
    private static final String ASK_OF_A_LATER_BUILD = "01" + "09" + "0700000000000000" + "abcd";

    private static final String ANSWER_OF_A_LATER_BUILD = "01" + "63" + "0100000000000000" + "abcd";

    private final HaltSwitch.Recorder halts = new HaltSwitch.Recorder();
    private final TcpLoops raftLoops = loops("raft-net");
    private final TcpLoops forwardLoops = loops("forward-net");

    @TempDir
    private Path directory;

    private TcpLoops loops(String name) {
        return new TcpLoops(name, SystemClocks.nano(), new SeededEntropy(6), halts);
    }

    @AfterEach
    void endEverything() {
        forwardLoops.close();
        raftLoops.close();
        assertEquals(List.of(), halts.halts());
    }

    @Test
    void serverAnswersARequestThatItDoesNotKnowAndGoesOnWithItsLink() throws Exception {
        String address = PortReservations.HOST + ":" + PortReservations.reserve(2);
        Conversation client = new Conversation((link, message) -> {});
        try (RegionServer server = server(address, List.of());
                TcpTransport transport = transport(PeerRole.CLIENT, 3)) {
            transport.dial(address, PeerPolicy.server(1), client);
            Link link = client.links.take();
            byte[] later = HexFormat.of().parseHex(ASK_OF_A_LATER_BUILD);
            link.offer(new UnsafeBuffer(later), 0, later.length);
            assertEquals("unsupported " + ASK_OF_A_LATER_BUILD, client.words.take());
            ExpandableArrayBuffer beat = new ExpandableArrayBuffer();
            int beatBytes = new GatewayCodec().encode(new GatewayMessage.Beat(8, List.of()), beat, 0);
            link.offer(beat, 0, beatBytes);
            String answer = client.words.take();
            assertEquals("0800000000000000", answer.substring(4, 20), "the answer to request 8: " + answer);
            assertEquals(1, server.status().memberId());
        }
    }

    @Test
    void regionReportsThatOlderRegionRejectsItsRequest() throws Exception {
        RegionMessageCodec codec = new RegionMessageCodec();
        ExpandableArrayBuffer answer = new ExpandableArrayBuffer();
        Conversation older = new Conversation((link, message) -> {
            if (decoded(codec, message) instanceof RegionMessage.ViewRequest look) {
                RegionView nothing = new RegionView(OTHER, 1, 1, look.job(), -1, -1, 0, 0, 0, false, List.of(), null);
                link.offer(answer, 0, codec.encode(new RegionMessage.ViewAnswer(look.id(), nothing), answer, 0));
            } else {
                link.answerUnsupported(message, 0, message.capacity());
            }
        });
        PeerIdentity self = new PeerIdentity(5, OTHER, PeerRole.SERVER, 1, 1);
        TcpConfig lane = TcpConfig.defaults("forward").withPlaintextLoopback();
        String address = PortReservations.HOST + ":" + PortReservations.reserve(2);
        try (TcpTransport other = new TcpTransport(forwardLoops, self, lane)) {
            String otherAddress = other.listen("127.0.0.1:0", PeerPolicy.regionServers(), older)
                    .address();
            RegionLane otherLane = new RegionLane(OTHER, List.of(new ServerLane(1, otherAddress)));
            try (RegionServer server = server(address, List.of(otherLane))) {
                assertEquals(1, server.status().memberId());
                older.links.take();
                Answer refused = answerOf(address, id -> new GatewayMessage.Submit(id, job(), Command.ANY_INDEX, 0));
                String sentence =
                        assertInstanceOf(GatewayMessage.Refused.class, refused).sentence();
                assertTrue(
                        sentence.contains("server 1 of region us is of an older build that does not know this request:"
                                + " upgrade it"),
                        sentence);
            }
        }
    }

    /** Another server of the region may send what its own operators request; a client may not. */
    @Test
    void takesRequestsOfOperatorsOnlyFromServersOfItsRegion() throws Exception {
        String address = PortReservations.HOST + ":" + PortReservations.reserve(2);
        List<LongFunction<Ask>> asks = List.of(
                id -> new GatewayMessage.Propose(id, new Command.SetSchedulerConfig(SchedulerConfig.DEFAULT)),
                GatewayMessage.Read::new,
                GatewayMessage.Collect::new,
                GatewayMessage.DescribeMembers::new,
                id -> new GatewayMessage.ChangeMembers(id, GatewayMessage.MemberChange.PROMOTE, 1));
        try (RegionServer server = server(address, List.of())) {
            for (LongFunction<Ask> ask : asks) {
                String refusal = assertInstanceOf(GatewayMessage.Refused.class, answerOf(address, PeerRole.CLIENT, ask))
                        .sentence();
                assertTrue(refusal.startsWith("a client may not "), refusal);
                Answer answer = answerOf(address, PeerRole.SERVER, ask);
                assertTrue(
                        answer instanceof GatewayMessage.Accepted || answer instanceof GatewayMessage.Members,
                        answer::toString);
            }
            assertTrue(server.isRunning());
        }
    }

    private static Job job() {
        List<Multiregion.RegionSpec> regions = Stream.of(REGION, OTHER)
                .map(region -> new Multiregion.RegionSpec(region, 1, List.of(), new TreeMap<>()))
                .toList();
        return Job.of("app", TaskGroup.of("web", 1, Task.of("server", "docker", 500, 256)))
                .withMultiregion(new Multiregion(1, OnFailure.DEFAULT, regions));
    }

    private static RegionMessage decoded(RegionMessageCodec codec, DirectBuffer message) {
        try {
            return codec.decode(message, 0, message.capacity());
        } catch (MalformedBytes e) {
            throw new AssertionError(e);
        }
    }

    /** The only server of its region, whose forward lane listens at {@code address}. */
    private RegionServer server(String address, List<RegionLane> others) throws OperatingFault {
        RaftConfig raft = new RaftConfig(
                5,
                REGION,
                1,
                List.of(new Member(1, PortReservations.HOST, PortReservations.reserve(2))),
                RaftConfig.Timing.DEFAULT,
                RaftConfig.Limits.SMALL);
        List<RegionLane> lanes = new ArrayList<>(others);
        lanes.add(new RegionLane(REGION, List.of(new ServerLane(1, address))));
        ServerConfig config = new ServerConfig(
                raft,
                directory,
                new ServerConfig.Lanes(5, address, lanes),
                new ServerConfig.Work(ThreadLayout.SHARED, IdleChoice.BACK_OFF, 1, 0),
                new TreeMap<>());
        ServerWorld world =
                ServerWorld.real().with(ServerWorld.Network.plaintextOnLoopback(raftLoops, forwardLoops), view -> {});
        return RegionServer.open(config, world);
    }

    @Test
    void clientReportsThatOlderServerRejectsItsRequest() throws Exception {
        assertEquals(
                new GatewayMessage.Refused(
                        1, "server 1 is of an older build that does not know this request: upgrade it"),
                answerTo((link, message) -> link.answerUnsupported(message, 0, message.capacity())));
    }

    @Test
    void clientReportsUnknownAnswerOfLaterServer() throws Exception {
        byte[] later = HexFormat.of().parseHex(ANSWER_OF_A_LATER_BUILD);
        assertEquals(
                new GatewayMessage.Unknown(
                        1,
                        "server 1 answered in a way that this older build does not know: upgrade this client, and look"
                                + " before you ask again"),
                answerTo((link, message) -> link.offer(new UnsafeBuffer(later), 0, later.length)));
    }

    /** The answer that a client gets from a server that handles each message with {@code reply}. */
    private Answer answerTo(BiConsumer<Link, DirectBuffer> reply) throws Exception {
        try (TcpTransport server = transport(PeerRole.SERVER, 1)) {
            String address = server.listen("127.0.0.1:0", PeerPolicy.sameRegion(), new Conversation(reply))
                    .address();
            return answerOf(address, id -> new GatewayMessage.Beat(id, List.of()));
        }
    }

    private Answer answerOf(String address, LongFunction<Ask> ask) throws InterruptedException {
        return answerOf(address, PeerRole.CLIENT, ask);
    }

    private Answer answerOf(String address, PeerRole role, LongFunction<Ask> ask) throws InterruptedException {
        GatewayClient client = new GatewayClient(
                "client", List.of(new ServerLane(1, address)), transport(role, 3), SystemClocks.nano(), 30_000);
        BlockingQueue<Answer> answers = new LinkedBlockingQueue<>();
        client.onStart();
        client.ask(ask, answers::add);
        IdleStrategy idle = new BackoffIdleStrategy();
        while (answers.isEmpty()) {
            idle.idle(client.doWork());
        }
        client.onClose();
        return answers.take();
    }

    private TcpTransport transport(PeerRole role, int memberId) {
        return new TcpTransport(
                forwardLoops,
                new PeerIdentity(5, REGION, role, memberId, 1),
                TcpConfig.defaults("forward").withPlaintextLoopback());
    }

    /** Records links and their frames, in hexadecimal. */
    private static final class Conversation implements LinkListener {
        private final BlockingQueue<Link> links = new LinkedBlockingQueue<>();
        private final BlockingQueue<String> words = new LinkedBlockingQueue<>();
        private final BiConsumer<Link, DirectBuffer> reply;

        Conversation(BiConsumer<Link, DirectBuffer> reply) {
            this.reply = reply;
        }

        private static byte[] copy(DirectBuffer buffer, int offset, int length) {
            byte[] bytes = new byte[length];
            buffer.getBytes(offset, bytes);
            return bytes;
        }

        @Override
        public void onUp(Link link) {
            links.add(link);
        }

        @Override
        public boolean onFrame(Link link, DirectBuffer buffer, int offset, int length) {
            byte[] bytes = copy(buffer, offset, length);
            words.add(HexFormat.of().formatHex(bytes));
            reply.accept(link, new UnsafeBuffer(bytes));
            return true;
        }

        @Override
        public void onUnsupported(Link link, DirectBuffer buffer, int offset, int length) {
            words.add("unsupported " + HexFormat.of().formatHex(copy(buffer, offset, length)));
        }

        @Override
        public void onDown(Link link, LinkDown reason) {
            words.add(reason.sentence());
        }

        @Override
        public void onRefused(String address, String sentence) {
            // Dialled before the server listened.
        }
    }
}
