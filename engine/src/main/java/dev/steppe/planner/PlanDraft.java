package dev.steppe.planner;

import dev.steppe.base.Invariant;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.PlanSize;
import dev.steppe.model.placement.QuotaShortage;
import dev.steppe.model.placement.Usage;
import dev.steppe.model.quota.QuotaBudget;
import dev.steppe.rank.PlacementChoice;
import dev.steppe.rank.PlacementSearch;
import dev.steppe.rank.Wish;
import dev.steppe.reconcile.ReconcileResult.Placement;
import dev.steppe.state.proposal.ProposedState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Builds the plan of one attempt; see {@code engine/docs/reference/evaluations.md}, Plans. Used once, with the
 * planner's search.
 */
final class PlanDraft {
    private final ProposedState proposal;
    private final PlacementSearch search;
    private final TermsSource terms;
    private final PlanLimits limits;
    private final boolean isGuess;
    private final List<Plan.Place> places = new ArrayList<>();
    private final List<Plan.Stop> stops = new ArrayList<>();
    private final List<Plan.Mark> marks = new ArrayList<>();
    private final List<Plan.Eviction> evictions = new ArrayList<>();
    private final SortedMap<String, Integer> unplaced = new TreeMap<>();
    private final SortedMap<String, Integer> dropped = new TreeMap<>();
    private final SortedMap<String, Integer> preemptions = new TreeMap<>();
    private final SortedMap<String, FleetVerdicts> failures = new TreeMap<>();
    private final SortedMap<String, GroupContext> failedTerms = new TreeMap<>();
    private final SortedMap<String, QuotaShortage> quotaShortages = new TreeMap<>();
    private final SortedMap<String, Integer> expected = new TreeMap<>();
    /** By group; never iterated. */
    private final Map<String, Set<Long>> failedVersions = new HashMap<>();

    private Allocation.@Nullable Origin lastOrigin; // equal origins in a plan share one object
    private String fullNodeId = "";
    private boolean hasMore;
    private long sizeBytes;
    private String lastGroup = "";
    private long planVersion = -1;
    private boolean needsLessThanRequested;
    private @Nullable GroupContext lastPlacementTerms;

    /** Provides the placement terms of a planner. */
    @FunctionalInterface
    interface TermsSource {
        /** The terms of a group in this version. */
        GroupContext of(JobVersion version, String group);
    }

    /**
     * {@code isGuess}: plans are in flight that may be refused, so an allocation that finds no node now may find one
     * later.
     */
    PlanDraft(ProposedState proposal, PlacementSearch search, TermsSource terms, PlanLimits limits, boolean isGuess) {
        this.proposal = proposal;
        this.search = search;
        this.terms = terms;
        this.limits = limits;
        this.isGuess = isGuess;
    }

    /** Adds the stops, which must come first, and frees their resources and their part of the quota. */
    void stop(List<Plan.Stop> wanted, @Nullable QuotaBudget quota) {
        for (Plan.Stop stop : fitting(wanted, limits.rowsMax())) {
            stops.add(stop);
            free(stop.id());
            if (quota != null) {
                quota.release(usageOf(stop));
            }
        }
    }

    /** The updates that fit into the plan. */
    List<Plan.InPlace> update(List<Plan.InPlace> wanted) {
        return fitting(wanted, limits.rowsMax() - stops.size());
    }

    /** The marks that fit into the plan. */
    List<Plan.Mark> mark(List<Plan.Mark> wanted) {
        return fitting(wanted, Integer.MAX_VALUE);
    }

    /** The first rows, at most {@code countMax} and as many as have enough bytes left; reserves their bytes. */
    private <T> List<T> fitting(List<T> wanted, int countMax) {
        long roomFor = (limits.bytesMax() - sizeBytes) / PlanSize.ROW_BYTES;
        int count = (int) Math.max(0, Math.min(Math.min(wanted.size(), countMax), roomFor));
        hasMore |= count < wanted.size();
        sizeBytes += (long) PlanSize.ROW_BYTES * count;
        return wanted.subList(0, count);
    }

