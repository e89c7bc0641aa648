package dev.steppe.raft.explore;

import dev.steppe.raft.core.RaftCore;
import dev.steppe.raft.core.RaftCore.Role;
import dev.steppe.raft.explore.member.Event;
import dev.steppe.raft.explore.member.Member;
import dev.steppe.raft.explore.member.MemberMachine;
import dev.steppe.raft.explore.member.StepResult;
import dev.steppe.raft.explore.message.Packet;
import dev.steppe.raft.explore.message.RuleBroken;
import dev.steppe.raft.explore.symmetry.CoreFields;
import dev.steppe.raft.explore.symmetry.Fingerprint;
import dev.steppe.raft.explore.symmetry.Groups;
import dev.steppe.raft.explore.symmetry.Renaming;
import dev.steppe.raft.explore.symmetry.StateVector;
import dev.steppe.raft.message.RaftMessage;
import dev.steppe.raft.message.RaftMessage.AppendRequest;
import dev.steppe.raft.message.RaftMessage.BootstrapRequest;
import dev.steppe.raft.message.RaftMessage.VoteReply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Applies events to states. Each step of a member is computed once and cached. */
final class WorldMachine {
    private final MemberMachine machine;
    private final WorldRules rules;
    private final ResultCache results;
    private final List<History> histories = new ArrayList<>();
    private final List<Fingerprint> historyFingerprints = new ArrayList<>();
    private final Map<History, Integer> historyNumbers = new HashMap<>();
    private final List<Renaming> renamings;
    private final int memberCount;
    private final boolean losesBeats;
    private boolean isTerse;
    private long bootstrapMarks;

    WorldMachine(Bounds bounds, List<Renaming> renamings) {
        this.renamings = renamings;
        memberCount = bounds.memberCount();
        losesBeats = !bounds.areHeartbeatsReliable();
        MemberMachine.Settings manner = new MemberMachine.Settings(
                memberCount,
                bounds.isUnpinned()
                        ? Groups.unpinned(Groups.of(bounds.voters(), bounds.learners()))
                        : Groups.of(bounds.voters(), bounds.learners()),
                bounds.isBlank(),
                !bounds.isForcedLate(),
                !bounds.isStoredLate(),
                bounds.isSticky(),
                bounds.driftPpm());
        machine = new MemberMachine(manner, renamings);
        results = new ResultCache(machine);
        rules = new WorldRules(machine);
        numberOf(History.EMPTY);
    }

    /** From now on the network loses the messages named in {@link Bounds#withoutHeartbeats}. */
    void becomeTerse() {
        isTerse = true;
    }

    MemberMachine machine() {
        return machine;
    }

    History history(int number) {
        return histories.get(number);
    }

    /** All members at their first start, without messages. */
    World first() {
        World world = new World(memberCount);
        for (int i = 0; i < memberCount; i++) {
            world.members[i] = machine.fresh(i + 1);
        }
        return world;
    }

    Member member(World world, int memberId) {
        return machine.get(world.members[memberId - 1]);
    }

    /** The member that handles the event. */
    int memberOf(int event) {
        return Event.of(event) == Event.DELIVER ? machine.packets().get(event).toMember() : Event.memberOf(event);
    }

    /** The result of {@code event} for the member with this number. */
    StepResult result(int member, int event) {
        return results.get(member, event);
    }

    /** The history after {@code event}. Throws if a rule is violated. */
    int historyAfter(World world, int event, StepResult result) {
        if (result.broken() != null) {
            throw new RuleBroken(result.broken());
        }
        History before = histories.get(world.history);
        History after = rules.historyAfter(before, memberOf(event), event, result);
        return after.equals(before) ? world.history : numberOf(after);
    }

    /** Sets {@code child} to {@code world} after {@code event}; false if the event has no effect. */
    boolean happen(World world, int event, World child) {
        child.set(world);
        return switch (Event.of(event)) {
            case CAMPAIGN -> campaign(event, child);
            case BOOTSTRAP -> bootstrap(event, child);
            default -> change(child, event, true);
        };
    }

    /** Rare situations in all bootstrap requests so far. */
    long bootstrapMarks() {
        return bootstrapMarks;
    }

    private boolean change(World world, int event, boolean isHeard) {
        int at = memberOf(event) - 1;
        StepResult result = result(world.members[at], event);
        int history = historyAfter(world, event, result);
        boolean isNew = result.next() != world.members[at] || history != world.history;
        world.members[at] = result.next();
        world.history = history;
        if (result.committed() >= 0) {
            rules.checkCommit(world, at + 1);
        }
        for (int i = 0; isHeard && i < result.sentCount(); i++) {
            int packet = result.sent(i);
            if (!world.hasPacket(packet) && !isLost(packet)) {
                world.addPacket(packet);
                isNew = true;
            }
        }
        return isNew;
    }

