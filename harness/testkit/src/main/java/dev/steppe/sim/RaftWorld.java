package dev.steppe.sim;

import dev.steppe.base.OperatingFault;
import dev.steppe.check.ClientChecker;
import dev.steppe.check.InvariantViolated;
import dev.steppe.check.RaftChecker;
import dev.steppe.fault.Coverage;
import dev.steppe.fault.CoverageMark;
import dev.steppe.fault.SeededRandom;
import dev.steppe.fault.Swarm;
import dev.steppe.raft.api.Member;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.raft.core.RaftCore;
import dev.steppe.raft.log.QuarantineReason;
import dev.steppe.raft.node.NodeInspection;
import dev.steppe.raft.node.NodeWorld;
import dev.steppe.raft.node.RaftNode;
import dev.steppe.raft.quorum.Membership;
import dev.steppe.raft.storage.StorageDirectory;
import dev.steppe.raft.storage.memory.PowerLossModel;
import dev.steppe.raft.storage.memory.RandomPowerLoss;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.runtime.ManualClock;
import dev.steppe.transport.PeerIdentity;
import dev.steppe.transport.PeerRole;
import dev.steppe.transport.memory.MemoryNetwork;
import dev.steppe.transport.memory.PacketModel;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Simulates one group and its environment, event by event: duty cycles, arriving packets and scheduled events. The next
 * of several possible events is drawn at random; if there is none, time advances to the next one. Each duty cycle and
 * disk operation takes a random time, so that machines run out of step.
 *
 * <p>The simulation of the log never damages so many disks that a committed entry is lost for good. The following rules
 * have the ID of their fault, which {@code steppe sim --world raft} prints without the {@code F}:
 *
 * <ul>
 *   <li>FS2: A server finds no damage on an undamaged disk.
 *   <li>FS12: A server starts again after any crash.
 *   <li>FS18: A snapshot is restored as it was written, or not at all.
 *   <li>FN5: No frame with flipped bits is accepted.
 *   <li>FU9: A server campaigns against a live leader only after that leader has started a transfer to it.
 *   <li>FP7: No server stops unless its disk has failed.
 *   <li>LIVENESS: Once a majority is healthy and connected, it commits new commands and converges.
 * </ul>
 */
final class RaftWorld {
    static final long CLUSTER_ID = 77;
    private static final String REGION = "north";
    private static final long NETWORK_SHARE = 4;
    private static final int WRITE_BACK_PERMILLE = 30;
    private static final long REOPEN_NS = TimeUnit.MILLISECONDS.toNanos(500);

    final Swarm swarm;
    final SeededRandom random;
    final Coverage coverage = new Coverage();
    final Trace trace;
    final EventQueue events = new EventQueue();
    final ManualClock clock = new ManualClock(0);
    final PacketModel packets;
    final MemoryNetwork network;
    final List<SimMember> members = new ArrayList<>();
    final RaftChecker checker;
    final ClientChecker clientChecker = new ClientChecker(coverage);
    final FaultBudget faultBudget;
    final FrameCorruption corruption;
    final RandomSettings settings;
    private final List<SimMember.Slot> ready = new ArrayList<>();
    private final List<Member> configured;
    private final int[][] cutCounts;
    private final ServerProgram program;

    /** A group that replicates a list. */
    RaftWorld(Swarm swarm, SeededRandom random, RandomSettings settings, Trace trace) {
        this(swarm, random, settings, trace, null);
    }

