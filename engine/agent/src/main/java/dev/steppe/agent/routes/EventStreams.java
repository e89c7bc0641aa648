package dev.steppe.agent.routes;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;
import static dev.steppe.agent.http.HttpStatus.UNAVAILABLE;

import dev.steppe.agent.api.AllocationWriter;
import dev.steppe.agent.api.DeploymentWriter;
import dev.steppe.agent.api.EvaluationWriter;
import dev.steppe.agent.api.JobWriter;
import dev.steppe.agent.api.NodeWriter;
import dev.steppe.agent.api.RegionRows;
import dev.steppe.agent.api.ReportedTasks;
import dev.steppe.agent.http.Content;
import dev.steppe.agent.http.HttpServer.Exchange;
import dev.steppe.agent.http.HttpServer.Response;
import dev.steppe.agent.http.HttpServer.Stream;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.object.ApiEvent;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Responses;
import dev.steppe.agent.routing.Rule;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.state.Regions;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.acl.WorkloadIdentity;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.state.Journal;
import dev.steppe.state.StateView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The event streams of one region: a line of JSON for each log entry that changed something that the client requested.
 * Remembers the newest views, so that a client can go on where it stopped. Owned by the thread of the feed.
 */
final class EventStreams {
    private static final int VIEWS_MAX = 256;
    private static final int STREAMS_MAX = 1_000;
    private static final int UUID_CHARS = 36;
    private static final long HEARTBEAT_SECONDS = 10;
    private static final Content HEARTBEAT = Content.of("{}\n");
    private static final Set<String> TOPICS =
            Set.of("*", "Job", "Evaluation", "Allocation", "Deployment", "Node", "Service");

    /** Admits a sender that may see events of one of the topics that it names. */
    static final Rule RULE = (call, view) -> topics(call).keySet().stream()
            .anyMatch(topic ->
                    (!topic.equals("Node") && Rule.listing(Capability.READ_JOB).allows(call, view))
                            || ((topic.equals("Node") || topic.equals("*"))
                                    && call.rights().allows(Capability.NODE_READ))
                            || (topic.equals("Service") && seesServices(call)));

    private final Region region;
    private final ScheduledExecutorService executor;
    private final ArrayDeque<Shown> views = new ArrayDeque<>();
    private final List<Subscriber> subscribers = new ArrayList<>();
    private long restoreIndex;

    /** A view with its events of the topic {@code Service}, which its journal does not tell. */
    private record Shown(StateView view, List<ApiEvent> services) {}

    /** A client; {@code topics} are the wanted keys by topic. */
    private record Subscriber(Stream stream, Call call, Map<String, List<String>> topics) {
        /** Sends a line; false if the client reads too slowly, and its stream was ended. */
        private boolean take(Content line) {
            boolean isTaken = stream.write(line);
            if (!isTaken) {
                stream.end();
            }
            return isTaken;
        }

        private boolean wantsAllocations() {
            return topics.containsKey("*") || topics.containsKey("Allocation");
        }

        private boolean hasKey(String topic, Predicate<String> test) {
            return hasKey(topics.get("*"), test) || hasKey(topics.get(topic), test);
        }

        private static boolean hasKey(@Nullable List<String> keys, Predicate<String> test) {
            return keys != null && keys.stream().anyMatch(test);
        }

        /** Selects the events that the client wants, and may see now. */
        private Predicate<ApiEvent> filter() {
            Call current = call.withCurrentRights();
            Predicate<String> namespaces = current.namespaces(Capability.READ_JOB);
            boolean seesNodes = current.rights().allows(Capability.NODE_READ);
            String named = current.query().namespace();
            Predicate<ApiEvent> isVisible = event -> switch (event.topic()) {
                case "Node" -> seesNodes;
                case "Service" ->
                    (named.equals("*") || named.equals(event.namespace()))
                            && current.rights().allowsServices(event.namespace());
                default -> namespaces.test(event.namespace());
            };
            return event ->
                    isVisible.test(event) && (wants(event, topics.get("*")) || wants(event, topics.get(event.topic())));
        }

        private static boolean wants(ApiEvent event, @Nullable List<String> keys) {
            return keys != null
                    && (keys.contains("*")
                            || keys.contains(event.key())
                            || event.filterKeys().stream().anyMatch(keys::contains)
                            // The empty key selects the events that name their job but no deployment.
                            || (keys.contains("") && event.filterKeys().size() == 1));
        }
    }

