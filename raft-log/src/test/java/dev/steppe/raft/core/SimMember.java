package dev.steppe.raft.core;

import dev.steppe.raft.core.RaftCore.Recovered;
import dev.steppe.raft.core.RaftOutput.AppendSource;
import dev.steppe.raft.core.RaftOutput.MembershipVerdict;
import dev.steppe.raft.core.RaftOutput.Outgoing;
import dev.steppe.raft.core.SimLog.Entry;
import dev.steppe.raft.core.SimLog.Snapshot;
import dev.steppe.raft.message.RaftMessage;
import dev.steppe.raft.message.RaftMessage.AppendReply;
import dev.steppe.raft.message.RaftMessage.AppendRequest;
import dev.steppe.raft.message.RaftMessage.InstallSnapshotRequest;
import dev.steppe.raft.quorum.Membership;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** One member of the simulated world: a real core, and a disk that keeps only what was forced. */
final class SimMember {
    static final int ENTRY_BYTES = 40_000;
    static final long NO_OP_VALUE = -1;
    private static final int SNAPSHOTS_KEPT = 2;

    /** A message with the entries, or the snapshot, that it carries. */
    record Packet(int from, int to, RaftMessage message, List<Entry> entries, Snapshot snapshot) {}

    private record Held(Packet packet, long afterHardState, long afterForced) {}

    private record Hard(long sequence, long term, int votedFor, Quarantine quarantine) {}

    final int id;
    final SimWorld world;
    final RaftOutput output = new RaftOutput();
    StoredQuarantine storedQuarantine;
    RaftCore core;
    SimLog log = new SimLog();
    SimLog forcedLog = new SimLog();
    long forcedTerm;
    int forcedVote = CoreSettings.NOBODY;
    Quarantine forcedQuarantine = Quarantine.NONE;
    /** Durable snapshots, newest last. */
    List<Snapshot> snapshots = new ArrayList<>();

    long directoryId;
    long incarnation;
    /** First incarnation after the stored state was lost. */
    long damagedIncarnation;
    /** Rate of this member's clock, in sixteenths of true time. */
    int clockRate = 16;
    /** The process is paused until then. */
    long pausedUntilNs;

    private final Deque<Hard> hardStateQueue = new ArrayDeque<>();
    private final List<Held> held = new ArrayList<>();
    private long hardStateForced;
    private long truncationCount;
    private boolean forceRuns;
    private boolean forceWanted;
    private boolean hardStateRuns;
    private Snapshot installing;
    private boolean snapshotRuns;

    SimMember(int id, SimWorld world) {
        this.id = id;
        this.world = world;
        directoryId = 1_000L * id;
    }

    boolean isUp() {
        return core != null;
    }

    long localNs() {
        return world.nowNs * clockRate / 16;
    }

    /** Whether the log was replaced but the core has not been informed yet. */
    boolean isReplacingLog() {
        return installing != null;
    }

    Snapshot newestSnapshot() {
        return snapshots.isEmpty() ? null : snapshots.get(snapshots.size() - 1);
    }

    void start() {
        incarnation++;
        truncationCount = 0;
        hardStateForced = 0;
        forceRuns = false;
        forceWanted = false;
        hardStateRuns = false;
        snapshotRuns = false;
        installing = null;
        Snapshot snapshot = newestSnapshot();
        if (snapshot != null && !forcedLog.has(snapshot.index(), snapshot.term())) {
            // The snapshot was published, but the log was not replaced yet.
            forcedLog.compact(snapshot.index(), snapshot.term(), snapshot.chain());
        }
        log = forcedLog.prefix(forcedLog.lastIndex());
        long term = Math.max(forcedTerm, log.term(log.lastIndex()));
        int vote = term == forcedTerm ? forcedVote : CoreSettings.NOBODY;
        CoreSettings settings =
                new CoreSettings(id, directoryId, incarnation, SimWorld.TIMES, 200_000, world.maxClockDriftPpm);
        StoredSnapshot position = snapshot == null
                ? null
                : new StoredSnapshot(snapshot.index(), snapshot.term(), snapshot.totalBytes(), snapshot.membership());
        Recovered recovered = new Recovered(
                term, vote, forcedQuarantine, log.shape(ENTRY_BYTES), recoveredMemberships(snapshot), position);
        core = new RaftCore(settings, recovered, world.random.nextLong(), localNs());
        storedQuarantine = new StoredQuarantine(recovered.quarantine());
        world.checkers.onStart(this);
        world.wake(this);
    }