    /** A group that runs {@code program}, or replicates a list if that is null. */
    RaftWorld(Swarm swarm, SeededRandom random, RandomSettings settings, Trace trace, @Nullable ServerProgram program) {
        this.program = program == null ? this::openList : program;
        this.swarm = swarm;
        this.settings = settings;
        this.random = random;
        this.trace = trace;
        int count = swarm.machineCount();
        corruption = new FrameCorruption(this);
        packets = new PacketModel(clock, random.split().entropy(), swarm.nature());
        network = new MemoryNetwork(4 << 20, 16 << 20, packets);
        checker = new RaftChecker(CLUSTER_ID, count, coverage);
        network.tapBy(checker.tap());
        network.judgeBy((from, to, buffer, offset, length) -> {
            trace.event(from.memberId() << 8 | to.memberId(), length, 0);
            member((int) to.memberId()).wakeConsensus(clock.nanoTime());
            return corruption.judge(from, to, buffer, offset, length);
        });
        configured = IntStream.rangeClosed(1, swarm.voterCount())
                .mapToObj(RaftWorld::server)
                .toList();
        cutCounts = new int[count][count];
        for (int id = 1; id <= count; id++) {
            long spaceBytes =
                    settings.space().nextBytes(swarm, settings.limits().highest());
            members.add(new SimMember(id, newClock(), spaceBytes));
        }
        List<Membership.Server> voters = configured.stream()
                .map(member -> new Membership.Server(member.id(), 0, member.host(), member.port()))
                .toList();
        faultBudget = new FaultBudget(this, Membership.of(voters, List.of()));
        if (swarm.mayReadStale()) {
            clientChecker.allowStaleReads();
        }
    }

    private AppendListProcess openList(RaftConfig config, StorageDirectory directory, NodeWorld machine)
            throws OperatingFault {
        int imageBytes = settings.space().imageBytes(swarm);
        AppendListMachine list = settings.isSpeculative()
                ? new SpeculativeListMachine(config.memberId(), clientChecker, imageBytes, coverage)
                : new AppendListMachine(config.memberId(), clientChecker, imageBytes);
        return new AppendListProcess(RaftNode.open(config, directory, machine, list, list), list);
    }

    private static Member server(int memberId) {
        return new Member(memberId, RandomAddresses.first(memberId), 0);
    }

    /** Starts the first voters. */
    void openAll() {
        configured.forEach(member -> open(member(member.id())));
    }

    /** Starts a server with an empty disk that is to join the existing group. */
    void openAsNewcomer(SimMember member) {
        List<Member> joined = new ArrayList<>();
        for (Membership.Server voter : faultBudget.committed().voters()) {
            if (voter.memberId() != member.id) {
                joined.add(server(voter.memberId()));
            }
        }
        joined.add(server(member.id));
        member.joined = joined;
        open(member);
    }

    /** Replaces the disk of a running or stopped machine by an empty one. */
    void wipe(SimMember member) {
        tell(member, "has a new disk");
        if (member.isUp()) {
            bury(member);
        }
        member.forget();
        member.isOut = false;
        checker.wiped(member.id);
    }

    SimMember member(int id) {
        return members.get(id - 1);
    }

    /** The member with a number as in a {@link Fault}, if there is one. */
    Optional<SimMember> find(int number) {
        if (number != Fault.LEADER) {
            return members.stream().filter(member -> member.id == number).findFirst();
        }
        return members.stream()
                .filter(member ->
                        member.isUp() && member.node().inspection().core().role() == RaftCore.Role.LEADER)
                .max(Comparator.comparingLong(
                        member -> member.node().inspection().core().term()));
    }

    /** The number for a {@link Fault}: that of the leader survives a change of who wins the elections. */
    int numberOf(SimMember member) {
        return find(Fault.LEADER).filter(leader -> leader.id == member.id).isPresent() ? Fault.LEADER : member.id;
    }

    long nowNs() {
        return clock.nanoTime();
    }

    /** Runs events until {@code isDone} or until simulated time {@code endNs}. */
    void run(long endNs, BooleanSupplier isDone) {
        while (clock.nanoTime() < endNs && !isDone.getAsBoolean()) {
            if (!act()) {
                jump(endNs);
            }
        }
    }

    /** The running members that are not paused. */
    List<SimMember> running() {
        return members.stream()
                .filter(member -> member.isUp() && !member.isPaused(nowNs()))
                .toList();
    }

    void tell(SimMember member, String what) {
        trace.tell(nowNs(), "member " + member.id, what);
    }

    void tell(String what) {
        trace.tell(nowNs(), "world", what);
    }

    /** Kills the process of a running member; its written data stays in the machine's page cache. */
    void kill(SimMember member) {
        tell(member, "is killed");
        bury(member);
        member.disk.killProgram();
    }

