package dev.steppe.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.raft.api.Member;
import dev.steppe.raft.api.ProposeVerdict;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.raft.api.RaftStatus.Role;
import dev.steppe.raft.node.ProposalRecord.Outcome;
import dev.steppe.raft.node.flight.EntryWatch;
import dev.steppe.raft.storage.memory.MemoryDisk;
import dev.steppe.raft.storage.memory.PowerLossModel;
import dev.steppe.runtime.AgentHost;
import dev.steppe.runtime.FailStop;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.runtime.IdleChoice;
import dev.steppe.runtime.ManualClock;
import dev.steppe.runtime.SeededEntropy;
import dev.steppe.runtime.ThreadLayout;
import dev.steppe.transport.BuildVersions;
import dev.steppe.transport.PeerIdentity;
import dev.steppe.transport.Transport;
import dev.steppe.transport.memory.MemoryNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.agrona.concurrent.Agent;
import org.jspecify.annotations.Nullable;

/** A group whose members, network and disks all run on the calling thread, with a manual clock. */
final class InvokedGroup {
    static final long CLUSTER_ID = 77;

    private static final long STEP_NS = 1_000_000;
    static final RaftConfig.Limits SMALL = new RaftConfig.Limits(1 << 20, 4_096, 256 << 10, 256 << 10);

    MemoryNetwork network = new MemoryNetwork(4 << 20, 16 << 20);
    final ManualClock clock = new ManualClock(0);
    final ProposalRecord proposalRecord = new ProposalRecord();
    final List<Server> servers = new ArrayList<>();
    private final List<Member> members;
    private final SeededEntropy entropy;
    private final RaftConfig.Limits limits;
    private final RaftConfig.Options options;
    private final RaftConfig.Timing timing;

    /** One member with its disk, across restarts. */
    final class Server {
        final int id;
        MemoryDisk disk = new MemoryDisk();
        HaltSwitch.Recorder halts = new HaltSwitch.Recorder();
        FailStop failStop = new FailStop(halts);
        CountingMachine machine = new CountingMachine();

        @Nullable
        RaftNode<Long> node;

        /** The process is paused for this many ragged rounds. */
        int pausedRounds;

        /** Limits for the next start. */
        RaftConfig.Limits limits = InvokedGroup.this.limits;

        /** Prepares the state machine at the next start. */
        Consumer<CountingMachine> build = anyMachine -> {};

        /** Timing configured at the next start. */
        RaftConfig.Timing timing = InvokedGroup.this.timing;

        /** Highest message version that its build supports at the next start. */
        int messageVersion = BuildVersions.VERSION;

        /** How far the clock of this machine has jumped. */
        long leapNs;

        /** Runs once, right after this member has read both clocks. */
        @Nullable
        Runnable afterLook;

        private boolean isJoining;

        private boolean isStopping;

        private Runnable whileStopping = () -> {};

        private long clusterId = CLUSTER_ID;

        private @Nullable Transport transport;

        private List<Member> known;

        Server(int id, List<Member> known) {
            this.id = id;
            this.known = known;
        }

        /** Sets the members configured at the next start. */
        void configure(List<Member> newMembers) {
            known = newMembers;
        }

        /** Sets the cluster id configured at the next start. */
        void belongTo(long newClusterId) {
            clusterId = newClusterId;
        }

        /** Shuts down for good, while the rest of the group is paused. */
        void stop() {
            node.close();
            end();
        }

        /** As {@link #stop}, but the other members run whenever this server reads the clock. */
        void stopAmongOthers() {
            isStopping = true;
            node.close();
            isStopping = false;
            end();
        }

        /** Hands over as an agent does; the other members and {@code eachRound} run whenever it reads the clock. */
        void handOverAmongOthers(long limitMs, Runnable eachRound) {
            AgentHost host = AgentHost.start("owner", ThreadLayout.INVOKED, IdleChoice.YIELD, failStop, node.agents());
            host.doWork();
            whileStopping = eachRound;
            isStopping = true;
            node.handOver(host, limitMs);
            isStopping = false;
        }

        private long nowNs() {
            if (isStopping) {
                isStopping = false;
                whileStopping.run();
                roundBeside(this);
                isStopping = true;
            }
            return clock.nanoTime() + leapNs;
        }

        private long wallMs() {
            long readMs = clock.time();
            Runnable next = afterLook;
            if (next != null) {
                afterLook = null;
                next.run();
            }
            return readMs;
        }

        private void end() {
            transport.close();
            proposalRecord.died(node);
            node = null;
        }

        /** Damages both copies of term and vote. */
        void corruptHardState() {
            disk.flipBit("vault", 20, 3);
            disk.flipBit("vault", 4_096 + 20, 3);
        }

