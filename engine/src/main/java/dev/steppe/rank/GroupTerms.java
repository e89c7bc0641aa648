package dev.steppe.rank;

import dev.steppe.base.InvariantBroken;
import dev.steppe.capacity.GroupResources;
import dev.steppe.capacity.NodeFit;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.config.SchedulerConfig.Algorithm;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.VolumeAsk;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.rank.NodesWithoutGpus.Narrowing;
import dev.steppe.rank.fragment.FragmentPolicy;
import dev.steppe.rank.fragment.FragmentTerm;
import dev.steppe.rank.score.AffinityTerm;
import dev.steppe.rank.score.GroupRequest;
import dev.steppe.rank.score.GroupRequestCache;
import dev.steppe.rank.score.Millionths;
import dev.steppe.rank.score.NodeOffer;
import dev.steppe.rank.score.NodeReader;
import dev.steppe.rank.score.PreferenceTerms;
import dev.steppe.rank.score.ScoreSum;
import dev.steppe.rank.score.SpreadTerm;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.NodePartitions;
import dev.steppe.state.StateView;
import dev.steppe.state.proposal.LiveVisitor;
import dev.steppe.state.proposal.ProposedState;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import org.agrona.collections.IntArrayList;
import org.jspecify.annotations.Nullable;

/**
 * The request of one group of a version, and all terms that score nodes for it on one {@link ProposedState}; see
 * {@code engine/docs/reference/scoring.md}. Reused for all allocations of the group; every placement and stop must be
 * reported to it. Owned by one {@link PlacementSearch}.
 *
 * <p>Most nodes differ only in fullness: they have no allocation of the group and no penalty, and the group has no
 * preferences. Checking this costs one look-up in an array of marks.
 */
final class GroupTerms implements NodeSearch.Judge {
    private static final String ANTI_AFFINITY = "job-anti-affinity";
    private static final String PENALTY = "node-reschedule-penalty";
    private static final String AFFINITY = "node-affinity";
    private static final String SPREAD = "allocation-spread";
    private static final String DEVICES = "devices";
    private static final String PREEMPTION = "preemption";
    /** A group with more named amounts is scanned: in so many dimensions, the boxes of an index rule out few nodes. */
    private static final int INDEXED_AMOUNTS_MAX = 8;

    private static final List<String> BUILT_IN =
            List.of(Scorer.POLICY, ANTI_AFFINITY, PENALTY, AFFINITY, SPREAD, DEVICES, PREEMPTION);

    private final Attempt attempt;
    private final JobVersion version;
    private final TaskGroup group;
    private final SchedulerConfig config;
    private final Resources requested;
    private final GroupRequest needs;
    private final AssignableResources assignable;
    private final @Nullable AffinityTerm affinity;
    private final @Nullable SpreadTerm spread;
    private final boolean isOfCanaries;
    private final boolean hasScorers;
    private final boolean isFullnessAll;
    private final boolean sparesGpuNodes;
    private Narrowing narrowing = Narrowing.UNDECIDED;
    private final boolean isRankedByVectors;
    private final boolean hasVolumesOfItsOwn; // each allocation may need other nodes
    private final @Nullable PreferenceTerms preferences;
    private final NodeMarks marks;
    private final BitSet full = new BitSet(0); // nodes that have enough CPU, memory and disk, but lack something else
    private final ScoreSum sum = new ScoreSum();
    private @Nullable PreemptionSelector preemptionSelector; // created on demand
    private final @Nullable EquivalenceSearch equivalenceSearch;
    private @Nullable ExactSearch exactSearch; // created on demand
    private final @Nullable FragmentTerm fragments; // replaces the fullness term if the policy is fgd
    private final @Nullable AmountTerm amounts;
    private Wish request;
    private @Nullable NodeOffer lastOffer; // for that request: the best node is checked first, and then assigned
    private int lastOfferOrdinal;
    private PreferenceTerms.Best bestPreferences = PreferenceTerms.Best.NONE; // for that request
    private boolean isCounted;
    private int liveCount; // allocations of the group in the current plan

    /** What all groups of one attempt share. */
    record Attempt(
            ProposedState proposal,
            NodeSearch nodes,
            NodeReader reader,
            GroupRequestCache cache,
            @Nullable VictimSearch victims,
            List<Scorer> scorers,
            FragmentPolicy fragments,
            NodeRowCache rows,
            NodePartitions partitions) {}

