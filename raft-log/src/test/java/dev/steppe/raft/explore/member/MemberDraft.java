package dev.steppe.raft.explore.member;

import dev.steppe.raft.core.CoreSettings;
import dev.steppe.raft.core.MembershipHistory;
import dev.steppe.raft.core.RaftCore;
import dev.steppe.raft.core.RaftCore.Role;
import dev.steppe.raft.core.RaftInput;
import dev.steppe.raft.core.RaftOutput;
import dev.steppe.raft.core.RaftOutput.AppendSource;
import dev.steppe.raft.core.RaftOutput.MembershipVerdict;
import dev.steppe.raft.core.RaftOutput.Outgoing;
import dev.steppe.raft.core.RaftOutput.TransferEnd;
import dev.steppe.raft.core.RaftOutput.TransferVerdict;
import dev.steppe.raft.core.StoredSnapshot;
import dev.steppe.raft.explore.message.LogTree;
import dev.steppe.raft.explore.message.Packet;
import dev.steppe.raft.explore.message.Packets;
import dev.steppe.raft.explore.message.RuleBroken;
import dev.steppe.raft.explore.symmetry.CoreFields;
import dev.steppe.raft.explore.symmetry.Groups;
import dev.steppe.raft.message.RaftMessage;
import dev.steppe.raft.message.RaftMessage.AppendRequest;
import dev.steppe.raft.message.RaftMessage.VoteRequest;
import java.util.ArrayList;
import java.util.List;
import org.agrona.collections.IntArrayList;

/** A member during an event: carries out the output of its core, as the agents do. Reused for every event. */
final class MemberDraft {
    static final int NO_OP = 0;
    static final int COMMAND = 1;

    final LogTree logs;
    final Packets packets;
    final Groups groups;
    final SnapshotDisk disk = new SnapshotDisk(this);
    final List<Member.Hard> waiting = new ArrayList<>();
    final List<Member.Held> held = new ArrayList<>();
    final Responses responses = new Responses();
    final RaftOutput output = new RaftOutput();
    Member before;
    int life;
    RaftCore core;
    int log;
    int forced;
    Member.Hard hardState;
    Member.Notice notice;
    Member.Past past;
    /** Messages of the core in this event, sent or held. */
    final IntArrayList requested = new IntArrayList();

    long steppedNs;
    private final LocalRules rules;

    /** Results of an event for the history. */
    static final class Responses {
        final IntArrayList sent = new IntArrayList();
        long leaderTerm;
        boolean isAccepted;
        int readId;
        long readIndex;
        MembershipVerdict change;
        TransferVerdict transfer;
        TransferEnd transferEnd;
        long marks;

        void clear() {
            sent.clear();
            leaderTerm = 0;
            isAccepted = false;
            readId = 0;
            readIndex = StepResult.NO_READ;
            change = MembershipVerdict.NONE;
            transfer = TransferVerdict.NONE;
            transferEnd = TransferEnd.NONE;
            marks = 0;
        }
    }

    MemberDraft(LogTree logs, Packets packets, Groups groups) {
        this.logs = logs;
        this.packets = packets;
        this.groups = groups;
        rules = new LocalRules(this);
    }

    /** Loads a member; its core is copied. */
    void take(Member member) {
        before = member;
        life = member.incarnation();
        core = member.core().copy();
        log = member.log();
        forced = member.forced();
        hardState = member.hardState();
        disk.files = member.files();
        notice = member.notice();
        past = member.past();
        requested.clear();
        waiting.clear();
        waiting.addAll(member.waiting());
        held.clear();
        held.addAll(member.held());
        steppedNs = CoreFields.NOW_NS;
        responses.clear();
    }

    void mark(Mark mark) {
        responses.marks |= mark.bit();
    }

    void step(RaftInput input) {
        step(input, CoreFields.NOW_NS, null, 0);
    }