        /** Damages the middle of its log. */
        void corruptLog() {
            String name = disk.names().stream()
                    .filter(file -> file.startsWith("segments/"))
                    .sorted()
                    .skip(1)
                    .findFirst()
                    .orElseThrow();
            disk.flipBit(name, 4_096 + 5_000, 3);
        }

        void start() {
            try {
                open();
            } catch (OperatingFault fault) {
                throw new AssertionError("member " + id + " does not open", fault);
            }
        }

        /** As {@link #start}, but opening may fail. */
        void open() throws OperatingFault {
            RaftConfig config = new RaftConfig(
                    clusterId, "north", id, known, timing, limits, isJoining ? options.joining() : options);
            machine = new CountingMachine();
            build.accept(machine);
            halts = new HaltSwitch.Recorder();
            failStop = new FailStop(halts);
            NodeWorld world =
                    new NodeWorld(this::nowNs, entropy.split(), failStop, this::join, EntryWatch.NONE, this::wallMs);
            node = RaftNode.open(config, disk.hold(), world, machine, machine)
                    .start(ThreadLayout.INVOKED, IdleChoice.YIELD);
        }

        private Transport join(PeerIdentity self) {
            transport = network.join(self, messageVersion);
            return transport;
        }

        /** Prevents this server from creating files, until its disk gets another limit. */
        void fillDisk() {
            disk.limitTo(usedBytes());
        }

        /** Length of all files on its disk. */
        long usedBytes() {
            return disk.names().stream().mapToLong(disk::lengthBytes).sum();
        }

        /** Kills the process and cuts the power; {@code model} decides which unforced data the disk keeps. */
        void crash(PowerLossModel model) {
            if (transport != null) {
                transport.close();
            }
            if (node != null) {
                proposalRecord.died(node);
            }
            node = null;
            disk.losePower(model);
        }

        boolean hasIdentity() {
            return transport != null;
        }

        PeerIdentity identity() {
            return transport.self();
        }

        boolean leads() {
            return node != null && node.status().role() == Role.LEADER;
        }
    }

    InvokedGroup(int memberCount, long seed) {
        this(memberCount, seed, SMALL, RaftConfig.Options.DEFAULT);
    }

    InvokedGroup(int memberCount, long seed, RaftConfig.Limits limits, RaftConfig.Options options) {
        this(memberCount, seed, limits, options, RaftConfig.Timing.DEFAULT);
    }

    /** A group that adapts its election timeout within {@code timing}. */
    static InvokedGroup timed(int memberCount, long seed, RaftConfig.Timing timing) {
        return new InvokedGroup(memberCount, seed, SMALL, RaftConfig.Options.DEFAULT, timing);
    }

    /** A group with read leases, and clocks that do not drift apart. */
    static InvokedGroup leasing(int memberCount, long seed, RaftConfig.Timing timing) {
        return new InvokedGroup(memberCount, seed, SMALL, RaftConfig.Options.DEFAULT.withLease(0), timing);
    }

    private InvokedGroup(
            int memberCount,
            long seed,
            RaftConfig.Limits limits,
            RaftConfig.Options options,
            RaftConfig.Timing timing) {
        this.timing = timing;
        this.options = options;
        this.limits = limits;
        entropy = new SeededEntropy(seed);
        members = IntStream.rangeClosed(1, memberCount)
                .mapToObj(id -> new Member(id, "server-" + id, 0))
                .toList();
        members.forEach(member -> servers.add(new Server(member.id(), members)));
        servers.forEach(Server::start);
    }

    /** Waits until every member knows that the group is new; there is no leader yet. */
    InvokedGroup unstarted() {
        until(
                () -> servers.stream()
                        .noneMatch(server -> server.node.status().group().isQuarantined()),
                "the group does not begin");
        return this;
    }

    /**
     * As {@link #round()}, but as irregular as threads: each agent runs or not, in any order, and only part of the
     * messages arrive.
     */
    void raggedRound(Random random) {
        for (Server server : servers) {
            if (server.pausedRounds > 0) {
                server.pausedRounds--;
                continue;
            }
            for (int turn = 0; server.node != null && turn < 4; turn++) {
                work(server.node.agents().get(random.nextInt(5)));
                assertEquals(List.of(), server.halts.halts(), "member " + server.id);
            }
        }
        for (int i = random.nextInt(20); i > 0; i--) {
            network.deliverOne(random.nextInt(1_000));
        }
        clock.advanceNs(random.nextInt(2 * (int) STEP_NS));
    }

    static void work(Agent agent) {
        try {
            agent.doWork();
        } catch (Exception fault) {
            throw new AssertionError("agent " + agent.roleName(), fault);
        }
    }

    /** Runs every agent once, delivers everything, and advances the clock by one millisecond. */
    void round() {
        roundBeside(null);
    }