    private MembershipHistory recoveredMemberships(Snapshot snapshot) {
        if (snapshot == null) {
            return log.memberships(world.configured);
        }
        // The log may begin before the snapshot, which contains the memberships up to there as well.
        MembershipHistory history = new MembershipHistory(snapshot.index(), snapshot.membership());
        for (long index = snapshot.index() + 1; index <= log.lastIndex(); index++) {
            if (log.entry(index).membership() != null) {
                history.push(index, log.entry(index).membership());
            }
        }
        return history;
    }

    /** The process crashes. Of what was not forced, the disk may have kept nothing, everything, or a part. */
    void crash() {
        core = null;
        incarnation++;
        held.clear();
        long agreed = log.agreesUpTo(forcedLog);
        if (installing == null && world.random.nextBoolean() && log.lastIndex() > agreed) {
            long keptIndex = agreed + world.random.nextInt((int) (log.lastIndex() - agreed) + 1);
            if (keptIndex > agreed) {
                forcedLog = log.prefix(keptIndex);
            }
        }
        if (!hardStateQueue.isEmpty() && world.random.nextBoolean()) {
            setHardState(hardStateQueue.peekFirst());
        }
        hardStateQueue.clear();
        world.checkers.onCrash(this);
    }

    /** The disk content of a stopped process is lost except its identity, so the member detects the loss. */
    void damage(boolean losesHardState) {
        forcedLog = new SimLog();
        snapshots = new ArrayList<>();
        damagedIncarnation = incarnation + 1;
        forcedQuarantine = Quarantine.DAMAGED;
        if (losesHardState) {
            forcedTerm = 0;
            forcedVote = CoreSettings.NOBODY;
            world.checkers.onHardStateLost(this);
        }
    }

    /** A stopped process gets an empty directory, and so has no trace of the old one. */
    void replaceDirectory() {
        damage(true);
        forcedQuarantine = Quarantine.NONE;
        directoryId++;
    }

    void step(RaftInput input, Packet packet, long[] proposedValues) {
        core.step(input, localNs(), output);
        storedQuarantine.follow(output);
        world.checkers.onStep(this);
        if (output.hardSequence() != 0) {
            hardStateQueue.addLast(
                    new Hard(output.hardSequence(), output.hardTerm(), output.hardVotedFor(), output.hardQuarantine()));
            runHardState();
        }
        changeLog(packet, proposedValues);
        if (output.storesChunk()) {
            storeChunk((InstallSnapshotRequest) packet.message(), packet.snapshot());
        }
        if (output.installIndex() != 0) {
            installing = newestSnapshot();
            world.checkers.check(installing.index() == output.installIndex(), "installs another", id);
            if (!forceRuns) {
                runInstall();
            }
        }
        for (int i = 0; i < output.messageCount(); i++) {
            Outgoing outgoing = output.message(i);
            Packet sent = packetOf(outgoing);
            if (sent != null) {
                held.add(new Held(sent, outgoing.afterHardState(), outgoing.afterForced()));
            }
        }
        release();
        world.checkers.afterStep(this);
        world.wake(this);
    }

    private void changeLog(Packet packet, long[] proposedValues) {
        if (output.truncateFromIndex() != 0) {
            log.truncateAfter(output.truncateFromIndex() - 1);
            truncationCount++;
        }
        if (output.appendSource() == AppendSource.NONE) {
            return;
        }
        for (long index = output.appendFirstIndex(); index <= output.appendLastIndex(); index++) {
            int offset = (int) (index - output.appendFirstIndex());
            log.append(output.appendTerm(), appended(offset, packet, proposedValues));
        }
        runForce();
    }