    /** The terms of the request's group; {@code marks} are empty. */
    GroupTerms(Wish wanted, Attempt attempt, NodeMarks marks) {
        this.request = wanted;
        this.attempt = attempt;
        this.marks = marks;
        version = wanted.version();
        group = wanted.group();
        config = wanted.config();
        isOfCanaries = wanted.canary();
        GroupResources resources = GroupResources.of(group);
        requested = resources.shares();
        var view = attempt.proposal().view();
        needs = attempt.cache().of(group, GroupRequest.Rules.in(view, config.memoryOversubscription()));
        amounts = AmountTerm.of(group, needs.amounts(), attempt);
        fragments = config.algorithm() == Algorithm.FGD ? attempt.fragments().of(requested, needs) : null;
        assignable = new AssignableResources(version, group, resources, needs, attempt, fragments, amounts);
        Job job = version.spec();
        // System jobs run on every node, so only capacity counts for them.
        boolean hasPreferences = !job.type().isOnEveryNode();
        preferences =
                hasPreferences ? PreferenceTerms.of(job, group, attempt.reader(), attempt.partitions(), view) : null;
        affinity = preferences == null ? null : preferences.affinity();
        spread = preferences == null ? null : preferences.spread();
        hasScorers = !attempt.scorers().isEmpty();
        isFullnessAll = affinity == null
                && spread == null
                && !hasScorers
                && needs.coreCount() == 0
                && needs.deviceWeights() == 0;
        sparesGpuNodes =
                affinity == null && spread == null && !hasScorers && fragments == null && !needs.requestsDevices();
        boolean isIndexed = hasPreferences && attempt.nodes().isIndexed() && fragments == null && !hasScorers;
        boolean isRankedByIndex = isIndexed && amounts == null && !needs.requestsParts();
        isRankedByVectors = isIndexed && !isRankedByIndex && needs.amounts().size() <= INDEXED_AMOUNTS_MAX;
        hasVolumesOfItsOwn = hasVolumesOfItsOwn(group.needs().volumes());
        equivalenceSearch = isRankedByIndex ? new EquivalenceSearch(this, attempt.nodes(), marks, preferences) : null;
    }

    private static boolean hasVolumesOfItsOwn(List<VolumeAsk> requests) {
        return !requests.isEmpty()
                && requests.stream().anyMatch(request -> request.perAllocation() || request.sticky());
    }

    /** No node outside this pool is feasible. */
    String pool() {
        return version.spec().nodePool();
    }

    /** What the group needs besides CPU, memory and disk. */
    GroupRequest needs() {
        return needs;
    }

    /** A search for the group that finds what a scan finds; null if it does not apply. */
    @Nullable
    ExactSearch exactSearch() {
        if (exactSearch == null && isRankedByVectors) {
            VectorRequest vector = new VectorRequest(requested, needs, group.scoresDisk(), isEmptiestFirst());
            exactSearch = new ExactSearch(this, attempt.nodes(), marks, vector);
        }
        return exactSearch;
    }

    /**
     * Computes the bounds of the preferences, which must precede {@link #scoreAtMost} for each request. Costs one or
     * two evaluations of the preferences for each part.
     *
     * @param exceptions receives the nodes that may exceed the bounds; a node may repeat
     */
    void boundPreferences(IntArrayList exceptions) {
        if (preferences != null) {
            bestPreferences = preferences.bestExcept(attempt.nodes().fewMax(), exceptions);
        }
        // Anti-affinity and penalties are negative, so they raise only a mean that is negative too.
        if (scoreAtMostBy(0, 0) < 0) {
            exceptions.addAll(marks.marked());
        }
    }

    /** An upper bound of the scores of nodes with no better fullness and no fewer allocations of the group. */
    int scoreAtMost(int fullness, int allocationCount) {
        int policy = FitPolicy.of(config.algorithm(), fullness);
        if (allocationCount == 0) {
            return isFullnessAll ? policy : scoreAtMostBy(policy, 0);
        }
        return Math.max(-Millionths.ONE, scoreAtMostBy(policy, allocationCount)); // A penalty raises a lower mean.
    }

