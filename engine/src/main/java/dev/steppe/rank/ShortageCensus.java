package dev.steppe.rank;

import dev.steppe.capacity.Dimension;
import dev.steppe.capacity.NodeFit;
import dev.steppe.model.job.Resources;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.rank.score.GroupRequest;
import dev.steppe.rank.score.NodeOffer;
import dev.steppe.state.proposal.ProposedState;
import dev.steppe.state.table.NodeChanges;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.agrona.collections.IntArrayList;
import org.jspecify.annotations.Nullable;

/**
 * Counts exactly what a set of nodes lacks for requests of any size that need the same ports, cores, devices and named
 * amounts. It reads only the nodes that have changed since the last count. Owned by one {@link ShortageCensusCache}.
 *
 * <p>A node that lacks a part is counted under that reason. All others are in the {@link FreeAmountCounts} of their
 * node class.
 */
final class ShortageCensus {
    /**
     * Reading a node into the census costs as much as this number of checks of the node. While many nodes are outdated,
     * the caller checks all nodes instead, until that has cost as much as catching up. So rare failures pay for no
     * census.
     */
    static final int CHECKS_PER_READ = 16;

    private final int[] ordinals;
    private final @Nullable GroupRequest parts;
    private final SortedMap<String, NodeClassCounts> classes = new TreeMap<>();
    private final BitSet touched = new BitSet(); // by ordinal
    private final BitSet planned = new BitSet(); // by ordinal: read with the placements and stops of the current plan
    private final BitSet outdated = new BitSet(); // by position in ordinals
    private @Nullable Counted[] counted = {}; // by position in ordinals
    private @Nullable NodeChanges shown;
    private long checkCount; // the caller's checks since the census was last up to date

    private static final class NodeClassCounts {
        private final SortedMap<CodedReason, Integer> lackingParts = new TreeMap<>();
        private final FreeAmountCounts others = new FreeAmountCounts();
    }

    /** How a node is counted. The CPU of the requested cores, which depends on the node, is not free. */
    private record Counted(
            NodeClassCounts nodeClass, @Nullable CodedReason lackedPart, int cpuMhz, int memoryMb, int diskMb) {
        void add(int sign) {
            if (lackedPart == null) {
                nodeClass.others.add(cpuMhz, memoryMb, diskMb, sign);
            } else {
                nodeClass.lackingParts.merge(lackedPart, sign, Integer::sum);
            }
        }
    }

    /** A census of the nodes at these ascending ordinals; {@code parts} is null for requests that need none. */
    ShortageCensus(int[] ordinals, @Nullable GroupRequest parts) {
        this.ordinals = ordinals;
        this.parts = parts;
    }

    @SuppressWarnings("ReferenceEquality") // Both come from caches, and comparing them costs what a census saves.
    boolean isFor(int[] otherOrdinals, @Nullable GroupRequest otherParts) {
        return ordinals == otherOrdinals && parts == otherParts;
    }

    int nodeCount() {
        return ordinals.length;
    }

    /** The plan has placed or stopped an allocation on the node. */
    void touch(int ordinal) {
        touched.set(ordinal);
    }

    void discardPlan() {
        touched.or(planned);
        planned.clear();
    }

    /**
     * The counts for the request of {@code terms}, without the nodes whose ordinals are in {@code except}. Null if the
     * caller is to check each node this time.
     */
    @Nullable
    ShortageCounts count(GroupTerms terms, GroupTerms.Attempt attempt, BitSet except) {
        findOutdated(attempt.proposal());
        checkCount += ordinals.length;
        if ((long) CHECKS_PER_READ * outdated.cardinality() > checkCount) {
            return null;
        }
        checkCount = 0;
        counted = counted.length == 0 ? new Counted[ordinals.length] : counted;
        for (int place = outdated.nextSetBit(0); place >= 0; place = outdated.nextSetBit(place + 1)) {
            read(place, terms, attempt);
        }
        outdated.clear();
        add(except, -1);
        ShortageCounts counts = sum(terms.requested(), attempt.nodes());
        add(except, 1);
        return counts;
    }

    private void add(BitSet nodes, int sign) {
        for (int ordinal = nodes.nextSetBit(0); ordinal >= 0; ordinal = nodes.nextSetBit(ordinal + 1)) {
            Objects.requireNonNull(counted[Arrays.binarySearch(ordinals, ordinal)])
                    .add(sign);
        }
    }

    private ShortageCounts sum(Resources requested, NodeSearch nodes) {
        ShortageCounts counts = new ShortageCounts();
        for (Map.Entry<String, NodeClassCounts> each : classes.entrySet()) {
            each.getValue().lackingParts.forEach((reason, nodeCount) -> counts.add(reason, each.getKey(), nodeCount));
            int[] byFit = new int[Dimension.values().length + 1];
            nodes.countVisits(each.getValue().others.count(requested, byFit));
            for (int fit = NodeFit.FITS + 1; fit < byFit.length; fit++) {
                counts.add(NodeFit.dimension(fit).shortage(), each.getKey(), byFit[fit]);
            }
        }
        return counts;
    }

    private void findOutdated(ProposedState proposal) {
        NodeChanges before = shown;
        shown = proposal.view().nodes().changes();
        IntArrayList listed = new IntArrayList();
        if (before == null || !shown.addSince(before, listed)) {
            outdated.set(0, ordinals.length);
        }
        for (int i = 0; i < listed.size(); i += NodeChanges.FIELD_COUNT) {
            touched.set(listed.getInt(i));
        }
        for (int ordinal = touched.nextSetBit(0); ordinal >= 0; ordinal = touched.nextSetBit(ordinal + 1)) {
            int place = Arrays.binarySearch(ordinals, ordinal);
            if (place >= 0) {
                outdated.set(place);
            }
        }
        touched.clear();
    }

    private void read(int place, GroupTerms terms, GroupTerms.Attempt attempt) {
        int ordinal = ordinals[place];
        NodeSearch nodes = attempt.nodes();
        nodes.countVisits(1);
        Resources requested = terms.requested();
        long coresMhz = (long) terms.requestedOn(ordinal).cpuMhz() - requested.cpuMhz();
        Counted before = counted[place];
        Counted now = new Counted(
                before == null ? countsOf(attempt.rows().row(ordinal).node().nodeClass()) : before.nodeClass,
                lackedPart(ordinal, terms, attempt),
                (int) Math.max(-1, nodes.freeCpuMhz(ordinal) - coresMhz),
                nodes.freeMemoryMb(ordinal),
                nodes.freeDiskMb(ordinal));
        if (!now.equals(before)) {
            if (before != null) {
                before.add(-1);
            }
            now.add(1);
            counted[place] = now;
        }
        if (attempt.proposal().isChangedOn(ordinal)) {
            planned.set(ordinal);
        }
    }

    private NodeClassCounts countsOf(String nodeClass) {
        return classes.computeIfAbsent(nodeClass, _ -> new NodeClassCounts());
    }

    private @Nullable CodedReason lackedPart(int ordinal, GroupTerms terms, GroupTerms.Attempt attempt) {
        boolean hasAll = parts == null
                ? attempt.rows().allocationsMax(ordinal) == 0
                : terms.assignable().hasPortsToSpare(ordinal);
        return !hasAll && terms.offerOn(ordinal, List.of()) instanceof NodeOffer.Missing missing
                ? missing.what()
                : null;
    }
}