    private EventStreams(Region region, ScheduledExecutorService executor) {
        this.region = region;
        this.executor = executor;
        restoreIndex = region.feed().state().view().shift().restoreIndex();
    }

    /** A task sees the services of its namespace without {@code read-job}. */
    private static boolean seesServices(Call call) {
        WorkloadIdentity workload = call.rights().workload();
        String named = call.query().namespace();
        return workload != null && call.rights().allowsServices(named.equals("*") ? workload.namespace() : named);
    }

    /** Follows the state of each region from now on; returns the streams by region. */
    static Map<String, EventStreams> startAll(Regions regions, ScheduledExecutorService executor) {
        Map<String, EventStreams> byRegion = new HashMap<>();
        for (String name : regions.names()) {
            EventStreams streams = new EventStreams(regions.named(name), executor);
            streams.start();
            byRegion.put(name, streams);
        }
        return byRegion;
    }

    private void start() {
        executor.execute(() -> region.feed().follow(this::onView));
        ScheduledFuture<?> unused = executor.scheduleWithFixedDelay(
                () -> subscribers.removeIf(subscriber -> !subscriber.take(HEARTBEAT)),
                HEARTBEAT_SECONDS,
                HEARTBEAT_SECONDS,
                TimeUnit.SECONDS);
    }

    private static Map<String, List<String>> topics(Call call) {
        Map<String, List<String>> topics = new HashMap<>();
        for (String text : call.query().texts("topic")) {
            int colon = text.indexOf(':');
            String topic = colon < 0 ? text : text.substring(0, colon);
            if (!TOPICS.contains(topic)) {
                throw new RequestRefused(BAD_REQUEST, "there are no events of topic " + topic);
            }
            topics.computeIfAbsent(topic, unused -> new ArrayList<>()).add(colon < 0 ? "*" : text.substring(colon + 1));
        }
        if (topics.isEmpty()) {
            topics.put("*", List.of("*"));
        }
        return topics;
    }

    /** Begins a stream. Any thread. */
    void subscribe(Call call, Exchange exchange) {
        Map<String, List<String>> topics = topics(call);
        long from = call.query().index();
        executor.execute(() -> {
            if (subscribers.size() == STREAMS_MAX) {
                exchange.respond(Response.text(UNAVAILABLE, STREAMS_MAX + " event streams are open already"));
                return;
            }
            Subscriber subscriber = new Subscriber(exchange.stream("application/json"), call, topics);
            subscribers.add(subscriber);
            subscriber.stream().write(HEARTBEAT);
            for (Shown shown : views) {
                if (from != 0 && shown.view().index() >= from) {
                    send(
                            subscriber,
                            events(shown, subscriber.wantsAllocations()).stream()
                                    .filter(event -> event.index() >= from)
                                    .toList());
                }
            }
            exchange.onClosed(() -> executor.execute(() -> subscribers.remove(subscriber)));
        });
    }

    private void onView(StateView view) {
        if (view.shift().restoreIndex() != restoreIndex) {
            // No events describe a restore: subscribers have to read the state again.
            restoreIndex = view.shift().restoreIndex();
            subscribers.forEach(subscriber -> subscriber.stream().end());
            subscribers.clear();
            views.clear();
        }
        Shown shown = new Shown(view, region.feed().catalogChanges().events());
        views.add(shown);
        if (views.size() > VIEWS_MAX) {
            views.remove();
        }
        if (!subscribers.isEmpty()) {
            List<ApiEvent> events = events(shown, subscribers.stream().anyMatch(Subscriber::wantsAllocations));
            subscribers.removeIf(subscriber -> !send(subscriber, events));
        }
    }

