package dev.steppe.agent.routes;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;
import static dev.steppe.agent.http.HttpStatus.UNAVAILABLE;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.api.AllocationWriter;
import dev.steppe.agent.api.DeploymentWriter;
import dev.steppe.agent.api.EvaluationWriter;
import dev.steppe.agent.api.JobWriter;
import dev.steppe.agent.api.NodeWriter;
import dev.steppe.agent.api.RegionRows;
import dev.steppe.agent.api.ReportedTasks;
import dev.steppe.agent.http.Content;
import dev.steppe.agent.http.HttpServer.Answer;
import dev.steppe.agent.http.HttpServer.Exchange;
import dev.steppe.agent.http.HttpServer.Stream;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.routing.Answers;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.state.Region;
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
import org.jspecify.annotations.Nullable;

/**
 * The event streams of one region: a line of JSON for each log entry that changed something that the client asked for.
 * Remembers the newest views, so that a client can go on where it stopped. Owned by the thread of the feed.
 */
final class EventStreams {
    private static final int VIEWS_MAX = 256;
    private static final int STREAMS_MAX = 1_000;
    private static final long HEARTBEAT_SECONDS = 10;
    private static final Content HEARTBEAT = Content.of("{}\n");
    private static final Set<String> TOPICS = Set.of("*", "Job", "Evaluation", "Allocation", "Deployment", "Node");

    private final Region region;
    private final ScheduledExecutorService executor;
    private final ArrayDeque<StateView> views = new ArrayDeque<>();
    private final List<Subscriber> subscribers = new ArrayList<>();
    private long restoreIndex;

    /** An event; {@code keys} are other ids by which it can be asked for. */
    private record Event(long index, String topic, String key, List<String> keys, ObjectNode json) {}

    /** A client; {@code topics} are the wanted keys by topic. */
    private record Subscriber(Stream stream, String namespace, Map<String, List<String>> topics) {
        /** Sends a line; false if the client reads too slowly, and its stream was ended. */
        private boolean take(Content line) {
            boolean isTaken = stream.write(line);
            if (!isTaken) {
                stream.end();
            }
            return isTaken;
        }

        private boolean wants(Event event) {
            boolean isNamed = namespace.equals("*")
                    || event.topic().equals("Node")
                    || namespace.equals(event.json().path("Namespace").asText());
            return isNamed && (wants(event, topics.get("*")) || wants(event, topics.get(event.topic())));
        }

        private static boolean wants(Event event, @Nullable List<String> keys) {
            return keys != null
                    && (keys.contains("*")
                            || keys.contains(event.key())
                            || event.keys().stream().anyMatch(keys::contains));
        }
    }

    EventStreams(Region region, ScheduledExecutorService executor) {
        this.region = region;
        this.executor = executor;
        restoreIndex = region.feed().state().view().shift().restoreIndex();
    }

    /** Follows the state from now on. */
    void start() {
        executor.execute(() -> region.feed().follow(this::onView));
        ScheduledFuture<?> unused = executor.scheduleWithFixedDelay(
                () -> subscribers.removeIf(one -> !one.take(HEARTBEAT)),
                HEARTBEAT_SECONDS,
                HEARTBEAT_SECONDS,
                TimeUnit.SECONDS);
    }

