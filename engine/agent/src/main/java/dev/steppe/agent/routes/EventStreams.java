package dev.steppe.agent.routes;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;
import static dev.steppe.agent.http.HttpStatus.NOT_IMPLEMENTED;

import dev.steppe.agent.event.EventFilter;
import dev.steppe.agent.event.EventPublisher;
import dev.steppe.agent.event.EventRecorder;
import dev.steppe.agent.event.Topic;
import dev.steppe.agent.http.HttpServer.Exchange;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Responses;
import dev.steppe.agent.routing.Rule;
import dev.steppe.agent.state.Regions;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.acl.WorkloadIdentity;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Admits requests for the event stream of one region, and passes them to its publisher. Any thread. */
public final class EventStreams {
    private static final long HEARTBEAT_SECONDS = 10;

    /** Admits a sender that may see events of one of the topics that it names. */
    static final Rule RULE = Rule.described(
            "`read-job`; for the topic `Node`, `node` read",
            (call, view) -> topics(call).keySet().stream()
                    .anyMatch(topic -> (!topic.equals("Node")
                                    && Rule.listing(Capability.READ_JOB).allows(call, view))
                            || ((topic.equals("Node") || topic.equals("*"))
                                    && call.rights().allows(Capability.NODE_READ))
                            || (topic.equals("Service") && seesServices(call))));

    /** Null if no events are recorded. */
    private final @Nullable EventPublisher publisher;

    private EventStreams(@Nullable EventPublisher publisher) {
        this.publisher = publisher;
    }

    /** A task sees the services of its namespace without {@code read-job}. */
    private static boolean seesServices(Call call) {
        WorkloadIdentity workload = call.rights().workload();
        String named = call.query().namespace();
        return workload != null && call.rights().allowsServices(named.equals("*") ? workload.namespace() : named);
    }

    /** Returns the streams by region. Each executor runs one task at a time. */
    public static Map<String, EventStreams> startAll(
            Regions regions, ScheduledExecutorService recording, ScheduledExecutorService publishing) {
        Map<String, EventStreams> byRegion = new HashMap<>();
        for (String name : regions.names()) {
            EventRecorder recorder = regions.named(name).access().events();
            EventPublisher publisher = null;
            if (recorder != null) {
                recorder.runOn(recording);
                ObjIntConsumer<Runnable> timer = (task, delayMs) -> {
                    var _ = publishing.schedule(task, delayMs, TimeUnit.MILLISECONDS);
                };
                publisher = new EventPublisher(recorder, publishing, timer, event -> Responses.jsonBytes(event, false));
                ScheduledFuture<?> _ = publishing.scheduleWithFixedDelay(
                        publisher::sendHeartbeats, HEARTBEAT_SECONDS, HEARTBEAT_SECONDS, TimeUnit.SECONDS);
            }
            byRegion.put(name, new EventStreams(publisher));
        }
        return byRegion;
    }

    /** The topics that a name in a request stands for. */
    private static List<Topic> named(String name) {
        return Arrays.stream(Topic.values())
                .filter(topic -> name.equals("*") || name.equals(topic.text()))
                .toList();
    }

    private static Map<String, List<String>> topics(Call call) {
        Map<String, List<String>> topics = new HashMap<>();
        for (String text : call.query().texts("topic")) {
            int colon = text.indexOf(':');
            String topic = colon < 0 ? text : text.substring(0, colon);
            if (named(topic).isEmpty()) {
                throw new RequestRefused(BAD_REQUEST, "there are no events of topic " + topic);
            }
            topics.computeIfAbsent(topic, _ -> new ArrayList<>()).add(colon < 0 ? "*" : text.substring(colon + 1));
        }
        if (topics.isEmpty()) {
            topics.put("*", List.of("*"));
        }
        return topics;
    }

    /** Begins a stream at the requested index, or else behind the newest entry. */
    void subscribe(Call call, Exchange exchange) {
        if (publisher == null) {
            throw new RequestRefused(
                    NOT_IMPLEMENTED, "this server records no events: remove server.enable_event_broker = false");
        }
        Map<Topic, Set<String>> keys = new EnumMap<>(Topic.class);
        topics(call).forEach((name, wanted) -> {
            for (Topic topic : named(name)) {
                keys.computeIfAbsent(topic, _ -> new HashSet<>()).addAll(wanted);
            }
        });
        long index = call.query().index();
        long firstIndex = index > 0 ? index : call.region().access().view().index() + 1;
        publisher.subscribe(new EventFilter(keys, () -> visibility(call.withCurrentRights())), firstIndex, exchange);
    }

    private static BiPredicate<Topic, String> visibility(Call call) {
        Predicate<String> namespaces = call.namespaces(Capability.READ_JOB);
        boolean seesNodes = call.rights().allows(Capability.NODE_READ);
        String named = call.query().namespace();
        return (topic, namespace) -> switch (topic) {
            case NODE -> seesNodes;
            case SERVICE ->
                (named.equals("*") || named.equals(namespace)) && call.rights().allowsServices(namespace);
            default -> namespaces.test(namespace);
        };
    }
}
