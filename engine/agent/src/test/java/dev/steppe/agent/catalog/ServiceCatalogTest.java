package dev.steppe.agent.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.agent.object.ApiService;
import dev.steppe.agent.state.FeedExecutor;
import dev.steppe.client.Registration;
import dev.steppe.client.TaskState;
import dev.steppe.client.TaskStates;
import dev.steppe.gateway.GatewayMessage.ChangedServices;
import dev.steppe.gateway.GatewayMessage.WatchServices;
import dev.steppe.gateway.ServiceListing;
import dev.steppe.jobspec.PublicIds;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.DesiredStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.TaskStateKeys;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** How the catalog follows rows, allocations and nodes, and whom its changes wake. */
final class ServiceCatalogTest {
    private static final Node NODE = Node.of("node", "dc1", new Resources(1_000, 1_000, 1_000));
    private static final ServiceKey WEB = new ServiceKey("default", "web");
    private static final Map<String, TaskState> TASKS =
            Map.of("main", new TaskState(TaskState.Phase.RUNNING, false, 0, 0, 1, 0, List.of()));

    private final StateStore store = new StateStore();
    private final ServiceCatalog catalog = new ServiceCatalog("east", false, store.view());
    private final FeedExecutor executor = new FeedExecutor();
    private final CatalogWatches watches = new CatalogWatches(catalog, executor);
    private final List<List<ServiceListing>> responses = new ArrayList<>();
    private final List<AllocationId> placed = new ArrayList<>();
    private final List<String> events = new ArrayList<>();
    /** Of the entry that is being written. */
    private long index = 1;

    ServiceCatalogTest() {
        setNode(NodeStatus.READY);
    }

    @AfterEach
    void stop() {
        executor.shutdownNow();
    }

    private CatalogChanges commit() {
        StateView before = store.view();
        CatalogChanges changes = catalog.next(store.commit(index, index));
        events.clear();
        for (AllocationId id : placed) {
            new ServiceInstances("east", false)
                    .compare(
                            id,
                            before,
                            store.view(),
                            gone -> events.add("-" + gone.serviceName()),
                            put -> events.add("+" + put.serviceName()));
        }
        assertEquals(
                new ServiceCatalog("east", false, store.view()).service(WEB).instances(),
                catalog.service(WEB).instances(),
                "a server that starts now shows the same instances, with the same indexes");
        watches.onChanges(changes);
        index++;
        return changes;
    }

    private CatalogChanges setNode(NodeStatus status) {
        store.tx().putNode(NODE, status, index);
        return commit();
    }

    private AllocationId place() {
        return place(new Allocation.Origin(1, 0, 0));
    }

    private AllocationId place(Allocation.Origin origin) {
        AllocationId id = AllocationId.of(1, index, 0);
        store.tx()
                .putAllocation(new Allocation(
                        id,
                        new Allocation.Slot(JobKey.of("shop"), "group", (int) index),
                        NODE.id(),
                        origin,
                        new Resources(1, 1, 1),
                        null,
                        0,
                        Allocation.Status.PENDING,
                        index,
                        index));
        commit();
        placed.add(id);
        return id;
    }

    private void setStatus(AllocationId id, DesiredStatus desired, ClientStatus client) {
        Allocation.Status status = Allocation.Status.of(desired, client, Allocation.Health.UNKNOWN, "");
        store.tx().putAllocation(store.view().allocation(id).withStatus(status, index));
    }

    private static Registration service(AllocationId id, String name, String tag, boolean outlastsStop) {
        String text = Registration.ID_PREFIX + new PublicIds("east").text(id) + "-" + name;
        return new Registration(text, name, "10.0.0.1", 80, List.of(tag), new TreeMap<>(), "passing", outlastsStop);
    }

    private void put(AllocationId id, Registration... registrations) {
        String text = TaskStates.text(TASKS, List.of(registrations), Integer.MAX_VALUE);
        store.tx().putKeyValue(TaskStateKeys.of(id), Opaque.of(text), index);
    }

    private CatalogChanges register(AllocationId id, Registration... registrations) {
        put(id, registrations);
        return commit();
    }

    private List<String> names() {
        return catalog.services("*").map(service -> service.key().name()).toList();
    }

    @Test
    void aServiceMayHaveOnlyItsPassingInstances() {
        AllocationId id = place();
        ServiceCatalog strict = new ServiceCatalog("east", true, store.view());
        String instanceId = service(id, "web", "a", false).id();
        List<String> seen = new ArrayList<>();
        for (String health : List.of("pending", "critical", "passing", "warning", "passing", "critical")) {
            StateView before = store.view();
            register(id, new Registration(instanceId, "web", "", 80, List.of(), new TreeMap<>(), health, false));
            CatalogChanges changes = strict.next(store.view());
            StringBuilder line =
                    new StringBuilder(strict.service(WEB).instances().size() + " of "
                            + strict.instancesOf(id).size() + ", wakes "
                            + changes.services().size());
            new ServiceInstances("east", true)
                    .compare(id, before, store.view(), gone -> line.append(" -"), put -> line.append(" +"));
            seen.add(line.toString());
        }
        assertEquals(
                List.of(
                        "0 of 1, wakes 0",
                        "0 of 1, wakes 0",
                        "1 of 1, wakes 2 +",
                        "0 of 1, wakes 2 -",
                        "1 of 1, wakes 2 +",
                        "0 of 1, wakes 2 -"),
                seen);
    }