    /** A round of all other servers, whatever this server is doing. */
    void roundBeside(@Nullable Server absent) {
        for (Server server : servers) {
            if (server.node != null && server != absent) {
                server.node.doWork();
                assertEquals(List.of(), server.halts.halts(), "member " + server.id);
            }
        }
        network.deliverAll(10_000);
        clock.advanceNs(STEP_NS);
    }

    /** Suspends a machine for this many rounds of the others; its monotonic clock stops. */
    void suspend(Server server, int rounds) {
        long beforeNs = clock.nanoTime();
        for (int round = 0; round < rounds; round++) {
            roundBeside(server);
        }
        server.leapNs -= clock.nanoTime() - beforeNs;
    }

    void until(BooleanSupplier condition, String what) {
        for (int round = 0; round < 30_000 && !condition.getAsBoolean(); round++) {
            round();
        }
        assertTrue(condition.getAsBoolean(), what);
    }

    /** Proposes a command in each round until {@code count} more are applied; further ones may be on their way. */
    void commit(int count) {
        long target = proposalRecord.count(Outcome.APPLIED) + count;
        for (int round = 0; proposalRecord.count(Outcome.APPLIED) < target; round++) {
            assertTrue(round < 30_000, "commands are not applied");
            proposalRecord.propose(leader().node, 100);
            round();
        }
    }

    /** Proposes {@code count} commands to the present leader, and waits until all are applied. */
    void commitExactly(int count) {
        long target = proposalRecord.count(Outcome.APPLIED) + count;
        Server leader = leader();
        for (int i = 0; i < count; i++) {
            assertEquals(ProposeVerdict.ACCEPTED, proposalRecord.propose(leader.node, 100));
            round();
        }
        until(() -> proposalRecord.count(Outcome.APPLIED) == target, "not everything was applied");
    }

    /** Starts a server that is not a member yet. */
    Server join(int id) {
        List<Member> known = new ArrayList<>(members);
        known.removeIf(member -> member.id() == id);
        known.add(new Member(id, "server-" + id, 0));
        Server server = new Server(id, known);
        server.isJoining = true;
        servers.add(server);
        server.start();
        return server;
    }

    /** Starts {@code disk} on the machine of a dead server, as the only member of a new group. */
    Server refound(int id, long clusterId, MemoryDisk disk) {
        Server server = new Server(id, List.of(new Member(id, "server-" + id, 0)));
        server.clusterId = clusterId;
        server.disk = disk;
        servers.add(server);
        server.start();
        return server;
    }

    /** A dead server of the first group with its disk, not started. */
    Server restart(int id, MemoryDisk disk) {
        Server server = new Server(id, members);
        server.disk = disk;
        servers.add(server);
        return server;
    }

    /** Starts a server with an empty disk that joins the group of {@code founder}. */
    Server join(int id, Server founder) {
        List<Member> known = new ArrayList<>(founder.known);
        known.add(new Member(id, "server-" + id, 0));
        Server server = new Server(id, known);
        server.clusterId = founder.clusterId;
        server.isJoining = true;
        servers.add(server);
        server.start();
        return server;
    }

    /** Gives {@code server} a new disk and restarts it as a joining server. */
    void wipe(Server server) {
        server.crash(PowerLossModel.LOSE_ALL);
        server.disk = new MemoryDisk();
        server.isJoining = true;
        server.start();
    }

    Server server(int id) {
        return servers.stream().filter(server -> server.id == id).findFirst().orElseThrow();
    }

    Server follower() {
        Server leader = leader();
        return servers.stream()
                .filter(server -> server.node != null && server != leader)
                .findFirst()
                .orElseThrow();
    }

    /** The leader of the latest term, once there is one. */
    Server leader() {
        until(() -> newestLeader() != null, "no leader");
        return newestLeader();
    }

    private @Nullable Server newestLeader() {
        Server newest = null;
        for (Server server : servers) {
            boolean isNewer = server.leads()
                    && (newest == null
                            || server.node.status().term()
                                    > newest.node.status().term());
            newest = isNewer ? server : newest;
        }
        return newest;
    }

    /** Waits until every member has applied everything, and checks that all states are equal. */
    void agree() {
        until(this::isSettled, "the members do not come to rest");
        CountingMachine first = servers.get(0).machine;
        long statusHash = servers.get(0).node.status().stateHash();
        for (Server server : servers) {
            assertEquals(first.commands, server.machine.commands, "commands of member " + server.id);
            assertEquals(first.stateHash(), server.machine.stateHash(), "state of member " + server.id);
            assertEquals(statusHash, server.node.status().stateHash(), "status of member " + server.id);
        }
        assertEquals("", proposalRecord.fault());
    }

    private boolean isSettled() {
        Server leader = newestLeader();
        if (leader == null) {
            return false;
        }
        long last = leader.node.status().indexes().lastIndex();
        return servers.stream()
                .allMatch(server -> server.node != null
                        && server.machine.appliedIndex == last
                        && server.node.status().indexes().appliedIndex() == last);
    }
}
