package dev.steppe.claim;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Usage;
import dev.steppe.state.StateView;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The room that the state has freed, but that the job which had it still keeps. Immutable. There are two causes:
 *
 * <ul>
 *   <li>A job keeps room on nodes and in accounts until its failed or lost allocations are replaced
 *       ({@code engine/docs/jobs/queue.md#retries}). The hold has the job's position in the queue.
 *   <li>A task that was stopped or lost keeps its room on the node until its handler has returned
 *       ({@code engine/docs/embed/tasks.md#threads}). The hold's position is ahead of every job.
 * </ul>
 *
 * <p>A hold binds the jobs behind its position, whatever the shares say. In return, their claims do not bind the holder
 * where it keeps room, or both would wait for each other. A reservation behind a hold plans as if the room were in use.
 * So does a reservation at the same position, which jobs of one log entry may have: its job may take the room, but
 * cannot keep the retry from it.
 *
 * <p>The room that moves hold is in {@link MoveHold}.
 */
public final class RoomHolds {
    /** No job keeps room. */
    public static final RoomHolds NONE = new RoomHolds(Map.of(), List.of());

    private final Map<String, List<OfNode>> byNodeId; // its order has no effect
    private final List<OfAccount> ofAccounts;

    /** What a job wants the room for. The two differ only in a hold at the job's own position. */
    public enum Purpose {
        /** The job places now, and may take the room of such a hold. */
        PLACEMENT,
        /** The job reserves, and has to expect that the holder takes that room first. */
        RESERVATION;

        private boolean yieldsTo(QueuePosition hold, QueuePosition own) {
            return this == PLACEMENT ? hold.isBefore(own) : !own.isBefore(hold);
        }
    }

    /**
     * What a job keeps of one node.
     *
     * @param endMs the log time by which the retry or the stopping task will have given the room back, in the terms of
     *     {@link NodeClaim.Span}
     */
    public record OfNode(JobKey job, QueuePosition position, NodeAmounts amounts, long endMs) {
        private boolean binds(@Nullable JobKey other, QueuePosition otherPosition, Purpose purpose) {
            return purpose.yieldsTo(position, otherPosition) && !job.equals(other);
        }
    }

    /** What a job keeps of a quota, or of the {@linkplain QuotaClaim#LIMITS limits}. */
    public record OfAccount(JobKey job, QueuePosition position, String quota, Usage amounts, long endMs) {
        private boolean binds(JobKey other, QueuePosition otherPosition, Purpose purpose, String otherQuota) {
            return quota.equals(otherQuota) && purpose.yieldsTo(position, otherPosition) && !job.equals(other);
        }
    }

    /** Creates the holds; neither argument may be written any more. */
    public RoomHolds(Map<String, List<OfNode>> byNodeId, List<OfAccount> ofAccounts) {
        this.byNodeId = byNodeId;
        this.ofAccounts = ofAccounts;
    }

    /** Whether holds bind a job of this type. A job that runs on every node passes them, in its accounts too. */
    public static boolean bind(JobType type) {
        return !type.isOnEveryNode();
    }

    public boolean isEmpty() {
        return byNodeId.isEmpty() && ofAccounts.isEmpty();
    }

    /** The holds on the node. */
    public List<OfNode> on(int ordinal, StateView view) {
        return byNodeId.isEmpty()
                ? List.of()
                : byNodeId.getOrDefault(view.nodeAt(ordinal).node().id(), List.of());
    }

    /** The ordinals of the nodes with a hold. A new set. */
    public BitSet ordinals(StateView view) {
        return ordinalsUnlike(NONE, view);
    }

    /** The ordinals of the nodes on which {@code other} has other holds. A new set. */
    public BitSet ordinalsUnlike(RoomHolds other, StateView view) {
        BitSet ordinals = new BitSet();
        addUnlike(other, view, ordinals);
        other.addUnlike(this, view, ordinals);
        return ordinals;
    }

    private void addUnlike(RoomHolds other, StateView view, BitSet ordinals) {
        byNodeId.forEach((nodeId, holds) -> {
            NodeRow node = holds.equals(other.byNodeId.get(nodeId)) ? null : view.node(nodeId);
            if (node != null) {
                ordinals.set(node.ordinal());
            }
        });
    }

    /** What a job at {@code position} must leave free of the node; a {@code job} of null is any job from there on. */
    public NodeAmounts against(@Nullable JobKey job, QueuePosition position, int ordinal, StateView view) {
        List<OfNode> holds = on(ordinal, view);
        NodeAmounts sum = NodeAmounts.NONE;
        for (int i = 0; i < holds.size(); i++) {
            OfNode hold = holds.get(i);
            sum = hold.binds(job, position, Purpose.PLACEMENT) ? sum.plus(hold.amounts) : sum;
        }
        return sum;
    }

    /** The holds on the node that bind a job at {@code position}. */
    public List<OfNode> binding(JobKey job, QueuePosition position, Purpose purpose, int ordinal, StateView view) {
        List<OfNode> holds = on(ordinal, view);
        return holds.isEmpty()
                ? holds
                : holds.stream()
                        .filter(hold -> hold.binds(job, position, purpose))
                        .toList();
    }

    /** The holds on a quota, or on the limits, that bind a job at {@code position}. */
    public List<OfAccount> binding(JobKey job, QueuePosition position, Purpose purpose, String quota) {
        return ofAccounts.isEmpty()
                ? ofAccounts
                : ofAccounts.stream()
                        .filter(hold -> hold.binds(job, position, purpose, quota))
                        .toList();
    }

    /** What a claim adds to these holds. A job that waits for its retry claims the very room that it keeps. */
    public static Usage beyond(List<OfAccount> holds, QuotaClaim claim) {
        for (int i = 0; i < holds.size(); i++) {
            if (holds.get(i).job.equals(claim.precedence().job())) {
                return claim.amounts().beyond(holds.get(i).amounts);
            }
        }
        return claim.amounts();
    }

    /** What a job at {@code position} must leave free of a quota, or of the limits. */
    public Usage against(JobKey job, QueuePosition position, String quota) {
        Usage sum = Usage.NONE;
        for (int i = 0; i < ofAccounts.size(); i++) {
            OfAccount hold = ofAccounts.get(i);
            if (hold.binds(job, position, Purpose.PLACEMENT, quota)) {
                sum = sum.plus(hold.amounts);
            }
        }
        return sum;
    }

    /**
     * Narrows {@code binds}, the claims that hold against the job. If the job has a hold on the node, claims behind
     * that hold no longer bind it.
     */
    public Predicate<Precedence> narrow(Predicate<Precedence> binds, JobKey job, int ordinal, StateView view) {
        List<OfNode> holds = on(ordinal, view);
        for (int i = 0; i < holds.size(); i++) {
            if (holds.get(i).job.equals(job)) {
                return notBehind(holds.get(i).position, binds);
            }
        }
        return binds;
    }

    /**
     * Narrows {@code binds} by the job's own hold on a quota or on the limits: claims behind the hold do not bind it.
     */
    public Predicate<Precedence> narrow(Predicate<Precedence> binds, JobKey job, String quota) {
        for (int i = 0; i < ofAccounts.size(); i++) {
            OfAccount hold = ofAccounts.get(i);
            if (hold.job.equals(job) && hold.quota.equals(quota)) {
                return notBehind(hold.position, binds);
            }
        }
        return binds;
    }

    private static Predicate<Precedence> notBehind(QueuePosition position, Predicate<Precedence> binds) {
        return claim -> !position.isBefore(claim.position()) && binds.test(claim);
    }

    /** The holds on a quota or on the limits. */
    public List<OfAccount> onAccount(String quota) {
        return ofAccounts.isEmpty()
                ? List.of()
                : ofAccounts.stream().filter(hold -> hold.quota.equals(quota)).toList();
    }
}