    /** The machine of a running or stopped member loses power; {@code model} decides what survives on its disk. */
    void losePower(SimMember member, PowerLossModel model) {
        tell(member, "loses power");
        coverage.met(CoverageMark.POWER_LOST);
        if (member.isUp()) {
            bury(member);
        }
        member.disk.losePower(model);
        member.hasLied = false;
    }

    /** Draws which unforced data survives a power loss. */
    PowerLossModel drawFate() {
        return new RandomPowerLoss(random.entropy());
    }

    /** Starts a stopped member, which may find its directory damaged or its disk full. */
    void open(SimMember member) {
        if (member.isUp() || member.isOut) {
            return;
        }
        try {
            member.open(config(member), random.split().entropy(), network, program, nowNs());
        } catch (OperatingFault fault) {
            notOpened(member, String.valueOf(fault.getMessage()));
            return;
        }
        NodeInspection inspection = member.node().inspection();
        QuarantineReason quarantineReason = inspection.file().quarantine();
        tell(member, quarantineReason == QuarantineReason.NONE ? "opens" : "opens in quarantine: " + quarantineReason);
        if (member.node().discardedTailBytes() > 0) {
            coverage.met(CoverageMark.TORN_TAIL_CUT);
        } else if (inspection.core().isQuarantined() && checker.isTainted(member.id)) {
            coverage.met(CoverageMark.DAMAGE_FOUND);
        }
        network.retryDialling();
        checker.opened(member.id, inspection);
        if (quarantineReason == QuarantineReason.DAMAGED && !checker.isTainted(member.id)) {
            throw new InvariantViolated("S2", "member " + member.id + " finds damage on a disk that has none");
        }
        if (member.hasLied) {
            checker.tainted(member.id);
        }
    }

    /**
     * Adds or removes a cut of the direction between two members, numbered from 0. Cuts of the same direction add up.
     */
    void cut(int from, int to, boolean isCut) {
        cutCounts[from][to] = Math.max(0, cutCounts[from][to] + (isCut ? 1 : -1));
        if (cutCounts[from][to] == 0) {
            network.heal(identity(from + 1), identity(to + 1));
        } else {
            network.cut(identity(from + 1), identity(to + 1));
        }
    }

    /** Cuts a member off from all others for a while. */
    void isolate(SimMember member, long durationMs) {
        tell(member, "is isolated for " + durationMs + " ms");
        cutOff(member, true);
        events.at(nowNs() + TimeUnit.MILLISECONDS.toNanos(durationMs), () -> cutOff(member, false));
    }

    private void cutOff(SimMember member, boolean isCut) {
        for (SimMember other : members) {
            if (other.id != member.id) {
                cut(other.id - 1, member.id - 1, isCut);
                cut(member.id - 1, other.id - 1, isCut);
            }
        }
    }

    /** Removes all cuts. */
    void healAll() {
        for (int from = 0; from < members.size(); from++) {
            for (int to = 0; to < members.size(); to++) {
                if (from != to && cutCounts[from][to] > 0) {
                    cutCounts[from][to] = 1;
                    cut(from, to, false);
                }
            }
        }
    }

    static PeerIdentity identity(int memberId) {
        return new PeerIdentity(CLUSTER_ID, REGION, PeerRole.SERVER, memberId, 0);
    }

    /** Whether every member knows that the group is new, so that it votes and counts. */
    boolean isFounded() {
        return members.stream()
                .allMatch(member ->
                        member.isUp() && !member.node().inspection().core().isQuarantined());
    }

    /** Records the network's random faults and the final state. */
    void conclude() {
        coverage.met(CoverageMark.PACKET_LOST, packets.lostCount());
        coverage.met(CoverageMark.PACKET_COPIED, packets.copiedCount());
        coverage.met(CoverageMark.PACKET_REPLAYED, packets.replayedCount());
        coverage.met(CoverageMark.PACKET_OVERFLOWED, packets.overflowCount());
        if (swarm.operation().hasLease()) {
            CoverageMark mark = swarm.mayReadStale() ? CoverageMark.LEASE_DOUBTED : CoverageMark.LEASE_READ;
            coverage.met(mark, coverage.count(CoverageMark.READ_ANSWERED));
        }
        for (SimMember member : members) {
            trace.end(member.isUp() ? member.node().inspection().core().stateHash() : 0);
            trace.end(member.isUp() ? member.process().stateHash() : 0);
        }
        trace.end(nowNs());
    }

