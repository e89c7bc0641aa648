package dev.steppe.agent.routes;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;
import static dev.steppe.agent.http.HttpStatus.ERROR;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.catalog.CatalogService;
import dev.steppe.agent.catalog.ServiceCatalog;
import dev.steppe.agent.catalog.ServiceKey;
import dev.steppe.agent.filter.Filter;
import dev.steppe.agent.http.Query;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.object.ApiService;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.JsonList;
import dev.steppe.agent.routing.Listing;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Route.Written;
import dev.steppe.agent.routing.Rule;
import dev.steppe.agent.state.Found;
import dev.steppe.agent.state.RegionState;
import dev.steppe.agent.state.RegionState.Table;
import dev.steppe.client.Registration;
import dev.steppe.client.StoredRegistrations;
import dev.steppe.client.provider.Rendezvous;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.TaskStateKeys;
import dev.steppe.model.placement.TaskStatesRow;
import dev.steppe.state.AllocationCursor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Routes of the catalog of services. */
final class ServiceRoutes {
    private static final int DELETE_ATTEMPTS = 5;
    private static final int COUNT_MAX_DIGITS = 18;
    /** With {@code *}, a token without any right gets an empty list, as in Nomad. */
    private static final Rule READ = Rule.described(
            "`read-job`, or a workload identity of the namespace",
            (call, view) -> call.query().namespace().equals("*")
                    ? Rule.FILTERED.allows(call, view)
                    : call.rights().allowsServices(call.query().namespace()));

    private ServiceRoutes() {}

    static List<Route> routes() {
        AtomicReference<CompletionStage<?>> lastDeletion = new AtomicReference<>(CompletableFuture.completedFuture(0));
        return List.of(
                Route.read(
                                "/v1/services",
                                "lists services with their tags",
                                ApiService.OfNamespace[].class,
                                ServiceRoutes::list)
                        .needs(READ)
                        .sharedWhile(Table.SERVICES)
                        .with("prefix", "filter"),
                Route.read(
                                "/v1/service/{name}",
                                "lists the instances of a service",
                                ApiService[].class,
                                ServiceRoutes::instances)
                        .needs(READ)
                        .sharedWhile(Table.SERVICES)
                        .with("choose", "filter", "per_page", "next_token", "reverse"),
                Route.fetch(
                                "/v1/service/{name}/regions",
                                "lists the instances of a service in all regions, and names those that do not answer",
                                ApiService.InRegions.class,
                                ServiceInRegions::read)
                        .needs(READ)
                        .with("choose", "filter"),
                Route.write(
                                "DELETE",
                                "/v1/service/{name}/{id}",
                                "removes an instance until its client next reports on the allocation",
                                void.class,
                                call -> deleteAfter(lastDeletion, call))
                        .needs(Capability.SUBMIT_JOB),
                Route.read(
                                "/v1/job/{job}/services",
                                "lists the instances of its services",
                                ApiService[].class,
                                ServiceRoutes::ofJob)
                        .needs(Capability.READ_JOB),
                Route.read(
                                "/v1/allocation/{id}/services",
                                "lists the instances of its services",
                                ApiService[].class,
                                ServiceRoutes::ofAllocation)
                        .needs(AllocationRoutes.READ));
    }

    private static ServiceCatalog catalog(Call call) {
        return call.region().feed().catalog();
    }

    static ServiceKey key(Call call) {
        return new ServiceKey(call.query().namespace(), call.path("name"));
    }

    private static Found list(Call call, RegionState state) {
        return Found.of(state, () -> JsonList.of(namespaces(call).stream(), call.query()), Table.SERVICES);
    }

    /** A filter selects instances: a service is listed with the tags of those that it selects, if there are any. */
    private static List<ApiService.OfNamespace> namespaces(Call call) {
        String prefix = call.query().text("prefix");
        String filter = call.query().text("filter");
        Predicate<Object> isSelected = Filter.of(filter, ApiService.class);
        SortedMap<String, List<ApiService.Stub>> stubs = new TreeMap<>();
        for (CatalogService service :
                catalog(call).services(call.query().namespace()).toList()) {
            ServiceKey key = service.key();
            if (key.name().startsWith(prefix) && call.rights().allowsServices(key.namespace())) {
                List<String> tags = filter.isBlank() ? service.tags() : tags(service, isSelected);
                if (tags != null) {
                    stubs.computeIfAbsent(key.namespace(), _ -> new ArrayList<>())
                            .add(new ApiService.Stub(key.name(), tags));
                }
            }
        }
        return stubs.entrySet().stream()
                .map(entry -> new ApiService.OfNamespace(entry.getKey(), entry.getValue()))
                .toList();
    }

    /** Null if no instance is selected. */
    private static @Nullable List<String> tags(CatalogService service, Predicate<Object> isSelected) {
        List<ApiService> selected =
                service.instances().stream().filter(isSelected).toList();
        return selected.isEmpty()
                ? null
                : selected.stream()
                        .flatMap(instance -> instance.tags().stream())
                        .distinct()
                        .sorted()
                        .toList();
    }