    @Test
    void aCanaryHasItsLiveTagsFromThePromotionOnWithoutAWriteOfItsClient() {
        AllocationId id = place(new Allocation.Origin(1, 0, 0, true));
        Registration.Promoted live = new Registration.Promoted(List.of("live"), new TreeMap<>(Map.of("k", "v")));
        String instanceId = service(id, "web", "", false).id();
        register(
                id,
                new Registration(instanceId, "web", "", 80, List.of("new"), new TreeMap<>(), "passing", false, live));
        assertEquals(List.of("new"), catalog.service(WEB).tags());

        Allocation row = store.view().allocation(id);
        store.tx().putAllocation(row.withOrigin(new Allocation.Origin(1, 0, 0), row.status(), index));
        assertEquals(2, commit().services().size());
        assertEquals(List.of("live"), catalog.service(WEB).tags());
        assertEquals(Map.of("k", "v"), catalog.service(WEB).instances().get(0).meta());
        assertEquals(List.of("+web"), events);
    }

    @Test
    void servicesLeaveAndReturnWithTheirNodeWithoutAWrite() {
        AllocationId id = place();
        register(id, service(id, "web", "a", false));
        for (NodeStatus silent : List.of(NodeStatus.DOWN, NodeStatus.DISCONNECTED)) {
            setNode(silent);
            assertEquals(List.of("-web"), events);
            assertEquals(List.of(), names());
            assertEquals(index - 1, catalog.service(WEB).index(), "readers wake for the last instance, too");
            setNode(NodeStatus.READY);
            assertEquals(List.of("+web"), events);
            assertEquals(List.of("web"), names());
        }
    }

    @Test
    void aStopRemovesWhatDoesNotOutlastItAndTheEndRemovesTheRest() {
        AllocationId id = place();
        register(id, service(id, "web", "a", false), service(id, "admin", "a", true));
        setStatus(id, DesiredStatus.STOP, ClientStatus.RUNNING);
        commit();
        assertEquals(List.of("admin"), names());
        setStatus(id, DesiredStatus.STOP, ClientStatus.COMPLETE);
        commit();
        assertEquals(List.of(), names());
    }

    @Test
    void aChangeNamesOnlyTheServicesOfItsAllocationAndKeepsTheCreateIndex() {
        AllocationId other = place();
        register(other, service(other, "other", "a", false));
        AllocationId id = place();
        register(id, service(id, "web", "a", false), service(id, "admin", "a", false));
        long createIndex = index - 1;
        setStatus(id, DesiredStatus.RUN, ClientStatus.RUNNING);
        assertEquals(CatalogChanges.NONE, commit());

        CatalogChanges changes = register(id, service(id, "web", "b", false), service(id, "admin", "a", false));

        assertEquals(Set.of(WEB, WEB.ofNamespace(), new ServiceKey("default", "admin")), changes.services());
        assertEquals(List.of("+web"), events);
        ApiService web = catalog.service(WEB).instances().get(0);
        assertEquals(List.of(createIndex, index - 1), List.of(web.createIndex(), web.modifyIndex()));
        assertEquals(List.of("b"), catalog.service(WEB).tags());
    }

    @Test
    void findsTheDifferencesAfterMissedViewsAndAtItsStart() {
        AllocationId ended = place();
        AllocationId kept = place();
        AllocationId added = place();
        register(ended, service(ended, "old", "a", false));
        register(kept, service(kept, "web", "a", false));
        setStatus(ended, DesiredStatus.RUN, ClientStatus.FAILED);
        put(added, service(added, "new", "a", false));
        store.commit(index, index);
        index++;

        CatalogChanges changes = catalog.afterGap(store.commit(index, index));

        assertEquals(
                Set.of(new ServiceKey("default", "old"), new ServiceKey("default", "new"), WEB.ofNamespace()),
                changes.services());
        assertEquals(List.of("new", "web"), names());
        assertEquals(
                2,
                new ServiceCatalog("east", false, store.view())
                        .services("default")
                        .count());
    }

    @Test
    void ignoresUnreadableRowsAndTheIdsOfOtherAllocations() {
        AllocationId first = place();
        AllocationId second = place();
        register(first, service(first, "web", "own", false));
        register(second, service(first, "web", "foreign", false));
        assertEquals(List.of("own"), catalog.service(WEB).tags());
        store.tx().putKeyValue(TaskStateKeys.of(first), Opaque.of("{\"t\":{\"Registrations\":[{"), index);
        commit();
        assertEquals(List.of(), names());
    }

    private void watch(long mark) {
        List<ServiceListing> known = List.of(new ServiceListing("default", "web", mark, Opaque.NONE));
        watches.add(
                new WatchServices(1, NODE.id(), known),
                response -> responses.add(((ChangedServices) response).changed()));
    }

    private int responseCount() throws Exception {
        return executor.submit(responses::size).get();
    }

    @Test
    void aNodeWaitsOnlyForTheServicesThatItNames() throws Exception {
        watch(0);
        assertEquals(1, responseCount());
        ServiceListing empty = responses.get(0).get(0);
        assertEquals("[]", empty.content().text());

        watch(empty.mark());
        AllocationId id = place();
        register(id, service(id, "admin", "a", false));
        assertEquals(1, responseCount());
        watch(empty.mark());
        assertEquals(2, responseCount());
        assertEquals(List.of(), responses.get(1), "the newer request has ended the older one");

        register(id, service(id, "web", "a", false));
        assertEquals(3, responseCount());
        assertTrue(responses.get(2).get(0).content().text().contains("\"Port\":80"));
    }
}
