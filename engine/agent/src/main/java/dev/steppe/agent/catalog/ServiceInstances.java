package dev.steppe.agent.catalog;

import dev.steppe.agent.object.ApiService;
import dev.steppe.client.Registration;
import dev.steppe.client.StoredRegistrations;
import dev.steppe.jobspec.PublicIds;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.TaskStatesRow;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Derives the service instances of an allocation from a view alone, so that all servers show the same. An instance has
 * the indexes of the row in which the client stores the allocation's tasks and registrations. Immutable.
 */
public final class ServiceInstances {
    private final String region;
    private final PublicIds ids;
    private final boolean listsOnlyPassing;

    /** Which registrations of an allocation count. */
    enum Visibility {
        ALL,
        /** The servers have stopped the allocation, and its client is shutting it down. */
        OUTLASTING_STOP,
        NONE
    }

    /** All that can change the instances of an allocation. */
    record Source(TaskStatesRow row, Visibility visibility, boolean isCanary, String datacenter) {}

    /** {@code listsOnlyPassing}: whether a service lacks the instances with another health. */
    public ServiceInstances(String region, boolean listsOnlyPassing) {
        this.listsOnlyPassing = listsOnlyPassing;
        this.region = region;
        ids = new PublicIds(region);
    }

    /** Passes on the instances of an allocation that are gone in {@code view}, and those that are new or differ. */
    public void compare(
            AllocationId id, StateView before, StateView view, Consumer<ApiService> gone, Consumer<ApiService> put) {
        Source oldSource = source(id, before);
        Source source = source(id, view);
        if (Objects.equals(oldSource, source)) {
            return;
        }
        List<ApiService> old =
                oldSource == null ? List.of() : listed(of(id, oldSource, registrations(oldSource), before));
        List<ApiService> now = source == null ? List.of() : listed(of(id, source, registrations(source), view));
        old.stream().filter(instance -> find(now, instance) == null).forEach(gone);
        for (ApiService instance : now) {
            ApiService earlier = find(old, instance);
            if (earlier == null || !instance.equals(earlier.at(instance.createIndex(), instance.modifyIndex()))) {
                put.accept(instance);
            }
        }
    }

    /** Whether the stored states of an allocation's tasks, if there are any, register a service. */
    public static boolean hasRegistrations(@Nullable TaskStatesRow states) {
        return states != null && states.states().hasRegistrations();
    }

    /** Null if the allocation has ended, or its client has stored nothing. */
    static @Nullable Source source(AllocationId id, StateView view) {
        AllocationCursor allocation = view.cursorAt(id);
        if (allocation == null || allocation.status().client().isTerminal()) {
            return null;
        }
        TaskStatesRow row = view.taskStates(id);
        NodeRow node = view.node(allocation.nodeId());
        return row == null || node == null
                ? null
                : new Source(
                        row,
                        visibility(allocation, node),
                        allocation.origin().canary(),
                        node.node().datacenter());
    }

    static List<Registration> registrations(Source source) {
        return hasRegistrations(source.row())
                ? StoredRegistrations.read(source.row().states().text())
                : List.of();
    }

    /** The instances for those of the source's {@code registrations} that count. */
    List<ApiService> of(AllocationId id, Source source, List<Registration> registrations, StateView view) {
        List<ApiService> instances = new ArrayList<>();
        for (Registration registration : registrations) {
            boolean counts = source.visibility() == Visibility.ALL
                    || (source.visibility() == Visibility.OUTLASTING_STOP && registration.outlastsStop());
            // No client may replace the instance of another allocation.
            if (counts && registration.id().startsWith(Registration.ID_PREFIX + ids.text(id))) {
                Registration shown = source.isCanary() ? registration : registration.afterPromotion();
                instances.add(instance(shown, Objects.requireNonNull(view.cursorAt(id)), source));
            }
        }
        return List.copyOf(instances);
    }

    /**
     * Filters an allocation's {@code instances} to the ones that their services list: all, or only the passing ones.
     */
    List<ApiService> listed(List<ApiService> instances) {
        return listsOnlyPassing
                ? instances.stream()
                        .filter(instance -> instance.health().equals("passing"))
                        .toList()
                : instances;
    }

    static @Nullable ApiService find(List<ApiService> instances, ApiService wanted) {
        for (ApiService instance : instances) {
            if (instance.id().equals(wanted.id()) && instance.serviceName().equals(wanted.serviceName())) {
                return instance;
            }
        }
        return null;
    }

    private static Visibility visibility(AllocationCursor allocation, NodeRow node) {
        if (node.status() == NodeStatus.DOWN
                || node.status() == NodeStatus.DISCONNECTED
                || allocation.status().client() == ClientStatus.UNKNOWN) {
            return Visibility.NONE;
        }
        return allocation.isServerTerminal() ? Visibility.OUTLASTING_STOP : Visibility.ALL;
    }

    /** The instances of a service repeat most of their texts, which are therefore interned. */
    private ApiService instance(Registration registration, AllocationCursor allocation, Source source) {
        Map<String, String> meta = new LinkedHashMap<>();
        registration.meta().forEach((key, value) -> meta.put(key.intern(), value.intern()));
        return new ApiService(
                registration.id(),
                registration.name().intern(),
                allocation.job().namespace(),
                ids.nodeText(allocation.nodeId()).intern(),
                source.datacenter(),
                allocation.job().id(),
                ids.text(allocation.id()),
                registration.tags().stream().map(String::intern).toList(),
                registration.address().intern(),
                registration.port(),
                source.row().createIndex(),
                source.row().modifyIndex(),
                registration.health().intern(),
                meta.isEmpty() ? Map.of() : meta,
                region);
    }
}
