package dev.steppe.rank;

import dev.steppe.capacity.Dimension;
import dev.steppe.capacity.NodeFit;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What each of many nodes lacks for one request. The few distinct reasons are numbered, so that thousands of nodes are
 * counted without comparing reasons. Owned by the caller.
 */
public final class Shortages {
    private static final int NOTHING = 0;

    private final int[] reasonOfNode; // by position: index in reasons
    private final List<CodedReason> reasons;
    private final int[] numberOfFit = new int[Dimension.values().length + 1]; // by result of NodeFit; 0 if not met yet

    /** A table for this many nodes, all of which fit until a shortage is set. */
    public Shortages(int nodeCount) {
        this(nodeCount, List.of(ReasonCode.NONE.reason()));
    }

    /**
     * A table that begins with the {@code known} reasons, the first of which means that nothing is lacking. Other
     * reasons are numbered after them.
     */
    Shortages(int nodeCount, List<CodedReason> known) {
        reasonOfNode = new int[nodeCount];
        reasons = new ArrayList<>(known);
    }

    /** Sets what the node at {@code place} lacks, as the number of a known reason. */
    void set(int place, int number) {
        reasonOfNode[place] = number;
    }

    /** Sets what the node at {@code place} lacks; null = the request fits. */
    public void set(int place, @Nullable CodedReason reason) {
        int number = reason == null ? NOTHING : reasons.indexOf(reason);
        if (number < 0) {
            number = reasons.size();
            reasons.add(reason);
        }
        reasonOfNode[place] = number;
    }

    /** Sets what the node at {@code place} lacks, as a result of {@link NodeFit}. */
    void setFit(int place, int fit) {
        if (fit != NodeFit.FITS && numberOfFit[fit] == NOTHING) {
            set(place, NodeFit.dimension(fit).shortage());
            numberOfFit[fit] = reasonOfNode[place];
        }
        reasonOfNode[place] = numberOfFit[fit];
    }

    /** Whether the request fits on the node at {@code place}. */
    public boolean hasCapacity(int place) {
        return reasonOfNode[place] == NOTHING;
    }

    /** What the node at {@code place} lacks; null if the request fits. */
    public @Nullable CodedReason at(int place) {
        return hasCapacity(place) ? null : reasons.get(reasonOfNode[place]);
    }

    /** The number of nodes by what they lack. */
    public SortedMap<CodedReason, Integer> counts() {
        int[] counts = new int[reasons.size()];
        for (int number : reasonOfNode) {
            counts[number]++;
        }
        SortedMap<CodedReason, Integer> byReason = new TreeMap<>();
        for (int i = NOTHING + 1; i < counts.length; i++) {
            if (counts[i] > 0) {
                byReason.put(reasons.get(i), counts[i]);
            }
        }
        return byReason;
    }
}
