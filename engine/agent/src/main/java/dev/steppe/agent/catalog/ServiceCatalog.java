package dev.steppe.agent.catalog;

import dev.steppe.agent.object.ApiService;
import dev.steppe.client.Registration;
import dev.steppe.client.StoredRegistrations;
import dev.steppe.jobspec.PublicIds;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.TaskStateKeys;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.Journal;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The services of one region. A registration counts while its allocation is pending or running on a node that is not
 * down or disconnected, so a lost node needs no write, and its services return with it. A view costs in proportion to
 * its journal. One thread passes the views; any thread reads, and may see a later view than its own.
 */
public final class ServiceCatalog {
    private final String region;
    private final PublicIds ids;
    private final ServiceIndex services;
    /** The allocations that have not ended and have registrations, whether these count or not. */
    private final Map<AllocationId, Listed> byAllocation = new ConcurrentHashMap<>();

    /** Which registrations of an allocation count. */
    private enum Visibility {
        ALL,
        /** The servers have stopped the allocation, and its client is shutting it down. */
        OUTLASTING_STOP,
        NONE
    }

    /** The instances of an allocation, and what they were derived from. */
    private record Listed(Opaque row, Visibility visibility, String datacenter, List<ApiService> instances) {}

    /** The catalog of {@code view}; reads the task states of all allocations. */
    public ServiceCatalog(String region, StateView view) {
        this.region = region;
        ids = new PublicIds(region);
        services = new ServiceIndex(view.index());
        afterGap(view);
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

    /** The instances of an allocation, in the order of its job. */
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
            journal.forEachNode(ordinal -> {
                if (view.nodeAt(ordinal).modifyIndex() > journal.sinceIndex()) {
                    refreshListed(view.liveCursorOn(ordinal), view);
                    refreshListed(view.shuttingDownCursorOn(ordinal), view);
                }
            });
        }
        for (String key : journal.keys()) {
            AllocationId id = TaskStateKeys.allocationOf(key);
            if (id != null) {
                refresh(id, view);
            }
        }
        return services.commit(view.index());
    }

    /** Follows a view after others were missed: compares everything. */
    public CatalogChanges afterGap(StateView view) {
        List.copyOf(byAllocation.keySet()).forEach(id -> refresh(id, view));
        for (KeyValue row : view.keyValues(TaskStateKeys.PREFIX, "", Integer.MAX_VALUE)) {
            AllocationId id = TaskStateKeys.allocationOf(row.key());
            if (id != null && !byAllocation.containsKey(id)) {
                refresh(id, view);
            }
        }
        return services.commit(view.index());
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
        if (before != null) {
            for (ApiService instance : before.instances()) {
                if (now == null || find(now.instances(), instance) == null) {
                    services.remove(instance, view.index());
                }
            }
        }
        if (now == null) {
            byAllocation.remove(id);
            return;
        }
        for (ApiService instance : now.instances()) {
            if (before == null || !instance.equals(find(before.instances(), instance))) {
                services.put(instance);
            }
        }
        byAllocation.put(id, now);
    }

    private static @Nullable ApiService find(List<ApiService> instances, ApiService wanted) {
        for (ApiService instance : instances) {
            if (instance.id().equals(wanted.id()) && instance.serviceName().equals(wanted.serviceName())) {
                return instance;
            }
        }
        return null;
    }

    /** Null if the allocation has ended, or has no registrations. */
    private @Nullable Listed listed(AllocationId id, @Nullable Listed before, StateView view) {
        AllocationCursor allocation = view.cursorAt(id);
        if (allocation == null || allocation.status().client().isTerminal()) {
            return null;
        }
        KeyValue row = view.keyValue(TaskStateKeys.of(id));
        NodeRow node = view.node(allocation.nodeId());
        if (row == null || node == null) {
            return null;
        }
        Visibility visibility = visibility(allocation, node);
        String datacenter = node.node().datacenter();
        if (before != null
                && before.visibility() == visibility
                && before.datacenter().equals(datacenter)
                && before.row().equals(row.value())) {
            return before;
        }
        List<Registration> registrations = StoredRegistrations.read(row.value().text());
        // A new instance dates from its row; any other change may have been caused by the allocation or its node.
        long index =
                before == null && row.modifyIndex() > view.journal().sinceIndex() ? row.modifyIndex() : view.index();
        List<ApiService> instances = new ArrayList<>();
        for (Registration registration : registrations) {
            boolean counts = visibility == Visibility.ALL
                    || (visibility == Visibility.OUTLASTING_STOP && registration.outlastsStop());
            // No client may replace the instance of another allocation.
            if (counts && registration.id().startsWith(Registration.ID_PREFIX + ids.text(id))) {
                ApiService instance = instance(registration, allocation, datacenter, index);
                instances.add(since(before == null ? null : find(before.instances(), instance), instance));
            }
        }
        return registrations.isEmpty() ? null : new Listed(row.value(), visibility, datacenter, List.copyOf(instances));
    }

    private static Visibility visibility(AllocationCursor allocation, NodeRow node) {
        if (node.status() == NodeStatus.DOWN
                || node.status() == NodeStatus.DISCONNECTED
                || allocation.status().client() == ClientStatus.UNKNOWN) {
            return Visibility.NONE;
        }
        return allocation.isServerTerminal() ? Visibility.OUTLASTING_STOP : Visibility.ALL;
    }

    /** {@code instance} with the indexes that follow from its earlier form. */
    private static ApiService since(@Nullable ApiService earlier, ApiService instance) {
        if (earlier == null) {
            return instance;
        }
        boolean isSame =
                instance.at(earlier.createIndex(), earlier.modifyIndex()).equals(earlier);
        return isSame ? earlier : instance.at(earlier.createIndex(), instance.modifyIndex());
    }

    /** The instances of a service repeat most of their texts, which are therefore interned. */
    private ApiService instance(Registration registration, AllocationCursor allocation, String datacenter, long index) {
        Map<String, String> meta = new LinkedHashMap<>();
        registration.meta().forEach((key, value) -> meta.put(key.intern(), value.intern()));
        return new ApiService(
                registration.id(),
                registration.name().intern(),
                allocation.job().namespace(),
                ids.nodeText(allocation.nodeId()).intern(),
                datacenter,
                allocation.job().id(),
                ids.text(allocation.id()),
                registration.tags().stream().map(String::intern).toList(),
                registration.address().intern(),
                registration.port(),
                index,
                index,
                registration.health().intern(),
                meta.isEmpty() ? Map.of() : meta,
                region);
    }
}