    /**
     * The score of a node without a penalty that has this {@link #rank}, and the affinities and spreads of the node at
     * {@code ordinal}. {@link NodeSearch#NO_OPTION} is returned unchanged.
     */
    int scoreBeside(int ordinal, int rank, boolean hasAllocations) {
        if (rank == NodeSearch.NO_OPTION) {
            return rank;
        }
        int mean =
                meanWith(rank, affinity == null ? 0 : affinity.on(ordinal), spread == null ? 0 : spread.on(ordinal), 0);
        if (!hasAllocations) {
            return mean;
        }
        sum.add(ANTI_AFFINITY, 0); // The rank includes its value.
        return sum.mean();
    }

    private int scoreAtMostBy(int policy, int there) {
        int unspread = meanWith(policy, bestPreferences.affinityWithoutSpread(), 0, there);
        return Math.max(unspread, meanWith(policy, bestPreferences.affinity(), bestPreferences.spread(), there));
    }

    private int meanWith(int policy, int affinityTerm, int spreadTerm, int there) {
        if (affinityTerm == PreferenceTerms.Best.NO_NODE) {
            return NodeSearch.NO_OPTION;
        }
        sum.begin(null);
        sum.add(Scorer.POLICY, policy);
        addIfPresent(DEVICES, isAboutDevices() ? Millionths.ONE : Scorer.ABSENT);
        addIfPresent(ANTI_AFFINITY, there == 0 ? Scorer.ABSENT : antiAffinity(there));
        addIfPresent(AFFINITY, affinity == null ? Scorer.ABSENT : affinityTerm);
        addIfPresent(SPREAD, spreadTerm == 0 ? Scorer.ABSENT : spreadTerm);
        return sum.mean();
    }

    /** Whether {@code binpack} and the group's own allocations alone decide between nodes. */
    boolean isOnlyPacked() {
        return isFullnessAll && config.algorithm() == Algorithm.BINPACK;
    }

    /** See {@code engine/docs/reference/scoring.md#nodes-with-gpus}. */
    boolean sparesGpuNodes() {
        return sparesGpuNodes;
    }

    Narrowing narrowing() {
        return sparesGpuNodes ? narrowing : Narrowing.OFF;
    }

    void setNarrowing(Narrowing next) {
        narrowing = next;
    }

    /** The nodes without GPUs may have room again. */
    private void reconsiderNarrowing() {
        narrowing = narrowing == Narrowing.OFF ? Narrowing.UNDECIDED : narrowing;
    }

    /** The filter may admit nodes from now on that it has refused. */
    void forgetRefusals() {
        if (equivalenceSearch != null) {
            equivalenceSearch.forget();
        }
    }

    /** Whether emptier nodes are better. */
    boolean isEmptiestFirst() {
        return config.algorithm() == Algorithm.SPREAD;
    }

    /** The number of allocations that the group wants. */
    int wantedCount() {
        return group.count();
    }

    /**
     * Counts the group's allocations on each node, which must precede scoring. The constructor does not, since a check
     * of capacity, as for an update in place, needs no counts.
     */
    void countAllocations() {
        if (isCounted) {
            return;
        }
        isCounted = true;
        if (version.spec().type().isOnEveryNode()) {
            return;
        }
        if (spread != null) {
            countExisting(spread);
        }
        JobKey job = version.key();
        LiveVisitor counter = (name, origin, node, more) -> change(job, name, origin, node.ordinal(), more);
        attempt.proposal().visitLive(job, counter);
        attempt.proposal().discountMoving(job, counter);
    }

    private void countExisting(SpreadTerm shares) {
        StateView view = attempt.proposal().view();
        for (AllocationCursor cursor = view.cursorOfJob(version.key()); cursor.nextLive(cursor.position() + 1); ) {
            boolean counts = cursor.group().equals(group.name()) && isSpreadWith(cursor.origin());
            NodeRow node = counts ? view.node(cursor.nodeId()) : null;
            if (node != null) {
                shares.addExisting(node.ordinal());
            }
        }
    }

    /**
     * Whether the allocation counts for the spread of this request. Canaries and the allocations that they will replace
     * are spread separately, as only one of the two sets will remain.
     */
    private boolean isSpreadWith(Allocation.Origin origin) {
        return isOfCanaries
                ? origin.jobVersion() == version.version()
                        && origin.jobCreateIndex() == version.indexes().createIndex()
                : !origin.canary();
    }