    /** Runs one event; false if none is possible. */
    private boolean act() {
        long nowNs = clock.nanoTime();
        if (events.nextNs() <= nowNs) {
            events.doNext();
            return true;
        }
        ready.clear();
        for (int i = 0; i < members.size(); i++) {
            SimMember member = members.get(i);
            if (member.isUp() && member.pausedUntilNs <= nowNs) {
                member.wakeInTime(nowNs);
                member.addReady(nowNs, ready);
            }
        }
        int networkCount = (int) Math.min(NETWORK_SHARE, network.readyCount());
        if (ready.isEmpty() && networkCount == 0) {
            return false;
        }
        int choice = random.below(ready.size() + networkCount);
        if (choice < ready.size()) {
            turn(ready.get(choice));
        } else {
            network.deliverOne(random.below(1 << 20));
        }
        return true;
    }

    private void jump(long endNs) {
        long nowNs = clock.nanoTime();
        long arrivalNs = network.nextArrivalNs();
        long nextNs = Math.min(Math.min(endNs, events.nextNs()), arrivalNs);
        for (int i = 0; i < members.size(); i++) {
            SimMember member = members.get(i);
            if (member.isUp()) {
                nextNs = Math.min(nextNs, Math.max(member.nextTurnNs(nowNs), member.pausedUntilNs));
            }
        }
        clock.advanceNs(Math.max(0, nextNs - nowNs));
        if (arrivalNs <= nextNs) {
            network.timePassed();
        }
    }

    private void turn(SimMember.Slot slot) {
        SimMember member = slot.member;
        long stepsBefore = member.disk.stepCount();
        int workCount = work(slot);
        long steps = member.disk.stepCount() - stepsBefore;
        trace.event(member.id << 4 | slot.ordinal, workCount, steps);
        if (trace.isRead() && workCount > 0) {
            trace.write(nowNs(), "member " + member.id, slot.agent.roleName() + " " + workCount + ", disk " + steps);
        }
        if (member.hasCrashed()) {
            crash(member);
            return;
        }
        if (!member.halts().isEmpty()) {
            halted(member);
            return;
        }
        if (slot.isOfNode && checker.turned(member.id, member.node().inspection())) {
            tell(member, "counts again");
        }
        if (steps > 0 && random.hits(WRITE_BACK_PERMILLE)) {
            writeBack(member);
        }
        if (steps > 0 && member.hasFreedDisk()) {
            coverage.met(CoverageMark.DISK_FREED);
        }
        member.forgetDeadline();
        slot.setAwake(workCount > 0);
        if (workCount > 0) {
            member.wake(nowNs());
        }
        slot.readyNs = nowNs() + 1 + random.entropy().nextBelow(2 * swarm.pace().turnNs());
        for (long i = 0; i < steps; i++) {
            slot.readyNs += random.entropy().nextBelow(2 * swarm.pace().forceNs());
        }
        if (slot.isAtDisk) {
            slot.readyNs = Math.max(slot.readyNs, member.diskStalledUntilNs);
        }
    }

    /** The machine writes a page, or some sectors of it, to the disk without being asked to. */
    private void writeBack(SimMember member) {
        for (String name : member.disk.names()) {
            int page =
                    name.startsWith("segments/") ? member.disk.dirtyPages(name).nextSetBit(0) : -1;
            if (page >= 0) {
                coverage.met(CoverageMark.WRITTEN_BACK);
                member.disk.writeBack(name, page, random.hits(500) ? random.below(256) : 0xFF);
                return;
            }
        }
    }

    private int work(SimMember.Slot slot) {
        try {
            return slot.agent.doWork();
        } catch (InvariantViolated violation) {
            throw violation;
        } catch (Exception broken) {
            throw new InvariantViolated(
                    "P7", "member " + slot.member.id + ", agent " + slot.agent.roleName() + ": " + broken);
        }
    }

