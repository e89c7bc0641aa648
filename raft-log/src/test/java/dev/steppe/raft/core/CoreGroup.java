package dev.steppe.raft.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.raft.core.RaftCore.Recovered;
import dev.steppe.raft.core.RaftCore.Role;
import dev.steppe.raft.core.RaftOutput.AppendSource;
import dev.steppe.raft.core.RaftOutput.MembershipVerdict;
import dev.steppe.raft.message.RaftMessage;
import dev.steppe.raft.message.RaftMessage.AppendReply;
import dev.steppe.raft.message.RaftMessage.AppendRequest;
import dev.steppe.raft.quorum.Membership;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Several cores in a script: disks are instant, and only the messages that the script selects arrive. Each core has its
 * own clock, so the script decides whose time-out expires.
 */
final class CoreGroup {
    /** A message in transit, with the memberships in its entries. */
    record Delivery(int from, int to, RaftMessage message, List<Membership> memberships) {}

    /** One core and the content of its log: the membership in each entry, null for any other entry. */
    static final class Actor {
        final int id;
        final RaftOutput output = new RaftOutput();
        final List<Membership> log = new ArrayList<>();
        RaftCore core;
        long incarnation;
        long nowNs = 10_000;

        Actor(int id) {
            this.id = id;
        }
    }

    private final Map<Integer, Actor> actors = new TreeMap<>();
    private final Deque<Delivery> mails = new ArrayDeque<>();
    private Predicate<Delivery> passes = mail -> true;

    /** Actors 1 to {@code count}, with empty logs and {@code configured} in force. */
    CoreGroup(int count, Membership configured) {
        for (int id = 1; id <= count; id++) {
            Actor actor = new Actor(id);
            actors.put(id, actor);
            begin(actor, configured, Quarantine.NONE);
        }
    }

    /** Starts a new incarnation with an empty log. */
    private static void begin(Actor actor, Membership configured, Quarantine quarantine) {
        actor.incarnation++;
        actor.log.clear();
        CoreSettings settings =
                new CoreSettings(actor.id, 0, actor.incarnation, OneCore.TIMES, 300_000, CoreSettings.NO_LEASE);
        MembershipHistory memberships = new MembershipHistory(0, configured);
        Recovered recovered = new Recovered(0, CoreSettings.NOBODY, quarantine, new LogTerms(), memberships, null);
        actor.core = new RaftCore(settings, recovered, actor.id, actor.nowNs);
    }

    /**
     * The disk of {@code id} loses everything, term and vote included; the member restarts, detects the loss, and a
     * long time passes.
     */
    CoreGroup loses(int id, Membership configured) {
        Actor actor = actors.get(id);
        begin(actor, configured, Quarantine.DAMAGED);
        actor.nowNs += OneCore.TIMES.quarantineNs();
        return this;
    }

    RaftCore core(int id) {
        return actors.get(id).core;
    }

    /** From now on only these members hear each other. */
    CoreGroup only(Integer... ids) {
        List<Integer> present = List.of(ids);
        return letPass(mail -> present.contains(mail.from()) && present.contains(mail.to()));
    }

    /** From now on only the selected messages arrive. */
    CoreGroup letPass(Predicate<Delivery> which) {
        passes = which;
        return this;
    }

    /**
     * The time-out of {@code id} expires when the others have just stopped hearing any leader; then all messages are
     * exchanged.
     */
    CoreGroup timesOut(int id) {
        for (Actor actor : actors.values()) {
            if (actor.core.role() != Role.LEADER) {
                actor.nowNs = Math.max(actor.nowNs, actor.core.nextDeadlineNs() - (actor.id == id ? 0 : 1));
            }
        }
        step(actors.get(id), RaftInput.Signal.TIME_PASSED, List.of());
        return talk();
    }

    /** A heartbeat of {@code id} is due; then all messages are exchanged. */
    CoreGroup beats(int id) {
        Actor actor = actors.get(id);
        actor.nowNs += OneCore.TIMES.heartbeatNs();
        step(actor, RaftInput.Signal.TIME_PASSED, List.of());
        return talk();
    }

    /** An operator requests another membership from {@code id}; then all messages are exchanged. */
    MembershipVerdict changes(int id, Membership membership) {
        Actor actor = actors.get(id);
        step(actor, new RaftInput.MembershipRequested(membership), List.of());
        MembershipVerdict verdict = lastMembershipVerdict;
        talk();
        return verdict;
    }

    CoreGroup proposes(int id) {
        step(actors.get(id), new RaftInput.Proposed().set(1, OneCore.ENTRY_BYTES), List.of());
        return talk();
    }

    CoreGroup expectsLeader(int id, long term) {
        assertEquals(Role.LEADER, core(id).role());
        assertEquals(term, core(id).term());
        return this;
    }

    private MembershipVerdict lastMembershipVerdict = MembershipVerdict.NONE;

    private CoreGroup talk() {
        while (!mails.isEmpty()) {
            Delivery mail = mails.removeFirst();
            if (passes.test(mail)) {
                RaftInput.Arrived arrived = new RaftInput.Arrived(mail.message());
                if (mail.message() instanceof AppendRequest request) {
                    for (int i = 0; i < mail.memberships().size(); i++) {
                        if (mail.memberships().get(i) != null) {
                            arrived.with(
                                    request.prevIndex() + 1 + i,
                                    mail.memberships().get(i));
                        }
                    }
                }
                step(actors.get(mail.to()), arrived, mail.memberships());
            }
        }
        return this;
    }

    private void step(Actor actor, RaftInput input, List<Membership> arrived) {
        RaftOutput output = actor.output;
        actor.core.step(input, actor.nowNs, output);
        if (output.membershipVerdict() != MembershipVerdict.NONE) {
            lastMembershipVerdict = output.membershipVerdict();
        }
        if (output.truncateFromIndex() != 0) {
            actor.log
                    .subList((int) output.truncateFromIndex() - 1, actor.log.size())
                    .clear();
        }
        boolean hasAppended = output.appendSource() != AppendSource.NONE;
        if (hasAppended) {
            for (long index = output.appendFirstIndex(); index <= output.appendLastIndex(); index++) {
                int offset = (int) (index - output.appendFirstIndex()) + output.skipCount();
                actor.log.add(
                        switch (output.appendSource()) {
                            case ARRIVED -> arrived.get(offset);
                            case MEMBERSHIP -> output.appendMembership();
                            default -> null;
                        });
            }
        }
        for (int i = 0; i < output.messageCount(); i++) {
            mails.addLast(mailOf(
                    actor, output.message(i).toMember(), output.message(i).message()));
        }
        long hardSequence = output.hardSequence();
        if (hardSequence != 0) {
            step(actor, new RaftInput.HardStateForced(hardSequence), List.of());
        }
        if (hasAppended) {
            step(actor, new RaftInput.Forced().set(actor.log.size(), actor.core.truncationCount()), List.of());
        }
    }

    private static Delivery mailOf(Actor actor, int toMember, RaftMessage message) {
        if (message instanceof AppendReply reply) {
            return new Delivery(actor.id, toMember, new AppendReply().set(reply), List.of());
        }
        if (!(message instanceof AppendRequest request)) {
            return new Delivery(actor.id, toMember, message, List.of());
        }
        List<Membership> said =
                new ArrayList<>(actor.log.subList((int) request.prevIndex(), (int) request.lastIndex()));
        AppendRequest copy = new AppendRequest().set(request);
        copy.entries(request.entryTerm(), request.entryCount(), request.entryCount() * OneCore.ENTRY_BYTES);
        return new Delivery(actor.id, toMember, copy, said);
    }
}