    /** Pre-vote requests and replies in one event; false if the member does not become a candidate. */
    private boolean campaign(int event, World world) {
        int id = Event.memberOf(event);
        int timeout = Event.TIMEOUT.at(id, 0);
        StepResult requested = result(world.members[id - 1], timeout);
        change(world, timeout, false);
        for (int i = 0; i < requested.sentCount(); i++) {
            int voterId = machine.packets().get(requested.sent(i)).toMember();
            if (((Event.argumentOf(event) >>> (voterId - 1)) & 1) != 0) {
                int question = Event.deliver(requested.sent(i));
                StepResult answered = result(world.members[voterId - 1], question);
                change(world, question, false);
                if (answered.sentCount() != 1) {
                    return false;
                }
                change(world, Event.deliver(answered.sent(0)), true);
            }
        }
        return member(world, id).core().role() == Role.CANDIDATE;
    }

    /** A member with a blank directory sends a request to another member and gets the reply in the same event. */
    private boolean bootstrap(int event, World world) {
        int at = Event.memberOf(event) - 1;
        int otherId = Event.argumentOf(event);
        int before = world.members[at];
        int otherBefore = world.members[otherId - 1];
        StepResult requested = result(before, event);
        change(world, event, false);
        for (int i = 0; i < requested.sentCount(); i++) {
            if (machine.packets().get(requested.sent(i)).toMember() == otherId) {
                int question = Event.deliver(requested.sent(i));
                StepResult answered = result(world.members[otherId - 1], question);
                change(world, question, false);
                for (int j = 0; j < answered.sentCount(); j++) {
                    int response = Event.deliver(answered.sent(j));
                    bootstrapMarks |= result(world.members[at], response).marks();
                    change(world, response, true);
                }
            }
        }
        return world.members[at] != before || world.members[otherId - 1] != otherBefore;
    }

    /**
     * Whether a candidate may still count votes of an earlier incarnation of this member; no longer after two longest
     * election time-outs.
     */
    boolean isFormerVoteCounted(World world, Member member) {
        for (int i = 0; i < world.packetCount; i++) {
            Packet packet = machine.packets().get(world.packets[i]);
            boolean isFormer = packet.isVote()
                    && packet.fromMember() == member.id()
                    && isOfEarlierIncarnation(packet.message(), member);
            if (isFormer) {
                RaftCore candidate = member(world, packet.toMember()).core();
                if (candidate.role() == Role.CANDIDATE && candidate.term() == packet.voteTerm()) {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean isOfEarlierIncarnation(RaftMessage message, Member member) {
        return message.directoryId() != member.core().settings().directoryId()
                || message.incarnation() < member.core().settings().incarnation();
    }

    /**
     * Whether the leader may still use a lease from the round that this member has heard. Until then, with the allowed
     * clock drift, the shortest election time-out of this member has not passed.
     */
    boolean isBoundByLease(World world, Member member) {
        for (int number : world.members) {
            RaftCore leader = machine.get(number).core();
            boolean isHeard = leader.role() == Role.LEADER
                    && leader.term() == member.past().heardTerm()
                    && member.past().heardRound() != 0;
            if (isHeard && CoreFields.isYoung(leader, member.past().heardRound())) {
                return true;
            }
        }
        return false;
    }

    private boolean isLost(int number) {
        RaftMessage message = machine.packets().get(number).message();
        if (message instanceof BootstrapRequest) {
            return true; // A look is one event: what is asked beside it never arrives.
        }
        return isTerse
                && ((message instanceof VoteReply reply && !reply.granted())
                        || (losesBeats
                                && message instanceof AppendRequest request
                                && request.entryCount() == 0
                                && request.roundId() != 0));
    }

    /** Throws if {@code world}, the result of an event of {@code memberId}, violates a rule. */
    void check(World world, int memberId) {
        rules.checkAfter(world, histories.get(world.history), memberId);
    }

    Fingerprint historyFingerprint(int number) {
        return historyFingerprints.get(number);
    }

    /** The event as a line of a script. */
    String text(int event) {
        if (Event.of(event) == Event.DELIVER) {
            Packet packet = machine.packets().get(event);
            return "deliver " + packet.text();
        }
        if (Event.of(event) == Event.CAMPAIGN) {
            StringBuilder text = new StringBuilder("campaign " + Event.memberOf(event) + " with");
            for (int id = 1; id <= memberCount; id++) {
                text.append(((Event.argumentOf(event) >>> (id - 1)) & 1) != 0 ? " " + id : "");
            }
            return text.toString();
        }
        if (Event.of(event) == Event.CHANGE) {
            return "change " + Event.memberOf(event) + " " + Groups.text(Event.argumentOf(event));
        }
        return Event.of(event).scriptName() + " " + Event.memberOf(event) + " " + Event.argumentOf(event);
    }

    private int numberOf(History history) {
        Integer known = historyNumbers.get(history);
        if (known != null) {
            return known;
        }
        StateVector vector = new StateVector(renamings).plain(history.proposals());
        vector.plain(history.changes()).plain(history.transfers());
        vector.part(machine.logs().fingerprint(history.committed()));
        history.leaders().forEach(vector::name);
        vector.plain(-7);
        history.readFloors().forEach(vector::plain);
        histories.add(history);
        historyFingerprints.add(vector.fingerprint());
        historyNumbers.put(history, histories.size() - 1);
        return histories.size() - 1;
    }
}
