package dev.steppe.planner;

import dev.steppe.base.Invariant;
import dev.steppe.capacity.GroupResources;
import dev.steppe.claim.NodeAmounts;
import dev.steppe.feasible.PlacementConstraints;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.PlanSize;
import dev.steppe.rank.Charge;
import dev.steppe.rank.PlacementChoice;
import dev.steppe.rank.PlacementSearch;
import dev.steppe.rank.Wish;
import dev.steppe.reconcile.JobMoves;
import dev.steppe.reconcile.ReconcileResult.Placement;
import dev.steppe.state.StateView;
import dev.steppe.state.proposal.PlanPlacements;
import dev.steppe.state.proposal.ProposedState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Builds the plan of one attempt; see {@code engine/docs/reference/evaluations.md}, Plans. Used once, with the
 * planner's search.
 */
final class PlanDraft {
    /** The largest initial capacity of the columns: an all-at-once plan has no row limit, and may fail early. */
    private static final int EXPECTED_MAX = 4_096;

    private final ProposedState proposal;
    private final PlacementSearch search;
    private final TermsSource source;
    private final PlanLimits limits;
    private final boolean isGuess;
    private final List<Plan.Stop> stops = new ArrayList<>();
    private final List<Plan.Mark> marks = new ArrayList<>();
    private final SortedMap<String, GroupTally> tallies = new TreeMap<>(); // by group; empty for most plans
    private @Nullable PlanPlacements placements; // null while there are none
    private @Nullable Evictions evictions; // null while there are none
    private PlanPlacements.@Nullable Kind lastKind;
    private @Nullable GroupContext lastTerms;
    private long planVersion;
    private int expectedCount;
    private String fullNodeId = "";
    private boolean hasMore;
    private boolean hasUnplaced;
    private long sizeBytes;
    private String lastGroup = "";
    private boolean needsLessThanRequested;
    private boolean keepsVerdicts;

    /** Provides the placement terms of a planner. */
    interface TermsSource {
        /** The terms of a group in this version. */
        GroupContext terms(JobVersion version, String group);

        /** What the plan may still take from its quota and the limits; the same object throughout a draft. */
        AccountBudget accounts();

        /**
         * Whether the live allocation may pass its quota and limits on; false if a reservation counts on them. Call
         * once for each allocation.
         */
        boolean mayPassOn(Allocation own);

        /** The move whose successor the plan is to place; null if there is none. */
        JobMoves.@Nullable Next nextMove();

        /** Whether the {@link PlanDraft#verdicts} of single nodes are wanted, and not only their counts. */
        boolean explainsNodes();
    }

    /**
     * An empty draft.
     *
     * @param isGuess whether plans are in flight that may be refused or free capacity, so that an allocation that finds
     *     no node now may find one later
     */
    PlanDraft(ProposedState proposal, PlacementSearch search, TermsSource source, PlanLimits limits, boolean isGuess) {
        this.proposal = proposal;
        this.search = search;
        this.source = source;
        this.limits = limits;
        this.isGuess = isGuess;
        keepsVerdicts = source.explainsNodes();
    }

