package dev.steppe.raft.explore.symmetry;

import dev.steppe.raft.core.CoreSettings;
import dev.steppe.raft.core.LogTerms;
import dev.steppe.raft.core.RaftCore;
import dev.steppe.raft.core.RaftCore.Role;
import dev.steppe.raft.core.StoredSnapshot;
import dev.steppe.raft.quorum.Ballot;
import dev.steppe.raft.quorum.Membership;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Abstracts the time of a core and compares the rest.
 *
 * <p>In an explored state time does not pass; each deadline is an event of its own. After each step all times in the
 * core are set to a few values around {@link #NOW_NS}: a deadline is its full length ahead, and contact to a leader or
 * follower was either just now or too long ago. So each event has a fixed time at which exactly the wanted deadline
 * expires, and cores that differ only by the times of events are equal. All these states are possible with arbitrary
 * clocks, on which the safety of Raft must not depend.
 *
 * <p>Growing numbers are compared by their distance: sequence numbers of term and vote to the forced one, truncations
 * to the core's own count. Numbers that messages repeat (rounds, ballots, incarnations) are compared as they are; the
 * bounds of a search keep them small.
 */
public final class CoreFields {
    /** The time of every step without an expired deadline. */
    public static final long NOW_NS = 1_000_000;
    /** The time-outs of every explored core. */
    public static final CoreSettings.Times TIMES = new CoreSettings.Times(1_000, 100_000, 200_000);

    /** When two longest election time-outs have passed; after every other event. */
    public static final long FAR_NS = NOW_NS + 2 * TIMES.electionMaxNs();
    /** When a leadership transfer expires: before the leadership itself can end. */
    public static final long TRANSFER_END_NS = NOW_NS + TIMES.electionMinNs() / 2;

    private static final Field MEMBER_STATE = field(RaftCore.class, "memberState");
    private static final Field HARD = field(MEMBER_STATE.getType(), "hard");
    private static final Field FORCED_SEQUENCE = field(HARD.getType(), "forcedSequence");
    private static final Field LEADER_STATE = field(RaftCore.class, "leaderState");
    private static final Field ROUND_ID = field(LEADER_STATE.getType(), "roundId");
    private static final Field ELECTION = field(RaftCore.class, "election");
    private static final Field FOLLOWER_STATE = field(RaftCore.class, "followerState");
    private static final Field QUARANTINE_EXIT = field(FOLLOWER_STATE.getType(), "quarantineExit");
    private static final Field EARLIEST = field(QUARANTINE_EXIT.getType(), "earliestNs");
    private static final Field TRANSFER = field(LEADER_STATE.getType(), "leadershipTransfer");
    private static final Field TARGET = field(TRANSFER.getType(), "targetId");
    private static final Field SENT_ROUNDS = field(LEADER_STATE.getType(), "heartbeatRounds");
    private static final Field SENT = field(SENT_ROUNDS.getType(), "sentNs");
    private static final Field VOID_ROUND = field(SENT_ROUNDS.getType(), "voidRoundId");
    private static final Field FOLLOWERS = field(LEADER_STATE.getType(), "followers");
    private static final Class<?> PROGRESS =
            field(FOLLOWERS.getType(), "peers").getType().getComponentType();
    private static final Field NEXT = field(PROGRESS, "nextIndex");
    private static final Field TIMED_ROUND = field(PROGRESS, "timedRoundId");
    private static final Field TIMED_COMMIT = field(PROGRESS, "timedCommitIndex");
    private static final Field TIMED_SENT = field(PROGRESS, "timedSentIndex");
    private static final Field STICKY_UNTIL = field(ELECTION.getType(), "stickyUntilNs");

    private final Map<Class<?>, FieldPlan> plans = new HashMap<>();
    private final List<Object[]> several = new ArrayList<>();
    private final List<Object> visited = new ArrayList<>();
    private final boolean isSticky;
    private long hardStateSequence;
    private long nowNs;
    private RaftCore core;

    /** With {@code isSticky} a follower that hears a leader refuses votes until that contact ends. */
    public CoreFields(boolean isLoyal) {
        this.isSticky = isLoyal;
    }

    /**
     * Abstracts the time of {@code newCore}, just stepped at {@code newNowNs}, and writes all parts but the unordered
     * ones.
     */
    public void settle(RaftCore newCore, long newNowNs, LogTerms terms, StateVector into) {
        core = newCore;
        nowNs = newNowNs;
        several.clear();
        visited.clear();
        try {
            hardStateSequence = FORCED_SEQUENCE.getLong(HARD.get(MEMBER_STATE.get(core)));
            walk(core, terms, into);
        } catch (IllegalAccessException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** Writes the unordered parts of the core that was settled last. */
    public void writeGroups(StateVector into) {
        try {
            for (Object[] members : several) {
                for (Object member : members) {
                    into.group().plain(1);
                    walk(member, null, into);
                }
            }
        } catch (IllegalAccessException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /** The number of the last round that this core started as a leader. */
    public static long roundId(RaftCore leader) {
        return number(ROUND_ID, get(LEADER_STATE, leader));
    }

    /** The target of the last transfer that the core remembers, whether it leads or not; 0 = none. */
    public static long transferTarget(RaftCore core) {
        return number(TARGET, get(TRANSFER, get(LEADER_STATE, core)));
    }

    /** Whether votes that a damaged member gave before may still be counted; for a settled core. */
    public static boolean isWaiting(RaftCore damaged) {
        return number(EARLIEST, get(QUARANTINE_EXIT, get(FOLLOWER_STATE, damaged))) > NOW_NS;
    }

    /** Ends that time. */
    public static void expireOldVotes(RaftCore damaged) {
        set(EARLIEST, get(QUARANTINE_EXIT, get(FOLLOWER_STATE, damaged)), NOW_NS);
    }

    /** Whether a round of a settled leader is recent enough for a lease, and belongs to this leadership. */
    public static boolean isYoung(RaftCore leader, long round) {
        Object rounds = get(SENT_ROUNDS, get(LEADER_STATE, leader));
        long[] sentNs = (long[]) get(SENT, rounds);
        return round > number(VOID_ROUND, rounds) && sentNs[(int) (round % sentNs.length)] == NOW_NS;
    }

    /** Makes all rounds of a leader just too old for a lease. */
    public static void endLeases(RaftCore leader) {
        long[] sentNs = (long[]) get(SENT, get(SENT_ROUNDS, get(LEADER_STATE, leader)));
        Arrays.fill(sentNs, NOW_NS - leaseNs(leader));
    }

    /** The age at which a round no longer gives a lease. */
    private static long leaseNs(RaftCore leader) {
        long driftNs = TIMES.electionMinNs() / 1_000 * leader.settings().maxClockDriftPpm() / 1_000;
        return TIMES.electionMinNs() - driftNs - 1;
    }

    /** Whether a follower refuses votes because of its leader; for a settled core. */
    public static boolean isSticky(RaftCore follower) {
        return number(STICKY_UNTIL, get(ELECTION, follower)) > NOW_NS;
    }

    private void walk(Object object, LogTerms terms, StateVector into) throws IllegalAccessException {
        for (Object seen : visited) {
            if (seen == object) {
                return;
            }
        }
        visited.add(object);
        if (object.getClass() == PROGRESS) {
            untime(object);
        }
        FieldPlan plan = plans.computeIfAbsent(object.getClass(), FieldPlan::new);
        for (FieldPlan.Step step : plan.steps()) {
            Field field = step.field();
            switch (step.rule()) {
                case PLAIN -> into.plain(number(field, object));
                case NAME -> into.name(number(field, object));
                case DIRECTORY -> Groups.writeDirectory(number(field, object), into);
                case RELATIVE -> into.plain(number(field, object) - hardStateSequence);
                case TIME -> into.plain(timeless(field, object));
                case GROUP -> writeGroup((Membership) field.get(object), into);
                case SNAPSHOT -> writeSnapshot((StoredSnapshot) field.get(object), into);
                case BALLOT -> writeBallot((Ballot) field.get(object), into);
                case INSIDE -> walk(field.get(object), terms, into);
                case ROUNDS -> writeRounds(field.get(object), into);
                case UNORDERED -> several.add((Object[]) field.get(object));
                case LOG_TERMS -> field.set(object, terms);
                case BOOTSTRAP -> new BootstrapFields(field.get(object)).write(core.isQuarantined(), into);
                default -> new PendingReadFields(field.get(object)).write(field, object, into);
            }
        }
    }

    /** No round is timed: whatever a follower lacks counts as lost, so that it may stall in every state. */
    private static void untime(Object progress) {
        set(TIMED_ROUND, progress, 0);
        set(TIMED_COMMIT, progress, 0);
        set(TIMED_SENT, progress, number(NEXT, progress) - 1);
    }

    /** Only a leader with leases reads the age of its rounds. */
    private void writeRounds(Object rounds, StateVector into) {
        if (core.role() != Role.LEADER || core.settings().maxClockDriftPpm() == CoreSettings.NO_LEASE) {
            return;
        }
        long voidRound = number(VOID_ROUND, rounds);
        long[] sentNs = (long[]) get(SENT, rounds);
        into.plain(voidRound);
        for (long round = voidRound + 1; round <= roundId(core); round++) {
            int slot = (int) (round % sentNs.length);
            boolean isYoung = nowNs - sentNs[slot] < leaseNs(core);
            sentNs[slot] = isYoung ? NOW_NS : NOW_NS - leaseNs(core);
            into.plain(isYoung ? 1 : 0);
        }
    }

    private static void writeGroup(Membership membership, StateVector into) {
        Groups.write(membership == null ? 0 : Groups.number(membership), into);
    }

    private static void writeSnapshot(StoredSnapshot snapshot, StateVector into) {
        into.plain(snapshot == null ? 0 : snapshot.index()).plain(snapshot == null ? 0 : snapshot.term());
    }

    /** Ordinals refer to the present membership, which does not change during a request for votes. */
    private void writeBallot(Ballot ballot, StateVector into) {
        boolean isAsking = core.role() == Role.PRE_CANDIDATE || core.role() == Role.CANDIDATE;
        long words = isAsking ? ballot.bits() : 0;
        for (int shift = 0; shift <= 48; shift += shift == 20 ? 28 : 20) {
            long members = 0;
            for (int i = 0; i < core.membership().voterCount(); i++) {
                members |= ((words >>> (shift + i)) & 1) << (core.membership().memberId(i) - 1);
            }
            into.bits(members);
        }
    }

    @SuppressWarnings("EnumOrdinal") // lives as long as a run
    private static long number(Field field, Object object) {
        try {
            Class<?> type = field.getType();
            if (type == long.class) {
                return field.getLong(object);
            }
            if (type == int.class) {
                return field.getInt(object);
            }
            if (type == boolean.class) {
                return field.getBoolean(object) ? 1 : 0;
            }
            return ((Enum<?>) field.get(object)).ordinal();
        } catch (IllegalAccessException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private long timeless(Field field, Object object) throws IllegalAccessException {
        long ns = field.getLong(object);
        String name = object.getClass().getSimpleName() + "." + field.getName();
        long canonicalNs = switch (name) {
            case "Election.deadlineNs" -> NOW_NS + TIMES.electionMaxNs();
            case "Election.stickyUntilNs" -> isSticky && ns > nowNs ? NOW_NS + TIMES.electionMinNs() : NOW_NS;
            case "Election.doubtEndsNs" -> FAR_NS;
            case "QuarantineExit.earliestNs" -> ns > nowNs ? FAR_NS : NOW_NS;
            case "LeaderState.heartbeatDueNs" -> NOW_NS + TIMES.heartbeatNs();
            case "LeadershipTransfer.deadlineNs" -> ns == 0 ? 0 : TRANSFER_END_NS;
            case "Election.requestsSentNs",
                    "LeaderState.forcedNs",
                    "Progress.contactNs",
                    "Progress.progressNs",
                    "Progress.timedNs",
                    "SnapshotTransfer.firstSentNs",
                    "SnapshotTransfer.advancedNs",
                    "SnapshotTransfer.sentNs" -> NOW_NS;
            case "SnapshotTransfer.lastReplyNs" -> 0;
            case "SnapshotTransfer.lostNs" -> Long.MAX_VALUE;
            default -> throw new IllegalStateException(name + " is new: decide in CoreFields what it is without time");
        };
        field.setLong(object, canonicalNs);
        return canonicalNs;
    }

    private static void set(Field field, Object object, long value) {
        try {
            field.setLong(object, value);
        } catch (IllegalAccessException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private static Object get(Field field, Object object) {
        try {
            return field.get(object);
        } catch (IllegalAccessException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    static void setIn(Object object, String name, long value) {
        set(field(object.getClass(), name), object, value);
    }

    static long numberIn(Object object, String name) {
        return number(field(object.getClass(), name), object);
    }

    static long[] numbersIn(Object object, String name) {
        return (long[]) get(field(object.getClass(), name), object);
    }

    static Field field(Class<?> type, String name) {
        try {
            Field field = type.getDeclaredField(name);
            field.setAccessible(true);
            return field;
        } catch (NoSuchFieldException missing) {
            throw new IllegalStateException(missing);
        }
    }
}
