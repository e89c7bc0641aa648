package dev.steppe.fsm;

import dev.steppe.backlog.BacklogWriter;
import dev.steppe.backlog.NextNames;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.DecisionFields;
import dev.steppe.command.Heir;
import dev.steppe.command.NodeReport;
import dev.steppe.command.ReportItem;
import dev.steppe.keyvalue.Quota;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.field.Fields;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.PlaceColumns;
import dev.steppe.model.placement.Usage;
import dev.steppe.model.quota.QuotaBudget;
import dev.steppe.state.StateTx;
import dev.steppe.state.table.AllocationDraft;
import dev.steppe.verify.SinglePlacementCheck;
import dev.steppe.worker.SessionCommands;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * Places the {@link Heir}s of an entry in the capacity that its ended allocations free, and claims the new allocations
 * for the session that has reported these ends ({@code engine/docs/internals/hand-over.md}). The leader has chosen the
 * heirs. An heir gets fewer allocations, or none, if its job, its accounts or the node have changed since, or if an end
 * was stored before. Used for one entry.
 */
final class HandOver {
    private final EntryTx entry;
    private final StateTx state;
    private final SinglePlacementCheck check;
    /** The free capacity of each node before the reported ends; it may be granted to other jobs. Look-up only. */
    private final Map<String, Resources> freeBefore = new HashMap<>();
    /** The new allocations whose names no earlier allocation has had. */
    private final List<AllocationId> claimable = new ArrayList<>();

    private HandOver(EntryTx entry, SinglePlacementCheck check) {
        this.entry = entry;
        this.check = check;
        state = entry.state();
    }

    static CommandOutcome report(CommandHandlers handlers, EntryTx entry, Command.Report command) {
        return command.fields().has(DecisionFields.HEIRS)
                ? new HandOver(entry, handlers.heirs)
                        .after(() -> ReportCommands.report(entry, command), command.fields())
                : ReportCommands.report(entry, command);
    }

    static CommandOutcome sync(CommandHandlers handlers, EntryTx entry, Command.SyncSession command) {
        Supplier<CommandOutcome> ends = () -> SessionCommands.sync(entry, command, new NestedSessionCommands(entry));
        if (!command.fields().has(DecisionFields.HEIRS)) {
            return ends.get();
        }
        HandOver handOver = new HandOver(entry, handlers.heirs);
        CommandOutcome outcome = handOver.after(ends, command.fields());
        handOver.claim(command.reported().nodeId());
        return outcome;
    }

    private CommandOutcome after(Supplier<CommandOutcome> ends, Fields fields) {
        List<Heir> heirs = fields.get(DecisionFields.HEIRS);
        for (Heir heir : heirs) {
            NodeRow node = state.node(heir.nodeId());
            if (node != null) {
                freeBefore.computeIfAbsent(heir.nodeId(), _ -> freeOn(node));
            }
        }
        CommandOutcome outcome = ends.get();
        heirs.forEach(this::place);
        return outcome;
    }

    private Resources freeOn(NodeRow node) {
        int ordinal = node.ordinal();
        return new Resources(
                Math.max(0, state.freeCpuMhz(ordinal)),
                Math.max(0, state.freeMemoryMb(ordinal)),
                Math.max(0, state.freeDiskMb(ordinal)));
    }

    private void place(Heir heir) {
        NodeRow node = state.node(heir.nodeId());
        JobVersion job = state.job(heir.job());
        if (node == null || job == null || job.stopped() || job.indexes().jobModifyIndex() != heir.jobModifyIndex()) {
            return;
        }
        Resources amount = check.plainAmountOf(job.spec(), node, state);
        if (amount == null) {
            return;
        }
        Room room = new Room(
                node, amount, Held.NONE.withLimits(job.spec().groups().get(0).limits()));
        int count = admittedCount(job, room, Math.min(heir.count(), Math.min(idCount(), fittingCount(amount, node))));
        if (count <= 0) {
            return;
        }
        if (job.spec().holdsTasks()) {
            placeTasks(job, count, room);
        } else if (job.spec().totalCount() > 1) {
            placeNextNames(job, count, room);
        } else {
            placeOnlyName(job, room);
        }
    }

    private record Room(NodeRow node, Resources amount, Held held) {}