    /** Whether these are the terms of this request's group. */
    @SuppressWarnings("ReferenceEquality") // The requests of a plan share their objects.
    boolean isFor(Wish other) {
        if (other.group() == group && other.version() == version && other.config() == config) {
            return spread == null || other.canary() == isOfCanaries;
        }
        // Called for each node and each group: compares first what differs most often, and whole records last.
        return other.group().name().equals(group.name())
                && other.version().version() == version.version()
                && other.version().indexes().createIndex() == version.indexes().createIndex()
                && other.version().key().equals(version.key())
                && (spread == null || other.canary() == isOfCanaries)
                && other.config().equals(config)
                && other.group().equals(group);
    }

    /** Selects allocations to preempt for the group; null = preemption is off. */
    @Nullable
    PreemptionSelector preemptionSelector() {
        VictimSearch victims = attempt.victims();
        if (preemptionSelector == null && victims != null) {
            preemptionSelector = new PreemptionSelector(victims, needs, attempt.proposal(), marks.losses());
        }
        return preemptionSelector;
    }

    /** Gives back what was borrowed, and returns the marks; this object must not be used afterwards. */
    NodeMarks release() {
        if (equivalenceSearch != null) {
            equivalenceSearch.release();
        }
        if (preemptionSelector != null) {
            marks.losses().clear();
        }
        return marks;
    }

    /** A search for the group that does not scan the fleet; null if it does not apply. */
    @Nullable
    EquivalenceSearch equivalenceSearch() {
        return equivalenceSearch;
    }

    /** Whether the node has allocations of the group in the current plan. */
    boolean hasAllocations(int ordinal) {
        return marks.allocationCount(ordinal) != 0;
    }

    /** Whether the node is penalised for this request. */
    boolean isPenalised(int ordinal) {
        return marks.isPenalised(ordinal);
    }

    /** Whether the node was found to lack something other than CPU, memory and disk. */
    boolean isFull(int ordinal) {
        return full.get(ordinal);
    }

    /** The sum of the terms in which otherwise equal nodes differ: the policy and anti-affinity. */
    int rank(int ordinal, int fullness) {
        int there = marks.allocationCount(ordinal);
        return FitPolicy.of(config.algorithm(), fullness) + (there > 0 ? antiAffinity(there) : 0);
    }

    /** An upper bound of the score of nodes that have allocations of the group: anti-affinity halves their mean. */
    int occupiedScoreMax() {
        return isFullnessAll ? Millionths.ONE / 2 : Integer.MAX_VALUE;
    }

    private int antiAffinity(int there) {
        return -Millionths.of(there + 1L, Math.max(1, group.count()));
    }

    /** The resources that the group requests, without cores. */
    Resources requested() {
        return requested;
    }

    /** What nodes offer the group besides CPU, memory and disk. */
    AssignableResources assignable() {
        return assignable;
    }

    /** The resources that the group takes on this node. */
    Resources requestedOn(int ordinal) {
        return assignable.requestedOn(ordinal);
    }

    /**
     * What the node offers the request besides CPU, memory and disk once the allocations {@code gone} are removed, or
     * what it lacks.
     */
    NodeOffer offerOn(int ordinal, List<Allocation> gone) {
        if (!gone.isEmpty() || needs.isEverywhere()) {
            return assignable.on(ordinal, gone, request.ordinal(), !gone.isEmpty() && mayTakeOver());
        }
        if (lastOffer == null || lastOfferOrdinal != ordinal) {
            lastOffer = assignable.on(ordinal, gone, request.ordinal(), false);
            lastOfferOrdinal = ordinal;
        }
        return lastOffer;
    }

    /** Whether the group has a use for the parts of allocations that are shutting down, and apply lets it have them. */
    boolean mayTakeOver() {
        return !needs.isEverywhere() && attempt.proposal().view().follows(ApplyRule.EVICTIONS_FREE_AT_ONCE);
    }

    /** Records that the plan adds an allocation of any group to the node (+1) or removes it (-1). */
    void change(JobKey job, String groupName, Allocation.Origin origin, int ordinal, int more) {
        lastOffer = null;
        if (amounts != null) {
            amounts.forget(ordinal);
        }
        PreemptionSelector others = preemptionSelector;
        if (others != null) {
            others.forget(ordinal);
        }
        if (more < 0) {
            full.clear(ordinal);
            reconsiderNarrowing();
        }
        if (!isCounted) {
            return;
        }
        EquivalenceSearch search = equivalenceSearch;
        boolean hadAllocations = hasAllocations(ordinal);
        if (!version.spec().type().isOnEveryNode() && groupName.equals(group.name()) && job.equals(version.key())) {
            changeOwn(ordinal, more, spread != null && isSpreadWith(origin) ? spread : null);
        }
        if (search != null && more < 0) {
            search.forget(); // An allocation that the plan stops may have blocked other nodes as well.
        }
        if (search != null) {
            search.change(ordinal, hadAllocations);
        }
    }

