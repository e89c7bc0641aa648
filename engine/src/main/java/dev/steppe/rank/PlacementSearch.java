package dev.steppe.rank;

import dev.steppe.base.Invariant;
import dev.steppe.capacity.NodeFit;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.Usage;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.rank.NodesWithoutGpus.Narrowing;
import dev.steppe.rank.fragment.FragmentPolicy;
import dev.steppe.rank.fragment.FragmentTerm;
import dev.steppe.rank.score.GroupRequestCache;
import dev.steppe.rank.score.NodeOffer;
import dev.steppe.rank.score.NodeReader;
import dev.steppe.state.NodePartitions;
import dev.steppe.state.StateView;
import dev.steppe.state.proposal.PlanPlacements;
import dev.steppe.state.proposal.ProposedState;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds nodes for the allocations of one plan after another ({@code engine/docs/reference/scoring.md}). Owned by one
 * planner.
 *
 * <p><b>Goal.</b> Each allocation gets the feasible node with the highest score, at a cost that hardly grows with the
 * fleet. Nothing is sampled: if any node fits, one is found, and equal inputs give the same node.
 *
 * <p><b>Method.</b> The search is greedy. {@link #choose} names the best node for one allocation, and {@link #place}
 * takes its resources from a private copy of the fleet's free capacity, so the next choice sees them. A request may
 * name its only node, or a preferred one, which wins if it fits. How the best node is found depends on the fleet and
 * the group:
 *
 * <ul>
 *   <li>A <em>scan</em> of all nodes serves small fleets, and groups whose scores no index can bound, such as those
 *       with a {@link Scorer} of the embedder. It reads columns of numbers, and computes the detailed {@link NodeOffer}
 *       only for a node that would be the best so far.
 *   <li>An {@link ExactSearch} finds the same node by branch and bound, for groups with devices, cores, named amounts
 *       or a scored disk.
 *   <li>An {@link EquivalenceSearch} serves all others. It takes the fullest nodes that fit from the cells of a
 *       {@link NodeIndex}, so its node is the best to within the width of a cell.
 * </ul>
 *
 * <p>Parallel planners would all choose the same node. So a request without preferences stays in the planner's own
 * {@link Shard} if the best node there has no negative term, at the price of a slightly emptier node. Ties go to the
 * lowest ordinal of the shard, then of the fleet; through the index, to the first class.
 *
 * <p>Preemption is considered only if no node fits without it. Then the least {@link PreemptionLoss} decides, and the
 * score only among nodes with equal loss; the resources of the victims still count as used in that score. A node where
 * the request fits once allocations have finished shutting down is better than any loss.
 *
 * <p><b>Example.</b> Nodes A, B and C have 4,000 MHz and MiB each, of which other jobs use 1,000, 2,000 and 3,500. A
 * group wants four allocations of 1,000, so C never fits. Bin packing scores a node 0.76 if it is half full afterwards,
 * 0.91 at three quarters, and 1 if it is full. One allocation of the same group on the node adds a term of −2/4, and
 * the score is the mean of the terms:
 *
 * <pre>
 * allocation   score of A               score of B            choice
 *     0        0.76                     0.91                  B
 *     1        0.76                     (1 − 0.5) / 2 = 0.25  A
 *     2        (0.91 − 0.5) / 2 = 0.21  0.25                  B
 *     3        0.21                     no room               A
 * </pre>
 *
 * <p><b>Constants.</b> They trade time against precision, and none decides whether a node is found.
 *
 * <ul>
 *   <li>Fleets of 256 nodes and more get an index ({@link NodeSearch}). It has to follow every placement and every
 *       view, which a short scan does not repay; the number is a round one, not a measured break-even.
 *   <li>The index has 64 steps each for free CPU and memory ({@link CapacityScale}), so that one {@code long} tells
 *       which cells of a row have nodes. Their widths grow from 1/4,096 of the capacity on full nodes, where small
 *       differences matter most, to 1/32 on empty ones.
 *   <li>If a constraint with {@code =} or a host volume leaves at most 64 nodes, such as one name or rack, these are
 *       scored and no others are examined ({@link NodeFilter#onlyNodes}). The index would pass many nodes to find so
 *       few.
 * </ul>
 */
public final class PlacementSearch {
    /** The request fits without preemption. */
    private static final PreemptionSelector.Capacity NO_VICTIMS = new PreemptionSelector.Capacity(null, Scorer.ABSENT);

    private final NodeSearch nodes;
    private final NodeReader reader;
    private final GroupRequestCache cache;
    private final @Nullable VictimSearch victimSearch;
    private final List<Scorer> scorers;
    private final FragmentPolicy fragments;
    private final NodePartitions partitions;
    private final NodeRowCache rows;
    private final NodesWithoutGpus withoutGpus;
    private final List<GroupTerms> groups = new ArrayList<>();
    private final List<NodeMarks> spareMarks = new ArrayList<>();
    private @Nullable GroupTerms latestTerms; // the next request is mostly for the same group
    private @Nullable EquivalenceSearch indexUser; // the search for which the index is arranged
    private GroupTerms.@Nullable Attempt attempt;

    /**
     * A search without a view.
     *
     * @param victimSearch used for requests that may preempt; null = preemption is off
     * @param scorers terms of the embedder
     */
    public PlacementSearch(Shard shard, NodeReader reader, @Nullable VictimSearch victimSearch, List<Scorer> scorers) {
        this(new NodeSearch(shard), reader, victimSearch, scorers);
    }

    /** A search over {@code nodes}, which must have no other user. */
    PlacementSearch(NodeSearch nodes, NodeReader reader, @Nullable VictimSearch victimSearch, List<Scorer> scorers) {
        this(
                nodes,
                new NodePartitions(target -> reader.target(target)::on),
                new NodeRowCache(),
                reader,
                victimSearch,
                scorers);
    }

    private PlacementSearch(
            NodeSearch nodes,
            NodePartitions partitions,
            NodeRowCache rows,
            NodeReader reader,
            @Nullable VictimSearch victimSearch,
            List<Scorer> scorers) {
        this.nodes = nodes;
        this.partitions = partitions;
        this.rows = rows;
        withoutGpus = new NodesWithoutGpus(rows);
        this.reader = reader;
        this.victimSearch = victimSearch;
        this.scorers = List.copyOf(scorers);
        cache = new GroupRequestCache(reader);
        fragments = new FragmentPolicy(reader);
        nodes.readPoolPartsBy(ordinal -> new PoolPart(rows.row(ordinal).node().nodePool(), rows.hasGpus(ordinal)));
    }

    /**
     * A search without a view that takes over the indexes of this one, which is not used afterwards.
     *
     * @param newest takes the place of the view whose columns the indexes refer to
     */
    public PlacementSearch successor(NodeReader newReader, @Nullable VictimSearch newVictims, StateView newest) {
        forgetGroups();
        nodes.show(newest.nodes());
        rows.clear();
        nodes.censuses().clear();
        nodes.freeDevices().clear();
        PlacementSearch next = new PlacementSearch(nodes, partitions, rows, newReader, newVictims, scorers);
        if (!spareMarks.isEmpty()) {
            next.spareMarks.add(spareMarks.get(0)); // Most jobs have one group.
        }
        return next;
    }

    /** Starts an attempt on this view, with an empty plan. */
    public void show(ProposedState proposal) {
        forgetGroups();
        nodes.show(proposal.view().nodes());
        fragments.show(proposal);
        rows.show(proposal.view());
        attempt = new GroupTerms.Attempt(
                proposal, nodes, reader, cache, victimSearch, scorers, fragments, rows, partitions);
    }

    /** Starts an attempt on top of everything placed since {@link #show}. */
    public void resume() {
        forgetGroups();
    }

    private void forgetGroups() {
        arrangeIndexFor(null);
        for (int i = 0; i < groups.size(); i++) {
            spareMarks.add(groups.get(i).release());
        }
        groups.clear();
        withoutGpus.among(null);
        latestTerms = null;
    }

    /** The best feasible node for the request; null if there is none. Changes nothing. */
    public @Nullable PlacementChoice choose(Wish request, NodeFilter filter) {
        GroupTerms terms = termsOf(request);
        terms.countAllocations();
        arrangeIndexFor(terms.equivalenceSearch());
        terms.begin(request);
        PlacementChoice placementChoice = chooseFree(request.where(), filter, terms);
        if (placementChoice == null) {
            placementChoice = choosePreempting(request, filter, terms);
        }
        terms.end();
        return placementChoice;
    }

    /**
     * The best feasible node for a request of a job that may preempt, if it fits without victims, at once or after
     * allocations have finished shutting down; else null. Changes nothing.
     */
    public @Nullable PlacementChoice chooseWithoutVictims(Wish request, NodeFilter filter) {
        GroupTerms terms = termsOf(request);
        terms.countAllocations();
        arrangeIndexFor(terms.equivalenceSearch());
        terms.begin(request);
        PlacementChoice placementChoice = chooseFree(request.where(), filter, terms);
        if (placementChoice == null) {
            placementChoice = chooseComingFree(request, filter, terms);
        }
        terms.end();
        return placementChoice;
    }

    /** Whether the request prefers no node to another, except that it packs them and avoids its siblings. */
    public boolean isOnlyPacked(Wish request) {
        Wish.Where where = request.where();
        return where.only().isEmpty()
                && where.preferred().isEmpty()
                && where.penalised().isEmpty()
                && termsOf(request).isOnlyPacked();
    }

    /** The nodes on which the request may find victims, or parts that it may take over. A new set. */
    public BitSet reclaimableNodes(Wish request) {
        ProposedState proposal = attempt().proposal();
        BitSet reclaimable = nodes.changedNodes();
        if (victimSearch != null) {
            victimSearch.tiers(request, proposal).values().forEach(reclaimable::or);
        }
        boolean mayTakeOver = termsOf(request).mayTakeOver();
        for (int ordinal = 0; mayTakeOver && ordinal < nodes.nodeCount(); ordinal++) {
            if (proposal.view().shuttingDownCursorOn(ordinal).count() > 0) {
                reclaimable.set(ordinal);
            }
        }
        return reclaimable;
    }

    /** See {@link VictimSearch#evictableUsage}. */
    public Usage evictableUsage(String quota, int priority) {
        return victimSearch == null
                ? Usage.NONE
                : victimSearch.evictableUsage(attempt().proposal().view(), quota, priority);
    }

    /** See {@link VictimSearch#victimsUnder}; null if preemption is off. */
    public @Nullable List<Allocation> victimsUnder(
            AccountScope scope, Predicate<Charge> suffices, Wish request, List<Allocation> gone) {
        return victimSearch == null
                ? null
                : victimSearch.victimsUnder(
                        scope, suffices, request, gone, attempt().proposal());
    }

    /** The filters of this attempt may admit nodes from now on that they have refused. */
    public void forgetRefusals() {
        for (GroupTerms terms : groups) {
            terms.forgetRefusals();
            terms.setNarrowing(Narrowing.UNDECIDED);
        }
    }

    /** Arranges the index for one group, as only one can use it at a time; null = for none. */
    @SuppressWarnings("ReferenceEquality") // The same search, not an equal one.
    private void arrangeIndexFor(@Nullable EquivalenceSearch next) {
        EquivalenceSearch before = indexUser;
        if (before != next && before != null) {
            before.leave();
        }
        if (before != next && next != null) {
            next.enter();
        }
        indexUser = next;
    }

    /** The best node where the request fits without preemption. */
    private @Nullable PlacementChoice chooseFree(Wish.Where where, NodeFilter filter, GroupTerms terms) {
        int named = findNamed(where, filter, terms);
        if (named != NodeSearch.NONE || !where.only().isEmpty()) {
            return named == NodeSearch.NONE ? null : choiceOf(terms, named, NO_VICTIMS);
        }
        if (terms.narrowing() != Narrowing.ON) {
            PlacementChoice best = chooseBest(filter, terms);
            if (best == null
                    || terms.narrowing() == Narrowing.OFF
                    || !rows.hasGpus(best.nodeOrdinal())
                    || !rows.hasAnyNodeWithoutGpus()) {
                return best;
            }
        }
        return chooseWithoutGpusFirst(where, filter, terms);
    }

    /**
     * The best node without GPUs, or else the best of all nodes. A replacement goes to a GPU node rather than to a node
     * on which its predecessor has failed.
     */
    private @Nullable PlacementChoice chooseWithoutGpusFirst(Wish.Where where, NodeFilter filter, GroupTerms terms) {
        PlacementChoice plain = chooseBest(withoutGpus.among(filter), terms);
        if (plain != null && !where.penalised().contains(rows.id(plain.nodeOrdinal()))) {
            terms.setNarrowing(Narrowing.ON);
            return plain;
        }
        terms.setNarrowing(plain == null ? Narrowing.OFF : Narrowing.UNDECIDED);
        terms.forgetRefusals();
        return chooseBest(filter, terms);
    }

    private @Nullable PlacementChoice chooseBest(NodeFilter filter, GroupTerms terms) {
        int[] few = nodes.isIndexed() ? filter.onlyNodes() : null;
        if (few != null) {
            int best = nodes.selectAmong(few, terms.requested(), filter, terms);
            return best == NodeSearch.NONE ? null : choiceOf(terms, best, NO_VICTIMS);
        }
        EquivalenceSearch equivalenceSearch = terms.equivalenceSearch();
        int best = equivalenceSearch == null ? scan(filter, terms) : equivalenceSearch.best(filter);
        if (best == NodeSearch.NONE) {
            return null;
        }
        return equivalenceSearch != null && terms.offerOn(best, List.of()) instanceof NodeOffer.Given given
                ? new PlacementChoice(
                        rows.row(best), best, equivalenceSearch.bestScore(), terms.requested(), given.held(), List.of())
                : choiceOf(terms, best, NO_VICTIMS);
    }

    /** The only node of the request, or its preferred node, if the request fits there. */
    private int findNamed(Wish.Where where, NodeFilter filter, GroupTerms terms) {
        boolean isOnly = !where.only().isEmpty();
        String nodeId = isOnly ? where.only() : where.preferred();
        int named = nodeId.isEmpty() ? NodeSearch.NONE : ordinalOf(nodeId);
        return named != NodeSearch.NONE && (isOnly || nodes.isEligible(named))
                ? nodes.selectOne(named, terms.requested(), filter, terms)
                : NodeSearch.NONE;
    }

    private int scan(NodeFilter filter, GroupTerms terms) {
        Resources requested = terms.requested();
        if (terms.isByDevicesAlone()) {
            int own = terms.bestByDevices(nodes.nearFrom(), nodes.nearTo(), filter);
            return own == NodeSearch.NONE ? terms.bestByDevices(0, nodes.nodeCount(), filter) : own;
        }
        ExactSearch exactSearch = terms.exactSearch();
        int exact = exactSearch == null
                ? ExactSearch.UNKNOWN
                : exactSearch.best(filter, attempt().proposal());
        if (exact != ExactSearch.UNKNOWN) {
            return exact;
        }
        int near = nodes.selectNear(requested, filter, terms);
        if (near != NodeSearch.NONE && !terms.shouldSearchFar(near)) {
            return near;
        }
        int far = nodes.selectFar(requested, filter, terms);
        return far == NodeSearch.NONE ? near : far;
    }

    /** The best node where preemption makes the request fit. */
    private @Nullable PlacementChoice choosePreempting(Wish request, NodeFilter filter, GroupTerms terms) {
        PreemptionSelector preemptionSelector = request.mayPreempt() ? terms.preemptionSelector() : null;
        if (preemptionSelector == null) {
            return null;
        }
        if (!request.where().only().isEmpty()) {
            int only = ordinalOf(request.where().only());
            boolean isAdmitted = only != NodeSearch.NONE && filter.admits(only, nodes.nodeClass(only));
            return isAdmitted ? choiceOf(terms, only, preemptionSelector.on(only, request)) : null;
        }
        int best = preemptionSelector.best(request, filter, terms, nodes);
        while (best != NodeSearch.NONE) {
            // The result may depend on what the plan already preempts elsewhere.
            PlacementChoice placementChoice = choiceOf(terms, best, preemptionSelector.on(best, request));
            if (placementChoice != null) {
                // Only to spare victims: otherwise the job waits, and the queue decides who gets what comes free.
                PlacementChoice comingFree = chooseComingFree(request, filter, terms);
                return comingFree == null ? placementChoice : comingFree;
            }
            preemptionSelector.refuse(best);
            best = preemptionSelector.best(request, filter, terms, nodes);
        }
        return null;
    }

    /** The best node where the request fits once the allocations that are shutting down have ended. */
    private @Nullable PlacementChoice chooseComingFree(Wish request, NodeFilter filter, GroupTerms terms) {
        boolean isOnly = !request.where().only().isEmpty();
        int from = isOnly ? ordinalOf(request.where().only()) : 0;
        if (!terms.mayTakeOver() || from == NodeSearch.NONE) {
            return null;
        }
        StateView view = attempt().proposal().view();
        PlacementChoice best = null;
        int[] few = isOnly ? new int[] {from} : nodes.isIndexed() ? filter.onlyNodes() : null;
        for (int at = 0; at < (few == null ? nodes.nodeCount() : few.length); at++) {
            int i = few == null ? at : few[at];
            boolean isOption = (isOnly || nodes.isEligible(i))
                    && hasCapacity(i, terms.requested())
                    && view.shuttingDownCursorOn(i).count() > 0
                    && hasCapacity(i, terms.requestedOn(i))
                    && filter.admits(i, nodes.nodeClass(i));
            if (isOption
                    && terms.assignable().on(i, List.of(), request.ordinal(), true) instanceof NodeOffer.Given given) {
                int score = terms.scoreWith(given, i, Scorer.ABSENT, null);
                if (best == null || score > best.score() || (score == best.score() && i < best.nodeOrdinal())) {
                    best = new PlacementChoice(rows.row(i), i, score, terms.requestedOn(i), given.held(), List.of());
                }
            }
        }
        return best;
    }

    /** The placement on the node once the victims of {@code capacity} are removed; null if the request does not fit. */
    private @Nullable PlacementChoice choiceOf(GroupTerms terms, int ordinal, PreemptionSelector.Capacity capacity) {
        boolean isOption = isWithoutVictims(capacity) || capacity.isEnough();
        if (!isOption || !(terms.offerOn(ordinal, capacity.gone()) instanceof NodeOffer.Given given)) {
            return null;
        }
        int score = terms.scoreWith(given, ordinal, capacity.term(), null);
        return new PlacementChoice(
                        rows.row(ordinal), ordinal, score, terms.requestedOn(ordinal), given.held(), capacity.gone())
                .alsoEvicting(capacity.goneElsewhere());
    }

    @SuppressWarnings("ReferenceEquality") // An equal object may stand for a node without capacity.
    private static boolean isWithoutVictims(PreemptionSelector.Capacity capacity) {
        return capacity == NO_VICTIMS;
    }

    /**
     * The amounts by which the request exceeds the free capacity of the node; all 0 if the node lacks only something
     * else, or nothing.
     */
    public Resources excess(Wish request, int nodeOrdinal) {
        Resources requested = termsOf(request).requestedOn(nodeOrdinal);
        return new Resources(
                Math.max(0, requested.cpuMhz() - nodes.freeCpuMhz(nodeOrdinal)),
                Math.max(0, requested.memoryMb() - nodes.freeMemoryMb(nodeOrdinal)),
                Math.max(0, requested.diskMb() - nodes.freeDiskMb(nodeOrdinal)));
    }

    /** What the request takes from the node; depends on the node if it reserves cores. */
    public Resources requestedOn(Wish request, int nodeOrdinal) {
        return termsOf(request).requestedOn(nodeOrdinal);
    }

    /** Whether the request goes to a node with GPUs only if no other node has room. */
    public boolean sparesGpuNodes(Wish request) {
        return termsOf(request).sparesGpuNodes();
    }

    /** Whether the node has GPUs, free or not. */
    public boolean hasGpus(int nodeOrdinal) {
        return rows.hasGpus(nodeOrdinal);
    }

    /** The node's free capacity; 0 where the node is overcommitted. */
    public Resources free(int nodeOrdinal) {
        return new Resources(
                Math.max(0, nodes.freeCpuMhz(nodeOrdinal)),
                Math.max(0, nodes.freeMemoryMb(nodeOrdinal)),
                Math.max(0, nodes.freeDiskMb(nodeOrdinal)));
    }

    /**
     * The {@link #shortage} of many nodes; the results have the same positions as {@code ordinals}. A full node is not
     * searched for dynamic ports if it has a wide range of them.
     */
    public Shortages shortages(Wish request, int[] ordinals) {
        GroupTerms terms = termsOf(request);
        Shortages all = new Shortages(ordinals.length, FragmentTerm.SHORTAGES);
        boolean isCapacityKnown = terms.assignable().noteShortages(ordinals, all);
        boolean needsOnlyAmounts = terms.assignable().needsNoParts();
        Resources requested = terms.requested();
        for (int i = 0; i < ordinals.length; i++) {
            if (needsOnlyAmounts && rows.allocationsMax(ordinals[i]) == 0) {
                all.setFit(i, nodes.check(ordinals[i], requested));
            } else if (all.hasCapacity(i)) {
                CodedReason amount = shortageOfAmounts(terms, ordinals[i]);
                boolean isKnown =
                        isCapacityKnown || (amount != null && terms.assignable().hasPortsToSpare(ordinals[i]));
                all.set(i, isKnown ? amount : shortage(terms, ordinals[i]));
            }
        }
        return all;
    }

    /**
     * The {@link #shortages} as counts, at the cost of the nodes that have changed since the last call with this array.
     * Null if {@link #shortages} is cheaper this time, as for few nodes.
     *
     * @param ordinals ascending and never written; another array once the registration of one of its nodes has changed
     * @param except some of these ordinals, which are not counted
     */
    public @Nullable ShortageCounts countShortages(Wish request, int[] ordinals, BitSet except) {
        if (nodes.isFew(ordinals.length)) {
            return null;
        }
        GroupTerms terms = termsOf(request);
        return nodes.censuses()
                .of(ordinals, terms.assignable().needsNoParts() ? null : terms.needs(), nodes.nodeCount())
                .count(terms, attempt(), except);
    }

    /**
     * What the node lacks for the request: {@code network: …}, {@code devices: …}, {@code cores}, {@code max allocation
     * exceeded}, {@code cpu}, {@code memory} or {@code disk}, the first in this order; null if the request fits.
     * Constraints and readiness are not checked.
     */
    public @Nullable CodedReason shortage(Wish request, int nodeOrdinal) {
        return shortage(termsOf(request), nodeOrdinal);
    }

    /** Whether the node has no {@link #shortage}. Cheaper, as a full node is not searched for the first reason. */
    public boolean fits(Wish request, int nodeOrdinal) {
        GroupTerms terms = termsOf(request);
        return hasCapacity(nodeOrdinal, terms.requestedOn(nodeOrdinal))
                && !terms.assignable().hasTooFewDevices(nodeOrdinal)
                && terms.offerOn(nodeOrdinal, List.of()) instanceof NodeOffer.Given;
    }

    /** Whether the node lacks CPU, memory, disk or named amounts for the request, and nothing else. */
    public boolean lacksOnlyAmounts(Wish request, int nodeOrdinal) {
        GroupTerms terms = termsOf(request);
        return terms.offerOn(nodeOrdinal, List.of()) instanceof NodeOffer.Missing missing
                ? missing.isAmount()
                : shortageOfAmounts(terms, nodeOrdinal) != null;
    }

    private @Nullable CodedReason shortage(GroupTerms terms, int nodeOrdinal) {
        return terms.offerOn(nodeOrdinal, List.of()) instanceof NodeOffer.Missing missing
                ? missing.what()
                : shortageOfAmounts(terms, nodeOrdinal);
    }

    private @Nullable CodedReason shortageOfAmounts(GroupTerms terms, int nodeOrdinal) {
        int code = nodes.check(nodeOrdinal, terms.requestedOn(nodeOrdinal));
        return code == NodeFit.FITS ? null : NodeFit.dimension(code).shortage();
    }

    /**
     * All terms of the node's score by name, 0 for absent terms, and their mean as {@code normalized-score}; in
     * millionths. Empty if the request does not fit, not even with preemption where that is allowed.
     */
    public SortedMap<String, Integer> scores(Wish request, int nodeOrdinal) {
        SortedMap<String, Integer> scores = new TreeMap<>();
        GroupTerms terms = termsOf(request);
        terms.countAllocations();
        PreemptionSelector.Capacity capacity = NO_VICTIMS;
        if (shortage(request, nodeOrdinal) != null) {
            PreemptionSelector preemptionSelector = request.mayPreempt() ? terms.preemptionSelector() : null;
            capacity = preemptionSelector == null ? NO_VICTIMS : preemptionSelector.on(nodeOrdinal, request);
            if (!capacity.isEnough()) {
                return scores;
            }
        }
        terms.begin(request);
        if (terms.offerOn(nodeOrdinal, capacity.gone()) instanceof NodeOffer.Given given) {
            int score = terms.scoreWith(given, nodeOrdinal, capacity.term(), scores);
            scores.put("normalized-score", score);
        }
        terms.end();
        return scores;
    }

    /** The ports, cores, devices and named amounts that the request would get on the node; null if it lacks any. */
    public @Nullable Held partsOn(Wish request, int nodeOrdinal) {
        return termsOf(request).assignable().on(nodeOrdinal, List.of(), request.ordinal(), false)
                        instanceof NodeOffer.Given given
                ? given.held()
                : null;
    }

    /** Adds a row of {@code placements} to the plan; it must fit on its node. Updates the proposal. */
    public void place(PlanPlacements placements, int row) {
        PlanPlacements.Kind kind = placements.kind(row);
        int nodeOrdinal = placements.nodeOrdinal(row);
        nodes.take(nodeOrdinal, kind.resources());
        attempt().proposal().place(placements, row);
        change(kind.job(), kind.group(), kind.origin(), nodeOrdinal, 1);
    }

    /** The id of the node; cheaper than reading its row. */
    public String nodeId(int nodeOrdinal) {
        return rows.id(nodeOrdinal);
    }

    /** The {@link NodeRow#specIndex} of the node; cheaper than reading its row. */
    public long nodeSpecIndex(int nodeOrdinal) {
        return rows.specIndex(nodeOrdinal);
    }

    /** The bytes that the id of the node takes in a plan. */
    public int nodeIdBytes(int nodeOrdinal) {
        return rows.idBytes(nodeOrdinal);
    }

    /** How many nodes were looked at since this search was created. */
    public long visitedCount() {
        return nodes.visitedCount();
    }

    /** Adds nodes that the caller has visited to {@link #visitedCount}. */
    public void countVisits(int count) {
        nodes.countVisits(count);
    }

    /** How often a node was read to follow a new view since this search was created. */
    public long copiedCount() {
        return nodes.copiedCount();
    }

    /** Whether the node has this much free. */
    public boolean hasCapacity(int nodeOrdinal, Resources amount) {
        return nodes.check(nodeOrdinal, amount) == NodeFit.FITS;
    }

    /** Reverts {@link #place}. Updates the proposal. */
    public void withdraw(Allocation provisional) {
        int ordinal = ordinalOf(provisional.nodeId());
        nodes.giveBack(ordinal, provisional.resources());
        attempt().proposal().withdraw(provisional.id());
        change(provisional, ordinal, -1);
    }

    /**
     * Records that the plan stops or evicts an allocation of the view; does nothing if it already did. Updates the
     * proposal.
     */
    public void stop(Allocation live) {
        if (attempt().proposal().stop(live) && !live.isTerminal()) {
            int ordinal = ordinalOf(live.nodeId());
            if (ordinal != NodeSearch.NONE) {
                nodes.giveBack(ordinal, live.resources());
                change(live, ordinal, -1);
            }
        }
    }

    /** Reverts {@link #stop}. Updates the proposal. */
    public void keep(Allocation live) {
        attempt().proposal().keep(live);
        int ordinal = live.isTerminal() ? NodeSearch.NONE : ordinalOf(live.nodeId());
        if (ordinal != NodeSearch.NONE) {
            nodes.takeBack(ordinal, live.resources());
            change(live, ordinal, 1);
        }
    }

    private void change(Allocation allocation, int ordinal, int more) {
        change(allocation.slot().job(), allocation.slot().group(), allocation.origin(), ordinal, more);
    }

    private void change(JobKey job, String group, Allocation.Origin origin, int ordinal, int more) {
        fragments.touch(ordinal);
        for (int i = 0; i < groups.size(); i++) {
            groups.get(i).change(job, group, origin, ordinal, more);
        }
    }

    private GroupTerms termsOf(Wish request) {
        GroupTerms latest = latestTerms;
        if (latest != null && latest.isFor(request)) {
            return latest;
        }
        for (GroupTerms known : groups) {
            if (known.isFor(request)) {
                latestTerms = known;
                return known;
            }
        }
        int last = spareMarks.size() - 1;
        NodeMarks marks = last < 0 ? new NodeMarks() : spareMarks.remove(last);
        marks.reset(nodes.capacityCount());
        GroupTerms next = new GroupTerms(request, attempt(), marks);
        groups.add(next);
        latestTerms = next;
        return next;
    }

    private int ordinalOf(String nodeId) {
        NodeRow node = attempt().proposal().view().node(nodeId);
        return node == null ? NodeSearch.NONE : node.ordinal();
    }

    private GroupTerms.Attempt attempt() {
        GroupTerms.Attempt now = attempt;
        if (now == null) {
            throw Invariant.broken("a placement search was used before it was given a view", 0);
        }
        return now;
    }
}
