package dev.steppe.applier;

import dev.steppe.applier.ApplierConfig.Closing;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Counts refused plans by node, and decides which node becomes ineligible. Owned by {@link PlanApplier}; forgets the
 * nodes with the oldest refusals first. A fault of the whole fleet must not close all nodes: after ten at once, one
 * more may follow every six minutes. See {@code engine/docs/reference/evaluations.md}, Lost races.
 */
final class RejectionTracker {
    private static final int NODES_MAX = 50;
    private static final int CLOSINGS_MAX = 10;
    private static final long CLOSING_EVERY_MS = 360_000;

    private final Closing rule;
    private final LinkedHashMap<String, ArrayDeque<Long>> refusedAtMs = new LinkedHashMap<>(16, 0.75f, true);
    private int closingsLeft = CLOSINGS_MAX;
    private long countedToMs;

    RejectionTracker(Closing rule) {
        this.rule = rule;
    }

    boolean isEnabled() {
        return rule.refusalsMax() > 0;
    }

    /** Counts a refused plan; returns the refusals within the window if the node must become ineligible now, else 0. */
    int note(String nodeId, long nowMs) {
        ArrayDeque<Long> times = refusedAtMs.computeIfAbsent(nodeId, _ -> new ArrayDeque<>());
        times.add(nowMs);
        while (times.getFirst() <= nowMs - rule.windowMs()) {
            times.removeFirst();
        }
        if (times.size() > rule.refusalsMax()) {
            times.removeFirst(); // Over the limit but held back: more than the limit need not be remembered.
        }
        if (refusedAtMs.size() > NODES_MAX) {
            Map.Entry<String, ArrayDeque<Long>> eldest =
                    refusedAtMs.entrySet().iterator().next();
            refusedAtMs.remove(eldest.getKey());
        }
        if (times.size() < rule.refusalsMax() || !mayClose(nowMs)) {
            return 0;
        }
        refusedAtMs.remove(nodeId);
        return times.size();
    }

    private boolean mayClose(long nowMs) {
        if (closingsLeft == CLOSINGS_MAX) {
            countedToMs = nowMs;
        }
        long earned = (nowMs - countedToMs) / CLOSING_EVERY_MS;
        countedToMs += earned * CLOSING_EVERY_MS;
        closingsLeft = (int) Math.min(CLOSINGS_MAX, closingsLeft + earned);
        if (closingsLeft == 0) {
            return false;
        }
        closingsLeft--;
        return true;
    }
}
