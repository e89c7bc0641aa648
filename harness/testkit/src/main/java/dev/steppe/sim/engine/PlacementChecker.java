package dev.steppe.sim.engine;

import dev.steppe.command.Command;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.VolumeAsk;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.volume.Volume;
import dev.steppe.state.StateView;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/** Checks the rules of placement for the nodes, allocations and jobs that an entry has changed. */
final class PlacementChecker {
    /** A new blocked evaluation replaces the one before, which is cancelled some entries later. */
    private static final int BLOCKED_MAX = 4;

    private final Findings findings;
    private final LongSupplier wallClock;

    PlacementChecker(Findings findings, LongSupplier wallClock) {
        this.findings = findings;
        this.wallClock = wallClock;
    }

    void check(AppliedEntry entry) {
        StateView view = entry.after();
        SortedSet<JobKey> jobs = new TreeSet<>(view.journal().jobs());
        Set<Integer> nodes = new TreeSet<>();
        view.journal().forEachNode(nodes::add);
        for (Allocation row : view.journal().allocationRows()) {
            Allocation old = entry.before().allocation(row.id());
            if (old == null) {
                checkPlaced(entry, row);
            } else {
                checkChanged(old, row);
            }
            jobs.add(row.slot().job());
            NodeRow node = view.node(row.nodeId());
            if (node != null && (old == null || old.isTerminal() != row.isTerminal())) {
                findings.check(nodes.contains(node.ordinal()), "H5", "the journal omits the node of", row);
            }
        }
        for (long id : view.journal().evaluations()) {
            Evaluation row = Objects.requireNonNull(view.evaluation(id));
            findings.metIf(row.status() == Evaluation.Status.BLOCKED, EngineMark.EVALUATION_BLOCKED);
            findings.metIf(
                    row.failures().stream().anyMatch(failure -> failure.quotaShortage() != null),
                    EngineMark.QUOTA_REACHED);
            jobs.add(row.job());
        }
        for (int ordinal : nodes) {
            checkNode(view, ordinal);
            if (view.nodeAt(ordinal).status() == NodeStatus.DOWN) {
                view.liveAllocationsOn(ordinal)
                        .forEach(row -> jobs.add(row.slot().job()));
            }
        }
        jobs.forEach(key -> checkJob(entry, key));
        QuotaUsage.check(entry, findings);
        WorkChecker.check(entry, findings);
        if (entry.command() instanceof Command.LaunchPeriodic launch) {
            checkLaunch(entry, launch);
        }
        findings.metIf(
                view.level() > entry.before().level() && view.content().allocationCount() > 0, EngineMark.LEVEL_RAISED);
    }

    /** PL1 to PL3. */
    private void checkNode(StateView view, int ordinal) {
        Node node = view.nodeAt(ordinal).node();
        List<Allocation> live = view.liveAllocationsOn(ordinal);
        NodeUsage usage = new NodeUsage(node);
        for (Allocation row : live) {
            findings.check(usage.addPorts(row.held()), "PL2", "a port is taken or not offered", row);
            findings.check(usage.addCoresAndDevices(row.held()), "PL3", "a core or device is taken or absent", row);
            usage.addAmounts(row);
        }
        findings.check(
                usage.free().stream().allMatch(amount -> amount >= 0), "PL1", "a node is overcommitted by", live);
        List<Long> free = List.of(
                (long) view.freeCpuMhz(ordinal), (long) view.freeMemoryMb(ordinal), (long) view.freeDiskMb(ordinal));
        findings.check(
                free.equals(usage.free().subList(0, free.size())) && view.liveCountOn(ordinal) == live.size(),
                "H5",
                "the free capacity contradicts the allocations of",
                node.id());
    }

    /** PL6 to PL8, and PL12. */
    private void checkPlaced(AppliedEntry entry, Allocation row) {
        StateView view = entry.after();
        NodeRow node = entry.before().node(row.nodeId());
        JobVersion current = view.job(row.slot().job());
        JobVersion version = JobDemand.versionOf(row, view);
        TaskGroup group = version == null
                ? null
                : version.spec().group(row.slot().group()).orElse(null);
        if (node == null || !NodeUsage.acceptsWork(node)) {
            findings.violate("PL7", "placed on a node that accepts no work: " + row + ", " + node);
        } else if (current == null || current.stopped() || version == null || group == null) {
            findings.violate("PL6", "placed for a job or version that is not desired: " + row);
        } else {
            boolean mayBeOlder = JobDemand.hasUnfinishedDeployment(view, current);
            findings.check(version.equals(current) || mayBeOlder, "PL6", "placed for an old version", row);
            findings.check(NodeUsage.admits(node.node(), version.spec(), group), "PL8", "breaks a constraint", row);
            findings.check(NodeUsage.isAsRequested(row, group, node.node()), "PL8", "is not as requested", row);
            checkVolumes(view, row, group);
            if (version.spec().type() == JobType.SYSBATCH) {
                checkSysbatch(entry.before(), row);
            }
            if (NodeUsage.wantsDistinctHosts(group)) {
                // A later placement of the entry may be of another version, which allows it to share.
                List<Allocation> siblings =
                        NodeUsage.ofGroup(view.liveAllocationsOn(node.ordinal()), current.key(), group.name());
                boolean isFirst = siblings.stream().allMatch(other -> other.id().compareTo(row.id()) >= 0);
                findings.check(isFirst, "PL8", "share a host", siblings);
            }
        }
        Allocation previous = row.previous() == null ? null : view.allocation(row.previous());
        if (previous != null) {
            boolean isLinked = row.id().equals(previous.history().next())
                    && previous.createIndex() < row.createIndex()
                    && previous.slot().job().equals(row.slot().job());
            findings.check(isLinked, "PL12", "is not linked to its replacement " + row.id(), previous);
        }
        findings.met(EngineMark.ALLOCATION_PLACED);
        findings.metIf(!row.held().ports().isEmpty(), EngineMark.PORT_ASSIGNED);
        findings.metIf(!row.held().cores().isEmpty(), EngineMark.CORE_ASSIGNED);
        findings.metIf(!row.held().devices().isEmpty(), EngineMark.DEVICE_ASSIGNED);
        findings.metIf(
                row.held().devices().stream().anyMatch(device -> device.thousandths() > 0), EngineMark.DEVICE_SHARED);
        findings.metIf(row.origin().canary(), EngineMark.CANARY_PLACED);
        findings.metIf(!row.history().tracker().attempts().isEmpty(), EngineMark.ALLOCATION_RESCHEDULED);
    }

