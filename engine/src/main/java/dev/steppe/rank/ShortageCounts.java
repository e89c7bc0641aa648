package dev.steppe.rank;

import dev.steppe.model.reason.CodedReason;
import java.util.SortedMap;
import java.util.TreeMap;

/** How many nodes refuse one request, by reason and by node class. Owned by the caller. */
public final class ShortageCounts {
    private final SortedMap<CodedReason, Integer> byReason = new TreeMap<>();
    private final SortedMap<String, Integer> byClass = new TreeMap<>();

    /** Counts that begin with no nodes. */
    public ShortageCounts() {}

    /** Begins with copies of these counts. */
    public ShortageCounts(SortedMap<CodedReason, Integer> byReason, SortedMap<String, Integer> byClass) {
        this.byReason.putAll(byReason);
        this.byClass.putAll(byClass);
    }

    /** Counts {@code nodeCount} more nodes of this node class, which is empty for nodes without one. */
    public void add(CodedReason reason, String nodeClass, int nodeCount) {
        if (nodeCount > 0) {
            byReason.merge(reason, nodeCount, Integer::sum);
            if (!nodeClass.isEmpty()) {
                byClass.merge(nodeClass, nodeCount, Integer::sum);
            }
        }
    }

    /** The numbers of nodes by their first reason. Read-only. */
    public SortedMap<CodedReason, Integer> byReason() {
        return byReason;
    }

    /** The numbers of nodes by node class; nodes without a class are not counted. Read-only. */
    public SortedMap<String, Integer> byClass() {
        return byClass;
    }
}
