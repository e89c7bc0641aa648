package dev.steppe.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.config.NodePool;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.History;
import dev.steppe.model.volume.Volume;
import dev.steppe.state.page.Rows;
import dev.steppe.state.table.CanonicalHash;
import dev.steppe.state.table.ColumnHashes;
import dev.steppe.state.table.JobRow;
import dev.steppe.state.table.JobSlot;
import dev.steppe.state.table.KeyValueRows;
import dev.steppe.state.table.NodeColumns;
import dev.steppe.state.table.RowHash;
import dev.steppe.state.table.RowSize;
import dev.steppe.state.table.SizeRecount;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntFunction;

/** Recomputes everything that the state maintains incrementally from its rows. */
public final class StateRecount {
    private StateRecount() {}

    /** The state hash, computed from all rows. */
    public static long hashOf(StateReads state) {
        long nodes = 0;
        for (int i = 0; i < state.nodes().nodeCount(); i++) {
            int nodeClass =
                    state.nodes().page(i >> NodeColumns.PAGE_SHIFT).nodeClass()[i & (NodeColumns.PAGE_ROWS - 1)];
            nodes += RowHash.of(state.nodeAt(i), nodeClass);
        }
        long[] columns = {0};
        state.forEachInTaskStateColumn((id, row) -> columns[0] += RowHash.of(id, row));
        state.forEachWithFields((id, fields) -> columns[0] += RowHash.of(id, fields));
        return RowHash.combined(
                nodes,
                sum(state.jobRows(), ordinal -> {
                    JobSlot slot = new JobRow(state.jobRows())
                            .at(state.jobRows(), ordinal)
                            .slot();
                    return state.follows(ApplyRule.HASHES_SHAPES) ? ColumnHashes.of(slot) : RowHash.of(slot);
                }),
                columns[0]
                        + sum(
                                state.allocations(),
                                ordinal -> state.follows(ApplyRule.HASHES_SHAPES)
                                        ? ColumnHashes.of(state.allocationAt(ordinal))
                                        : RowHash.of(state.allocationAt(ordinal))),
                sum(
                        state.evaluations(),
                        ordinal -> state.follows(ApplyRule.HASHES_SHAPES)
                                ? ColumnHashes.of(state.evaluationAt(ordinal).record())
                                : RowHash.of(state.evaluationAt(ordinal).record())),
                sum(
                        state.deployments(),
                        ordinal -> RowHash.of(state.deployments().at(ordinal))),
                settingsHash(state) + keyValues(state).hash(new CanonicalHash()));
    }

    private static long sizeOf(StateReads state) {
        return SizeRecount.of(state, state.jobRows(), state.allocations(), state.evaluations())
                + sum(
                        state.deployments(),
                        ordinal -> RowSize.of(state.deployments().at(ordinal)))
                + state.keyValues("", "", Integer.MAX_VALUE).stream()
                        .mapToLong(row -> RowSize.of(row.key(), row.value()))
                        .sum()
                + state.pools().stream().mapToLong(RowSize::of).sum()
                + state.volumes().stream().mapToLong(RowSize::of).sum()
                + (long) RowSize.NODE_CLASS_BYTES * state.nodeRows().classCount();
    }

    /**
     * Recomputes size, usage, live allocations, those that are shutting down, and the index by job, and compares.
     *
     * @param shrunken ids of nodes whose capacity was reduced and which may be overcommitted
     */
    public static void check(StateReads state, Set<String> shrunken) {
        assertEquals(sizeOf(state), state instanceof StateView view ? view.sizeBytes() : ((StateTx) state).sizeBytes());
        Map<String, long[]> used = new HashMap<>();
        Map<JobKey, List<AllocationId>> byJob = new HashMap<>();
        Map<String, List<AllocationId>> shuttingDown = new HashMap<>();
        Map<String, List<AllocationId>> withdrawn = new HashMap<>();
        for (int i = state.allocations().next(0);
                i != Rows.ABSENT;
                i = state.allocations().next(i + 1)) {
            Allocation row = state.allocationAt(i);
            byJob.computeIfAbsent(row.slot().job(), key -> new ArrayList<>()).add(row.id());
            if (!row.isTerminal()) {
                long[] sums = used.computeIfAbsent(row.nodeId(), id -> new long[4]);
                sums[0] += row.resources().cpuMhz();
                sums[1] += row.resources().memoryMb();
                sums[2] += row.resources().diskMb();
                sums[3]++;
            } else if (isShuttingDown(row, state)) {
                shuttingDown
                        .computeIfAbsent(row.nodeId(), id -> new ArrayList<>())
                        .add(row.id());
            } else if (isWithdrawn(row, state)) {
                withdrawn.computeIfAbsent(row.nodeId(), id -> new ArrayList<>()).add(row.id());
            }
        }
        byJob.forEach((key, ids) -> assertEquals(ids, ids(state.allocationsOfJob(key))));
        for (int i = 0; i < state.nodes().nodeCount(); i++) {
            checkNode(
                    state,
                    state.nodeAt(i),
                    used.getOrDefault(state.nodeAt(i).node().id(), new long[4]),
                    shrunken);
            assertEquals(
                    shuttingDown.getOrDefault(state.nodeAt(i).node().id(), List.of()), ids(state.shuttingDownOn(i)));
            assertEquals(withdrawn.getOrDefault(state.nodeAt(i).node().id(), List.of()), ids(state.withdrawnOn(i)));
        }
    }