    /** PL15. */
    private void checkChanged(Allocation old, Allocation row) {
        boolean isSame = old.slot().equals(row.slot())
                && old.nodeId().equals(row.nodeId())
                && old.resources().equals(row.resources())
                && old.held().equals(row.held())
                && old.createIndex() == row.createIndex()
                && Objects.equals(old.previous(), row.previous());
        findings.check(isSame, "PL15", "an allocation has become another", row);
        findings.check(!old.isTerminal() || row.isTerminal(), "PL15", "an allocation is live again", row);
        findings.metIf(old.origin().jobVersion() != row.origin().jobVersion(), EngineMark.UPDATED_IN_PLACE);
        ClientStatus client = row.status().client();
        findings.metIf(client != old.status().client() && client == ClientStatus.LOST, EngineMark.ALLOCATION_LOST);
        findings.metIf(client == ClientStatus.UNKNOWN, EngineMark.ALLOCATION_DISCONNECTED);
    }

    /** PL17. */
    private void checkVolumes(StateView view, Allocation row, TaskGroup group) {
        for (VolumeAsk request : group.needs().volumes()) {
            if (request.kind() == VolumeAsk.Kind.CSI) {
                Volume volume = view.volume(row.slot().job().namespace(), request.source());
                boolean isClaimed = volume != null
                        && volume.claims().stream()
                                .anyMatch(claim -> claim.allocation().equals(row.id()));
                findings.check(isClaimed || row.isTerminal(), "PL17", "has no claim on its volume", row);
                findings.check(
                        volume == null || !NodeUsage.isTaken(volume, row.slot().job()),
                        "PL17",
                        "two jobs write",
                        volume);
                findings.met(EngineMark.VOLUME_CLAIMED);
            }
        }
    }

    /** PL18. */
    private void checkSysbatch(StateView before, Allocation row) {
        for (Allocation earlier : before.allocationsOfJob(row.slot().job())) {
            boolean isRepeated = earlier.history().tasks().hasSucceeded()
                    && earlier.nodeId().equals(row.nodeId())
                    && earlier.slot().equals(row.slot())
                    && earlier.origin().jobCreateIndex() == row.origin().jobCreateIndex()
                    && earlier.origin().jobVersion() == row.origin().jobVersion();
            findings.check(!isRepeated || earlier.isServerTerminal(), "PL18", "runs again after its success", earlier);
        }
        findings.met(EngineMark.SYSBATCH_PLACED);
    }

    /** PL18. */
    private void checkLaunch(AppliedEntry entry, Command.LaunchPeriodic launch) {
        if (entry.before().job(launch.child()) == null && entry.after().job(launch.child()) != null) {
            JobVersion parent = entry.before().job(launch.parent());
            boolean isDue = launch.launchTimeMs() % (1_000 * MixedWork.PERIOD_SECONDS) == 0
                    && launch.launchTimeMs() <= wallClock.getAsLong();
            Lineage.Periodic periodic = parent == null || parent.stopped()
                    ? null
                    : parent.spec().lineage().periodic();
            findings.check(periodic != null, "PL18", "a job that is stopped launches", launch);
            if (periodic != null && periodic.prohibitOverlap()) {
                entry.before()
                        .forEachJob(other -> findings.check(
                                !isRunningChild(entry.before(), other, launch.parent()),
                                "PL18",
                                "overlaps " + other.key(),
                                launch));
            }
            findings.check(isDue, "PL18", "is not due", launch);
            findings.met(EngineMark.PERIODIC_LAUNCHED);
        }
    }

    private static boolean isRunningChild(StateView view, JobVersion job, JobKey parent) {
        return job.key().namespace().equals(parent.namespace())
                && job.spec().lineage().parentId().equals(parent.id())
                && !new JobDemand(view, job.key()).live().isEmpty();
    }

    /** PL4, PL6, PL12 and PL14. */
    private void checkJob(AppliedEntry entry, JobKey key) {
        JobVersion old = entry.before().job(key);
        JobVersion job = entry.after().job(key);
        if (old != null
                && job != null
                && old.indexes().createIndex() == job.indexes().createIndex()) {
            findings.check(job.version() >= old.version(), "PL6", "the version went back", job);
        }
        JobDemand demand = new JobDemand(entry.after(), key);
        Set<AllocationId> replaced = new HashSet<>(); // look-up only
        for (Allocation row : demand.live()) {
            AllocationId previous = row.previous();
            findings.check(previous == null || replaced.add(previous), "PL12", "a second live replacement", row);
        }
        if (demand.openEvaluations().isEmpty()) {
            String problem = demand.problem();
            findings.check(problem.isEmpty(), "PL4", "no evaluation is open for " + key, problem);
        } else {
            findings.check(demand.blocked().size() <= BLOCKED_MAX, "PL14", "several are blocked", demand.blocked());
        }
    }
}