    /** Runs one step of the core and carries out its output. */
    void step(RaftInput input, long nowNs, Packet packet, long proposedValue) {
        Role roleBefore = core.role();
        long termBefore = core.term();
        long commitBefore = core.commitIndex();
        core.step(input, nowNs, output);
        steppedNs = nowNs;
        rules.afterStep(roleBefore, termBefore, commitBefore);
        boolean isNewLeader = core.role() == Role.LEADER && (roleBefore != Role.LEADER || termBefore != core.term());
        responses.leaderTerm = isNewLeader ? core.term() : responses.leaderTerm;
        note();
        perform(packet, proposedValue);
        rules.afterRequests();
    }

    private void note() {
        responses.isAccepted |= output.appendSource() == AppendSource.PROPOSED;
        if (output.readCount() > 0) {
            responses.readId = (int) output.readId(0);
            responses.readIndex = output.readIndex(0);
        }
        if (output.membershipVerdict() != MembershipVerdict.NONE) {
            responses.change = output.membershipVerdict();
        }
        if (output.transferVerdict() != TransferVerdict.NONE) {
            responses.transfer = output.transferVerdict();
        }
        if (output.transferEnd() != TransferEnd.NONE) {
            RuleBroken.check(responses.transferEnd == TransferEnd.NONE, "FU9 a transfer ends twice", core.term());
            responses.transferEnd = output.transferEnd();
        }
    }

    private void perform(Packet packet, long proposedValue) {
        if (output.hardSequence() != 0) {
            waiting.add(new Member.Hard(
                    output.hardSequence(), output.hardTerm(), output.hardVotedFor(), output.hardQuarantine()));
        }
        if (output.truncateFromIndex() != 0) {
            cut();
        }
        for (long index = output.appendFirstIndex();
                output.appendSource() != AppendSource.NONE && index <= output.appendLastIndex();
                index++) {
            append(index, packet, proposedValue);
        }
        disk.perform(packet);
        boolean asksForVote = packet != null && packet.message() instanceof VoteRequest request && !request.preVote();
        for (int i = 0; i < output.messageCount(); i++) {
            Outgoing outgoing = output.message(i);
            int number = packets.numberOf(outgoing, log, disk.files.snapshots(), asksForVote);
            requested.addInt(number);
            hold(new Member.Held(number, outgoing.afterHardState(), outgoing.afterForced()));
        }
        release();
    }

    /** Holds a message once only: the network may deliver it twice anyway. */
    private void hold(Member.Held late) {
        for (Member.Held entry : held) {
            boolean leavesFirst =
                    entry.afterHardState() <= late.afterHardState() && entry.afterForced() <= late.afterForced();
            if (entry.packet() == late.packet() && leavesFirst) {
                return;
            }
        }
        held.add(late);
    }

    private void cut() {
        int kept = logs.prefix(log, output.truncateFromIndex() - 1);
        if (logs.lastIndex(log) - logs.lastIndex(kept) >= 2) {
            mark(Mark.TWO_ENTRIES_TRUNCATED);
        }
        if (logs.agreesUpTo(log, forced) > logs.lastIndex(kept)) {
            mark(Mark.FORCED_ENTRY_TRUNCATED);
        }
        if (logs.groupCount(log, logs.lastIndex(kept)) > 0) {
            mark(Mark.CHANGE_TRUNCATED);
        }
        log = kept;
    }

    private void append(long index, Packet packet, long proposedValue) {
        long term = output.appendTerm();
        log = switch (output.appendSource()) {
            case ARRIVED -> {
                int at = 2 * ((int) (index - output.appendFirstIndex()) + output.skipCount());
                List<Long> run = packet.run();
                yield logs.append(log, term, run.get(at).intValue(), run.get(at + 1));
            }
            case PROPOSED -> logs.append(log, term, COMMAND, proposedValue);
            case MEMBERSHIP -> logs.append(log, term, LogTree.MEMBERSHIP, Groups.number(output.appendMembership()));
            default -> logs.append(log, term, NO_OP, 0);
        };
    }