    /** Adds the stops, which must come first, and frees their resources and their part of the accounts. */
    void stop(List<Plan.Stop> wanted) {
        List<Plan.Stop> fitting = fitting(wanted, limits.rowsMax());
        for (int i = 0; i < fitting.size(); i++) {
            Plan.Stop stop = fitting.get(i);
            stops.add(stop);
            Allocation stopped = existing(stop.id());
            free(stopped);
            if (source.accounts().counts(stopped) && source.mayPassOn(stopped)) {
                source.accounts().stop(stopped, stop.lost());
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

    /** The first rows that fit into the remaining bytes, at most {@code countMax}; reserves their bytes. */
    private <T> List<T> fitting(List<T> wanted, int countMax) {
        long roomFor = (limits.bytesMax() - sizeBytes) / PlanSize.ROW_BYTES;
        int count = (int) Math.max(0, Math.min(Math.min(wanted.size(), countMax), roomFor));
        hasMore |= count < wanted.size();
        sizeBytes += (long) PlanSize.ROW_BYTES * count;
        return count == wanted.size() ? wanted : wanted.subList(0, count);
    }

    /**
     * An upper bound of the bytes that the plan's allocations take in the log. It exceeds the limit only if nothing
     * could be deferred to the next plan.
     */
    long sizeBytes() {
        return sizeBytes;
    }

    /**
     * Places the wanted allocations in at most {@code rowsLeft} rows; none if the stops did not fit into the plan.
     *
     * @param version the job version of the plan
     */
    void place(List<Placement> wanted, long version, int rowsLeft) {
        int left = hasMore ? 0 : rowsLeft;
        long wantedCount = 0;
        for (int i = 0; i < wanted.size(); i++) {
            // A partly placed group usually gets only a few freed slots, so it counts as one row.
            wantedCount += wanted.get(i).ordinal() == 0 ? wanted.get(i).count() : 1;
            keepsVerdicts |= !wanted.get(i).onlyNodeId().isEmpty(); // Its failure corrects the verdict of that node.
        }
        planVersion = version;
        expectedCount = (int) Math.max(0, Math.min(wantedCount, Math.min(left, EXPECTED_MAX)));
        for (int i = 0; i < wanted.size(); i++) {
            Placement placement = wanted.get(i);
            int rows = placement.stop() == null ? 1 : 2;
            for (int number = 0; number < placement.count(); number++) {
                if (rows > left) {
                    hasMore = true;
                    return;
                }
                if (isHopeless(placement)) {
                    countUnplaced(placement, placement.count() - number);
                    break;
                }
                left -= place(placement, placement.ordinal() + number) ? rows : 0;
                if (hasMore || !isSure()) {
                    return;
                }
            }
        }
    }

    /**
     * Whether the placement is not worth trying. After a sibling has failed, only a replacement is tried, and only if
     * its predecessor frees something that it can use.
     */
    private boolean isHopeless(Placement wanted) {
        if (!hasSiblingFailed(wanted)) {
            return false;
        }
        Plan.Stop stop = wanted.stop();
        Allocation stopped = stop == null ? null : existing(stop.id());
        NodeRow node =
                stopped == null || stopped.isTerminal() ? null : proposal.view().node(stopped.nodeId());
        return node == null || !(node.isReady() || freesOtherNodes(termsOf(wanted)));
    }

    private static boolean freesOtherNodes(GroupContext now) {
        return PlacementConstraints.hasDistinctProperty(now.version().spec(), now.group());
    }

    /**
     * Whether an allocation of the same version has found no node. Other versions may need less, or other nodes, and a
     * replacement may fit into an account that has no room for its siblings.
     */
    private boolean hasSiblingFailed(Placement wanted) {
        GroupTally tally = tallies.get(wanted.group());
        if (tally == null || tally.failure == null || !wanted.onlyNodeId().isEmpty()) {
            return false;
        }
        boolean isOtherVersion = !tally.failedVersions.isEmpty()
                && !tally.failedVersions.contains(wanted.version().version());
        AccountBudget.Shortage shortage = tally.shortage;
        boolean mayInherit =
                shortage != null && (shortage.limits().isEmpty() ? wanted.stop() != null : wanted.previous() != null);
        return !isOtherVersion && !mayInherit;
    }

    private boolean place(Placement wanted, int ordinal) {
        JobMoves.Next move = source.nextMove();
        if (move == null || !move.allocation().id().equals(wanted.previous())) {
            return place(wanted, ordinal, termsOf(wanted));
        }
        // The constraints count the successor in place of its predecessor, also if that keeps running.
        boolean isSetAside = move.startsFirst() && free(move.allocation());
        boolean isPlaced = place(wanted, ordinal, termsOf(wanted).forMove(move.holdsRoom()));
        if (isSetAside) {
            search.keep(move.allocation());
        }
        return isPlaced;
    }

    /** Whether a successor of the group needs nothing of the node that the allocation does not have. */
    private static boolean hasAllFor(TaskGroup group, Allocation freed) {
        if (!freed.resources().covers(group.resources())) {
            return false;
        }
        NodeAmounts need = NodeAmounts.of(group);
        return NodeAmounts.of(freed.resources(), freed.held()).withoutPorts().covers(need)
                && need.staticPorts().stream().allMatch(freed.held()::hasPort);
    }

    private boolean place(Placement wanted, int ordinal, GroupContext now) {
        Plan.Stop stop = wanted.stop();
        Allocation stopped = stop == null ? null : existing(stop.id());
        Allocation freed = stopped != null && free(stopped) ? stopped : null;
        now.feasibility().use(proposal, ordinal);
        ClaimFilter claims = now.claims();
        if (claims != null) {
            claims.follow(wanted.previous());
            claims.replace(
                    freed != null && hasAllFor(now.group(), freed)
                            ? proposal.view().node(freed.nodeId())
                            : null);
        }
        Wish request =
                now.request(ordinal, NodePreference.of(wanted, stopped, now, proposal.view()), false, wanted.canary());
        AccountFilter accounts = now.accounts();
        PlacementChoice choice = null;
        if (stopped == null || !hasSiblingFailed(wanted) || mayFitInPlaceOf(stopped, request, now)) {
            choice = accounts == null ? choose(request, now) : chooseReplacing(accounts, wanted, request, now);
        }
        if (choice == null) {
            fail(wanted, now, request);
        } else if (reserveBytes(wanted, choice)) {
            take(wanted, request, now, choice);
            if (claims != null) {
                claims.placed(choice.nodeOrdinal());
            }
            return true;
        }
        if (freed != null) {
            search.keep(freed);
        }
        return false;
    }

    /**
     * Whether the predecessor may have freed enough for its replacement. If not, that saves a search of all nodes,
     * which has already failed for a sibling.
     */
    private boolean mayFitInPlaceOf(Allocation stopped, Wish request, GroupContext now) {
        Wish.Where there = Wish.Where.only(stopped.nodeId());
        return freesOtherNodes(now)
                || choose(now.request(request.ordinal(), there, false, request.canary()), now.withoutAccounts())
                        != null;
    }

    /** Like {@link #chooseWithin}, with what the placement gets back from its predecessor. */
    private @Nullable PlacementChoice chooseReplacing(
            AccountFilter accounts, Placement wanted, Wish request, GroupContext now) {
        AllocationId id = wanted.previous();
        Allocation previous = id != null && proposal.isStopped(id) ? existing(id) : null;
        if (previous == null || previous.isTerminal()) {
            return chooseWithin(accounts, request, now);
        }
        AccountBudget budget = accounts.budget();
        if (wanted.stop() != null && source.mayPassOn(previous)) {
            budget.stop(previous, /* isLost= */ false);
        }
        if (!budget.hasStopped(previous)) {
            return chooseWithin(accounts, request, now);
        }
        // Without this, no update could pass a limit that is used up.
        NamedAmounts inherited = previous.held().limits().min(accounts.least().ofLimits());
        budget.inherit(inherited);
        PlacementChoice choice = chooseWithin(accounts, request, now);
        if (choice == null) {
            budget.inherit(inherited.times(-1));
            if (wanted.stop() != null) {
                budget.keep(previous);
            }
        }
        return choice;
    }

    /** Chooses a node and charges the accounts, or notes why they are in the way. */
    private @Nullable PlacementChoice chooseWithin(AccountFilter accounts, Wish request, GroupContext now) {
        AccountBudget budget = accounts.budget();
        Charge need = accounts.least();
        if (budget.allows(need)) {
            PlacementChoice choice = chooseByParts(accounts, request, now);
            if (choice == null) {
                return null;
            }
            need = Charge.of(choice.resources(), choice.held());
            if (budget.allows(need)) {
                budget.take(need);
                return choice;
            }
        }
        PlacementChoice evicting = isGuess || !now.allowPreemption()
                ? null
                : new AccountEviction(search, accounts, request).choose(now, terms -> choose(request, terms));
        if (evicting != null) {
            budget.take(Charge.of(evicting.resources(), evicting.held()));
        } else if (!lacksQuota(now.group().name()) && !budget.allows(need)) {
            tallyOf(now.group().name()).shortage = budget.shortage(need);
        }
        return evicting;
    }

    /** Prefers a node whose cores and devices the quota allows; any other shows which limit is in the way. */
    private @Nullable PlacementChoice chooseByParts(AccountFilter accounts, Wish request, GroupContext now) {
        if (!accounts.dependsOnNode()) {
            return choose(request, now);
        }
        search.forgetRefusals();
        PlacementChoice choice = choose(request, now);
        if (choice != null) {
            return choice;
        }
        search.forgetRefusals();
        return choose(request, now.withoutAccounts());
    }

    /** By ordinal, what a node would have free for the job without the placements of this draft. */
    IntFunction<NodeAmounts> roomWithoutPlaces(
            Function<String, GroupContext> termsOfGroup, @Nullable ClaimFilter claims) {
        StateView view = proposal.view();
        PlanPlacements own = placements();
        Map<Integer, NodeAmounts> taken = new HashMap<>(); // never iterated
        for (Plan.Place place : own == null ? List.<Plan.Place>of() : own.places()) {
            NodeRow node = Objects.requireNonNull(view.node(place.nodeId()));
            GroupResources resources =
                    GroupResources.of(termsOfGroup.apply(place.group()).group());
            taken.merge(node.ordinal(), NodeAmounts.of(resources.on(node.node()), place.held()), NodeAmounts::plus);
        }
        return ordinal -> {
            NodeAmounts free = NodeAmounts.of(search.free(ordinal), Held.NONE)
                    .plus(NodeAmounts.partsOf(view.nodeAt(ordinal).node(), proposal.heldOn(ordinal)))
                    .plus(taken.getOrDefault(ordinal, NodeAmounts.NONE));
            return claims == null ? free : claims.unclaimed(ordinal, free);
        };
    }

    /** Whether an allocation of the group exceeded the quota, or a limit of the region. */
    boolean lacksQuota(String group) {
        GroupTally tally = tallies.get(group);
        return tally != null && tally.lacksBudget();
    }

    /** Why the accounts refused an allocation of the group; null if they did not. */
    AccountBudget.@Nullable Shortage shortage(String group) {
        GroupTally tally = tallies.get(group);
        return tally == null ? null : tally.shortage;
    }

    /** Takes free capacity if there is any, then that of jobs behind in the queue, and only then preempts. */
    private @Nullable PlacementChoice choose(Wish request, GroupContext now) {
        PlacementChoice granted = chooseGranted(request, now);
        PlacementChoice placementChoice = granted == null ? chooseAmongClaims(request, now) : granted;
        // The rows of plans in flight cannot be evicted, so the attempt has to wait for a view that has them.
        return (placementChoice == null && now.allowPreemption() && !isGuess)
                ? chooseAmongClaims(now.request(request.ordinal(), request.where(), true, request.canary()), now)
                : placementChoice;
    }

    /** The next of the job's {@linkplain ClaimFilter#ownNode own nodes} on which the request fits, or null. */
    private @Nullable PlacementChoice chooseGranted(Wish request, GroupContext now) {
        ClaimFilter claims = now.claims();
        if (claims == null || claims.ownNode() == ClaimFilter.NONE || !search.isOnlyPacked(request)) {
            return null;
        }
        for (; claims.ownNode() != ClaimFilter.NONE; claims.passOwnNode()) {
            int ordinal = claims.ownNode();
            if (ordinal < proposal.view().nodeCount()
                    && proposal.view().nodeAt(ordinal).isReady()) {
                Wish.Where there = Wish.Where.only(search.nodeId(ordinal));
                PlacementChoice choice =
                        search.choose(now.request(request.ordinal(), there, false, request.canary()), now);
                if (choice != null) {
                    return choice;
                }
            }
        }
        return null;
    }

    private @Nullable PlacementChoice chooseAmongClaims(Wish request, GroupContext now) {
        ClaimFilter claims = now.claims();
        PlacementChoice placementChoice = claims != null && claims.maySpareReservations()
                ? chooseBesideReservations(request, now, claims)
                : search.choose(request, now);
        if (placementChoice == null && claims != null && claims.widen()) {
            search.forgetRefusals();
            return search.choose(request, now);
        }
        return placementChoice;
    }

    /**
     * A job that may take reserved room does so last, unless it prefers some nodes. Otherwise bin packing would fill
     * the node that is being emptied for a larger job, while jobs behind both get the other free room.
     */
    private @Nullable PlacementChoice chooseBesideReservations(Wish request, GroupContext now, ClaimFilter claims) {
        if (search.isOnlyPacked(request)) {
            claims.setSparesReservations(true);
            PlacementChoice choice = search.choose(request, now);
            claims.setSparesReservations(false);
            if (choice != null || !claims.stopSparingReservations()) {
                return choice;
            }
            search.forgetRefusals();
        } else if (claims.stopSparingReservations()) {
            search.forgetRefusals();
        }
        return search.choose(request, now);
    }

    /** Returns false if the placement is left to the next plan, because this one would become too long. */
    private boolean reserveBytes(Placement wanted, PlacementChoice choice) {
        int rowCount = choice.victims().size() + (wanted.stop() == null ? 0 : 1);
        boolean isException = wanted.previous() != null || wanted.version().version() != planVersion;
        long placeBytes = search.nodeIdBytes(choice.nodeOrdinal())
                + PlanSize.ofPlace(choice.held(), isException)
                + (long) PlanSize.ROW_BYTES * rowCount
                + (wanted.group().equals(lastGroup) ? 0 : PlanSize.ofGroup(wanted.group()));
        if (sizeBytes > 0 && sizeBytes + placeBytes > limits.bytesMax()) {
            hasMore = true;
            return false;
        }
        sizeBytes += placeBytes;
        lastGroup = wanted.group();
        return true;
    }

    /**
     * Records that {@code count} allocations of the group will find no node, and collects the verdicts of all nodes
     * before other groups use their capacity. The count includes the allocations that are tried nevertheless.
     */
    void expectFailure(GroupContext now, int count) {
        now.feasibility().use(proposal, 0);
        GroupTally tally = tallyOf(now.group().name());
        keepsVerdicts = true;
        tally.failure = failureOf(now, now.request(0, Wish.Where.ANYWHERE, false));
        tally.expectedCount = count;
    }

    private void fail(Placement wanted, GroupContext now, Wish request) {
        countUnplaced(wanted, 1);
        if (isGuess) {
            return; // The result will be discarded, so no reasons are needed.
        }
        GroupTally tally = tallyOf(wanted.group());
        if (tally.failure == null) {
            tally.failure = failureOf(now, request);
        } else if (!wanted.onlyNodeId().isEmpty()) {
            Objects.requireNonNull(tally.failure.verdicts()).recheck(request, search);
        }
        tally.failedVersions.add(wanted.version().version());
        fullNodeId = fullNodeId.isEmpty() ? wanted.onlyNodeId() : fullNodeId;
    }

    private GroupTally.Failure failureOf(GroupContext now, Wish request) {
        FleetCounts counts = keepsVerdicts ? null : FleetCounts.of(now, request, search, proposal);
        if (counts != null) {
            return new GroupTally.Failure(now, () -> counts, null);
        }
        FleetVerdicts verdicts = FleetVerdicts.of(proposal, now, request, search);
        return new GroupTally.Failure(now, verdicts::counts, verdicts);
    }

    private GroupTally tallyOf(String group) {
        return tallies.computeIfAbsent(group, _ -> new GroupTally());
    }

    /**
     * Counts allocations without a node. An allocation that would be replaced stays, and the replacement is retried
     * when there is capacity.
     */
    private void countUnplaced(Placement wanted, int count) {
        tallyOf(wanted.group()).unplacedCount += count;
        hasUnplaced = true;
        needsLessThanRequested |= wanted.stop() != null;
        if (wanted.rescheduled()) {
            markForRetry(wanted.previous());
        }
    }

    private void markForRetry(@Nullable AllocationId previous) {
        if (previous != null
                && existing(previous).history().tracker().last() != History.Last.FOUND_NO_NODE
                && sizeBytes + PlanSize.ROW_BYTES <= limits.bytesMax()) {
            sizeBytes += PlanSize.ROW_BYTES;
            marks.add(new Plan.Mark(previous, Plan.MarkKind.FOUND_NO_NODE, 0));
        }
    }

    private void take(Placement wanted, Wish request, GroupContext now, PlacementChoice choice) {
        if (placements == null) {
            placements = new PlanPlacements(proposal.view(), planVersion, expectedCount);
        }
        PlanPlacements placed = placements;
        Plan.Stop stop = wanted.stop();
        if (stop != null) {
            stops.add(stop);
        }
        int node = choice.nodeOrdinal();
        PlanPlacements.Kind kind = kindOf(wanted, choice.resources());
        placed.add(kind, node, request.ordinal(), search.nodeId(node), search.nodeSpecIndex(node), choice.score())
                .inDeployment(wanted.inDeployment())
                .previous(wanted.previous())
                .held(choice.held())
                .rescheduled(wanted.rescheduled());
        if (evictions == null && !choice.victims().isEmpty()) {
            evictions = new Evictions(proposal, search, source.accounts(), placed.count() - 1);
        }
        if (evictions == null) {
            search.place(placed, placed.count() - 1);
        } else {
            evictions.place(placed, request, now, choice);
        }
    }

    /** Takes back the evictions that later ones have made needless. */
    void spareVictims() {
        if (evictions != null && placements != null) {
            placements = evictions.spare(
                    placements, planVersion, !stops.isEmpty(), Math.max(0, limits.bytesMax() - sizeBytes));
        }
    }

    private PlanPlacements.Kind kindOf(Placement wanted, Resources resources) {
        PlanPlacements.Kind last = lastKind;
        if (last == null
                || last.origin().canary() != wanted.canary()
                || !last.resources().equals(resources)) {
            JobVersion version = wanted.version();
            Allocation.Origin origin =
                    new Allocation.Origin(version.indexes().createIndex(), version.version(), 0, wanted.canary());
            last = new PlanPlacements.Kind(version.key(), wanted.group(), origin, resources);
            lastKind = last;
        }
        return last;
    }

    private GroupContext termsOf(Placement wanted) {
        GroupContext last = lastTerms;
        if (last != null && last.areOf(wanted.version(), wanted.group())) {
            return last;
        }
        GroupContext next = source.terms(wanted.version(), wanted.group());
        lastTerms = next;
        lastKind = null;
        return next;
    }

    private Allocation existing(AllocationId id) {
        Allocation allocation = proposal.view().allocation(id);
        if (allocation == null) {
            throw Invariant.broken("an allocation that is to be stopped does not exist", id.toString());
        }
        return allocation;
    }

    /** Frees the resources of a stopped allocation; false if it held none. */
    private boolean free(Allocation stopped) {
        if (stopped.isTerminal() || proposal.isStopped(stopped.id())) {
            return false;
        }
        search.stop(stopped);
        return true;
    }

    /**
     * Removes all placements and the stops that depend on them, because an all-at-once plan is incomplete. Replacements
     * that had a node are retried together with the replacements that had none.
     */
    void dropPlaces(List<Plan.Stop> permanentStops) {
        for (int row = 0; placements != null && row < placements.count(); row++) {
            tallyOf(placements.kind(row).group()).droppedCount++;
            if (placements.places().rescheduled(row)) {
                markForRetry(placements.places().previous(row));
            }
        }
        placements = null;
        sizeBytes = 0;
        evictions = null;
        stops.retainAll(new HashSet<>(permanentStops));
    }

    /** The groups that found no node, by name. */
    List<GroupFailure> failures() {
        if (tallies.isEmpty()) {
            return List.of();
        }
        List<GroupFailure> failures = new ArrayList<>(tallies.size());
        for (GroupTally tally : tallies.values()) {
            GroupFailure failure = tally.report();
            if (failure != null) {
                failures.add(failure);
            }
        }
        return List.copyOf(failures);
    }

    /** The placement terms of the groups that found no node. */
    SortedMap<String, GroupContext> failedTerms() {
        SortedMap<String, GroupContext> failed = new TreeMap<>();
        tallies.forEach((group, tally) -> {
            if (tally.failure != null) {
                failed.put(group, tally.failure.terms());
            }
        });
        return failed;
    }

    /**
     * The verdicts of all nodes when the first allocation of the group found no node; empty if all were placed. Only if
     * the source {@link TermsSource#explainsNodes}.
     */
    List<NodeVerdict> verdicts(String group) {
        GroupTally tally = tallies.get(group);
        return tally == null || tally.failure == null
                ? List.of()
                : Objects.requireNonNull(tally.failure.verdicts()).verdicts();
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
        return !isGuess || !hasUnplaced;
    }

    boolean hasMore() {
        return hasMore;
    }

    /** The plan's placements; null if it places nothing. */
    @Nullable
    PlanPlacements placements() {
        return placements;
    }

    List<Plan.Stop> stops() {
        return stops.isEmpty() ? List.of() : stops;
    }

    /** {@code wanted} and the marks of this draft, without DISCONNECTED and RECONNECTED for stopped allocations. */
    List<Plan.Mark> marksWith(List<Plan.Mark> wanted) {
        if (wanted.isEmpty()) {
            return marks.isEmpty() ? List.of() : marks;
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
        return evictions == null ? List.of() : evictions.forPlan();
    }

    /**
     * How many allocations of each group have no node, or had one that {@link #dropPlaces} removed; empty if the job
     * was purged.
     */
    SortedMap<String, Integer> queued(@Nullable JobVersion job) {
        SortedMap<String, Integer> queued = new TreeMap<>();
        for (TaskGroup group : job == null ? List.<TaskGroup>of() : job.spec().groups()) {
            GroupTally tally = tallies.get(group.name());
            queued.put(group.name(), tally == null ? 0 : tally.unplacedCount + tally.droppedCount);
        }
        return queued;
    }

    /** The number of preempted allocations, for each group that has any. */
    SortedMap<String, Integer> preemptions() {
        return evictions == null ? new TreeMap<>() : evictions.countsByGroup();
    }
}