    /**
     * The most bytes that the allocations of the plan take in the log. Above the limit only if nothing was left to put
     * off.
     */
    long sizeBytes() {
        return sizeBytes;
    }

    /** Places the wanted allocations in at most {@code rowsLeft} rows; none if the stops did not fit into the plan. */
    void place(List<Placement> wanted, int rowsLeft) {
        int left = hasMore ? 0 : rowsLeft;
        for (Placement placement : wanted) {
            int rows = placement.stop() == null ? 1 : 2;
            if (rows > left) {
                hasMore = true;
                return;
            }
            left -= place(placement) ? rows : 0;
            if (hasMore || !isSure()) {
                return;
            }
        }
    }

    private boolean place(Placement wanted) {
        boolean isAnywhere = wanted.onlyNodeId().isEmpty();
        if (isAnywhere && failures.containsKey(wanted.group()) && !isOtherVersion(wanted) && !releasesQuota(wanted)) {
            // If one allocation finds no node, its siblings of the same version are not tried.
            countUnplaced(wanted);
            return false;
        }
        GroupContext now = termsOf(wanted);
        Plan.Stop stop = wanted.stop();
        Allocation freed = stop == null ? null : free(stop.id());
        now.feasibility().use(proposal, wanted.ordinal());
        ClaimFilter claims = now.claims();
        if (claims != null) {
            boolean isNoLarger =
                    freed != null && freed.resources().covers(now.group().resources());
            claims.replace(freed != null && isNoLarger ? proposal.view().node(freed.nodeId()) : null);
        }
        Wish request = now.request(wanted.ordinal(), where(wanted, now), false, wanted.canary());
        QuotaFilter quota = now.quota();
        PlacementChoice placementChoice =
                quota == null ? choose(request, now) : chooseWithin(quota, wanted, request, now);
        if (placementChoice == null) {
            fail(wanted, now, request);
            if (freed != null) {
                search.keep(freed);
            }
            return false;
        }
        long placeBytes = sizeOf(wanted, placementChoice);
        if (sizeBytes > 0 && sizeBytes + placeBytes > limits.bytesMax()) {
            hasMore = true;
            if (freed != null) {
                search.keep(freed);
            }
            return false;
        }
        sizeBytes += placeBytes;
        lastGroup = wanted.group();
        take(wanted, placementChoice);
        if (claims != null) {
            claims.placed(placementChoice.node().ordinal());
        }
        return true;
    }

    /** Chooses a node and charges the quota, or notes the limit that is in the way. */
    private @Nullable PlacementChoice chooseWithin(
            QuotaFilter quota, Placement wanted, Wish request, GroupContext now) {
        QuotaBudget budget = quota.budget();
        Usage released = usageOf(wanted.stop());
        budget.release(released);
        QuotaShortage shortage = quota.shortage();
        if (shortage == null) {
            PlacementChoice choice = chooseByParts(quota, request, now);
            Usage needed = choice == null ? Usage.NONE : Usage.of(choice.resources(), choice.held());
            shortage = budget.shortage(needed);
            if (choice != null && shortage == null) {
                budget.take(needed);
                return choice;
            }
        }
        budget.take(released);
        if (shortage != null) {
            quotaShortages.putIfAbsent(wanted.group(), shortage);
        }
        return null;
    }

    /** Prefers a node whose cores and devices the quota allows; any other shows which limit is in the way. */
    private @Nullable PlacementChoice chooseByParts(QuotaFilter quota, Wish request, GroupContext now) {
        if (!quota.usage().dependsOnNode()) {
            return choose(request, now);
        }
        search.forgetRefusals();
        PlacementChoice choice = choose(request, now);
        if (choice != null) {
            return choice;
        }
        search.forgetRefusals();
        return choose(request, now.withoutQuota());
    }

