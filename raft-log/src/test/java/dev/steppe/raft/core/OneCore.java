package dev.steppe.raft.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.raft.core.CoreSettings.Times;
import dev.steppe.raft.core.RaftCore.Recovered;
import dev.steppe.raft.core.RaftCore.Role;
import dev.steppe.raft.core.RaftOutput.Outgoing;
import dev.steppe.raft.message.RaftMessage;
import dev.steppe.raft.message.RaftMessage.AppendReply;
import dev.steppe.raft.message.RaftMessage.AppendRequest;
import dev.steppe.raft.message.RaftMessage.Sender;
import dev.steppe.raft.message.RaftMessage.VoteReply;
import dev.steppe.raft.message.RaftMessage.VoteRequest;
import dev.steppe.raft.quorum.Membership;
import dev.steppe.raft.quorum.Membership.Server;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Drives the core of member 1 and gives access to its output. */
final class OneCore {
    static final Times TIMES = new Times(100, 1_000, 2_000);
    static final long INCARNATION = 11;
    static final int ENTRY_BYTES = 1_000;
    static final long DIRECTORY = 100;
    /** Two whole chunks and a part of one, in a core with a window of 300,000 bytes. */
    static final long SNAPSHOT_BYTES = 160_000;

    final RaftOutput output = new RaftOutput();
    final StoredQuarantine storedQuarantine;
    final RaftCore core;
    private final int voterCount;
    long nowNs = 10_000;

    /**
     * A group of voters of which only member 1 is pinned to its directory; {@code entryTerms} are the terms of the
     * log's entries, from index 1.
     */
    OneCore(int voterCount, long term, long... entryTerms) {
        this(voters(voterCount).pinned(1, DIRECTORY), Quarantine.NONE, CoreSettings.NO_LEASE, term, entryTerms);
    }

    /** With any membership, quarantine and clock drift; the directory of member 1 is 100. */
    OneCore(Membership membership, Quarantine quarantine, int maxClockDriftPpm, long term, long... entryTerms) {
        this(
                maxClockDriftPpm,
                new Recovered(
                        term,
                        CoreSettings.NOBODY,
                        quarantine,
                        filled(new LogTerms(), entryTerms),
                        new MembershipHistory(0, membership),
                        null));
    }

    private OneCore(int maxClockDriftPpm, Recovered recovered) {
        this(TIMES, maxClockDriftPpm, recovered);
    }

    private OneCore(Times times, int maxClockDriftPpm, Recovered recovered) {
        voterCount = recovered.memberships().latest().voterCount();
        CoreSettings settings = new CoreSettings(1, DIRECTORY, INCARNATION, times, 300_000, maxClockDriftPpm);
        core = new RaftCore(settings, recovered, 5, nowNs);
        storedQuarantine = new StoredQuarantine(recovered.quarantine());
    }

    /** A group of three with an empty log, other time-outs and leases. */
    static OneCore timed(Times times, Quarantine quarantine) {
        MembershipHistory memberships = new MembershipHistory(0, voters(3).pinned(1, DIRECTORY));
        return new OneCore(
                times, 0, new Recovered(0, CoreSettings.NOBODY, quarantine, new LogTerms(), memberships, null));
    }

    /** A group of three whose log begins after a snapshot of term {@code baseTerm}. */
    static OneCore behindSnapshot(long baseIndex, long baseTerm, long term, long... entryTerms) {
        Membership three = voters(3).pinned(1, DIRECTORY);
        StoredSnapshot snapshot = new StoredSnapshot(baseIndex, baseTerm, SNAPSHOT_BYTES, three);
        LogTerms terms = filled(new LogTerms(LogTerms.STRIDE_BYTES, baseIndex, baseTerm), entryTerms);
        MembershipHistory memberships = new MembershipHistory(baseIndex, three);
        Recovered recovered = new Recovered(term, CoreSettings.NOBODY, Quarantine.NONE, terms, memberships, snapshot);
        return new OneCore(CoreSettings.NO_LEASE, recovered);
    }

    private static LogTerms filled(LogTerms terms, long... entryTerms) {
        for (long entryTerm : entryTerms) {
            terms.append(entryTerm, 1, ENTRY_BYTES);
        }
        return terms;
    }

    /** Members 1 to {@code count}, all voters, none pinned. */
    static Membership voters(int count) {
        return Membership.of(
                IntStream.rangeClosed(1, count).mapToObj(OneCore::server).toList(), List.of());
    }

    static Server server(int memberId) {
        return new Server(memberId, 0, "host" + memberId, 9_000);
    }

    OneCore step(RaftInput input) {
        core.step(input, nowNs, output);
        storedQuarantine.follow(output);
        return this;
    }

    OneCore receives(RaftMessage message) {
        return step(new RaftInput.Arrived(message));
    }

    OneCore waits(long durationNs) {
        nowNs += durationNs;
        return step(RaftInput.Signal.TIME_PASSED);
    }

    OneCore forcesHardState() {
        return step(new RaftInput.HardStateForced(output.hardSequence()));
    }

    OneCore forces(long index) {
        return step(new RaftInput.Forced().set(index, core.truncationCount()));
    }

