package dev.steppe.state;

import dev.steppe.model.placement.Usage;
import java.util.HashMap;
import java.util.Map;

/**
 * What the live allocations of each namespace use. It is derived from the state, and no part of it: its owner builds it
 * when a rule first needs it, and reports every change from then on. Used by one thread.
 */
public final class NamespaceUsage {
    private final Map<String, Usage> byNamespace = new HashMap<>(); // look-up only, never iterated

    private NamespaceUsage() {}

    /** The usage in {@code state}. Reads every live allocation. */
    public static NamespaceUsage of(StateReads state) {
        NamespaceUsage usage = new NamespaceUsage();
        state.allocations().forEachOpenOrdinal(ordinal -> {
            AllocationCursor live = state.cursorAt(ordinal);
            usage.add(live.job().namespace(), Usage.of(live.resources(), live.held()));
        });
        return usage;
    }

    /** The usage of one namespace. */
    public Usage in(String namespace) {
        return byNamespace.getOrDefault(namespace, Usage.NONE);
    }

    /** Adds amounts that no allocation has yet; negative amounts take them back. */
    public void add(String namespace, Usage amounts) {
        Usage sum = in(namespace).plus(amounts);
        if (sum.equals(Usage.NONE)) {
            byNamespace.remove(namespace);
        } else {
            byNamespace.put(namespace, sum);
        }
    }
}