    /** Whether the allocation replaces another, and may so fit into a quota that has no room for its siblings. */
    private boolean releasesQuota(Placement wanted) {
        return wanted.stop() != null && lacksQuota(wanted.group());
    }

    /** Whether an allocation of the group exceeded the quota. */
    boolean lacksQuota(String group) {
        return quotaShortages.containsKey(group);
    }

    private Usage usageOf(Plan.@Nullable Stop stop) {
        Allocation stopped = stop == null ? null : proposal.view().allocation(stop.id());
        return stopped == null || stopped.isTerminal() ? Usage.NONE : Usage.of(stopped);
    }

    /** Takes free capacity if there is any, then that of jobs behind in the queue, and only then preempts. */
    private @Nullable PlacementChoice choose(Wish request, GroupContext now) {
        PlacementChoice placementChoice = chooseAmongClaims(request, now);
        return placementChoice == null && now.allowPreemption()
                ? chooseAmongClaims(now.request(request.ordinal(), request.where(), true, request.canary()), now)
                : placementChoice;
    }

    private @Nullable PlacementChoice chooseAmongClaims(Wish request, GroupContext now) {
        PlacementChoice placementChoice = search.choose(request, now);
        ClaimFilter claims = now.claims();
        if (placementChoice == null && claims != null && claims.widen()) {
            search.forgetRefusals();
            return search.choose(request, now);
        }
        return placementChoice;
    }

    private long sizeOf(Placement wanted, PlacementChoice placementChoice) {
        int rowCount = placementChoice.victims().size() + (wanted.stop() == null ? 0 : 1);
        boolean isException = wanted.previous() != null || wanted.version().version() != planVersion(wanted);
        return search.nodeIdBytes(placementChoice.node().ordinal())
                + PlanSize.ofPlace(placementChoice.held(), isException)
                + (long) PlanSize.ROW_BYTES * rowCount
                + (wanted.group().equals(lastGroup) ? 0 : PlanSize.ofGroup(wanted.group()));
    }

    /** The job's current version, which is that of the plan. */
    private long planVersion(Placement wanted) {
        if (planVersion < 0) {
            JobVersion current = proposal.view().job(wanted.version().key());
            planVersion = current == null ? wanted.version().version() : current.version();
        }
        return planVersion;
    }

    /** Whether so far only other versions of the group found no node; they may need more, or other nodes. */
    private boolean isOtherVersion(Placement wanted) {
        Set<Long> versions = failedVersions.get(wanted.group());
        return versions != null && !versions.contains(wanted.version().version());
    }

    /**
     * Records that {@code count} allocations of the group will find no node, and collects the verdicts of all nodes
     * before other groups use their capacity. The count includes the allocations that are tried nevertheless.
     */
    void expectFailure(GroupContext now, int count) {
        now.feasibility().use(proposal, 0);
        Wish request = now.request(0, Wish.Where.ANYWHERE, false);
        failures.put(now.group().name(), FleetVerdicts.of(proposal.view(), now, request, search));
        failedTerms.put(now.group().name(), now);
        expected.put(now.group().name(), count);
    }

    private void fail(Placement wanted, GroupContext now, Wish request) {
        if (isGuess) {
            countUnplaced(wanted); // The result will be discarded, so no reasons are needed.
            return;
        }
        FleetVerdicts known = failures.get(wanted.group());
        if (known == null) {
            failures.put(wanted.group(), FleetVerdicts.of(proposal.view(), now, request, search));
            failedTerms.put(wanted.group(), now);
        } else if (!wanted.onlyNodeId().isEmpty()) {
            known.recheck(request, search);
        }
        failedVersions
                .computeIfAbsent(wanted.group(), unused -> new HashSet<>())
                .add(wanted.version().version());
        fullNodeId = fullNodeId.isEmpty() ? wanted.onlyNodeId() : fullNodeId;
        countUnplaced(wanted);
    }

