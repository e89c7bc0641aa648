package dev.steppe.planner;

import dev.steppe.feasible.PlacementConstraints;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.PlanSize;
import dev.steppe.model.placement.Usage;
import dev.steppe.rank.Charge;
import dev.steppe.rank.PlacementChoice;
import dev.steppe.rank.PlacementSearch;
import dev.steppe.rank.Wish;
import dev.steppe.rank.preempt.PreemptionSearch;
import dev.steppe.state.StateView;
import dev.steppe.state.proposal.PlanPlacements;
import dev.steppe.state.proposal.ProposedState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The evictions of one plan, and its placements from the first eviction on. Each placement chooses its victims by
 * itself, so a later victim may free enough for an earlier placement too; {@link #spare} takes such evictions back. See
 * {@code engine/docs/reference/preemption.md}. Owned by one {@link PlanDraft}.
 *
 * <p>Placements then move to the room that later victims have freed. What an all-at-once victim frees on other nodes is
 * used before anything else is evicted. A plan remains valid if a victim ends before the plan is applied.
 */
final class Evictions {
    private final ProposedState proposal;
    private final StateView view;
    private final PlacementSearch search;
    private final AccountBudget accounts;
    private final int firstRow;
    private final List<Row> rows = new ArrayList<>();
    private final Map<AllocationId, Row> rowsById = new HashMap<>(); // never iterated
    private final List<Unit> units = new ArrayList<>();
    private int firstChangedRow = Integer.MAX_VALUE; // the first row that has lost a victim or has moved
    private long leftBytes;

    /** A placement of the plan. */
    private static final class Row {
        private final int number;
        private final Wish request;
        private final GroupContext terms;
        private PlacementChoice choice;

        Row(int number, Wish request, GroupContext terms, PlacementChoice choice) {
            this.number = number;
            this.request = request;
            this.terms = terms;
            this.choice = choice;
        }

        Charge charge() {
            return Charge.of(choice.resources(), choice.held());
        }
    }

    /** One allocation or a whole gang, and the placement that evicts it. */
    private record Unit(List<Allocation> members, Row row) {
        JobKey job() {
            return members.get(0).slot().job();
        }
    }

    /** A placement that has made way for a victim, and where it was. */
    private record Withdrawn(Row row, Allocation allocation, PlacementChoice choice) {}

    /** {@code firstRow} is the first placement with victims. */
    Evictions(ProposedState proposal, PlacementSearch search, AccountBudget accounts, int firstRow) {
        this.proposal = proposal;
        this.search = search;
        this.firstRow = firstRow;
        view = proposal.view();
        this.accounts = accounts;
    }

    /** Evicts the victims of the last row of {@code placements}, and places that row. */
    void place(PlanPlacements placements, Wish request, GroupContext terms, PlacementChoice choice) {
        Row row = new Row(placements.count() - 1, request, terms, choice);
        Map<Object, List<Allocation>> byUnit = new LinkedHashMap<>();
        for (Allocation victim : choice.victims()) {
            JobKey job = victim.slot().job();
            Object key = PreemptionSearch.isEvictedWhole(job, view) ? job : victim.id();
            byUnit.computeIfAbsent(key, _ -> new ArrayList<>()).add(victim);
        }
        for (List<Allocation> members : byUnit.values()) {
            Unit unit = new Unit(members, row);
            units.add(unit);
            evict(unit);
        }
        search.place(placements, row.number);
        rows.add(row);
        rowsById.put(proposal.latestId(), row);
    }

    private void evict(Unit unit) {
        unit.members().forEach(search::stop);
        accounts.evict(accounts.freedBy(unit.members()));
    }

    /**
     * Takes back every eviction that the placements can do without, the most harmful first, and returns the placements
     * with their new nodes and parts.
     *
     * @param hasStops whether the plan stops allocations of its own job
     * @param roomBytes by how much the plan may become longer, as placements get other nodes and parts
     */
    PlanPlacements spare(PlanPlacements placements, long planVersion, boolean hasStops, long roomBytes) {
        leftBytes = roomBytes;
        // The victims of a placement are needed unless others, or the predecessors of later rows, have freed more.
        boolean hasAccounts = rows.get(0).terms.accounts() != null && view.follows(ApplyRule.EVICTIONS_FREE_AT_ONCE);
        boolean mayHelp = rows.size() > 1 ? units.size() > 1 || hasStops : units.size() > 1 && hasAccounts;
        // Apply compares a victim with the placement that evicts it, which may become another one.
        if (!mayHelp
                || rows.stream()
                                .map(row -> row.request.version().spec().priority())
                                .distinct()
                                .count()
                        > 1) {
            return placements;
        }
        boolean mountsVolumes = rows.stream()
                .anyMatch(row -> !row.request.group().needs().volumes().isEmpty());
        for (int countBefore = 0; countBefore != units.size(); ) {
            countBefore = units.size();
            List<Unit> harmfulFirst = new ArrayList<>(units);
            harmfulFirst.sort(Comparator.comparingInt(this::priorityOf)
                    .thenComparingInt(unit -> unit.members().size())
                    .reversed());
            for (Unit unit : harmfulFirst) {
                if (!(mountsVolumes && mayFreeVolumes(unit)) && canStay(unit, hasStops)) {
                    units.remove(unit);
                    firstChangedRow = Math.min(firstChangedRow, unit.row().number);
                }
            }
        }
        return firstChangedRow == Integer.MAX_VALUE ? placements : moved(placements, planVersion);
    }

    private int priorityOf(Unit unit) {
        JobVersion job = view.job(unit.job());
        return job == null ? 0 : job.spec().priority();
    }

    /** Whether a placement, on whatever node, may have taken over a volume from the unit. */
    private boolean mayFreeVolumes(Unit unit) {
        List<JobVersion> versions = view.jobVersions(unit.job());
        return versions.isEmpty()
                || versions.stream()
                        .flatMap(version -> version.spec().groups().stream())
                        .anyMatch(group -> !group.needs().volumes().isEmpty());
    }

    /**
     * Cancels the unit's eviction if the placements in its way fit without other victims; otherwise changes nothing.
     * Some groups may fit on another node while others do not, so each group on the unit's nodes is tried once as the
     * first to make way.
     */
    private boolean canStay(Unit unit, boolean hasStops) {
        List<String> groups = unit.members().stream()
                .map(member -> view.node(member.nodeId()))
                .filter(Objects::nonNull)
                .flatMap(node -> placedOn(node).stream())
                .map(placed -> placed.slot().group())
                .distinct()
                .toList();
        for (String group : groups.isEmpty() ? List.of("") : groups) {
            if (canStay(unit, group, hasStops)) {
                return true;
            }
        }
        return false;
    }

    /** The placements of the plan on the node, the latest first. */
    private List<Allocation> placedOn(NodeRow node) {
        List<Allocation> own = proposal.liveOn(node.ordinal());
        own.removeIf(allocation -> !rowsById.containsKey(allocation.id()));
        own.sort(Comparator.comparingInt(allocation -> -Objects.requireNonNull(rowsById.get(allocation.id())).number));
        return own;
    }

    private boolean canStay(Unit unit, String firstGroup, boolean hasStops) {
        List<Withdrawn> withdrawn = new ArrayList<>();
        Map<String, List<Allocation>> byNode = new TreeMap<>();
        unit.members()
                .forEach(member -> byNode.computeIfAbsent(member.nodeId(), _ -> new ArrayList<>())
                        .add(member));
        byNode.forEach((nodeId, members) -> makeWay(view.node(nodeId), members, firstGroup, withdrawn));
        Charge charge = accounts.freedBy(unit.members());
        boolean fits = accounts.allows(charge);
        unit.members().forEach(search::keep);
        accounts.take(charge);
        List<Allocation> placed = new ArrayList<>();
        for (int i = 0; fits && i < withdrawn.size(); i++) {
            PlacementChoice choice = chooseAgain(withdrawn.get(i).row(), hasStops);
            fits = choice != null;
            if (choice != null) {
                placed.add(placeAgain(withdrawn.get(i), choice));
            }
        }
        long growthBytes = -(long) PlanSize.ROW_BYTES * unit.members().size();
        for (Withdrawn before : withdrawn) {
            growthBytes += bytesOf(before.row().choice) - bytesOf(before.choice());
        }
        fits &= growthBytes <= leftBytes;
        if (fits) {
            leftBytes -= growthBytes;
            withdrawn.forEach(before -> firstChangedRow = Math.min(firstChangedRow, before.row().number));
        } else {
            placed.forEach(this::withdraw);
            evict(unit);
            withdrawn.forEach(before -> placeAgain(before, before.choice()));
        }
        return fits;
    }

    private long bytesOf(PlacementChoice choice) {
        return search.nodeIdBytes(choice.nodeOrdinal()) + PlanSize.ofPlace(choice.held(), false);
    }

    /**
     * Withdraws the placements that use ports, cores or devices of {@code members}, then others until the members fit.
     */
    private void makeWay(
            @Nullable NodeRow node, List<Allocation> members, String firstGroup, List<Withdrawn> withdrawn) {
        if (node == null) {
            return;
        }
        List<Allocation> own = placedOn(node);
        own.sort(Comparator.comparing(allocation -> !allocation.slot().group().equals(firstGroup)));
        for (Allocation allocation : own) {
            if (members.stream().anyMatch(member -> member.held().sharesPartWith(allocation.held()))) {
                withdrawn.add(withdraw(allocation));
            }
        }
        for (Allocation allocation : own) {
            if (rowsById.containsKey(allocation.id()) && !hasRoomFor(members, node)) {
                withdrawn.add(withdraw(allocation));
            }
        }
    }

    /** Whether the node has all that is counted for {@code members}: resources, named amounts and slots. */
    private boolean hasRoomFor(List<Allocation> members, NodeRow node) {
        Resources resources = Resources.NONE;
        NamedAmounts named = NamedAmounts.NONE;
        for (Allocation member : members) {
            resources = resources.plus(member.resources());
            named = named.plus(member.held().amounts());
        }
        int countMax = node.node().equipment().allocationsMax();
        return search.hasCapacity(node.ordinal(), resources)
                && (named.isEmpty() || proposal.freeAmounts(node.ordinal()).covers(named))
                && (countMax == 0 || proposal.liveCountOn(node.ordinal()) + members.size() <= countMax);
    }

    private Withdrawn withdraw(Allocation provisional) {
        Row row = Objects.requireNonNull(rowsById.remove(provisional.id()));
        search.withdraw(provisional);
        accounts.release(row.charge());
        ClaimFilter claims = row.terms.claims();
        if (claims != null) {
            claims.withdrawn(row.choice.nodeOrdinal());
        }
        return new Withdrawn(row, provisional, row.choice);
    }

    /**
     * A new choice for the row: the same node if the row still fits there, else any node; null if the row needs victims
     * or exceeds an account.
     */
    private @Nullable PlacementChoice chooseAgain(Row row, boolean hasStops) {
        Wish request = row.request;
        Wish.Where there = Wish.Where.only(row.choice.node().node().id());
        PlacementChoice choice = search.chooseWithoutVictims(
                row.terms.request(request.ordinal(), there, false, request.canary()), (ordinal, nodeClass) -> true);
        if (choice == null && mayMove(row, hasStops)) {
            row.terms.feasibility().use(proposal, request.ordinal());
            // The withdrawal of the row has made the search forget its refusals.
            choice = search.chooseWithoutVictims(request, row.terms);
            ClaimFilter claims = row.terms.claims();
            if (choice == null && claims != null && claims.widen()) { // Jobs behind give way before any victim.
                search.forgetRefusals();
                choice = search.chooseWithoutVictims(request, row.terms);
            }
        }
        boolean isAllowed = choice != null
                && (row.terms.accounts() == null || accounts.allows(Charge.of(choice.resources(), choice.held())));
        return isAllowed ? choice : null;
    }

    /**
     * Whether the row may get another node. Apply verifies volumes and siblings row by row, before later rows have
     * freed anything.
     */
    private static boolean mayMove(Row row, boolean hasStops) {
        Wish request = row.request;
        return request.where().only().isEmpty()
                && !request.where().preferred().equals(row.choice.node().node().id())
                && request.group().needs().volumes().isEmpty()
                && !(hasStops
                        && PlacementConstraints.isAboutSiblings(
                                request.version().spec(), request.group()));
    }

    private Allocation placeAgain(Withdrawn before, PlacementChoice choice) {
        Row row = before.row();
        row.choice = choice;
        Allocation allocation = before.allocation().toBuilder()
                .nodeId(choice.node().node().id())
                .resources(choice.resources())
                .held(choice.held())
                .build();
        search.place(PlanPlacements.of(allocation, choice.nodeOrdinal(), view), 0);
        rowsById.put(proposal.latestId(), row);
        accounts.take(row.charge());
        ClaimFilter claims = row.terms.claims();
        if (claims != null) {
            claims.placed(choice.nodeOrdinal());
        }
        return allocation.under(proposal.latestId());
    }

    private PlanPlacements moved(PlanPlacements before, long planVersion) {
        PlanPlacements after = new PlanPlacements(view, planVersion, before.count());
        for (int number = 0; number < before.count(); number++) {
            Plan.Place place = before.places().get(number);
            PlanPlacements.Kind kind = before.kind(number);
            PlacementChoice choice = number < firstRow ? null : rows.get(number - firstRow).choice;
            if (choice != null) {
                kind = new PlanPlacements.Kind(kind.job(), kind.group(), kind.origin(), choice.resources());
            }
            int node = choice == null ? before.nodeOrdinal(number) : choice.nodeOrdinal();
            int score = choice == null ? place.score() : choice.score();
            after.add(kind, node, place.ordinal(), search.nodeId(node), search.nodeSpecIndex(node), score)
                    .inDeployment(place.inDeployment())
                    .previous(place.previous())
                    .held(choice == null ? place.held() : choice.held())
                    .rescheduled(place.rescheduled());
        }
        return after;
    }

    /** The evictions for the plan, in the order of their placements. */
    List<Plan.Eviction> forPlan() {
        Map<String, Integer> firstOn = new HashMap<>(); // never iterated
        rows.forEach(row -> firstOn.putIfAbsent(row.choice.node().node().id(), row.number));
        List<Plan.Eviction> evictions = new ArrayList<>();
        for (Unit unit : units) {
            int place = firstChangedRow == Integer.MAX_VALUE ? unit.row().number : firstToNeed(unit, firstOn);
            unit.members().forEach(member -> evictions.add(new Plan.Eviction(member.id(), place)));
        }
        evictions.sort(Comparator.comparingInt(Plan.Eviction::place));
        return evictions;
    }

    /**
     * The first placement that may need what the unit frees. Apply frees a victim's resources only from the placement
     * that evicts it on, and after sparing an earlier placement may need them.
     */
    private int firstToNeed(Unit unit, Map<String, Integer> firstOn) {
        int place = firstToCharge(accounts.freedBy(unit.members()), Math.min(unit.row().number, firstChangedRow));
        for (Allocation member : unit.members()) {
            place = Math.min(place, firstOn.getOrDefault(member.nodeId(), Integer.MAX_VALUE));
        }
        return place == Integer.MAX_VALUE ? unit.row().number : place;
    }

    /** The first placement from {@code fromRow} on that takes from an account of {@code freed}; else the maximum. */
    private int firstToCharge(Charge freed, int fromRow) {
        if (!freed.ofQuota().equals(Usage.NONE)) {
            return fromRow;
        }
        for (int i = fromRow - firstRow; !freed.ofLimits().isEmpty() && i < rows.size(); i++) {
            if (rows.get(i).choice.held().limits().overlaps(freed.ofLimits())) {
                return firstRow + i;
            }
        }
        return Integer.MAX_VALUE;
    }

    /** The number of victims for each group that has any. */
    SortedMap<String, Integer> countsByGroup() {
        SortedMap<String, Integer> counts = new TreeMap<>();
        for (Plan.Eviction eviction : forPlan()) {
            counts.merge(rows.get(eviction.place() - firstRow).request.group().name(), 1, Integer::sum);
        }
        return counts;
    }
}
