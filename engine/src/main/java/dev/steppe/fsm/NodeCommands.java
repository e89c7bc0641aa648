package dev.steppe.fsm;

import dev.steppe.apply.ApplyTx;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.DecisionFields;
import dev.steppe.command.DecisionFields.LostParts;
import dev.steppe.fsm.EntryTx.EvaluationRequest;
import dev.steppe.keyvalue.KnownAmounts;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.node.Drains;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeRow.Eligibility;
import dev.steppe.model.node.NodeRules;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.volume.Volume;
import dev.steppe.pipeline.BatchRun;
import dev.steppe.reconcile.AwaitedHandlers;
import dev.steppe.reconcile.DisconnectTimeouts;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.AllocationEdit;
import dev.steppe.worker.NodeWork;
import dev.steppe.worker.WorkerSessions;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Commands that register and purge nodes, and change their status and eligibility. The same entry creates an evaluation
 * for each affected job. If only one node changes, the evaluations name it.
 *
 * <p>Jobs with live allocations on a node are affected when it goes down, disconnects, registers, changes, returns or
 * begins to drain, and whenever allocations must leave it. System jobs and running sysbatch jobs of its pool are
 * affected when it registers, changes, returns or becomes eligible. Becoming ineligible, or repeating a ready node's
 * registration, evaluates nothing. The queue wakes blocked evaluations separately.
 */
final class NodeCommands {
    private NodeCommands() {}

    /**
     * Registers nodes, and skips ready nodes whose registration is unchanged. One invalid node rejects the whole
     * command.
     */
    static CommandOutcome register(EntryTx entry, Command.RegisterNodes command) {
        String refusal = NodeRules.refusal(command.nodes());
        if (!refusal.isEmpty()) {
            return entry.refused(RefusalCode.NODE_INVALID, refusal);
        }
        List<Node> changing = new ArrayList<>();
        List<NodeRow> known = new ArrayList<>();
        for (Node node : command.nodes()) {
            NodeRow before = entry.state().node(node.id());
            boolean isSame = before != null
                    && before.status() == statusAfter(entry, command, node)
                    && before.node().equals(node);
            if (before != null && !isSame) {
                known.add(before);
            }
            if (!isSame) {
                changing.add(node);
            }
        }
        Set<JobKey> affected = jobsOn(entry, known);
        addEverywhere(entry, changing, affected);
        if (affected.size() > EntryTx.IDS_MAX) {
            return tooMany(entry, changing.size(), affected.size());
        }
        endShutdowns(entry, known, NodeStatus.READY);
        for (Node node : changing) {
            NodeStatus status = statusAfter(entry, command, node);
            if (status == NodeStatus.READY && WorkerSessions.isClosed(entry.state(), node.id())) {
                entry.state().dropKeyValue(WorkerSessions.CLOSED.storedKey(node.id()), entry.index());
            }
            entry.state().putNode(node, status, entry.index());
        }
        changing.forEach(node -> KnownAmounts.record(entry.state(), node, entry.index()));
        Map<String, LostParts> losses = new TreeMap<>();
        command.options().get(DecisionFields.LOST_PARTS).forEach(lost -> losses.put(lost.nodeId(), lost));
        known.forEach(before ->
                ShrunkNode.evict(entry, before.node(), losses.get(before.node().id())));
        createEvaluation(
                entry,
                affected,
                Trigger.NODE_UPDATE,
                changing.size() == 1 ? changing.get(0).id() : "");
        return entry.done();
    }

    /**
     * The node's status after the registration. A program that registers a node serves it from now on, but a worker
     * does so only once it has opened a session.
     */
    private static NodeStatus statusAfter(EntryTx entry, Command.RegisterNodes command, Node node) {
        NodeRow closed =
                command.options().get(DecisionFields.OF_WORKER) && WorkerSessions.isClosed(entry.state(), node.id())
                        ? entry.state().node(node.id())
                        : null;
        return closed == null ? NodeStatus.READY : closed.status();
    }

    /**
     * Sets the status of nodes. A node whose session was closed while the command was in flight does not become ready.
     */
    static CommandOutcome setStatus(EntryTx entry, Command.SetNodeStatus command) {
        List<NodeRow> changed = new ArrayList<>();
        for (NodeRow node : named(entry, command.nodeIds())) {
            boolean staysClosed = command.status() == NodeStatus.READY
                    && WorkerSessions.isClosed(entry.state(), node.node().id());
            if (node.status() != command.status() && !staysClosed) {
                changed.add(node);
            }
        }
        Set<JobKey> affected = jobsOn(entry, changed);
        if (command.status() == NodeStatus.READY) {
            addEverywhere(entry, changed.stream().map(NodeRow::node).toList(), affected);
        } else if (command.status() == NodeStatus.DOWN) {
            changed.forEach(node -> addAwaited(entry, node, affected));
        }
        if (affected.size() > EntryTx.IDS_MAX) {
            return tooMany(entry, changed.size(), affected.size());
        }
        if (command.status() == NodeStatus.DOWN || command.status() == NodeStatus.DISCONNECTED) {
            changed.forEach(node -> addTasksThatAwaitHandlers(entry, node, affected));
        }
        endShutdowns(entry, changed, command.status());
        for (NodeRow node : changed) {
            entry.state().putNode(node.node(), command.status(), entry.index());
        }
        createEvaluation(entry, affected, Trigger.NODE_UPDATE, onlyOf(changed));
        return entry.done();
    }