    private void changeOwn(int ordinal, int more, @Nullable SpreadTerm shares) {
        marks.count(ordinal, more);
        liveCount += more;
        if (shares != null && more > 0) {
            shares.add(ordinal);
        } else if (shares != null) {
            shares.remove(ordinal);
        }
    }

    /** Starts the search for this request. */
    void begin(Wish next) {
        request = next;
        lastOffer = null;
        if (hasVolumesOfItsOwn) {
            forgetRefusals();
            reconsiderNarrowing();
        }
        if (fragments != null) {
            fragments.refresh();
        }
        penalise(true);
    }

    /** Ends the search for the current request. */
    void end() {
        penalise(false);
        EquivalenceSearch search = equivalenceSearch;
        if (search != null) {
            search.clearPenalised();
        }
    }

    private void penalise(boolean isPenalised) {
        EquivalenceSearch search = equivalenceSearch;
        if (request.where().penalised().isEmpty() || version.spec().type().isOnEveryNode()) {
            return;
        }
        for (String nodeId : request.where().penalised()) { // the order does not matter
            NodeRow node = attempt.proposal().view().node(nodeId);
            if (node != null) {
                marks.penalise(node.ordinal(), isPenalised);
                if (search != null && isPenalised) {
                    search.penalise(node.ordinal());
                }
            }
        }
    }

    /** Whether a node outside the planner's shard may be better than {@code best}, the best node of the shard. */
    boolean shouldSearchFar(int best) {
        return affinity != null || spread != null || hasScorers || marks.isMarked(best);
    }

    /** Whether only the policy {@code fgd} distinguishes the nodes for this request. */
    boolean isByDevicesAlone() {
        return fragments != null
                && isFullnessAll
                && liveCount == 0
                && request.where().penalised().isEmpty();
    }

    /**
     * The best node of [{@code from}, {@code to}) if {@link #isByDevicesAlone}; {@link NodeSearch#NONE} if there is
     * none.
     */
    int bestByDevices(int from, int to, NodeFilter filter) {
        FragmentTerm term = Objects.requireNonNull(fragments);
        NodeSearch nodes = attempt.nodes();
        int best;
        do {
            best = term.best(
                    from,
                    to,
                    i -> nodes.isEligible(i)
                            && nodes.check(i, requested) == NodeFit.FITS
                            && !full.get(i)
                            && filter.admits(i, nodes.nodeClass(i)));
        } while (best != NodeSearch.NONE && settle(best, term.on(best)) == NodeSearch.NO_OPTION);
        return best;
    }

    @Override
    public int judge(int ordinal, int fullness) {
        if (fragments != null && fragments.on(ordinal) == FragmentTerm.NO_CAPACITY) {
            return NodeSearch.NO_OPTION;
        }
        if (amounts != null && amounts.shortage(ordinal, List.of()) != null) {
            return NodeSearch.NO_OPTION;
        }
        if (isFullnessAll && !marks.isMarked(ordinal)) {
            return policy(ordinal, fullness);
        }
        int exact = fullness;
        if (needs.coreCount() > 0) {
            Resources whole = requestedOn(ordinal);
            if (attempt.nodes().check(ordinal, whole) != NodeFit.FITS) {
                return NodeSearch.NO_OPTION;
            }
            exact = attempt.nodes().fullness(ordinal, whole);
        }
        int devicesAtBest = needs.deviceWeights() > 0 ? Millionths.ONE : Scorer.ABSENT;
        return score(ordinal, exact, devicesAtBest, Scorer.ABSENT, null);
    }

    @Override
    public int settle(int ordinal, int score) {
        if (full.get(ordinal)) {
            return NodeSearch.NO_OPTION;
        }
        if (offerOn(ordinal, List.of()) instanceof NodeOffer.Given given) {
            return needs.deviceWeights() == 0 ? score : scoreWith(given, ordinal, Scorer.ABSENT, null);
        }
        full.set(ordinal);
        return NodeSearch.NO_OPTION;
    }