    private Entry appended(int offset, Packet packet, long[] proposedValues) {
        return switch (output.appendSource()) {
            case ARRIVED -> packet.entries().get(offset + output.skipCount());
            case PROPOSED -> new Entry(proposedValues[offset], null);
            case MEMBERSHIP -> new Entry(0, output.appendMembership());
            default -> new Entry(NO_OP_VALUE, null);
        };
    }

    /** Runs {@code what} after a disk delay, if this incarnation lasts that long. */
    private void afterDisk(Runnable what) {
        long atLife = incarnation;
        world.after(this, world.diskDelayNs(), () -> {
            if (incarnation == atLife) {
                what.run();
            }
        });
    }

    private void runHardState() {
        if (hardStateRuns || hardStateQueue.isEmpty()) {
            return;
        }
        hardStateRuns = true;
        Hard written = hardStateQueue.peekLast();
        afterDisk(() -> {
            hardStateRuns = false;
            hardStateQueue.removeIf(hard -> hard.sequence() <= written.sequence());
            setHardState(written);
            hardStateForced = written.sequence();
            runHardState();
            step(new RaftInput.HardStateForced(written.sequence()), null, null);
        });
    }

    private void setHardState(Hard hard) {
        forcedTerm = hard.term();
        forcedVote = hard.votedFor();
        forcedQuarantine = hard.quarantine();
        world.checkers.onHardState(this);
    }

    private void runForce() {
        if (forceRuns) {
            forceWanted = true;
            return;
        }
        forceRuns = true;
        forceWanted = false;
        SimLog written = log.prefix(log.lastIndex());
        long cutsSeen = truncationCount;
        afterDisk(() -> {
            forceRuns = false;
            if (written.lastIndex() >= log.baseIndex()) {
                forcedLog = written;
                forcedLog.compact(log.baseIndex(), log.term(log.baseIndex()), log.chain(log.baseIndex()));
            }
            if (installing != null) {
                runInstall();
            } else if (forceWanted) {
                runForce();
            }
            step(new RaftInput.Forced().set(written.lastIndex(), cutsSeen), null, null);
        });
    }

    private void runInstall() {
        Snapshot snapshot = installing;
        afterDisk(() -> {
            boolean keepsSuffix = log.has(snapshot.index(), snapshot.term());
            log.compact(snapshot.index(), snapshot.term(), snapshot.chain());
            forcedLog.compact(snapshot.index(), snapshot.term(), snapshot.chain());
            truncationCount += keepsSuffix ? 0 : 1;
            installing = null;
            world.checkers.onInstalled(this, snapshot);
            step(new RaftInput.Installed(snapshot.index()), null, null);
        });
    }

    private void storeChunk(InstallSnapshotRequest request, Snapshot snapshot) {
        boolean hasNoSpace = !world.isQuiet() && world.random.nextInt(20) == 0;
        boolean isDamaged = !world.isQuiet() && world.random.nextInt(20) == 0;
        afterDisk(() -> {
            if (hasNoSpace) {
                step(new RaftInput.ChunkStored(request.snapshotIndex(), request.offsetBytes()), null, null);
            } else if (!request.isLast()) {
                step(
                        new RaftInput.ChunkStored(
                                request.snapshotIndex(), request.offsetBytes() + request.chunkBytes()),
                        null,
                        null);
            } else if (isDamaged) {
                step(new RaftInput.ChunkStored(request.snapshotIndex(), 0), null, null);
            } else {
                if (newestSnapshot() == null || newestSnapshot().index() < snapshot.index()) {
                    snapshots.add(snapshot);
                }
                step(
                        new RaftInput.SnapshotReceived(snapshot.index(), snapshot.term(), snapshot.membership()),
                        null,
                        null);
                removeOldSnapshot();
            }
        });
    }

    /** As in a server, the core learns of a new snapshot before an old one goes. */
    private void removeOldSnapshot() {
        if (snapshots.size() > SNAPSHOTS_KEPT) {
            step(new RaftInput.SnapshotUnavailable(snapshots.remove(0).index()), null, null);
        }
    }

