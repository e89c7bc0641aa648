package dev.steppe.agent.state;

import dev.steppe.agent.api.EntryTimes;
import dev.steppe.agent.api.RegionRows;
import dev.steppe.agent.catalog.CatalogChanges;
import dev.steppe.agent.catalog.CatalogWatches;
import dev.steppe.agent.catalog.ServiceCatalog;
import dev.steppe.agent.catalog.ServiceKey;
import dev.steppe.agent.state.RegionState.Changes;
import dev.steppe.gateway.CatalogReader;
import dev.steppe.jobspec.PublicIds;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Allocation;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Follows the state of one region for its readers. The region hands over each view and goes on; everything else happens
 * on the executor of the feed, which runs one task at a time. Only {@link #state}, {@link #onView}, {@link #reached}
 * and {@link #whenReached} may be called from any thread.
 */
public final class RegionFeed {
    /** Views that may wait; beyond that, their journals are given up. */
    private static final int WAITING_MAX = 1_024;

    private final Executor executor;
    private final LongSupplier wallClock;
    private final BlockingQueries blockingQueries;
    private final Queue<StateView> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicInteger waitingCount = new AtomicInteger();
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private final List<Consumer<StateView>> followers = new ArrayList<>();
    private final Queue<Awaited> awaited = new ConcurrentLinkedQueue<>();
    private final NodeAllocations nodeAllocations = new NodeAllocations();
    private final JobOrder jobOrder = new JobOrder();
    private final ScalingPolicies scalingPolicies = new ScalingPolicies();
    private final StatusCounts counts;
    private final JobConditions conditions;
    private final ServiceCatalog catalog;
    private CatalogChanges catalogChanges = CatalogChanges.NONE;
    private final Supplier<StateView> published;
    private volatile RegionState state;

    private record Awaited(long index, Consumer<RegionState> action) {}

    /** {@code wallClock} in Unix milliseconds; {@code executor} runs one task at a time. */
    public RegionFeed(RegionAccess access, Executor executor, LongSupplier wallClock, BlockingQueries blockingQueries) {
        this.executor = executor;
        this.wallClock = wallClock;
        this.blockingQueries = blockingQueries;
        published = access::view;
        StateView view = access.view();
        counts = new StatusCounts(view);
        catalog = new ServiceCatalog(access.region(), access.listsOnlyPassing(), view);
        EntryTimes times = new EntryTimes();
        times.applied(view, wallClock.getAsLong());
        state = new RegionState(
                new RegionRows(access.region(), view, new PublicIds(access.region()), times),
                new Changes(view.tableIndexes(), ServiceCatalog.sourceIndex(view)));
        conditions = new JobConditions(state.rows());
    }

    /** The newest state that readers may see. */
    public RegionState state() {
        return state;
    }

    /** The allocations of a node in one of the feed's states, ended ones included. Any thread. */
    public List<Allocation> allocationsOn(String nodeId, RegionState shown) {
        return nodeAllocations.on(nodeId, shown.view());
    }

    /** The keys of the jobs in one of the feed's states, ordered, and perhaps some of later states. Any thread. */
    public List<JobKey> jobKeys(RegionState shown) {
        return jobOrder.in(shown.view());
    }

    /** The numbers of rows, as of {@link #state} or later. Any thread. */
    public StatusCounts counts() {
        return counts;
    }

    /** The conditions of the jobs, as of {@link #state} or later. Any thread. */
    public JobConditions conditions() {
        return conditions;
    }

    /** The scaling policies in the feed's states. Any thread. */
    public ScalingPolicies scalingPolicies() {
        return scalingPolicies;
    }

    /** The services, as of {@link #state} or later. Any thread. */
    public ServiceCatalog catalog() {
        return catalog;
    }

    /** Serves the catalog to the templates of clients, on {@code encoder}. Called once, before {@link #onView}. */
    public CatalogReader serveCatalog(ScheduledExecutorService encoder) {
        CatalogWatches watches = new CatalogWatches(catalog, encoder);
        followers.add(view -> watches.onChanges(catalogChanges));
        return (request, index, onResponse) -> {
            awaited.add(new Awaited(index, reached -> watches.add(request, onResponse)));
            schedule();
        };
    }

    /** A view was applied. */
    public void onView(StateView view) {
        waiting.add(view);
        waitingCount.incrementAndGet();
        schedule();
    }

    /** Shows what was applied since this feed was created. Called only once it receives views. */
    public void catchUp() {
        schedule();
    }

    private void schedule() {
        if (isScheduled.compareAndSet(false, true)) {
            executor.execute(this::drain);
        }
    }

    /** The state as soon as it contains entry {@code index}: whoever wrote something reads it from there. */
    public CompletableFuture<RegionState> reached(long index) {
        RegionState now = state;
        if (now.view().index() >= index) {
            return CompletableFuture.completedFuture(now);
        }
        CompletableFuture<RegionState> future = new CompletableFuture<>();
        whenReached(index, future::complete);
        return future;
    }

    /**
     * Passes that state to {@code action}, always on the executor; one task serves all that arrived meanwhile. The
     * action must be quick, and must not throw.
     */
    void whenReached(long index, Consumer<RegionState> action) {
        awaited.add(new Awaited(index, action));
        schedule();
    }

    /** Passes each view to {@code follower} from now on. On the executor. */
    public void follow(Consumer<StateView> follower) {
        followers.add(follower);
    }

    private void drain() {
        isScheduled.set(false);
        try {
            StateView newest = published.get();
            boolean isBehind = waitingCount.get() > WAITING_MAX;
            for (StateView view = waiting.poll(); view != null; view = waiting.poll()) {
                waitingCount.decrementAndGet();
                if (!isBehind || waiting.isEmpty()) {
                    show(view, isBehind);
                }
            }
            // A view is passed on before it is published, so this one was applied before the feed had subscribed.
            if (waiting.isEmpty() && newest.index() > state.view().index()) {
                show(newest, true);
            }
        } finally { // A follower that fails must not keep back the views behind this one.
            respondToAwaited();
            if (!waiting.isEmpty()) {
                schedule();
            }
        }
    }

    private void show(StateView view, boolean hasGap) {
        RegionState before = state;
        if (view.index() < before.view().index()) {
            return; // Already part of the first state.
        }
        before.rows().times().applied(view, wallClock.getAsLong());
        boolean isNext = !hasGap && view.journal().sinceIndex() == before.view().index();
        catalogChanges = isNext ? catalog.next(view) : catalog.afterGap(view);
        Set<ServiceKey> services = catalogChanges.services();
        Changes changes = new Changes(
                view.tableIndexes(),
                services.isEmpty() ? before.changes().servicesIndex() : ServiceCatalog.sourceIndex(view));
        RegionRows rows = before.rows();
        RegionState next = new RegionState(new RegionRows(rows.region(), view, rows.ids(), rows.times()), changes);
        counts.onView(view, isNext);
        conditions.onView(next.rows(), isNext);
        scalingPolicies.onState(next);
        state = next;
        boolean hasRowReads = blockingQueries.hasRowReads();
        blockingQueries.onState(next, isNext && hasRowReads ? TouchedRows.of(view, blockingQueries) : null);
        blockingQueries.onServices(next, services);
        followers.forEach(follower -> follower.accept(view));
    }

    private void respondToAwaited() {
        RegionState now = state;
        for (Iterator<Awaited> each = awaited.iterator(); each.hasNext(); ) {
            Awaited next = each.next();
            if (next.index() <= now.view().index()) {
                each.remove();
                next.action().accept(now);
            }
        }
    }
}