    /**
     * The score of the node.
     *
     * @param given what the node offers
     * @param victims the term of the allocations to preempt; {@link Scorer#ABSENT} = none
     * @param names receives each term by name; may be null
     */
    int scoreWith(NodeOffer.Given given, int ordinal, int victims, @Nullable SortedMap<String, Integer> names) {
        int weights = needs.deviceWeights();
        int devices = weights == 0 ? Scorer.ABSENT : Millionths.of(given.deviceWeight(), weights);
        return score(ordinal, attempt.nodes().fullness(ordinal, requestedOn(ordinal)), devices, victims, names);
    }

    /** Whether the score depends on which devices the node offers. */
    boolean isAboutDevices() {
        return needs.deviceWeights() > 0;
    }

    /**
     * The score of a node after preemption; {@link NodeSearch#NO_OPTION} if the request does not fit even then.
     *
     * @param gone the allocations to preempt; read only if {@link #isAboutDevices}
     * @param victims the term of these allocations
     */
    int scoreWithout(int ordinal, List<Allocation> gone, int victims) {
        if (!isAboutDevices()) {
            return score(
                    ordinal, attempt.nodes().fullness(ordinal, requestedOn(ordinal)), Scorer.ABSENT, victims, null);
        }
        return offerOn(ordinal, gone) instanceof NodeOffer.Given given
                ? scoreWith(given, ordinal, victims, null)
                : NodeSearch.NO_OPTION;
    }

    private int score(int ordinal, int fullness, int devices, int victims, @Nullable SortedMap<String, Integer> names) {
        if (names != null) {
            BUILT_IN.forEach(name -> names.put(name, 0));
        }
        sum.begin(names);
        if (!hasScorers || !addEmbedderTerms(ordinal)) {
            sum.add(Scorer.POLICY, policy(ordinal, fullness));
        }
        addIfPresent(DEVICES, devices);
        int there = marks.allocationCount(ordinal);
        if (there > 0) {
            sum.add(ANTI_AFFINITY, antiAffinity(there));
        }
        if (marks.isPenalised(ordinal)) {
            sum.add(PENALTY, -Millionths.ONE);
        }
        AffinityTerm liked = affinity;
        if (liked != null) {
            sum.add(AFFINITY, liked.on(ordinal));
        }
        SpreadTerm shares = spread;
        int spreadTerm = shares == null ? 0 : shares.on(ordinal);
        if (spreadTerm != 0) {
            sum.add(SPREAD, spreadTerm);
        }
        addIfPresent(PREEMPTION, victims);
        return sum.mean();
    }

    /** The term of the region's or the pool's policy for the node. */
    private int policy(int ordinal, int fullness) {
        if (fragments == null) {
            return FitPolicy.of(config.algorithm(), amounts == null ? fullness : amounts.fullness(ordinal, fullness));
        }
        int term = fragments.on(ordinal);
        return term == FragmentTerm.NO_CAPACITY ? fragments.afterPreemption(fullness) : term;
    }

    private void addIfPresent(String name, int value) {
        if (value != Scorer.ABSENT) {
            sum.add(name, value);
        }
    }

    /** Adds the embedder's terms; returns whether one of them replaces the policy. */
    private boolean addEmbedderTerms(int ordinal) {
        boolean isPolicyReplaced = false;
        List<Scorer> scorers = attempt.scorers();
        for (int i = 0; i < scorers.size(); i++) {
            Scorer scorer = scorers.get(i);
            int value = termOf(scorer, ordinal);
            addIfPresent(
                    scorer.name(),
                    value == Scorer.ABSENT ? value : Math.max(-Millionths.ONE, Math.min(Millionths.ONE, value)));
            isPolicyReplaced |= scorer.name().equals(Scorer.POLICY) && value != Scorer.ABSENT;
        }
        return isPolicyReplaced;
    }

    private int termOf(Scorer scorer, int ordinal) {
        try {
            return scorer.score(request, attempt.proposal().view().nodeAt(ordinal), attempt.proposal());
        } catch (InvariantBroken e) {
            throw e;
        } catch (RuntimeException | LinkageError | AssertionError | StackOverflowError e) {
            throw new ScorerException(scorer, e);
        }
    }
}