    /**
     * Counts an allocation without a node. The allocation that it would replace stays, and the replacement is retried
     * when there is capacity.
     */
    private void countUnplaced(Placement wanted) {
        unplaced.merge(wanted.group(), 1, Integer::sum);
        needsLessThanRequested |= wanted.stop() != null;
        AllocationId previous = wanted.previous();
        if (wanted.rescheduled() && previous != null && sizeBytes + PlanSize.ROW_BYTES <= limits.bytesMax()) {
            sizeBytes += PlanSize.ROW_BYTES;
            marks.add(new Plan.Mark(previous, Plan.MarkKind.FOUND_NO_NODE, 0));
        }
    }

    private void take(Placement wanted, PlacementChoice placementChoice) {
        Plan.Stop stop = wanted.stop();
        if (stop != null) {
            stops.add(stop);
        }
        for (int i = 0; i < placementChoice.victims().size(); i++) {
            Allocation victim = placementChoice.victims().get(i);
            search.stop(victim);
            evictions.add(new Plan.Eviction(victim.id(), places.size()));
            preemptions.merge(wanted.group(), 1, Integer::sum);
        }
        JobVersion version = wanted.version();
        String nodeId = search.nodeId(placementChoice.node().ordinal());
        search.place(
                new Allocation(
                        proposal.nextId(),
                        new Allocation.Slot(version.key(), wanted.group(), wanted.ordinal()),
                        nodeId,
                        originOf(version, wanted.canary()),
                        placementChoice.resources(),
                        wanted.previous(),
                        placementChoice.score(),
                        Allocation.Status.PENDING,
                        0,
                        0,
                        placementChoice.held(),
                        History.NONE),
                placementChoice.node().ordinal());
        places.add(new Plan.Place(
                wanted.group(),
                wanted.ordinal(),
                nodeId,
                placementChoice.node().specIndex(),
                version.version(),
                wanted.inDeployment(),
                wanted.previous(),
                placementChoice.score(),
                placementChoice.held(),
                wanted.canary(),
                wanted.rescheduled()));
    }

    private Allocation.Origin originOf(JobVersion version, boolean isCanary) {
        Allocation.Origin last = lastOrigin;
        long createIndex = version.indexes().createIndex();
        if (last == null
                || last.jobCreateIndex() != createIndex
                || last.jobVersion() != version.version()
                || last.canary() != isCanary) {
            last = new Allocation.Origin(createIndex, version.version(), 0, isCanary);
            lastOrigin = last;
        }
        return last;
    }

    /**
     * The nodes that are treated specially for this allocation; see {@code engine/docs/jobs/rescheduling.md}, Choosing
     * a node.
     */
    private Wish.Where where(Placement wanted, GroupContext now) {
        if (!wanted.onlyNodeId().isEmpty()) {
            return Wish.Where.only(wanted.onlyNodeId());
        }
        AllocationId id = wanted.previous();
        Allocation previous = id == null ? null : proposal.view().allocation(id);
        if (previous == null) {
            return Wish.Where.ANYWHERE;
        }
        Set<String> penalised = new HashSet<>(); // never iterated
        if (previous.status().client() == ClientStatus.FAILED) {
            penalised.add(previous.nodeId());
        }
        previous.history().tracker().attempts().forEach(attempt -> penalised.add(attempt.previousNodeId()));
        return new Wish.Where("", preferred(previous, now), penalised);
    }

    /**
     * The node with the predecessor's data, if the group wants to keep the data and the job its datacenters and pool.
     */
    private String preferred(Allocation previous, GroupContext now) {
        boolean wantsData =
                now.group().needs().stickyDisk() || now.group().needs().migrateDisk();
        NodeRow node = proposal.view().node(previous.nodeId());
        JobVersion old = proposal.view()
                .jobVersion(
                        previous.slot().job(),
                        previous.origin().jobCreateIndex(),
                        previous.origin().jobVersion());
        boolean isSamePlace = old != null
                && old.spec().nodePool().equals(now.version().spec().nodePool())
                && old.spec().datacenters().equals(now.version().spec().datacenters());
        return wantsData && isSamePlace && node != null && node.isReady() ? previous.nodeId() : "";
    }

