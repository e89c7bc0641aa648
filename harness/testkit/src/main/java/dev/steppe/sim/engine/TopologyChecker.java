package dev.steppe.sim.engine;

import dev.steppe.command.Command;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Topology;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Checks that a gang that requires a topology runs on one value (PL29). */
final class TopologyChecker {
    private final Findings findings;
    /** The version that a job had when the node of a live member last changed its value. Look-up only. */
    private final Map<JobKey, Deployment.Version> torn = new HashMap<>();

    TopologyChecker(Findings findings) {
        this.findings = findings;
    }

    void check(AppliedEntry entry) {
        StateView view = entry.after();
        if (entry.command() instanceof Command.RegisterNodes) {
            view.journal().forEachNode(ordinal -> followNode(entry, ordinal));
        }
        if (!(entry.command() instanceof Command.CommitPlans)) {
            return;
        }
        SortedSet<JobKey> keys = new TreeSet<>();
        for (Allocation row : view.journal().allocationRows()) {
            keys.add(row.slot().job());
            followTimeLimit(entry, row);
        }
        for (JobKey key : keys) {
            JobVersion job = view.job(key);
            if (job != null && GangDomains.isRequired(job.spec())) {
                checkGang(view, job);
            }
        }
    }

    private void followNode(AppliedEntry entry, int ordinal) {
        StateView view = entry.after();
        Node node = view.nodeAt(ordinal).node();
        NodeRow old = entry.before().node(node.id());
        for (AllocationCursor row = view.liveCursorOn(ordinal); old != null && row.next(); ) {
            JobVersion job = view.job(row.job());
            if (job != null
                    && GangDomains.isRequired(job.spec())
                    && !GangDomains.valueOn(node, job.spec()).equals(GangDomains.valueOn(old.node(), job.spec()))) {
                torn.put(job.key(), versionOf(job));
            }
        }
    }

    /** A changed time limit restarts no member, so a gang that was torn under the same topology stays so. */
    private void followTimeLimit(AppliedEntry entry, Allocation row) {
        Deployment.Version tornAt = torn.get(row.slot().job());
        Allocation old = tornAt == null ? null : entry.before().allocation(row.id());
        JobVersion from = old == null ? null : JobDemand.versionOf(old, entry.before());
        JobVersion to = from == null ? null : JobDemand.versionOf(row, entry.after());
        if (tornAt != null
                && from != null
                && to != null
                && tornAt.equals(versionOf(from))
                && Topology.of(from.spec()).equals(Topology.of(to.spec()))
                && limitMsOf(row, from) != limitMsOf(row, to)) {
            torn.put(to.key(), versionOf(to));
        }
    }

    private static long limitMsOf(Allocation row, JobVersion job) {
        return job.spec()
                .group(row.slot().group())
                .map(group -> group.policies().maxRunDurationMs())
                .orElse(0L);
    }

    private void checkGang(StateView view, JobVersion job) {
        List<Allocation> live = new JobDemand(view, job.key()).live();
        Set<String> ofNew = valuesOf(live, row -> row.createIndex() == view.index(), job, view);
        Set<String> ofOld = valuesOf(live, row -> row.createIndex() < view.index(), job, view);
        ofOld.remove("");
        findings.check(isOne(ofNew), "PL29", "a gang is placed on the values " + ofNew, job.key());
        findings.check(
                ofOld.isEmpty() || ofOld.containsAll(ofNew),
                "PL29",
                "members are added on " + ofNew + " to those on " + ofOld,
                job.key());
        if (!versionOf(job).equals(torn.get(job.key()))) {
            Set<String> ofVersion = valuesOf(live, row -> row.origin().isOf(job), job, view);
            findings.check(isOne(ofVersion), "PL29", "one version runs on the values " + ofVersion, job.key());
        }
        findings.metIf(!ofNew.isEmpty(), ofOld.isEmpty() ? EngineMark.GANG_CONFINED : EngineMark.GANG_JOINED);
    }

    private static boolean isOne(Set<String> values) {
        return values.size() <= 1 && !values.contains("");
    }

    private static Set<String> valuesOf(
            List<Allocation> rows, Predicate<Allocation> isCounted, JobVersion job, StateView view) {
        return rows.stream()
                .filter(isCounted)
                .map(row -> GangDomains.valueOf(row, job.spec(), view))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Deployment.Version versionOf(JobVersion job) {
        return new Deployment.Version(job.indexes().createIndex(), job.version());
    }
}
