package dev.steppe.raft.explore.symmetry;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The rule for reading each field of a class. A new field without a rule, which is not obvious from its type and name,
 * is refused by name.
 */
final class FieldPlan {
    /** The content of a field. */
    enum Rule {
        /** A number, a boolean, or a constant. */
        PLAIN,
        /** The name of a member. */
        NAME,
        /** The id of a directory, which contains that of its member. */
        DIRECTORY,
        /** A point in time. */
        TIME,
        /** A sequence number of term and vote; only its distance to the forced one matters. */
        RELATIVE,
        /** A membership. */
        GROUP,
        /** A snapshot, or null. */
        SNAPSHOT,
        /** Votes by ordinal, which only matter while this member requests votes. */
        BALLOT,
        /** Another part of the core. */
        INSIDE,
        /** Several parts of the core in any order. */
        UNORDERED,
        /** The core's view of its log; the log itself is compared. */
        LOG_TERMS,
        /** Times at which rounds were sent. */
        ROUNDS,
        /** Waiting reads. */
        READS,
        /** The bootstrap state of a member with a blank directory. */
        BOOTSTRAP
    }

    record Step(Field field, Rule rule) {}

    /** Equal in all cores of one member and incarnation, or without influence on its behaviour. */
    private static final Set<String> LEFT_OUT = Set.of(
            "MemberState.settings",
            "MemberState.truncationCount",
            "MemberState.memberships",
            "MemberState.electionMinNs",
            "HardState.forcedSequence",
            "Election.randomState",
            "Election.roundCount",
            "Election.leaderLossCount",
            "Election.unableCount",
            "RaftCore.emittedChangeCount",
            "LeaderState.replication",
            "LeaderState.lowestElectionMinNs",
            "Followers.ownId",
            "Progress.restoredIndex",
            "Progress.restoredBytes",
            "Followers.quorum");

    private static final Map<String, Rule> DECIDED = Map.ofEntries(
            Map.entry("RaftCore.emittedHardSequence", Rule.RELATIVE),
            Map.entry("HardState.sequence", Rule.RELATIVE),
            Map.entry("HardState.quarantineEndSequence", Rule.RELATIVE),
            Map.entry("HardState.votedFor", Rule.NAME),
            Map.entry("MemberState.leaderId", Rule.NAME),
            Map.entry("MemberState.terms", Rule.LOG_TERMS),
            Map.entry("Snapshots.newest", Rule.SNAPSHOT),
            Map.entry("Snapshots.older", Rule.SNAPSHOT),
            Map.entry("Election.ballot", Rule.BALLOT),
            Map.entry("Election.bootstrap", Rule.BOOTSTRAP),
            Map.entry("SnapshotReceiver.fromMember", Rule.NAME),
            Map.entry("SnapshotReceiver.complete", Rule.SNAPSHOT),
            Map.entry("LeaderState.pendingReads", Rule.READS),
            Map.entry("LeaderState.heartbeatRounds", Rule.ROUNDS),
            Map.entry("Followers.membership", Rule.GROUP),
            Map.entry("Followers.peers", Rule.UNORDERED),
            Map.entry("Progress.memberId", Rule.NAME),
            Map.entry("PeerIncarnation.directoryId", Rule.DIRECTORY),
            Map.entry("SnapshotTransfer.inFlightBytes", Rule.PLAIN),
            Map.entry("LeadershipTransfer.targetId", Rule.NAME));

    private final List<Step> steps = new ArrayList<>();

    FieldPlan(Class<?> type) {
        for (Field field : type.getDeclaredFields()) {
            String name = type.getSimpleName() + "." + field.getName();
            if (!Modifier.isStatic(field.getModifiers()) && !LEFT_OUT.contains(name)) {
                field.setAccessible(true);
                steps.add(new Step(field, ruleOf(name, field)));
            }
        }
    }

    List<Step> steps() {
        return steps;
    }

    private static Rule ruleOf(String name, Field field) {
        Class<?> type = field.getType();
        if (DECIDED.containsKey(name)) {
            return DECIDED.get(name);
        }
        if (type == long.class) {
            return field.getName().endsWith("Ns") ? Rule.TIME : Rule.PLAIN;
        }
        if (type == boolean.class || type.isEnum()) {
            return Rule.PLAIN;
        }
        boolean isOfCore = !type.isArray()
                && (type.getName().startsWith("dev.steppe.raft.core.")
                        || type.getName().startsWith("dev.steppe.raft.quorum."));
        if (isOfCore) {
            return Rule.INSIDE;
        }
        throw new IllegalStateException(name + " is new: decide in FieldPlan how a search should compare it");
    }
}