    /**
     * Sets the eligibility of nodes. If they become eligible, the jobs that run on every node are evaluated. If they
     * are drained, the jobs with allocations on them are evaluated. If they become ineligible, no job is.
     */
    static CommandOutcome setEligibility(EntryTx entry, Command.SetEligibility command) {
        List<NodeRow> changed = new ArrayList<>();
        for (NodeRow node : named(entry, command.nodeIds())) {
            if (node.eligibility() != command.eligibility()) {
                changed.add(node);
            }
        }
        Set<JobKey> affected = command.eligibility() == Eligibility.DRAINING ? jobsOn(entry, changed) : new TreeSet<>();
        if (command.eligibility() == Eligibility.ELIGIBLE) {
            addEverywhere(entry, changed.stream().map(NodeRow::node).toList(), affected);
        }
        if (affected.size() > EntryTx.IDS_MAX) {
            return tooMany(entry, changed.size(), affected.size());
        }
        for (NodeRow node : changed) {
            Drains drains = DrainCommands.after(entry, node, command.eligibility());
            entry.state().putDrains(node, command.eligibility(), drains, entry.index());
        }
        boolean isDraining = command.eligibility() == Eligibility.DRAINING;
        createEvaluation(entry, affected, isDraining ? Trigger.NODE_DRAIN : Trigger.NODE_UPDATE, onlyOf(changed));
        return entry.done();
    }

    /**
     * Removes a node. Live allocations refer to their node's row, so they must have left before. Only the tasks that
     * await a handler there are evaluated.
     */
    static CommandOutcome purge(EntryTx entry, Command.PurgeNode command) {
        NodeRow node = entry.state().node(command.nodeId());
        if (node == null) {
            return entry.refused(RefusalCode.NODE_NOT_FOUND, command.nodeId());
        }
        if (entry.state().liveCountOn(node.ordinal()) > 0) {
            return entry.refused(RefusalCode.NODE_HAS_ALLOCATIONS, command.nodeId());
        }
        for (Volume volume : entry.state().volumes()) {
            if (isOn(volume, node)) {
                return entry.refused(RefusalCode.NODE_HAS_VOLUME, command.nodeId(), volume.id());
            }
        }
        loseShutdowns(entry, node);
        remove(entry, node);
        return entry.done();
    }

    /** Whether the volume is registered on the node. */
    static boolean isOn(Volume volume, NodeRow node) {
        return volume.kind() == Volume.Kind.HOST
                && volume.where().equals(node.node().id());
    }

    /**
     * Removes the node and its session. The session then no longer fences off late calls of earlier workers, so the
     * index of the removal is recorded.
     */
    static void remove(EntryTx entry, NodeRow node) {
        if (WorkerSessions.openIndex(entry.state(), node.node().id()) > 0) {
            entry.state().putKeyValue(WorkerSessions.REMOVED.storedKey(""), Opaque.NONE, entry.index());
        }
        entry.state().removeNode(node);
    }

    /** Begins to drain the nodes, and evaluates the jobs with allocations on them. */
    static CommandOutcome drain(EntryTx entry, List<String> nodeIds, DrainSpec spec) {
        List<NodeRow> nodes = List.copyOf(named(entry, nodeIds));
        Set<JobKey> affected = jobsOn(entry, nodes);
        if (affected.size() > EntryTx.IDS_MAX) {
            return tooMany(entry, nodes.size(), affected.size());
        }
        for (NodeRow node : nodes) {
            Drains drains = node.drains().begin(spec, entry.nowMs());
            entry.state().putDrains(node, Eligibility.DRAINING, drains, entry.index());
        }
        createEvaluation(entry, affected, Trigger.NODE_DRAIN, onlyOf(nodes));
        return entry.done();
    }

    /**
     * Marks as lost the allocations that are shutting down on a node that goes down, since nobody will report their
     * end, or on a node that was down and returns. An allocation that its client ends by itself is awaited instead: a
     * later plan marks it as lost.
     */
    private static void endShutdowns(EntryTx entry, List<NodeRow> nodes, NodeStatus next) {
        for (NodeRow node : nodes) {
            if (node.status() != NodeStatus.DOWN && next != NodeStatus.DOWN) {
                continue;
            }
            for (Allocation row : entry.state().shuttingDownOn(node.ordinal())) {
                AllocationEdit edit = AllocationRows.named(entry, row.id());
                if (!isAwaitedInSilence(entry, row)) {
                    AllocationRows.endShutdown(entry, edit, ClientStatus.LOST);
                } else if (next == NodeStatus.DOWN) {
                    edit.draft(entry.index())
                            .history(row.history().withStates(row.history().states(), 0))
                            .modifyTimeMs(entry.nowMs());
                    AllocationRows.write(entry, edit);
                }
            }
        }
    }