    private static boolean isWithdrawn(Allocation stopped, StateReads state) {
        NodeRow node = state.node(stopped.nodeId());
        return !stopped.isReported()
                && stopped.held().limits().isEmpty()
                && node != null
                && node.createIndex() <= stopped.createIndex();
    }

    /** Whether its client runs it on this incarnation of its node, though it should not. */
    private static boolean isShuttingDown(Allocation row, StateReads state) {
        boolean isRun = switch (row.status().client()) {
            case PENDING -> !row.history().tasks().equals(History.Tasks.UNHEARD);
            case RUNNING, UNKNOWN -> true;
            case COMPLETE, FAILED, LOST -> false;
        };
        NodeRow node = state.node(row.nodeId());
        return isRun
                && row.status().desired() != Allocation.DesiredStatus.RUN
                && node != null
                && node.createIndex() <= row.createIndex()
                && state.follows(ApplyRule.HELD_UNTIL_ENDED);
    }

    private static void checkNode(StateReads state, NodeRow node, long[] used, Set<String> shrunken) {
        int ordinal = node.ordinal();
        assertEquals(node, state.node(node.node().id()));
        assertEquals(node.node().capacity().cpuMhz() - used[0], state.freeCpuMhz(ordinal));
        assertEquals(node.node().capacity().memoryMb() - used[1], state.freeMemoryMb(ordinal));
        assertEquals(node.node().capacity().diskMb() - used[2], state.freeDiskMb(ordinal));
        assertEquals(used[3], state.liveAllocationsOn(ordinal).size());
        if (!shrunken.contains(node.node().id())) {
            assertTrue(state.freeCpuMhz(ordinal) >= 0, "PL1 cpu of " + node);
            assertTrue(state.freeMemoryMb(ordinal) >= 0, "PL1 memory of " + node);
            assertTrue(state.freeDiskMb(ordinal) >= 0, "PL1 disk of " + node);
        }
    }

    /** Everything that a view returns, as comparable values: equal lists mean equal views. */
    public static List<Object> answers(StateReads state) {
        List<Object> responses = new ArrayList<>();
        for (int i = 0; i < state.nodes().nodeCount(); i++) {
            responses.add(nodeAnswer(state, i));
        }
        state.forEachJob(row -> responses.addAll(jobAnswer(state, row.key())));
        state.allocations().forEachOrdinal(ordinal -> responses.add(state.allocationAt(ordinal)));
        state.evaluations()
                .forEachOrdinal(
                        ordinal -> responses.add(state.evaluationAt(ordinal).record()));
        addAll(responses, state.deployments());
        state.forEachOpenEvaluation(responses::add);
        state.forEachOpenDeployment(responses::add);
        responses.add(state.keyValuesIndex());
        responses.addAll(state.keyValues("", "", Integer.MAX_VALUE));
        return responses;
    }

    /** The table as if its rows had come in another order, and none had gone. */
    private static KeyValueRows keyValues(StateReads state) {
        List<KeyValue> rows = new ArrayList<>(state.keyValues("", "", Integer.MAX_VALUE));
        Collections.reverse(rows);
        KeyValueRows table = KeyValueRows.EMPTY;
        for (KeyValue row : rows) {
            table = table.with(row, row.modifyIndex());
        }
        return table.changedAt(state.keyValuesIndex());
    }

    /** Compares two consecutive views with the journal of the later one, which must contain every difference. */
    public static void checkJournal(StateView before, StateView after) {
        Journal journal = after.journal();
        assertEquals(before.index(), journal.sinceIndex());
        Set<Object> named = new HashSet<>(journal.allocations());
        assertEquals(journal.allocations().size(), named.size());
        assertEquals(journal.allocations().stream().sorted().toList(), journal.allocations());
        assertEquals(journal.jobs().stream().sorted().distinct().toList(), journal.jobs());
        assertAscending(Arrays.stream(journal.nodeOrdinals()).asLongStream().toArray());
        assertAscending(journal.evaluations());
        assertAscending(journal.deployments());
        after.allocations().forEachOrdinal(ordinal -> {
            Allocation row = after.allocationAt(ordinal);
            assertTrue(
                    row.equals(before.allocation(row.id())) || named.contains(row.id()),
                    () -> "not in the journal: " + row);
        });
        journal.allocations().forEach(id -> assertTrue(after.allocation(id).modifyIndex() > before.index()));
        Set<Object> evaluations = boxed(journal.evaluations());
        after.evaluations().forEachOrdinal(ordinal -> {
            Evaluation row = after.evaluationAt(ordinal).record();
            assertTrue(
                    row.equals(before.evaluation(row.id())) || evaluations.contains(row.id()),
                    () -> "not in the journal: " + row);
        });
        assertNames(
                before.deployments(),
                after.deployments(),
                boxed(journal.deployments()),
                row -> after.deployments().at(row).id());
        Set<Object> nodes = new HashSet<>();
        Arrays.stream(journal.nodeOrdinals()).forEach(nodes::add);
        for (int i = 0; i < after.nodes().nodeCount(); i++) {
            boolean isNew = i >= before.nodes().nodeCount();
            if (isNew || !nodeAnswer(before, i).equals(nodeAnswer(after, i))) {
                assertTrue(nodes.contains(i), "node not in the journal: " + after.nodeAt(i));
            }
        }
        after.forEachJob(row -> {
            if (!jobAnswer(before, row.key()).equals(jobAnswer(after, row.key()))) {
                assertTrue(journal.jobs().contains(row.key()), "job not in the journal: " + row.key());
            }
        });
        Set<KeyValue> changed = new HashSet<>(before.keyValues("", "", Integer.MAX_VALUE));
        Set<KeyValue> now = new HashSet<>(after.keyValues("", "", Integer.MAX_VALUE));
        Set<KeyValue> same = new HashSet<>(changed);
        same.retainAll(now);
        changed.addAll(now);
        changed.removeAll(same);
        changed.forEach(row -> assertTrue(journal.keys().contains(row.key()), "not in the journal: " + row));
        assertTrue(changed.isEmpty() || after.keyValuesIndex() > before.index());
        checkIndexes(before, after);
    }