    private static Found instances(Call call, RegionState state) {
        Query query = call.query();
        CatalogService service = catalog(call).service(key(call));
        if (query.text("choose").isEmpty()) {
            return Found.ofService(
                    service,
                    () -> Listing.<ApiService>of(ApiService.class, ApiService::id, row -> row)
                            .write(service.instances().stream(), query));
        }
        UnaryOperator<List<ApiService>> choice = choice(query);
        if (query.number("per_page", 0, "per_page must be a number") > 0
                || !query.text("next_token").isEmpty()
                || query.flag("reverse")) {
            throw new RequestRefused(BAD_REQUEST, "choose has no pages: remove per_page, next_token and reverse");
        }
        return Found.ofService(service, () -> {
            List<ApiService> selected = service.instances().stream()
                    .filter(Filter.of(query.text("filter"), ApiService.class))
                    .toList();
            return new Found.Body(JsonList.of(choice.apply(selected).stream(), query), "");
        });
    }

    /** What the parameter {@code choose} leaves of instances; all, if it is absent. */
    static UnaryOperator<List<ApiService>> choice(Query query) {
        String text = query.text("choose");
        if (text.isEmpty()) {
            return UnaryOperator.identity();
        }
        int bar = text.indexOf('|');
        String count = text.substring(0, Math.max(0, bar));
        if (count.isEmpty()
                || count.length() > COUNT_MAX_DIGITS
                || bar == text.length() - 1
                || !count.chars().allMatch(c -> c >= '0' && c <= '9')) {
            throw new RequestRefused(
                    BAD_REQUEST, "failed to choose services: Parameter for choose must be in form '<number>|<key>'");
        }
        return all -> Rendezvous.choose(all, ApiService::id, Long.parseLong(count), text.substring(bar + 1));
    }

    private static Found ofJob(Call call, RegionState state) {
        if (state.view().job(call.job()) == null) {
            return Found.nothing(state, Table.JOBS, "job not found");
        }
        return Found.of(
                state,
                () -> {
                    List<ApiService> instances = new ArrayList<>();
                    for (AllocationCursor row = state.view().cursorOfJob(call.job()); row.next(); ) {
                        instances.addAll(catalog(call).instancesOf(row.id()));
                    }
                    return byId(instances, call);
                },
                Table.SERVICES);
    }

    private static Found ofAllocation(Call call, RegionState state) {
        Allocation row = AllocationRoutes.named(call, state);
        return row == null
                ? Found.nothing(state, Table.ALLOCATIONS, AllocationRoutes.NO_ALLOCATION)
                : Found.of(state, () -> byId(catalog(call).instancesOf(row.id()), call), Table.SERVICES);
    }

    private static Object byId(List<ApiService> instances, Call call) {
        return JsonList.of(instances.stream().sorted(Comparator.comparing(ApiService::id)), call.query());
    }

    /** Rewrites the allocation's row without the registration, unless the client has written it meanwhile. */
    private static CompletionStage<Written> delete(Call call, int attemptCount) {
        return call.region()
                .newestState()
                .thenCompose(state -> call.region().write(withoutRegistration(call, state)))
                .thenCompose(attempt -> {
                    if (attempt.isWritten()) {
                        return CompletableFuture.completedFuture(new Written(attempt.index(), null));
                    } else if (attemptCount == 1) {
                        throw new RequestRefused(ERROR, "the allocation of the registration keeps changing: try again");
                    }
                    return delete(call, attemptCount - 1);
                });
    }

    /** The registrations of an allocation share a row, so concurrent deletions would make each other fail. */
    private static CompletionStage<Written> deleteAfter(AtomicReference<CompletionStage<?>> lastDeletion, Call call) {
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        return lastDeletion
                .getAndSet(ended)
                .thenCompose(_ -> delete(call, DELETE_ATTEMPTS))
                .whenComplete((written, fault) -> ended.complete(true));
    }

    private static Write withoutRegistration(Call call, RegionState state) {
        String id = call.path("id");
        AllocationId allocation = catalog(call).service(key(call)).instances().stream()
                .filter(instance -> instance.id().equals(id))
                .findFirst()
                .map(instance -> call.region().ids().allocation(instance.allocId()))
                .orElse(null);
        TaskStatesRow row = allocation == null ? null : state.view().taskStates(allocation);
        if (allocation == null || row == null) {
            throw new RequestRefused(ERROR, "service registration not found");
        }
        List<Registration> others = StoredRegistrations.read(row.states().text()).stream()
                .filter(registration -> !registration.id().equals(id))
                .toList();
        try {
            JsonNode states = Call.parsed(row.states().json().bytes());
            StoredRegistrations.put(others, states);
            return Write.put(TaskStateKeys.of(allocation), Opaque.of(states.toString()), row.modifyIndex());
        } catch (IOException unreadable) {
            throw new RequestRefused(
                    ERROR, "the task states with the registration cannot be read: stop the allocation");
        }
    }
}