    /** Takes a snapshot of the applied state, and truncates a part of the log once it is durable. */
    void takeSnapshot() {
        long index = core.commitIndex();
        Snapshot newest = newestSnapshot();
        if (snapshotRuns || core.isQuarantined() || installing != null) {
            return;
        }
        if (index <= log.baseIndex() || (newest != null && index <= newest.index())) {
            return;
        }
        snapshotRuns = true;
        long totalBytes = 1L + world.random.nextInt(200_000);
        Snapshot taken = new Snapshot(index, log.term(index), log.chain(index), totalBytes, core.membershipAt(index));
        afterDisk(() -> {
            snapshotRuns = false;
            if (newestSnapshot() != null && newestSnapshot().index() >= index) {
                return;
            }
            snapshots.add(taken);
            step(new RaftInput.SnapshotTaken(index, taken.term(), totalBytes, taken.membership()), null, null);
            removeOldSnapshot();
            compact(taken);
        });
    }

    private void compact(Snapshot newest) {
        long lag = world.random.nextInt(8);
        long base = newest.index() - lag;
        if (isUp() && base > log.baseIndex() && installing == null) {
            long term = log.term(base);
            long chain = log.chain(base);
            log.compact(base, term, chain);
            forcedLog.compact(base, term, chain);
            step(new RaftInput.Compacted(base), null, null);
        }
    }

    private void release() {
        List<Held> waiting = new ArrayList<>();
        for (Held held : held) {
            boolean mayGo = hardStateForced >= held.afterHardState() && forcedLog.lastIndex() >= held.afterForced();
            if (mayGo) {
                world.checkers.onLeave(
                        this, held.packet().message(), held.packet().to());
                world.send(held.packet());
            } else {
                waiting.add(held);
            }
        }
        held.clear();
        held.addAll(waiting);
    }

    private Packet packetOf(Outgoing outgoing) {
        RaftMessage message = outgoing.message();
        if (message instanceof AppendRequest request) {
            List<Entry> entries = new ArrayList<>();
            for (int i = 0; i < request.entryCount(); i++) {
                long index = request.prevIndex() + 1 + i;
                world.checkers.check(log.term(index) == request.entryTerm(), "a run holds one term", index);
                entries.add(log.entry(index));
            }
            AppendRequest copy = new AppendRequest().set(request);
            copy.entries(request.entryTerm(), request.entryCount(), request.entryCount() * ENTRY_BYTES);
            return new Packet(id, outgoing.toMember(), copy, entries, null);
        }
        if (message instanceof InstallSnapshotRequest request) {
            for (Snapshot snapshot : snapshots) {
                if (snapshot.index() == request.snapshotIndex()) {
                    return new Packet(id, outgoing.toMember(), message, List.of(), snapshot);
                }
            }
            throw new AssertionError("offers a snapshot that it does not have: " + request);
        }
        if (message instanceof AppendReply reply) {
            return new Packet(id, outgoing.toMember(), new AppendReply().set(reply), List.of(), null);
        }
        return new Packet(id, outgoing.toMember(), message, List.of(), null);
    }

    /** Passes a message to the core, with the memberships in its entries. */
    void receive(Packet packet) {
        RaftInput.Arrived arrived = new RaftInput.Arrived(packet.message());
        if (packet.message() instanceof AppendRequest request) {
            for (int i = 0; i < packet.entries().size(); i++) {
                Membership membership = packet.entries().get(i).membership();
                if (membership != null) {
                    arrived.with(request.prevIndex() + 1 + i, membership);
                }
            }
        }
        step(arrived, packet, null);
    }

    /** A client proposes commands; true if this member accepted them as a leader. */
    boolean propose(long... values) {
        step(new RaftInput.Proposed().set(values.length, values.length * ENTRY_BYTES), null, values);
        return output.appendSource() == AppendSource.PROPOSED;
    }

    /** An operator requests another membership; true if this member accepted it as a leader. */
    boolean change(Membership membership) {
        step(new RaftInput.MembershipRequested(membership), null, null);
        return output.membershipVerdict() == MembershipVerdict.ACCEPTED;
    }
}
