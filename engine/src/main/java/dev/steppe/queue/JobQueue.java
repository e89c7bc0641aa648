package dev.steppe.queue;

import dev.steppe.base.Invariant;
import dev.steppe.claim.Claims;
import dev.steppe.claim.QueuePosition;
import dev.steppe.claim.QueueSettings;
import dev.steppe.claim.RoomHolds;
import dev.steppe.command.Command;
import dev.steppe.command.Heir;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.keyvalue.Quota;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.planner.Shortfall;
import dev.steppe.state.StateView;
import dev.steppe.verify.SinglePlacementCheck;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The jobs that wait for capacity, and who gets it next ({@code engine/docs/jobs/queue.md}). Owned by the broker.
 *
 * <p>After a {@linkplain #isUnfinished finished} {@link #dispatch}, no waiter sleeps that could use capacity which no
 * job ahead of it claims. A node is offered to the queue when it gains capacity, when a claim on it ends, and when a
 * new waiter might fit on it. It is granted to the first waiters that fit, as far as it goes, and only these are woken.
 *
 * <p>An empty queue follows the fleet only until that has cost about as much as reading it anew.
 *
 * <p>The cost of an offer does not grow with the queue, except for these waiters if they are ahead of the winner: those
 * with constraints on unique attributes or with taken ports or devices, once for each set of requirements; updates that
 * may replace their own allocations; gangs of distinct sizes; and those that wait for a volume, each of which costs a
 * planning attempt. The first job of a new size costs a pass over the nodes, unless it is plain batch work for which no
 * node had room.
 *
 * <p>The index follows nodes that come and go, weights, and the amounts of quotas and limits. Any other change of the
 * rules starts a new index, into which each {@link #dispatch} reads a few hundred waiters. Nothing is handed out before
 * it has read them all, so the outcome is that of reading them at once.
 */
public final class JobQueue {
    /** So many waiters are indexed in a duty cycle, which takes a few milliseconds. */
    static final int SLICE_COUNT = 256;

    private final LongConsumer wake;
    private final PluginChecks checks;
    private final ExtensionWaits extensions = new ExtensionWaits();
    private final MoveHolds holds = new MoveHolds();
    private final RoomHoldTracker roomHolds = new RoomHoldTracker();
    private final SinglePlacementCheck heirCheck = new SinglePlacementCheck();
    private final OpenHeirs openHeirs = new OpenHeirs();
    /** The waiters that the matcher has. */
    private SequencedMap<JobKey, Waiter> indexed = new LinkedHashMap<>();
    /** The waiters that the matcher has not read; all waiters while there is no matcher. */
    private SequencedMap<JobKey, Waiter> unindexed = new LinkedHashMap<>();
    /** Doubles whenever an unfinished index is dropped, so that a stream of changes cannot stop all scheduling. */
    private long sliceCount = SLICE_COUNT;
    /** How many dispatches in a row have left offered nodes, under this matcher and earlier ones. */
    private long unfinishedCount;

    private @Nullable StateView view;
    private @Nullable CapacityMatcher matcher;
    private CapacityMatcher.@Nullable Indexes indexes;
    private @Nullable QueueView published;
    private @Nullable PastUse pastUse; // null while it does not count
    /** The reservations with which the next matcher begins. */
    private Schedule schedule = Schedule.NONE;

    private QueueSettings settings = QueueSettings.NONE;
    private int lowestArrival = Integer.MAX_VALUE;
    /** The namespaces whose jobs may have asked for a higher time limit. Each change makes a new set. */
    private Set<String> extendingNamespaces = Set.of();

    private long idleRowCount;
    /** Whether the matcher has yet to read waiters, or to match for the first time. */
    private boolean isIndexing;

    /**
     * {@code wake} receives the id of each blocked evaluation that is to be planned, and calls {@link #woken};
     * {@code checks} are those of the planners.
     */
    public JobQueue(LongConsumer wake, PluginChecks checks) {
        this.checks = checks;
        this.wake = wake;
    }

    /** Forgets all waiters, and starts from {@code newView}; null = this server does not lead. */
    public void reset(@Nullable StateView newView) {
        indexed.clear();
        unindexed.clear();
        onFinished();
        openHeirs.clear();
        extensions.clear();
        extendingNamespaces = Set.of();
        view = newView;
        indexes = null;
        matcher = null;
        pastUse = null;
        published = null;
        schedule = Schedule.NONE;
        holds.reset(newView);
        roomHolds.reset(newView);
        if (newView != null) {
            readSettings(newView);
        }
    }

    /** After {@link #reset}: the jobs that are added before the next {@link #dispatch} keep these reservations. */
    public void resume(Schedule earlier) {
        schedule = earlier;
        PastUse.Snapshot used = earlier.pastUse();
        if (pastUse != null && used != null) {
            pastUse.resume(used, Objects.requireNonNull(view).logTimeMs());
        }
    }

    /** Returns whether past use was read anew. */
    private boolean readSettings(StateView current) {
        settings = QueueSettings.of(current);
        if (PastUse.halfLifeMsOf(settings) == (pastUse == null ? 0 : pastUse.halfLifeMs())) {
            return false;
        }
        pastUse = PastUse.storedIn(current, settings);
        if (pastUse != null) {
            pastUse.read(current);
        }
        return true;
    }

    /**
     * Follows the view that comes directly after the last one. Call it before reporting the view's evaluations.
     *
     * @return whether rules have changed by which jobs compete
     */
    public boolean onView(StateView after) {
        StateView before = Objects.requireNonNull(view);
        view = after;
        idleRowCount =
                matcher != null && isEmpty() ? idleRowCount + after.journal().rowCount() : 0;
        boolean haveSettingsChanged = before.level() != after.level();
        boolean haveRulesChanged = haveSettingsChanged || changesRules(before, after);
        boolean haveLimitsChanged = false;
        List<String> keys = after.journal().keys();
        for (int i = 0; i < keys.size(); i++) {
            String key = keys.get(i);
            haveSettingsChanged |= QueueSettings.isStoredUnder(key);
            haveRulesChanged |= (QueueSettings.isStoredUnder(key) && !key.startsWith(QueueSettings.WEIGHTS.prefix()))
                    || (Quota.isStoredUnder(key) && !key.startsWith(Quota.TABLE.prefix()));
            haveLimitsChanged |= key.startsWith(RegionLimits.TABLE.prefix());
        }
        boolean hadWeights = !settings.weights().isEmpty();
        boolean isPastUseRead = haveSettingsChanged && readSettings(after);
        haveRulesChanged |= isPastUseRead || hadWeights == settings.weights().isEmpty();
        if (pastUse != null && !isPastUseRead) {
            pastUse.onView(before, after, haveLimitsChanged);
        }
        BitSet changedHolds = holds.onView(before, after);
        roomHolds.onView(after, haveRulesChanged);
        if (matcher == null) {
            return haveRulesChanged;
        }
        boolean maySizesChange = haveLimitsChanged || before.nodeHash() != after.nodeHash();
        if (isIdle(after) || haveRulesChanged || (maySizesChange && !matcher.followCapacity(before, after))) {
            dropMatcher();
        } else {
            matcher.onView(before, after);
            if (haveSettingsChanged) {
                matcher.onWeights(settings.weights());
            }
            if (!isIndexing && !changedHolds.isEmpty()) {
                matcher.onHolds(holds.byOrdinal(), changedHolds);
            }
        }
        return haveRulesChanged;
    }

    private void dropMatcher() {
        matcher = null;
        sliceCount = isIndexing ? Math.min(Integer.MAX_VALUE, 2 * sliceCount) : sliceCount;
        SequencedMap<JobKey, Waiter> rest = unindexed;
        unindexed = indexed;
        unindexed.putAll(rest);
        indexed = new LinkedHashMap<>();
    }

    private @Nullable Waiter waiterOf(JobKey job) {
        Waiter waiter = indexed.get(job);
        return waiter == null ? unindexed.get(job) : waiter;
    }

    private boolean isEmpty() {
        return indexed.isEmpty() && unindexed.isEmpty();
    }

    /**
     * The job of a blocked evaluation begins to wait, or waits again after a planner's response.
     *
     * @param shortfall what the planner could not place; null if it answered an earlier leader
     * @param failedUnder the claims under which that planner placed nothing; null if it placed something, or if the job
     *     was not woken
     */
    public void add(Evaluation blocked, @Nullable Shortfall shortfall, @Nullable Claims failedUnder, long nowMs) {
        StateView current = Objects.requireNonNull(view);
        if (extensions.add(blocked, shortfall, failedUnder)) {
            onExtension(blocked.job());
            removeWaiter(blocked.job());
            return;
        }
        boolean isIndexed = matcher != null && !unindexed.containsKey(blocked.job());
        Waiter waiter = (isIndexed ? indexed : unindexed)
                .computeIfAbsent(blocked.job(), _ -> new Waiter(blocked, current, nowMs));
        if (waiter.evalId != blocked.id()) {
            throw Invariant.broken("a job waits twice: evaluations", waiter.evalId, blocked.id());
        }
        // Capacity is not what such a job lacks, so nodes that are free already would not help it.
        boolean waitsForTime = blocked.trigger() == Evaluation.Trigger.MAX_PLAN_ATTEMPTS
                && DemandReader.isUnexplained(blocked)
                && !waiter.isWoken;
        // A change of the settings takes back the grants of woken jobs.
        boolean wasFairAttempt = failedUnder != null && !waiter.isOutdated && !failedUnder.hasNoShareFor(waiter.job);
        waiter.row = blocked;
        waiter.shortfall = shortfall;
        waiter.failedUnder = waitsForTime ? Claims.none(current.index()) : wasFairAttempt ? failedUnder : null;
        waiter.attemptedUnder = waitsForTime ? waiter.failedUnder : waiter.isOutdated ? null : failedUnder;
        waiter.isWoken = false;
        waiter.isHeir = false;
        waiter.isOutdated = false;
        if (matcher != null && isIndexed) {
            matcher.enter(waiter, nowMs);
        }
    }

    /** The job waits no longer. */
    public void remove(JobKey job) {
        extensions.remove(job);
        removeWaiter(job);
    }

    private void removeWaiter(JobKey job) {
        openHeirs.remove(job);
        unindexed.remove(job);
        Waiter waiter = indexed.remove(job);
        if (matcher != null && isIdle(Objects.requireNonNull(view))) {
            dropMatcher();
        } else if (waiter != null && matcher != null) {
            matcher.leave(waiter);
        }
    }

    /** The job is about to be planned; returns the index of the view that its planner needs. */
    public long woken(JobKey job) {
        if (!extensions.woken(job) || contains(job)) {
            Waiter waiter = Objects.requireNonNull(waiterOf(job));
            waiter.isWoken = true;
            waiter.isHeir = false;
        }
        return Objects.requireNonNull(view).index();
    }

    /**
     * The jobs that get room which an entry is about to free. Call it after {@link #dispatch}, and call
     * {@link #onHandOver} once that entry is in the view, or is lost.
     *
     * @param planningPriority the highest of the evaluations that planners have or are about to get
     * @param isPlanning whether a job has such an evaluation
     */
    public List<Heir> heirsOf(FreedRoom room, int planningPriority, Predicate<JobKey> isPlanning) {
        if (matcher == null || isUnfinished()) {
            return List.of();
        }
        int openPriority = Math.max(planningPriority, openHeirs.highestPriority());
        List<Heir> heirs = matcher.heirsOf(
                room,
                heirCheck,
                waiter -> waiter.position.priority() < openPriority
                        || (waiter.allocationCount() == 1 && isPlanning.test(waiter.job)));
        for (Heir heir : heirs) {
            Waiter waiter = Objects.requireNonNull(waiterOf(heir.job()));
            if (waiter.isHeir) {
                openHeirs.add(heir, waiter.position.priority(), room.lastEnd());
            }
        }
        return heirs;
    }

    /** An heir that still waits has got nothing, and competes again. */
    public void onHandOver(Heir heir, long nowMs) {
        if (!openHeirs.contains(heir)) {
            return;
        }
        openHeirs.remove(heir.job());
        Waiter waiter = waiterOf(heir.job());
        if (waiter != null && waiter.isHeir) {
            add(waiter.row, waiter.shortfall, null, nowMs);
        }
    }

    /** Number of waiting jobs, woken or not. */
    public int size() {
        return indexed.size() + unindexed.size();
    }

    /** The evaluation is about to be planned. */
    public void onArrival(Evaluation row) {
        lowestArrival = Math.min(lowestArrival, row.priority());
        if (!isEmpty()
                && row.type() == JobType.BATCH
                && row.trigger() == Evaluation.Trigger.JOB_REGISTER
                && !extendingNamespaces.contains(row.job().namespace())
                && hasEarlierVersion(row.job())) {
            onExtension(row.job());
        }
    }

    private boolean hasEarlierVersion(JobKey key) {
        JobVersion job = Objects.requireNonNull(view).job(key);
        return job != null && job.version() > 0;
    }

    private void onExtension(JobKey job) {
        if (!extendingNamespaces.contains(job.namespace())) {
            extendingNamespaces = new TreeSet<>(extendingNamespaces);
            extendingNamespaces.add(job.namespace());
        }
    }

    /** The position from which the job of {@code evaluation} competes for claimed nodes; null if no job waits. */
    public @Nullable QueuePosition positionOf(Evaluation evaluation) {
        if (isEmpty()) {
            return null;
        }
        StateView current = Objects.requireNonNull(view);
        QueuePosition byAge = QueuePosition.of(evaluation, current);
        Waiter waiter = waiterOf(evaluation.job());
        if (waiter != null) {
            return new QueuePosition(byAge.priority(), waiter.position.sizeMs(), waiter.position.firstEvalId());
        }
        JobVersion job = settings.policy().smallFirstMs() == 0 ? null : current.job(evaluation.job());
        QueuePosition extending =
                job == null || published == null ? null : extensions.positionOf(byAge, job.spec(), published.claims());
        if (extending != null) {
            return extending;
        }
        return matcher == null || job == null ? byAge : matcher.order().positionOf(byAge, job.spec(), 0);
    }

    /** Whether the job waits, woken or not. */
    public boolean contains(JobKey job) {
        return waiterOf(job) != null;
    }

    /** Whether {@link #dispatch} has left work that it would do at once if it were called again. */
    public boolean hasBacklog() {
        return isIndexing || (matcher != null && !isEmpty() && matcher.hasBacklog());
    }

    /**
     * Whether the last {@link #dispatch} has left waiters to index, or capacity to grant. Its claims are outdated then,
     * so nothing may be planned.
     */
    public boolean isUnfinished() {
        return isIndexing || (matcher != null && !isEmpty() && matcher.hasOpenOffers());
    }

    /** What the last {@link #dispatch} has returned. */
    public @Nullable QueueView published() {
        return published;
    }

    /**
     * The first log time at which {@link #dispatch} may decide otherwise although no view has come; Long.MAX_VALUE =
     * never. A forecast skips the time in between, so every rule that reads the time has to count here, or in
     * {@link Schedule#renewalMs}.
     */
    public long nextDeadlineMs() {
        return matcher == null || isEmpty()
                ? Long.MAX_VALUE
                : Math.min(matcher.nextDeadlineMs(), roomHolds.nextEndMs());
    }

    /** The work since the index was last built, in steps that cost about as much as a look at a node. */
    public long stepCount() {
        return matcher == null ? 0 : matcher.visitedCount() + matcher.planningUnits();
    }

    /** The command that stores the past use of namespaces; null if none is due. */
    public @Nullable Command takeWrites(long nowMs) {
        return pastUse == null ? null : pastUse.takeWrites(nowMs);
    }

    /** Hands out what has become free, and wakes the jobs that get it. Returns what planners must use from now on. */
    @SuppressWarnings("ReferenceEquality") // Each change of the holds makes a new object.
    public @Nullable QueueView dispatch(long nowMs) {
        RoomHolds kept = view == null ? RoomHolds.NONE : roomHolds.at(view, nowMs);
        if (isEmpty()) {
            indexes = matcher == null ? null : indexes;
            if (isIndexing) {
                dropMatcher();
            }
            onFinished();
            lowestArrival = Integer.MAX_VALUE;
            schedule = Schedule.NONE;
            extendingNamespaces = extensions.isEmpty() ? Set.of() : extendingNamespaces;
            published = holds.viewOfTheirOwn(kept);
            wakeExtensions(Claims.NONE, nowMs);
            return published;
        }
        StateView current = Objects.requireNonNull(view);
        // The outcome of an entry comes after its view, whose room must not go to the jobs behind a refused heir.
        for (Heir heir = openHeirs.firstRefused(current); heir != null; heir = openHeirs.firstRefused(current)) {
            onHandOver(heir, nowMs);
        }
        if (matcher == null) {
            indexes = indexes == null ? new CapacityMatcher.Indexes() : indexes;
            matcher = new CapacityMatcher(
                    current, new CapacityMatcher.Context(indexed, wake, checks, indexes, pastUse, schedule), nowMs);
            isIndexing = true;
        }
        if (isIndexing && !indexSlice(matcher, nowMs)) {
            return published;
        }
        matcher.onRoomHolds(kept);
        matcher.onExtensions(extendingNamespaces);
        int lowestPriority = Math.min(lowestArrival, Math.min(extensions.lowestPriority(), holds.lowestPriority()));
        matcher.match(lowestPriority, unfinishedCount, nowMs);
        if (matcher.hasOpenOffers()) {
            unfinishedCount++;
            return published;
        }
        onFinished();
        if (published == null
                || holds.isOwnView(published)
                || published.view().index() != current.index()
                || published.claims().roomHolds() != kept
                || !Objects.equals(published.claims().yieldingGang(), matcher.yieldingGang())
                || matcher.haveClaimsChanged()) {
            schedule = pastUse == null ? matcher.schedule() : matcher.schedule().with(pastUse.snapshot());
            published = new QueueView(
                    current, matcher.claims(nowMs).beside(holds.byOrdinal()).beside(kept), schedule);
        }
        if (!extensions.isEmpty() && !matcher.hasBacklog()) { // Else a reservation may be missing that is due.
            wakeExtensions(published.claims(), nowMs);
        }
        return published;
    }

    /** Returns whether the index is complete. */
    private boolean indexSlice(CapacityMatcher next, long nowMs) {
        for (long count = 0; count < sliceCount && !unindexed.isEmpty(); count++) {
            Waiter waiter = unindexed.pollFirstEntry().getValue();
            indexed.put(waiter.job, waiter);
            next.adopt(waiter, nowMs);
        }
        if (!unindexed.isEmpty()) {
            return false;
        }
        next.offerEveryNode();
        next.onHolds(holds.byOrdinal(), holds.ordinals());
        isIndexing = false;
        return true;
    }

    private void onFinished() {
        isIndexing = false;
        sliceCount = SLICE_COUNT;
        unfinishedCount = 0;
    }

    private void wakeExtensions(Claims claims, long nowMs) {
        if (!extensions.isEmpty()) {
            extensions.wake(
                    Objects.requireNonNull(view),
                    claims,
                    row -> Objects.requireNonNullElse(positionOf(row), QueuePosition.LAST),
                    wake,
                    nowMs);
        }
    }

    /** Reading a node costs about as much as following 16 rows, and 64 nodes are read at no noticeable cost. */
    private boolean isIdle(StateView current) {
        return isEmpty() && idleRowCount >= 16L * (current.nodeCount() - 64);
    }

    private static boolean changesRules(StateView before, StateView after) {
        return !before.config().preemption().equals(after.config().preemption())
                || (after.hasQuotas() && mayChangeOversubscription(before, after));
    }

    /** It decides what an allocation takes from the {@code memory_max} of a quota. */
    private static boolean mayChangeOversubscription(StateView before, StateView after) {
        return !after.sharesSettingsWith(before)
                && !(before.config().equals(after.config()) && before.pools().equals(after.pools()));
    }
}