    /**
     * Marks as lost all allocations that are shutting down on a node that is being removed. The wait for a silent
     * shutdown goes on as the wait for a lost allocation, and ends at the same time.
     */
    static void loseShutdowns(EntryTx entry, NodeRow node) {
        Set<JobKey> tasks = new TreeSet<>();
        addTasksThatAwaitHandlers(entry, node, tasks);
        for (Allocation row : entry.state().shuttingDownOn(node.ordinal())) {
            boolean isAwaited = node.status() == NodeStatus.DOWN && isAwaitedInSilence(entry, row);
            long lostAtMs = isAwaited ? row.history().modifyTimeMs() : entry.nowMs();
            AllocationRows.endShutdown(entry, AllocationRows.named(entry, row.id()), ClientStatus.LOST, lostAtMs);
        }
        createEvaluation(entry, tasks, Trigger.NODE_UPDATE, "");
    }

    private static void addAwaited(EntryTx entry, NodeRow node, Set<JobKey> jobs) {
        for (Allocation row : entry.state().shuttingDownOn(node.ordinal())) {
            if (isAwaitedInSilence(entry, row)) {
                jobs.add(row.slot().job());
            }
        }
    }

    /** Tasks beyond the evaluations of one entry are left to the sweep, so that they never keep a node up. */
    private static void addTasksThatAwaitHandlers(EntryTx entry, NodeRow node, Set<JobKey> jobs) {
        for (Allocation row : entry.state().shuttingDownOn(node.ordinal())) {
            JobKey job = row.slot().job();
            if (jobs.size() < entry.evaluationsLeft()
                    && AwaitedHandlers.isAwaited(
                            AllocationRows.named(entry, row.id()), entry.state().job(job))) {
                jobs.add(job);
            }
        }
    }

    private static boolean isAwaitedInSilence(EntryTx entry, Allocation row) {
        return DisconnectTimeouts.silentShutdownMs(row, NodeWork.versionOf(row, entry.state()), entry.state()::follows)
                > 0;
    }

    private static void createEvaluation(EntryTx entry, Set<JobKey> jobs, Trigger trigger, String nodeId) {
        for (JobKey key : jobs) {
            JobVersion job = entry.state().job(key);
            if (job != null) {
                entry.createEvaluation(EvaluationRequest.of(job, trigger).on(nodeId), 0, 0);
            }
        }
    }

    private static String onlyOf(List<NodeRow> nodes) {
        return nodes.size() == 1 ? nodes.get(0).node().id() : "";
    }

    private static CommandOutcome tooMany(EntryTx entry, int nodeCount, int jobCount) {
        return entry.refused(RefusalCode.TOO_MANY_NODES_CHANGE, nodeCount, jobCount);
    }

    private static Set<JobKey> jobsOn(EntryTx entry, List<NodeRow> nodes) {
        TreeSet<JobKey> jobs = new TreeSet<>();
        for (NodeRow node : nodes) {
            entry.spend(entry.state().liveCountOn(node.ordinal()) / ApplyTx.READS_PER_STEP);
            for (AllocationCursor row = entry.state().liveCursorOn(node.ordinal()); row.next(); ) {
                jobs.add(row.job());
            }
        }
        return jobs;
    }

    /** Adds the jobs that run on every node of a pool with one of the nodes. */
    private static void addEverywhere(EntryTx entry, List<Node> nodes, Set<JobKey> jobs) {
        if (nodes.isEmpty()) {
            return;
        }
        Set<String> pools = new TreeSet<>();
        nodes.forEach(node -> pools.add(node.nodePool()));
        for (JobKey key : entry.state().jobsOnEveryNode()) {
            JobVersion job = entry.state().job(key);
            if (job != null
                    && !job.stopped()
                    && !job.spec().lineage().isParent()
                    && !BatchRun.isOver(entry.state(), job)) {
                String pool = job.spec().nodePool();
                if (pool.equals(Job.ALL_POOL) || pools.contains(pool)) {
                    jobs.add(key);
                }
            }
        }
    }

    /** The existing nodes among those named, each once. */
    static Set<NodeRow> named(EntryTx entry, List<String> nodeIds) {
        Set<NodeRow> named = new LinkedHashSet<>();
        for (String nodeId : nodeIds) {
            NodeRow node = entry.state().node(nodeId);
            if (node != null) {
                named.add(node);
            }
        }
        return named;
    }
}