    /** Sends all messages whose forces are done; a leader's appends are dropped when its leadership ends. */
    private void release() {
        int keptCount = 0;
        for (int i = 0; i < held.size(); i++) {
            Member.Held entry = held.get(i);
            Packet packet = packets.get(entry.packet());
            boolean isVoid = packet.message() instanceof AppendRequest request && !isOfThisLeadership(request);
            boolean mayGo = hardState.sequence() >= entry.afterHardState() && core.forcedIndex() >= entry.afterForced();
            if (!isVoid && !mayGo) {
                held.set(keptCount++, entry);
            } else if (!isVoid) {
                rules.onLeave(packet);
                responses.sent.addInt(entry.packet());
            }
        }
        while (held.size() > keptCount) {
            held.remove(held.size() - 1);
        }
        if (keptCount > 0) {
            mark(Mark.HELD_BACK);
        }
    }

    private boolean isOfThisLeadership(RaftMessage message) {
        return core.role() == Role.LEADER && core.term() == message.term();
    }

    /** Passes a message to the core, with the memberships in its entries. */
    void receive(Packet packet) {
        RaftInput.Arrived arrived = new RaftInput.Arrived(packet.message());
        for (int i = 0; i < packet.run().size(); i += 2) {
            if (packet.run().get(i) == LogTree.MEMBERSHIP) {
                long index = ((AppendRequest) packet.message()).prevIndex() + 1 + i / 2;
                arrived.with(index, groups.membership(packet.run().get(i + 1).intValue()));
            }
        }
        step(arrived, CoreFields.NOW_NS, packet, 0);
        if (packet.message() instanceof AppendRequest request
                && core.leaderId() == request.fromMember()
                && request.roundId() != 0) {
            past = past.hearing(request.term(), request.roundId());
        }
    }

    /** Forces the first {@code count} waiting terms and votes. */
    void forceHardState(int count) {
        Member.Hard last = waiting.get(count - 1);
        rules.onHardState(last);
        hardState = last;
        waiting.subList(0, count).clear();
        release();
        step(new RaftInput.HardStateForced(hardState.sequence()));
    }

    /** Forces the whole log. */
    Member.Notice forceLog() {
        forced = log;
        return new Member.Notice(logs.lastIndex(log), core.truncationCount());
    }

    /** Notifies the core of the force. */
    void receive(Member.Notice word) {
        if (word.truncationCount() != core.truncationCount()) {
            mark(Mark.LATE_NOTICE_VOID);
        }
        step(new RaftInput.Forced().set(word.forcedIndex(), word.truncationCount()));
    }

    /** Restarts from the disk. */
    void restart(CoreSettings settings) {
        disk.recover();
        log = forced;
        long term = Math.max(hardState.term(), logs.lastTerm(forced));
        int vote = term == hardState.term() ? hardState.votedFor() : CoreSettings.NOBODY;
        hardState = hardState.recovered();
        waiting.clear();
        held.clear();
        notice = Member.Notice.NONE;
        int base = disk.files.base();
        MembershipHistory memberships =
                new MembershipHistory(base, groups.membership(logs.group(logs.prefix(forced, base))));
        for (int index = base + 1; index <= logs.lastIndex(forced); index++) {
            int entry = logs.prefix(forced, index);
            if (logs.lastKind(entry) == LogTree.MEMBERSHIP) {
                memberships.push(index, groups.membership((int) logs.lastValue(entry)));
            }
        }
        int snapshot = disk.files.newest();
        StoredSnapshot position = snapshot < 0 ? null : disk.positionOf(snapshot);
        RaftCore.Recovered recovered = new RaftCore.Recovered(
                term, vote, hardState.quarantine(), logs.shape(log, base).copy(), memberships, position);
        core = new RaftCore(settings, recovered, 1, CoreFields.NOW_NS);
        steppedNs = CoreFields.NOW_NS;
        responses.clear();
    }
}