    /** Begins a stream. Any thread. */
    void subscribe(Call call, Exchange exchange) {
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
        long from = call.query().index();
        executor.execute(() -> {
            if (subscribers.size() == STREAMS_MAX) {
                exchange.answer(Answer.text(UNAVAILABLE, STREAMS_MAX + " event streams are open already"));
                return;
            }
            Subscriber subscriber = new Subscriber(
                    exchange.stream("application/json"), call.query().namespace(), topics);
            subscriber.stream().write(HEARTBEAT);
            for (StateView view : views) {
                if (from != 0 && view.index() >= from) {
                    send(
                            subscriber,
                            events(view).stream()
                                    .filter(event -> event.index() >= from)
                                    .toList());
                }
            }
            subscribers.add(subscriber);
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
        views.add(view);
        if (views.size() > VIEWS_MAX) {
            views.remove();
        }
        if (!subscribers.isEmpty()) {
            List<Event> events = events(view);
            subscribers.removeIf(subscriber -> !send(subscriber, events));
        }
    }

    /** Sends one line for each log entry; false if the client reads too slowly, and its stream was ended. */
    private static boolean send(Subscriber subscriber, List<Event> events) {
        TreeMap<Long, ArrayNode> byIndex = new TreeMap<>();
        for (Event event : events) {
            if (subscriber.wants(event)) {
                byIndex.computeIfAbsent(event.index(), unused -> JsonNodeFactory.instance.arrayNode())
                        .add(event.json());
            }
        }
        for (Map.Entry<Long, ArrayNode> entry : byIndex.entrySet()) {
            ObjectNode line = JsonNodeFactory.instance.objectNode().put("Index", entry.getKey());
            line.set("Events", entry.getValue());
            byte[] json = Answers.jsonBytes(line, false);
            byte[] withEnd = Arrays.copyOf(json, json.length + 1);
            withEnd[json.length] = '\n';
            if (!subscriber.take(Content.of(withEnd))) {
                return false;
            }
        }
        return true;
    }

    /** The changes between a view and the one before it. */
    private List<Event> events(StateView view) {
        RegionRows now = region.feed().state().rows();
        RegionRows rows = new RegionRows(now.region(), view, now.ids(), now.times());
        Journal journal = view.journal();
        long since = journal.sinceIndex();
        List<Event> events = new ArrayList<>();
        for (JobKey key : journal.jobs()) {
            JobVersion row = new JobWriter(rows).newest(key);
            if (row != null && row.indexes().jobModifyIndex() > since) {
                String type = row.stopped() ? "JobDeregistered" : "JobRegistered";
                events.add(event(
                        row.indexes().jobModifyIndex(),
                        "Job",
                        type,
                        key.id(),
                        key,
                        List.of(),
                        new JobWriter(rows).job(row)));
            }
        }
        for (long id : journal.evaluations()) {
            Evaluation row = view.evaluation(id);
            if (row != null && row.modifyIndex() > since) {
                ObjectNode json = (ObjectNode) ApiJson.tree(new EvaluationWriter(rows).evaluation(row));
                events.add(ofJob(row.modifyIndex(), "Evaluation", "EvaluationUpdated", row.job(), json));
            }
        }
        AllocationWriter allocations = new AllocationWriter(rows);
        for (AllocationId id : ReportedTasks.changedAllocations(view)) {
            Allocation row = view.allocation(id);
            long index = row == null ? 0 : allocations.modifyIndex(row);
            if (row != null && index > since) {
                String type = row.createIndex() == index ? "PlanResult" : "AllocationUpdated";
                ObjectNode json = allocations.stub(row);
                json.set("AllocatedResources", allocations.allocatedResources(row));
                events.add(ofJob(index, "Allocation", type, row.slot().job(), json));
            }
        }
        for (long id : journal.deployments()) {
            Deployment row = view.deployment(id);
            if (row != null && row.modifyIndex() > since) {
                ObjectNode json = new DeploymentWriter(rows).deployment(row);
                events.add(ofJob(row.modifyIndex(), "Deployment", "DeploymentStatusUpdate", row.job(), json));
            }
        }
        nodes(rows, events);
        return events;
    }

    private static void nodes(RegionRows rows, List<Event> events) {
        long since = rows.view().journal().sinceIndex();
        for (int ordinal : rows.view().journal().nodeOrdinals()) {
            NodeRow row = rows.view().nodeAt(ordinal);
            if (row.modifyIndex() > since) {
                ObjectNode json = new NodeWriter(rows).node(row);
                String type = row.createIndex() > since ? "NodeRegistration" : "NodeEvent";
                events.add(
                        event(row.modifyIndex(), "Node", type, json.path("ID").asText(), null, List.of(), json));
            }
        }
    }

    private static Event ofJob(long index, String topic, String type, JobKey job, ObjectNode json) {
        List<String> keys = List.of(job.id(), json.path("DeploymentID").asText());
        return event(index, topic, type, json.path("ID").asText(), job, keys, json);
    }

    private static Event event(
            long index,
            String topic,
            String type,
            String key,
            @Nullable JobKey job,
            List<String> keys,
            JsonNode payload) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.put("Topic", topic);
        json.put("Type", type);
        json.put("Key", key);
        json.put("Namespace", job == null ? "" : job.namespace());
        ArrayNode filterKeys = json.putArray("FilterKeys");
        keys.stream().filter(one -> !one.isEmpty()).forEach(filterKeys::add);
        json.put("Index", index);
        json.putObject("Payload").set(topic, payload);
        return new Event(index, topic, key, keys, json);
    }
}