    /** Each row that changed has the index of an entry since then: a reader without journals finds it by that. */
    private static void checkIndexes(StateView before, StateView after) {
        for (long id : after.journal().evaluations()) {
            assertTrue(after.evaluation(id).modifyIndex() > before.index());
        }
        for (long id : after.journal().deployments()) {
            assertTrue(after.deployment(id).modifyIndex() > before.index());
        }
        after.forEachJob(row -> assertTrue(
                row.equals(before.job(row.key())) || row.indexes().modifyIndex() > before.index(),
                () -> "job without its index: " + row));
        for (int i = 0; i < after.nodes().nodeCount(); i++) {
            NodeRow row = after.nodeAt(i);
            NodeRow old = before.node(row.node().id());
            assertTrue(
                    (old != null && row.equals(old.at(i))) || row.modifyIndex() > before.index(),
                    () -> "node without its index: " + row);
        }
    }

    private static <T> void assertNames(Rows<T> before, Rows<T> after, Set<Object> named, IntFunction<Object> idOf) {
        for (int i = after.next(0); i != Rows.ABSENT; i = after.next(i + 1)) {
            if (!before.has(i) || !before.at(i).equals(after.at(i))) {
                assertTrue(named.contains(idOf.apply(i)), "not in the journal: " + after.at(i));
            }
        }
    }

    private static void assertAscending(long[] ids) {
        assertEquals(
                Arrays.stream(ids).sorted().distinct().boxed().toList(),
                Arrays.stream(ids).boxed().toList());
    }

    private static Set<Object> boxed(long[] ids) {
        Set<Object> set = new HashSet<>();
        Arrays.stream(ids).forEach(set::add);
        return set;
    }

    private static List<Object> nodeAnswer(StateReads state, int ordinal) {
        NodeColumns.Page page = state.nodes().page(ordinal >> NodeColumns.PAGE_SHIFT);
        int place = ordinal & (NodeColumns.PAGE_ROWS - 1);
        return List.of(
                state.nodeAt(ordinal),
                page.freeCpuMhz()[place],
                page.freeMemoryMb()[place],
                page.freeDiskMb()[place],
                page.capacityCpuMhz()[place],
                page.capacityMemoryMb()[place],
                page.capacityDiskMb()[place],
                page.eligible()[place],
                page.nodeClass()[place],
                ids(state.liveAllocationsOn(ordinal)),
                ids(state.shuttingDownOn(ordinal)));
    }

    private static List<Object> jobAnswer(StateReads state, JobKey key) {
        Map<String, Object> response = new TreeMap<>();
        response.put("versions", state.jobVersions(key));
        response.put("staged", String.valueOf(state.staged(key)));
        return List.of(response);
    }

    private static <T> void addAll(List<Object> responses, Rows<T> rows) {
        rows.forEachOrdinal(ordinal -> responses.add(rows.at(ordinal)));
    }

    private static List<AllocationId> ids(List<Allocation> rows) {
        return rows.stream().map(Allocation::id).toList();
    }

    private static <T> long sum(Rows<T> rows, IntFunction<Long> hashAt) {
        long[] sum = {0};
        rows.forEachOrdinal(ordinal -> sum[0] += hashAt.apply(ordinal));
        return sum[0];
    }

    private static long settingsHash(StateReads state) {
        long sum = state.settings().config() == null ? 0 : Settings.hashOf(state.config());
        sum += Settings.hashOf(state.past()) + Settings.hashOfLevel(state.level());
        for (NodePool pool : state.pools()) {
            sum += Settings.hashOf(pool);
        }
        for (Volume volume : state.volumes()) {
            sum += Settings.hashOf(volume, state.level());
        }
        return sum;
    }
}