    OneCore proposes(int entryCount) {
        return step(new RaftInput.Proposed().set(entryCount, entryCount * ENTRY_BYTES));
    }

    /** Makes member 1 a candidate whose own vote is forced. */
    OneCore startsElection() {
        waits(TIMES.electionMaxNs());
        assertEquals(Role.PRE_CANDIDATE, core.role());
        VoteRequest request = (VoteRequest) messageTo(2);
        for (int id = 2; id <= majority(); id++) {
            receives(reply(id, core.term(), INCARNATION, request.ballotId(), true));
        }
        assertEquals(Role.CANDIDATE, core.role());
        return this;
    }

    /** Makes member 1 win an election; the empty entry of its term is stored, not forced. */
    OneCore leads() {
        startsElection();
        VoteRequest request = (VoteRequest) messageTo(2);
        forcesHardState();
        for (int id = 2; id <= majority(); id++) {
            receives(reply(id, core.term(), INCARNATION, request.ballotId(), true));
        }
        assertEquals(Role.LEADER, core.role());
        return this;
    }

    /** Makes member 1 win an election and commit its empty entry with member 2. */
    OneCore leadsAndHasCommitted() {
        leads();
        long last = core.logTerms().lastIndex();
        forces(last);
        for (int id = 2; id <= majority(); id++) {
            receives(agreed(id, last, last));
        }
        assertEquals(last, core.commitIndex());
        return this;
    }

    /** Requests another membership. */
    OneCore changes(Membership membership) {
        return step(new RaftInput.MembershipRequested(membership));
    }

    /** Forces everything in the log on member 1 and on {@code memberIds}. */
    OneCore allHave(int... memberIds) {
        long last = core.logTerms().lastIndex();
        forces(last);
        for (int memberId : memberIds) {
            receives(agreed(memberId, last, last));
        }
        return this;
    }

    /** A heartbeat interval passes, and {@code memberIds} acknowledge the whole log. */
    OneCore sendsHeartbeat(int... memberIds) {
        waits(TIMES.heartbeatNs());
        long round = 0;
        for (int i = 0; i < output.messageCount(); i++) {
            if (output.message(i).message() instanceof AppendRequest request) {
                round = Math.max(round, request.roundId());
            }
        }
        long last = core.logTerms().lastIndex();
        for (int memberId : memberIds) {
            receives(agreedInRound(memberId, last, round));
        }
        return this;
    }

    private int majority() {
        return voterCount / 2 + 1;
    }

    AppendReply agreed(int fromMember, long matchIndex, long storedIndex) {
        return new AppendReply()
                .from(fromMember, 0, 7, core.term(), INCARNATION)
                .accepting(matchIndex, storedIndex);
    }

    AppendReply agreedInRound(int fromMember, long matchIndex, long roundId) {
        return agreed(fromMember, matchIndex, matchIndex).round(roundId);
    }

    static AppendRequest append(int fromMember, long term, long prevIndex, long prevTerm) {
        return new AppendRequest().from(fromMember, 0, 7, term).after(prevIndex, prevTerm, 0);
    }

    static AppendRequest withEntries(AppendRequest request, long entryTerm, int count) {
        return request.entries(entryTerm, count, count * ENTRY_BYTES);
    }

    static VoteRequest voteRequest(int fromMember, long term, boolean preVote, long lastIndex, long lastTerm) {
        return new VoteRequest(new Sender(fromMember, 0, 7, term), preVote, false, 1, lastIndex, lastTerm);
    }

    static VoteReply reply(int fromMember, long term, long requesterIncarnation, long ballotId, boolean granted) {
        return new VoteReply(new Sender(fromMember, 0, 7, term), requesterIncarnation, ballotId, granted, false);
    }

    /** The only message of the last step. */
    RaftMessage onlyMessage() {
        assertEquals(1, output.messageCount());
        return output.message(0).message();
    }

    Outgoing outgoingTo(int toMember) {
        for (int i = 0; i < output.messageCount(); i++) {
            if (output.message(i).toMember() == toMember) {
                return output.message(i);
            }
        }
        throw new AssertionError("nothing for member " + toMember);
    }

    /** The first message of {@code kind} to a member; null if there is none. */
    <M extends RaftMessage> M messageTo(int toMember, Class<M> kind) {
        for (int i = 0; i < output.messageCount(); i++) {
            RaftMessage message = output.message(i).message();
            if (output.message(i).toMember() == toMember && kind.isInstance(message)) {
                return kind.cast(message);
            }
        }
        return null;
    }

    RaftMessage messageTo(int toMember) {
        return outgoingTo(toMember).message();
    }

    List<AppendRequest> appendsTo(int toMember) {
        List<AppendRequest> found = new ArrayList<>();
        for (int i = 0; i < output.messageCount(); i++) {
            if (output.message(i).toMember() == toMember
                    && output.message(i).message() instanceof AppendRequest request) {
                found.add(new AppendRequest().set(request));
            }
        }
        return found;
    }

    boolean granted() {
        return ((VoteReply) onlyMessage()).granted();
    }
}