    private void crash(SimMember member) {
        coverage.met(CoverageMark.CRASHED_AT_DISK_STEP);
        tell(member, "crashes in a disk operation");
        bury(member);
        if (random.hits(500)) {
            member.disk.killProgram();
        } else {
            losePower(member, drawFate());
        }
        reopenLater(member);
    }

    private void halted(SimMember member) {
        HaltSwitch.Halt halt = member.halts().get(0);
        if (halt.exitCode() != HaltSwitch.FAULT || !member.expectsFault) {
            throw new InvariantViolated("P7", "member " + member.id + " halts: " + halt.sentence());
        }
        coverage.met(CoverageMark.FORCE_FAILED);
        tell(member, "gives its log up: " + halt.sentence());
        kill(member);
        reopenLater(member);
    }

    private void bury(SimMember member) {
        checker.died(member.id);
        member.end();
    }

    /** Schedules the restart of a stopped member. */
    void reopenLater(SimMember member) {
        events.at(nowNs() + 1 + random.skewed(2 * REOPEN_NS), () -> open(member));
    }

    private void notOpened(SimMember member, String why) {
        boolean hasCrashed = member.hasCrashed();
        member.end();
        member.disk.killProgram();
        if (hasCrashed) {
            coverage.met(CoverageMark.CRASHED_IN_RECOVERY);
            tell(member, "crashes while it opens");
            reopenLater(member);
        } else if (why.contains("the disk has no space")) {
            tell(member, "finds no disk space to open");
            reopenLater(member);
        } else if (checker.isTainted(member.id) && why.contains("is damaged")) {
            coverage.met(CoverageMark.DAMAGE_FOUND);
            tell(member, "finds damage: " + why);
            member.isOut = true;
            checker.out(member.id);
        } else {
            throw new InvariantViolated("S12", "member " + member.id + " does not open: " + why);
        }
    }

    /** Current addresses of the servers, for a new configuration. */
    private List<Member> whereTheyAre(List<Member> servers) {
        return servers.stream()
                .map(server -> new Member(server.id(), member(server.id()).host, 0))
                .toList();
    }

    private RaftConfig config(SimMember member) {
        String host = settings.addresses().next(member.id, member.host);
        if (member.membership() != null && !member.host.equals(host)) {
            coverage.met(CoverageMark.ADDRESS_CHANGED);
            tell(member, "moves to " + host);
        }
        member.host = host;
        RaftConfig.Timing timing = settings.times().next(swarm.pace());
        RaftConfig.Limits limits = settings.limits().next();
        if (member.limits != null && !member.limits.equals(limits)) {
            coverage.met(CoverageMark.LIMITS_CHANGED);
        }
        if (member.timing != null && !member.timing.equals(timing)) {
            coverage.met(CoverageMark.TIMES_CHANGED);
            tell(member, "has other time-outs: " + timing);
        }
        member.limits = limits;
        member.timing = timing;
        Swarm.Compaction compaction = swarm.compaction();
        RaftConfig.Snapshots snapshots =
                new RaftConfig.Snapshots(compaction.everyBytes(), compaction.keptBytes(), 4 * compaction.keptBytes());
        RaftConfig.Options options = new RaftConfig.Options(
                snapshots,
                settings.times().nextDriftPpm(swarm.operation().leaseDriftPpm()),
                RaftConfig.Options.ANY_DISTANCE,
                swarm.load().sessionMaxCount(),
                member.joined != null);
        List<Member> known = member.joined == null ? configured : member.joined;
        return new RaftConfig(CLUSTER_ID, REGION, member.id, whereTheyAre(known), timing, limits, options);
    }

    private DriftingClock newClock() {
        long originNs = random.nextLong() >> 20;
        int driftMaxPpm = swarm.pace().driftMaxPpm();
        long driftPpm = driftMaxPpm == 0 ? 0 : random.between(-driftMaxPpm, driftMaxPpm);
        if (driftPpm != 0) {
            coverage.met(CoverageMark.CLOCK_DRIFTED);
        }
        return new DriftingClock(clock, originNs, driftPpm);
    }
}