    /** Sends one line for each log entry; false if the client reads too slowly, and its stream was ended. */
    private static boolean send(Subscriber subscriber, List<ApiEvent> events) {
        Predicate<ApiEvent> wanted = subscriber.filter();
        TreeMap<Long, List<ApiEvent>> byIndex = new TreeMap<>();
        for (ApiEvent event : events) {
            if (wanted.test(event)) {
                byIndex.computeIfAbsent(event.index(), unused -> new ArrayList<>())
                        .add(event);
            }
        }
        for (Map.Entry<Long, List<ApiEvent>> entry : byIndex.entrySet()) {
            byte[] json = Responses.jsonBytes(new ApiEvent.Line(entry.getKey(), entry.getValue()), false);
            byte[] withEnd = Arrays.copyOf(json, json.length + 1);
            withEnd[json.length] = '\n';
            if (!subscriber.take(Content.of(withEnd))) {
                return false;
            }
        }
        return true;
    }

    /**
     * The changes between a view and the one before it. A plan has thousands of allocations, which few clients want.
     */
    private List<ApiEvent> events(Shown shown, boolean withAllocations) {
        StateView view = shown.view();
        RegionRows now = region.feed().state().rows();
        RegionRows rows = new RegionRows(now.region(), view, now.ids(), now.times());
        Journal journal = view.journal();
        long since = journal.sinceIndex();
        List<ApiEvent> events = new ArrayList<>();
        for (JobKey key : journal.jobs()) {
            JobVersion row = isWanted("Job", key, List::of) ? new JobWriter(rows).newest(key) : null;
            if (row != null && row.indexes().jobModifyIndex() > since) {
                events.add(ApiEvent.ofJob(row, new JobWriter(rows).job(row)));
            }
        }
        for (long id : journal.evaluations()) {
            Evaluation row = view.evaluation(id);
            if (row != null && row.modifyIndex() > since && isWanted("Evaluation", row.job(), () -> idsOf(row, rows))) {
                events.add(ApiEvent.of(new EvaluationWriter(rows).evaluation(row)));
            }
        }
        AllocationWriter allocations = new AllocationWriter(rows);
        for (AllocationId id : withAllocations ? ReportedTasks.changedAllocations(view) : List.<AllocationId>of()) {
            Allocation row = view.allocation(id);
            if (row != null
                    && isWanted("Allocation", row.slot().job(), () -> idsOf(row, rows))
                    && allocations.modifyIndex(row) > since) {
                events.add(ApiEvent.of(allocations.stub(row, true, true)));
            }
        }
        for (long id : journal.deployments()) {
            Deployment row = view.deployment(id);
            if (row != null
                    && row.modifyIndex() > since
                    && isWanted(
                            "Deployment", row.job(), () -> List.of(rows.ids().deploymentText(row.id())))) {
                events.add(ApiEvent.of(new DeploymentWriter(rows).deployment(row)));
            }
        }
        for (int ordinal : journal.nodeOrdinals()) {
            NodeRow row = view.nodeAt(ordinal);
            if (row.modifyIndex() > since) {
                events.add(ApiEvent.of(new NodeWriter(rows).node(row), row.createIndex() > since, row.modifyIndex()));
            }
        }
        events.addAll(shown.services());
        return events;
    }

    private static List<String> idsOf(Allocation row, RegionRows rows) {
        return List.of(
                rows.ids().text(row.id()),
                rows.ids().deploymentText(row.origin().deploymentId()));
    }

    /** The event of an evaluation may name any deployment of its job. */
    private static List<String> idsOf(Evaluation row, RegionRows rows) {
        List<String> ids = new ArrayList<>();
        ids.add(rows.ids().evaluationText(row.id()));
        ids.add(rows.ids().deploymentText(row.deploymentId()));
        for (Deployment deployment : rows.view().deploymentsOfJob(row.job())) {
            ids.add(rows.ids().deploymentText(deployment.id()));
        }
        return ids;
    }

    /**
     * False only if no client can want the event of a row. Spares a busy region the writing of all events for a client,
     * such as a web page, that follows one job or one row.
     *
     * @param ids the UUIDs that may be keys of the event
     */
    private boolean isWanted(String topic, JobKey job, Supplier<List<String>> ids) {
        return hasKey(topic, key -> key.equals("*") || key.isEmpty() || key.equals(job.id()))
                || (hasKey(topic, key -> key.length() == UUID_CHARS) && hasKey(topic, ids.get()::contains));
    }

    private boolean hasKey(String topic, Predicate<String> test) {
        for (Subscriber subscriber : subscribers) {
            if (subscriber.hasKey(topic, test)) {
                return true;
            }
        }
        return false;
    }
}