    private GroupContext termsOf(Placement wanted) {
        GroupContext last = lastPlacementTerms;
        if (last != null && last.areOf(wanted)) {
            return last;
        }
        GroupContext next = terms.of(wanted.version(), wanted.group());
        lastPlacementTerms = next;
        return next;
    }

    /** Frees the resources of a stopped allocation; null if it held none. */
    private @Nullable Allocation free(AllocationId id) {
        Allocation allocation = proposal.view().allocation(id);
        if (allocation == null) {
            throw Invariant.broken("an allocation that is to be stopped is not there", id.toString());
        }
        if (allocation.isTerminal() || proposal.isStopped(id)) {
            return null;
        }
        search.stop(allocation);
        return allocation;
    }

    /** Removes all placements and the stops that depend on them, because an all-at-once plan is incomplete. */
    void dropPlaces(List<Plan.Stop> permanentStops) {
        places.forEach(place -> dropped.merge(place.group(), 1, Integer::sum));
        places.clear();
        sizeBytes = 0;
        evictions.clear();
        preemptions.clear();
        stops.retainAll(new HashSet<>(permanentStops));
    }

    /** The groups that found no node, by name. */
    List<GroupFailure> failures() {
        if (failures.isEmpty()) {
            return List.of();
        }
        List<GroupFailure> all = new ArrayList<>();
        failures.forEach((group, verdicts) -> all.add(verdicts.failure(
                Math.max(unplaced.getOrDefault(group, 0), expected.getOrDefault(group, 0)),
                quotaShortages.get(group))));
        return all;
    }

    /** The placement terms of the groups that found no node. */
    SortedMap<String, GroupContext> failedTerms() {
        return failedTerms;
    }

    /** The verdicts of all nodes when the first allocation of the group found no node; empty if all were placed. */
    List<NodeVerdict> verdicts(String group) {
        FleetVerdicts requested = failures.get(group);
        return requested == null ? List.of() : requested.verdicts();
    }

    /** The first node without capacity among those where an allocation must run on that very node; empty if none. */
    String fullNodeId() {
        return fullNodeId;
    }

    /**
     * Whether a replacement found no node. It would free its predecessor's resources, so less free capacity than it
     * requests may help.
     */
    boolean needsLessThanRequested() {
        return needsLessThanRequested;
    }

    /** Whether the result does not depend on the plans in flight. */
    boolean isSure() {
        return !isGuess || unplaced.isEmpty();
    }

    boolean hasMore() {
        return hasMore;
    }

    List<Plan.Place> places() {
        return places;
    }

    /** Whether some placements replace failed allocations. */
    boolean hasReschedules() {
        for (Plan.Place place : places) {
            if (place.rescheduled()) {
                return true;
            }
        }
        return false;
    }

    List<Plan.Stop> stops() {
        return stops;
    }

    /** {@code wanted} and the marks of this draft, without DISCONNECTED and RECONNECTED for stopped allocations. */
    List<Plan.Mark> marksWith(List<Plan.Mark> wanted) {
        if (wanted.isEmpty()) {
            return marks;
        }
        Set<AllocationId> stopped = new HashSet<>(); // never iterated
        stops.forEach(stop -> stopped.add(stop.id()));
        List<Plan.Mark> all = new ArrayList<>(wanted);
        all.removeIf(mark -> stopped.contains(mark.id())
                && (mark.kind() == Plan.MarkKind.DISCONNECTED || mark.kind() == Plan.MarkKind.RECONNECTED));
        all.addAll(marks);
        return all;
    }

    List<Plan.Eviction> evictions() {
        return evictions;
    }

    /** How many allocations of the group have no node, or had one that {@link #dropPlaces} removed. */
    int queued(String group) {
        return unplaced.getOrDefault(group, 0) + dropped.getOrDefault(group, 0);
    }

    SortedMap<String, Integer> preemptions() {
        return preemptions;
    }
}
