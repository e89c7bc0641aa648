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
import dev.steppe.model.placement.Restriction.Claim;
import dev.steppe.model.volume.Volume;
import dev.steppe.state.StateView;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/**
 * Checks the rules of placement for the nodes, allocations and jobs that an entry has changed.
 *
 * <p>These are all the rules of placement; the other checkers of this package have some of them. They hold whatever
 * fails, and are recomputed from the rows of the committed state.
 *
 * <ul>
 *   <li>PL1: The live allocations of a node never exceed its capacity and the parts that its probes miss. Nothing is
 *       placed on those parts.
 *   <li>PL2: No port of an address is assigned twice.
 *   <li>PL3: No core or device is assigned twice, and the shares of a device never exceed it.
 *   <li>PL4: Every missing allocation has an open or blocked evaluation.
 *   <li>PL5: At rest, the desired number of allocations runs, or a blocked evaluation gives the reason.
 *   <li>PL6: At most one evaluation of a job is leased. Versions only ascend, and new allocations belong to a desired
 *       version.
 *   <li>PL7: Nothing is placed on a node that accepts no new work.
 *   <li>PL8: Every placement satisfies its job's constraints, as judged by an independent implementation.
 *   <li>PL9: A job has at most one active deployment, whose counts are correct.
 *   <li>PL10: An update or drain takes no more allocations out of service than {@code max_parallel} allows. New
 *       allocations that are not healthy count, as do crashed allocations of a system job.
 *   <li>PL11: Only less important allocations are evicted: on the node of a placement, under its quota, as holders of
 *       its limits, or with their gang.
 *   <li>PL12: An allocation has at most one live replacement, and no name runs twice, except for canaries.
 *   <li>PL13: No evaluation remains blocked while a node has capacity for an allocation that is due, apart from the
 *       exemptions in {@link JobDemand}.
 *   <li>PL14: A job's blocked evaluations do not accumulate, and are not planned again and again while nothing changes.
 *   <li>PL15: An allocation keeps its node and resources, and never becomes live again. Only ended rows are collected.
 *   <li>PL16: No entry raises the usage of a quota above its limit.
 *   <li>PL17: An allocation has a claim on its CSI volume, and only one job has claims on a single-writer volume.
 *   <li>PL18: A periodic job launches only at its times, not while it is stopped, and with {@code prohibit_overlap} not
 *       while a child runs. A sysbatch allocation that has succeeded does not run again in the same version.
 *   <li>PL19: At rest, an evaluation of any job changes nothing. After an upgrade it may, so those runs are not judged.
 *   <li>PL20: No capacity idles that a waiting job could use without delaying a job ahead of it. The leader is not
 *       asked what it has reserved. A job ahead counts only if it may reserve, would fit once everything has ended that
 *       can, and cannot be backfilled for certain. It counts with what it needs of quotas and limits, and with the
 *       amounts that it could place on a node. It holds no more nodes than its accounts admit allocations, and only
 *       those of one value if it requires a topology. Of jobs with the same requirements, only so many hold nodes as
 *       the manual says.
 *   <li>PL21: With reservations, waiting is bounded. If a job is first in order, may reserve and waits only for batch
 *       allocations, later jobs do not take what it needs, on all its nodes, in its quota or in a limit, three times in
 *       a row and for longer than a plan is under way. Nor do they delay its start by raising their time limits. The
 *       second to fourth job is not overtaken either, if it fits beside all that the jobs ahead may hold.
 *   <li>PL22: No eviction is needless, and no gang is evicted in part. In the view that the planner has read, and
 *       counting what is shutting down as free, the placements would not fit on their nodes, in their quota and in
 *       their limits beside any one victim or victim gang. If no job of at least their priority waits, the last
 *       placement on the victim's node would fit on no other node either, of the same value if one is required; nor
 *       would a gang with a topology fit without any victim. Plans that mount volumes are not judged, and no node on
 *       which moves keep room counts as such another node.
 *   <li>PL23: The sweep finds nothing to repair.
 *   <li>PL24: No entry takes a limit of the region beyond its amount. Only successors and jobs that may preempt count
 *       on what is shutting down, and they start when it has ended. At rest, no stopped allocation holds any.
 *   <li>PL25: A job that is held, or awaits others, gets no allocation. A dependency is met only by a job that has
 *       ended as required, and at rest none is left undecided that could be decided.
 *   <li>PL26: Each planned move is valid after those before it.
 *   <li>PL27: Whatever the budget, only a job whose single version has succeeded is collected before its retention is
 *       over, unless an operator asks for it.
 *   <li>PL28: The past use of a namespace is stored only after a change, and not again and again. The stored value
 *       follows from the allocations in the log.
 *   <li>PL29: A gang that requires a topology is placed on one value, which is that of a member that stays. The live
 *       members of its current version have one value, unless the node of a member has changed during that version, or
 *       during the one before if the time limit differs.
 *   <li>PL30: A move leaves its group with neither fewer nor more allocations. It stops an allocation only once the
 *       successor is placed on the target. Where job, quota and limits allow both, the successor is healthy by then,
 *       unless the move is forced or the allocation must leave. A successor that is given up is stopped.
 *   <li>PL31: No entry stops a serving replica of a group that then lacks more than its job allows, whatever the others
 *       lack it for, unless an operator or the deadline of a drain demands it. A rebalancing moves the groups of a job
 *       one after another, and is an outage only if its request allows that.
 *   <li>PL32: An allocation and its successor are both live only while the job allows two at once.
 *   <li>PL33: A move is done only if its successor is healthy. At most three are under way to a node, and three
 *       failures in a row halt them.
 *   <li>PL34: At rest a move is over, or waits for the budget of its job, an earlier move or a reservation.
 * </ul>
 */
