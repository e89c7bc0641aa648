package dev.steppe.sim.engine;

import dev.steppe.command.Command;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Dependency;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Move;
import dev.steppe.model.placement.Progress;
import dev.steppe.move.MovesUnderWay;
import dev.steppe.move.StoredMove;
import dev.steppe.pipeline.DependencyRows;
import dev.steppe.pipeline.DependencyRows.Role;
import dev.steppe.pipeline.JobGate;
import dev.steppe.pipeline.RunOutcomes;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/** Checks holds and dependencies (PL25), and plans of moves (PL26). */
final class WorkChecker {
    private WorkChecker() {}

    static void check(AppliedEntry entry, Findings findings) {
        StateView before = entry.before();
        for (Allocation row : entry.after().journal().allocationRows()) {
            if (before.allocation(row.id()) == null) {
                findings.check(
                        !JobGate.of(before, row.slot().job()).isClosed(), "PL25", "placed for a job that waits", row);
            }
        }
        boolean hasOutcomes = before.follows(ApplyRule.RUNS_HAVE_OUTCOMES);
        for (String key : entry.after().journal().keys()) {
            JobKey job = JobGate.TABLE.keyOf(key);
            DependencyRows.Key link = DependencyRows.TABLE.keyOf(key);
            JobKey ended = RunOutcomes.TABLE.keyOf(key);
            if (job != null && !hasOutcomes && entry.command() instanceof Command.SettleDependencies) {
                checkSettled(entry, job, findings);
            } else if (link != null && link.role() == Role.FOLLOWS && hasOutcomes) {
                checkMet(entry, link, findings);
            } else if (ended != null) {
                checkEnded(entry.after(), ended, findings);
            }
        }
    }

    /** A dependency that was open is met only by a job that has ended in the way that it needs. */
    private static void checkMet(AppliedEntry entry, DependencyRows.Key met, Findings findings) {
        StateView after = entry.after();
        var open = new DependencyRows.Key(met.job(), Role.AWAITS, met.otherId());
        var row = DependencyRows.TABLE.get(after, met);
        JobVersion other = after.job(new JobKey(met.job().namespace(), met.otherId()));
        if (row != null && other != null && DependencyRows.TABLE.stored(entry.before(), open) != null) {
            findings.check(
                    new JobDemand(after, other.key()).live().isEmpty(),
                    "PL25",
                    met.job() + " no longer awaits the running job",
                    other.key());
            findings.check(
                    row.value() == Dependency.END || other.stopped() || hasSucceeded(after, other),
                    "PL25",
                    met.job() + " goes on without the success of",
                    other.key());
            findings.met(EngineMark.DEPENDENCY_MET);
        }
    }

    /** The entry that stores an outcome leaves no job waiting for that run. */
    private static void checkEnded(StateView view, JobKey ended, Findings findings) {
        Progress end = RunOutcomes.valueOf(RunOutcomes.row(view, ended, view.job(ended)));
        if (end == null || !JobGate.isDecisive(end.outcome())) {
            return;
        }
        for (DependencyRows.Link link : DependencyRows.of(view, ended, Role.AWAITED_BY)) {
            JobVersion waiter = view.job(link.other());
            findings.check(waiter != null && waiter.stopped(), "PL25", link.other() + " outlasts the end of", ended);
        }
    }

    private static void checkSettled(AppliedEntry entry, JobKey key, Findings findings) {
        JobGate before = JobGate.of(entry.before(), key);
        JobGate after = JobGate.of(entry.after(), key);
        if (!after.failed().isEmpty()) {
            JobVersion job = entry.after().job(key);
            findings.check(job != null && job.stopped(), "PL25", "goes on after a failed dependency", key);
            return;
        }
        for (JobKey met : before.awaited(key.namespace())) {
            JobVersion other = entry.before().job(met);
            if (other != null
                    && !other.stopped()
                    && other.indexes().createIndex() <= before.sinceIndex()
                    && !after.awaited(key.namespace()).contains(met)) {
                findings.check(
                        new JobDemand(entry.before(), met).live().isEmpty(),
                        "PL25",
                        key + " no longer awaits the running job",
                        met);
                findings.check(
                        !before.successes().contains(met.id()) || hasSucceeded(entry.before(), other),
                        "PL25",
                        key + " goes on without the success of",
                        met);
                findings.met(EngineMark.DEPENDENCY_MET);
            }
        }
    }

    private static boolean hasSucceeded(StateView view, JobVersion job) {
        return view.allocationsOfJob(job.key()).stream()
                        .filter(Allocation::hasSucceeded)
                        .count()
                >= job.spec().totalCount();
    }

    /**
     * Each move meets the constraints and finds room, once those before it are made. Room for a job may also await the
     * end of batch work, and of the earlier moves whose successors are placed.
     */
    static void checkPlan(StateView view, List<Move> moves, boolean makesRoom, Findings findings) {
        Map<String, List<Allocation>> byNode = new HashMap<>(); // look-up only
        Function<String, List<Allocation>> live = id -> new ArrayList<>(
                view.liveAllocationsOn(Objects.requireNonNull(view.node(id)).ordinal()));
        for (Move move : moves) {
            List<Allocation> source = byNode.computeIfAbsent(move.fromNodeId(), live);
            List<Allocation> target = byNode.computeIfAbsent(move.toNodeId(), live);
            Allocation row = source.stream()
                    .filter(each -> each.slot().equals(move.slot()))
                    .findFirst()
                    .orElseThrow();
            NodeRow node = Objects.requireNonNull(view.node(move.toNodeId()));
            Job job = Objects.requireNonNull(view.job(row.slot().job())).spec();
            TaskGroup group = job.group(row.slot().group()).orElseThrow();
            List<Allocation> staying = target.stream()
                    .filter(each -> !makesRoom || !(isBatch(view, each) || hasSuccessor(view, each)))
                    .toList();
            NodeUsage usage = new NodeUsage(node.node());
            staying.forEach(usage::addAmounts);
            boolean isApart = !NodeUsage.wantsDistinctHosts(group)
                    || NodeUsage.ofGroup(staying, job.key(), group.name()).isEmpty();
            findings.check(
                    NodeUsage.acceptsWork(node)
                            && NodeUsage.admits(node.node(), job, group)
                            && isApart
                            && usage.fittingCount(group) > 0,
                    "PL26",
                    "is not valid at its turn",
                    move);
            source.remove(row);
            target.add(row);
        }
    }

    private static boolean hasSuccessor(StateView view, Allocation row) {
        return MovesUnderWay.isIn(StoredMove.Phase.PAIRED, view, row.id());
    }

    private static boolean isBatch(StateView view, Allocation row) {
        JobVersion job = view.job(row.slot().job());
        return job != null && job.spec().type().runsToCompletion();
    }
}
