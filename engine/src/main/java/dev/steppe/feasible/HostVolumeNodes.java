package dev.steppe.feasible;

import static dev.steppe.state.table.NodeColumns.PAGE_ROWS;

import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.agrona.collections.IntHashSet;
import org.jspecify.annotations.Nullable;

/**
 * The nodes that have a host volume, by its name. A new view costs the pages in which a registration has changed. Owned
 * by one {@link FeasibilityMemo}.
 */
final class HostVolumeNodes {
    private final Map<String, IntHashSet> byName = new HashMap<>(); // look-up only, never iterated
    private final List<Set<String>> namesOfNode = new ArrayList<>();
    // By page, its column of classes, which is copied whenever a registration in the page changes.
    private int[][] registrations = {};
    private long nodeHash;

    /** The ordinals of the nodes with this volume, ascending; null if there are more than {@code countMax}. */
    int @Nullable [] with(String name, int countMax, StateView view) {
        show(view);
        IntHashSet nodes = byName.get(name);
        if (nodes == null) {
            return new int[0];
        }
        return nodes.size() > countMax
                ? null
                : nodes.stream().mapToInt(Integer::intValue).sorted().toArray();
    }

    private void show(StateView view) {
        int nodeCount = view.nodeCount();
        if (nodeHash == view.nodeHash() && nodeCount == namesOfNode.size()) {
            return;
        }
        nodeHash = view.nodeHash();
        for (int last = namesOfNode.size() - 1; last >= nodeCount; last--) {
            replace(last, Set.of());
            namesOfNode.remove(last);
        }
        while (namesOfNode.size() < nodeCount) {
            namesOfNode.add(Set.of());
        }
        registrations = Arrays.copyOf(registrations, (nodeCount + PAGE_ROWS - 1) / PAGE_ROWS);
        for (int page = 0; page < registrations.length; page++) {
            int[] classes = view.nodes().page(page).nodeClass();
            int end = classes == registrations[page] ? 0 : Math.min(nodeCount, (page + 1) * PAGE_ROWS);
            for (int ordinal = page * PAGE_ROWS; ordinal < end; ordinal++) {
                replace(
                        ordinal,
                        view.nodeAt(ordinal).node().equipment().volumes().keySet());
            }
            registrations[page] = classes;
        }
    }

    private void replace(int ordinal, Set<String> names) {
        Set<String> before = namesOfNode.get(ordinal);
        if (before.equals(names)) {
            return;
        }
        for (String name : before) {
            IntHashSet nodes = Objects.requireNonNull(byName.get(name));
            nodes.remove(ordinal);
            if (nodes.isEmpty()) {
                byName.remove(name);
            }
        }
        for (String name : names) {
            byName.computeIfAbsent(name, _ -> new IntHashSet()).add(ordinal);
        }
        namesOfNode.set(ordinal, names);
    }
}
