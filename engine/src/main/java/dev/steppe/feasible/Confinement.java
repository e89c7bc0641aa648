package dev.steppe.feasible;

import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the members of a gang in some {@link Domains}. Searches then look only at the nodes of these domains, if that
 * is cheaper than the index. Immutable.
 */
public final class Confinement {
    /** Domains with at most this many nodes are searched node by node, however many members there are. */
    private static final int FEW_NODES = 64;

    private final Domains domains;
    private final BitSet chosen = new BitSet();
    private final int[] nodes;
    private final boolean isListed;
    private final Cause cause;
    private final CodedReason missing;
    private final CodedReason elsewhere;

    /** Why the gang is kept in these domains. */
    public enum Cause {
        /** A trial checks whether the gang fits there. The reasons of other nodes are not needed. */
        TRIAL(ReasonCode.TOPOLOGY_NOT_TRIED),
        CHOICE(ReasonCode.TOPOLOGY_NOT_CHOSEN),
        MEMBERS(ReasonCode.TOPOLOGY_NOT_OF_MEMBERS),
        /** The gang fits nowhere, and comes closest in these domains. */
        MOST_ROOM(ReasonCode.TOPOLOGY_NOT_ROOMIEST);

        @SuppressWarnings("ImmutableEnumChecker") // A code never changes.
        private final ReasonCode code;

        Cause(ReasonCode code) {
            this.code = code;
        }
    }

    /** {@code memberCount} allocations are to be placed in the {@code chosen} domains, each of which has a node. */
    public Confinement(Domains domains, List<Integer> chosen, Cause cause, int memberCount) {
        this.domains = domains;
        this.cause = cause;
        chosen.forEach(this.chosen::set);
        nodes = chosen.stream()
                .flatMapToInt(domain -> Arrays.stream(domains.nodesOf(domain)))
                .sorted()
                .toArray();
        // A list is read for each member, whereas the index passes over the other nodes about once.
        isListed = nodes.length <= FEW_NODES || (long) nodes.length * memberCount <= 2L * domains.nodeCount();
        String attribute = TargetNames.shown(domains.attribute());
        missing = ReasonCode.TOPOLOGY_MISSING.with(attribute);
        if (chosen.size() == 1) {
            elsewhere = cause.code.with(attribute, TargetNames.shown(domains.valueOf(chosen.get(0))));
        } else {
            elsewhere = (chosen.isEmpty() ? ReasonCode.TOPOLOGY_UNSUITABLE : ReasonCode.TOPOLOGY_NOT_NEEDED)
                    .with(attribute);
        }
    }

    /** Why the node is infeasible; null if it is in one of the domains. */
    @Nullable
    CodedReason refusal(int ordinal) {
        int domain = domains.ofNode(ordinal);
        if (domain == Domains.NONE) {
            return missing;
        }
        return chosen.get(domain) ? null : elsewhere;
    }

    /** Whether the node is in one of the domains. Allocates nothing. */
    public boolean has(int ordinal) {
        int domain = domains.ofNode(ordinal);
        return domain != Domains.NONE && chosen.get(domain);
    }

    /** The nodes, if a search should compare them one by one; else null. Must not be modified. */
    int @Nullable [] fewNodes() {
        return isListed ? nodes : null;
    }

    /** The part of {@code all} that a report has to count. */
    FilteredNodes reported(FilteredNodes all) {
        return cause == Cause.TRIAL ? all.among(nodes) : all;
    }
}
