package dev.steppe.leader;

import dev.steppe.access.TemplateRightsCache;
import dev.steppe.gateway.CatalogReader;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.ChangedServices;
import dev.steppe.gateway.GatewayMessage.Refused;
import dev.steppe.gateway.GatewayMessage.WatchServices;
import dev.steppe.gateway.ServiceListing;
import dev.steppe.model.acl.TemplateRights;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Task;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.TaskStateKeys;
import dev.steppe.runtime.Mailbox;
import dev.steppe.state.StateView;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Passes the requests of clients for services to the catalog, and its responses back. Under ACLs a node gets the
 * services of a namespace only while one of its tasks may read them, and learns which of its tasks may. Owned by the
 * leader agent.
 */
final class ServiceRequests {
    /** No listing of the catalog has this mark. */
    private static final long REFUSED_MARK = 1;

    /** A refused listing has this JSON string, which gives the reason, in place of its list. */
    private static final Opaque REFUSAL = Opaque.of(
            "\"permission denied: a policy that is attached to the task denies" + " its namespace; remove that deny\"");

    private final Mailbox<LeaderMessage.Internal> inbox;
    private final TemplateRightsCache rights;
    private final Supplier<StateView> views;
    private final Map<String, Waiting> byNode = new LinkedHashMap<>();
    private TemplateRights watchedRights = TemplateRights.OPEN;
    private volatile CatalogReader catalog = CatalogReader.NONE;

    /** A request that the catalog holds, without the listings that {@code decidedBy} refuses. */
    private final class Waiting implements Consumer<Answer> {
        private final WatchServices watch;
        private final Consumer<Answer> onResponse;
        private final TemplateRights decidedBy;
        private boolean isAnswered;

        Waiting(WatchServices watch, Consumer<Answer> onResponse, TemplateRights decidedBy) {
            this.watch = watch;
            this.onResponse = onResponse;
            this.decidedBy = decidedBy;
        }

        /** After a change of rights the response is empty, and the client's next request is decided anew. */
        @Override
        public void accept(Answer response) {
            if (!isAnswered) {
                isAnswered = true;
                byNode.remove(watch.nodeId(), this);
                onResponse.accept(decidedBy.equals(rights.in(views.get())) ? response : unchanged());
            }
        }

        Answer unchanged() {
            return new ChangedServices(watch.requestId(), List.of());
        }
    }

    ServiceRequests(Mailbox<LeaderMessage.Internal> inbox, TemplateRightsCache rights, Supplier<StateView> views) {
        this.inbox = inbox;
        this.rights = rights;
        this.views = views;
    }

    /** Sets the catalog. Any thread. */
    void connect(CatalogReader reader) {
        catalog = reader;
    }

    /** Called for every view while this server leads. */
    @SuppressWarnings("ReferenceEquality") // The cache keeps the instance while the rights are equal.
    void onRights(TemplateRights current) {
        if (current != watchedRights) {
            watchedRights = current;
            end();
        }
    }

    /** Ends all waiting requests with an empty response, so that the clients repeat them. */
    void end() {
        List.copyOf(byNode.values()).forEach(waiting -> waiting.accept(waiting.unchanged()));
    }

    /** Only registered nodes may wait, which bounds the number of waiting requests. */
    void handle(WatchServices watch, Consumer<Answer> onResponse) {
        StateView view = views.get();
        NodeRow node = view.node(watch.nodeId());
        if (node == null) {
            onResponse.accept(new Refused(watch.requestId(), "node " + watch.nodeId() + " is not registered"));
            return;
        }
        TemplateRights current = rights.in(view);
        Predicate<ServiceListing> isReadable =
                current.isEnforced() ? readableOn(watch, node, current, view) : known -> true;
        List<ServiceListing> newlyRefused = watch.known().stream()
                .filter(known -> known.mark() != REFUSED_MARK && !isReadable.test(known))
                .map(known -> new ServiceListing(known.namespace(), known.name(), REFUSED_MARK, REFUSAL))
                .toList();
        if (!newlyRefused.isEmpty()) {
            onResponse.accept(new ChangedServices(watch.requestId(), newlyRefused));
            return;
        }
        Waiting waiting = new Waiting(watch, onResponse, current);
        byNode.put(watch.nodeId(), waiting);
        List<ServiceListing> readable =
                watch.known().stream().filter(isReadable).toList();
        catalog.watch(new WatchServices(watch.requestId(), watch.nodeId(), readable), view.index(), response -> {
            // One change may answer every node. The leader's own messages need room; a client repeats its request.
            if (inbox.waitingCount() < inbox.capacityCount() / 2) {
                inbox.offer(new LeaderMessage.GroupResponse(waiting, response));
            }
        });
    }

    /**
     * Which listings the node may read. A region that is not strict also allows namespaces of which the node has no
     * task.
     */
    private static Predicate<ServiceListing> readableOn(
            WatchServices watch, NodeRow node, TemplateRights current, StateView view) {
        Map<String, Boolean> byNamespace = new HashMap<>(); // look-up only
        Set<String> refusedReaders = new HashSet<>(); // look-up only
        for (Allocation row : allocationsOn(watch, node, view)) {
            TemplateReader reader = TemplateReader.of(row, view);
            if (reader == null) {
                continue;
            }
            for (Task task : reader.group().tasks()) {
                boolean isAllowed = reader.rights(task.name(), current).allowsServices();
                byNamespace.merge(reader.job().namespace(), isAllowed, Boolean::logicalOr);
                if (!isAllowed) {
                    refusedReaders.add(ServiceListing.readerName(row.id(), task.name()));
                }
            }
        }
        return known -> byNamespace.getOrDefault(known.namespace(), !current.isStrict())
                && !refusedReaders.contains(known.name());
    }

    /**
     * The node's live allocations, and its stopped allocations that the request names: their last tasks may still
     * render templates.
     */
    private static Collection<Allocation> allocationsOn(WatchServices watch, NodeRow node, StateView view) {
        Map<AllocationId, Allocation> rows = new TreeMap<>();
        view.liveAllocationsOn(node.ordinal()).forEach(row -> rows.put(row.id(), row));
        for (ServiceListing known : watch.known()) {
            AllocationId id = TaskStateKeys.allocationOf(TaskStateKeys.PREFIX + known.readerAllocation());
            Allocation row = id == null ? null : view.allocation(id);
            if (row != null && row.nodeId().equals(watch.nodeId())) {
                rows.put(row.id(), row);
            }
        }
        return rows.values();
    }
}