final class PlacementChecker {
    /** A new blocked evaluation replaces the one before, which is cancelled some entries later. */
    private static final int BLOCKED_MAX = 4;

    private final Findings findings;
    private final LongSupplier wallClock;
    private final AccountChecker accounts;
    private final TopologyChecker topology;

    PlacementChecker(Findings findings, LongSupplier wallClock) {
        this.findings = findings;
        this.wallClock = wallClock;
        accounts = new AccountChecker(findings);
        topology = new TopologyChecker(findings);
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
                findings.metIf(
                        old.origin().jobVersion() != row.origin().jobVersion()
                                && JobDemand.timeLimitMs(old, entry.before()) < JobDemand.timeLimitMs(row, view),
                        EngineMark.TIME_LIMIT_RAISED);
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
            findings.metIf(
                    row.failures().stream()
                            .anyMatch(failure -> failure.restrictions().contains(Claim.TIME_LIMIT)),
                    EngineMark.TIME_LIMIT_KEPT);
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
        accounts.check(entry);
        topology.check(entry);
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
        boolean isWithinCapacity = usage.free().stream().allMatch(amount -> amount >= 0);
        boolean hasNew = live.stream().anyMatch(row -> row.createIndex() == view.index());
        findings.check(hasNew ? isWithinCapacity : !usage.isOvercommitted(), "PL1", "a node is overcommitted by", live);
        findings.metIf(!isWithinCapacity, EngineMark.PROBE_MISSED_PARTS);
        List<Long> free = List.of(
                (long) view.freeCpuMhz(ordinal), (long) view.freeMemoryMb(ordinal), (long) view.freeDiskMb(ordinal));
        findings.check(
                free.equals(usage.free().subList(0, free.size())) && view.liveCountOn(ordinal) == live.size(),
                "H5",
                "the free capacity contradicts the allocations of",
                node.id());
    }

    /** PL6 to PL8, and PL12. */
    private static boolean keepsVersionInMove(AppliedEntry entry, Allocation row) {
        AllocationId id = row.previous();
        Allocation previous = id == null ? null : entry.before().allocation(id);
        return previous != null
                && JobBudget.isUnderWay(entry.before(), previous.id())
                && previous.origin().jobVersion() == row.origin().jobVersion();
    }

    private void checkPlaced(AppliedEntry entry, Allocation row) {
        StateView view = entry.after();
        NodeRow node = entry.before().node(row.nodeId());
        JobVersion current = view.job(row.slot().job());
        JobVersion version = JobDemand.versionOf(row, view);
        TaskGroup group = version == null
                ? null
                : version.spec().group(row.slot().group()).orElse(null);
        if (node == null || !NodeUsage.acceptsWork(node)) {
            findings.violate(
                    "PL7",
                    "placed on a node that accepts no work: " + Descriptions.describe(row) + ", "
                            + Descriptions.describe(node));
        } else if (current == null || current.stopped() || version == null || group == null) {
            findings.violate("PL6", "placed for a job or version that is not desired: " + Descriptions.describe(row));
        } else {
            boolean mayBeOlder = JobDemand.hasUnfinishedDeployment(view, current) || keepsVersionInMove(entry, row);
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