    /**
     * How many allocations the limits and the quota admit. Either may have been lowered since the leader chose the
     * heir.
     */
    private int admittedCount(JobVersion job, Room room, int countMax) {
        int count = RegionLimits.fittingCount(room.held().limits(), countMax, NamedAmounts.NONE, state);
        QuotaBudget quota = count <= 0 ? null : Quota.budgetOf(state, job.key().namespace());
        return quota == null ? count : quota.fittingCount(Usage.of(room.amount(), room.held()), count);
    }

    /**
     * How many allocation ids are left. They continue from the last id of this term, and end before the first id that a
     * later plan may use.
     */
    private int idCount() {
        AllocationId last = state.lastAllocationId();
        return last == null ? 0 : last.laterCountIn(entry.term());
    }

    private int fittingCount(Resources amount, NodeRow node) {
        Resources before = Objects.requireNonNull(freeBefore.get(node.node().id()));
        Resources now = freeOn(node);
        return Math.min(
                fittingCount(amount.cpuMhz(), now.cpuMhz() - before.cpuMhz()),
                Math.min(
                        fittingCount(amount.memoryMb(), now.memoryMb() - before.memoryMb()),
                        fittingCount(amount.diskMb(), now.diskMb() - before.diskMb())));
    }

    private static int fittingCount(int needed, int freed) {
        return needed == 0 ? Integer.MAX_VALUE : freed / needed;
    }

    private void placeTasks(JobVersion job, int count, Room room) {
        BacklogWriter backlog = BacklogWriter.of(entry, job);
        if (backlog != null) {
            for (JobVersion task : backlog.take(count)) {
                place(task, 0, 1, room, state.isUnplaced(task.key()));
                state.putPlacementIndex(task.key(), entry.index());
            }
            backlog.removeIfEmpty();
        }
    }

    private void placeNextNames(JobVersion job, int countMax, Room room) {
        NextNames stored = NextNames.of(state, job);
        NextNames names = stored == null ? NextNames.read(entry, job) : stored;
        int count = Math.min(countMax, names.leftCountOf(job));
        if (count > 0) {
            place(job, names.next(), count, room, true);
        }
        if (count > 0 || stored == null) {
            names.storeHandOver(entry, job, count);
        }
    }

    private void placeOnlyName(JobVersion job, Room room) {
        Evaluation blocked = state.isUnplaced(job.key()) ? state.blockedEvaluationOf(job.key()) : null;
        if (blocked != null) {
            place(job, 0, 1, room, true);
            state.putPlacementIndex(job.key(), entry.index());
            EvaluationCommands.complete(entry, blocked.id(), entry.index() - 1);
        }
    }

    /** Writes {@code count} allocations on the node. No planner has compared nodes, so their score is 0. */
    private void place(JobVersion job, int firstOrdinal, int count, Room room, boolean isClaimable) {
        NodeRow node = room.node();
        String group = job.spec().groups().get(0).name();
        long sequence = Objects.requireNonNull(state.lastAllocationId()).sequence() + 1;
        PlaceColumns.Builder places = new PlaceColumns.Builder(job.version(), count);
        for (int i = 0; i < count; i++) {
            places.add(group, firstOrdinal + i, node.node().id(), node.specIndex(), 0);
            if (isClaimable) {
                claimable.add(new AllocationId(entry.term(), sequence + i));
            }
        }
        AllocationDraft draft = state.allocationDraft()
                .begin(job.key(), group, entry.index(), entry.nowMs())
                .origin(job.indexes().createIndex(), job.version())
                .id(entry.term(), sequence)
                .resources(room.amount())
                .held(room.held());
        state.placeAllocations(draft, places.build(), 0, count, node);
    }

    /**
     * Claims the new allocations for the session. If an allocation is shutting down on the node, the start order
     * decides instead, and the session's next call claims them.
     */
    private void claim(String nodeId) {
        NodeRow node = state.node(nodeId);
        if (claimable.isEmpty()
                || node == null
                || !state.shuttingDownOn(node.ordinal()).isEmpty()) {
            return;
        }
        History.Tasks started = new History.Tasks(0, false, Math.max(1, entry.nowMs()));
        List<ReportItem> claims = new ArrayList<>(claimable.size());
        for (AllocationId id : claimable) {
            claims.add(new ReportItem(id, Allocation.ClientStatus.RUNNING, Allocation.Health.UNKNOWN, started));
        }
        ReportCommands.report(entry, Command.Report.of(new NodeReport(nodeId, claims)));
    }
}
