package dev.steppe.agent.catalog;

import dev.steppe.agent.object.ApiService;
import dev.steppe.client.Registration;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.Journal;
import dev.steppe.state.StateView;
import dev.steppe.state.TableIndexes;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The services of one region. A registration counts while its allocation is pending or running on a node that is not
 * down or disconnected, so a lost node needs no write, and its services return with it. A view costs in proportion to
 * its journal. One thread passes the views; any thread reads, and may see a later view than its own.
 *
 * <p>A client stores registrations in the row of the allocation's task states, so a start or a stop costs no further
 * log entry. Each server derives the catalog from these rows, outside of apply and placement.
 */
public final class ServiceCatalog {
    private final ServiceInstances instances;
    private final ServiceIndex services;
    /** The allocations that have not ended and have registrations, whether these count or not. */
    private final Map<AllocationId, Listed> byAllocation = new ConcurrentHashMap<>();

    /** The instances of an allocation, and what they were derived from. */
    private record Listed(ServiceInstances.Source source, List<ApiService> instances) {}

    /** The catalog of {@code view}; reads the task states of all allocations. */
    public ServiceCatalog(String region, boolean listsOnlyPassing, StateView view) {
        instances = new ServiceInstances(region, listsOnlyPassing);
        services = new ServiceIndex(sourceIndex(view));
        afterGap(view);
    }

    /** The last entry that can have changed a service. */
    public static long sourceIndex(StateView view) {
        TableIndexes indexes = view.tableIndexes();
        return Math.max(indexes.of(TableIndexes.Table.ALLOCATIONS), indexes.of(TableIndexes.Table.NODES));
    }

    /** The service; one without instances if it does not exist. */
    public CatalogService service(ServiceKey key) {
        return services.service(key);
    }

    /** The services of a namespace, or of all for {@code *}, ordered by their keys. */
    public Stream<CatalogService> services(String namespace) {
        return namespace.equals("*")
                ? services.from(new ServiceKey("", ""))
                : services.from(new ServiceKey(namespace, ""))
                        .takeWhile(service -> service.key().namespace().equals(namespace));
    }

    /** The instances of an allocation, in the order of its job, whatever their health. */
    public List<ApiService> instancesOf(AllocationId id) {
        Listed listed = byAllocation.get(id);
        return listed == null ? List.of() : listed.instances();
    }

    /** Follows a view whose journal continues the previous view. */
    public CatalogChanges next(StateView view) {
        Journal journal = view.journal();
        if (!byAllocation.isEmpty()) {
            for (AllocationCursor row = journal.allocationCursor(); row.next(); ) {
                if (row.createIndex() <= journal.sinceIndex()) { // Most rows of a busy region are placements.
                    refreshIfListed(row.id(), view);
                }
            }
            journal.displaced().removedAllocations().forEach(id -> refreshIfListed(id, view));
            if (view.tableIndexes().of(TableIndexes.Table.NODES) > journal.sinceIndex()) { // not only their usage
                journal.forEachNode(ordinal -> refreshNode(ordinal, view));
            }
        }
        for (AllocationCursor row = journal.taskStatesCursor(); row.next(); ) {
            AllocationId id = row.id();
            if (byAllocation.containsKey(id) || ServiceInstances.hasRegistrations(view.taskStatesOf(row))) {
                refresh(id, view);
            }
        }
        return services.commit(sourceIndex(view));
    }

    /** Follows a view after others were missed: compares everything. */
    public CatalogChanges afterGap(StateView view) {
        List.copyOf(byAllocation.keySet()).forEach(id -> refresh(id, view));
        view.forEachWithTaskStates(id -> {
            if (!byAllocation.containsKey(id)) {
                refresh(id, view);
            }
        });
        return services.commit(sourceIndex(view));
    }

    private void refreshNode(int ordinal, StateView view) {
        if (view.nodeAt(ordinal).modifyIndex() > view.journal().sinceIndex()) {
            refreshListed(view.liveCursorOn(ordinal), view);
            refreshListed(view.shuttingDownCursorOn(ordinal), view);
        }
    }

    private void refreshListed(AllocationCursor rows, StateView view) {
        while (rows.next()) {
            refreshIfListed(rows.id(), view);
        }
    }

    private void refreshIfListed(AllocationId id, StateView view) {
        if (byAllocation.containsKey(id)) {
            refresh(id, view);
        }
    }

    private void refresh(AllocationId id, StateView view) {
        Listed before = byAllocation.get(id);
        Listed now = listed(id, before, view);
        List<ApiService> old = before == null ? List.of() : instances.listed(before.instances());
        List<ApiService> fresh = now == null ? List.of() : instances.listed(now.instances());
        for (ApiService instance : old) {
            if (ServiceInstances.find(fresh, instance) == null) {
                services.remove(instance);
            }
        }
        for (ApiService instance : fresh) {
            if (!instance.equals(ServiceInstances.find(old, instance))) {
                services.put(instance);
            }
        }
        if (now == null) {
            byAllocation.remove(id);
        } else {
            byAllocation.put(id, now);
        }
    }

    /** Null if the allocation has ended, or has no registrations. */
    private @Nullable Listed listed(AllocationId id, @Nullable Listed before, StateView view) {
        ServiceInstances.Source source = ServiceInstances.source(id, view);
        if (source == null) {
            return null;
        } else if (before != null && before.source().equals(source)) {
            return before;
        }
        List<Registration> registrations = ServiceInstances.registrations(source);
        return registrations.isEmpty() ? null : new Listed(source, instances.of(id, source, registrations, view));
    }
}
