package dev.steppe.agent.event;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.steppe.agent.api.AllocationWriter;
import dev.steppe.agent.api.EvaluationLinks;
import dev.steppe.agent.api.RegionRows;
import dev.steppe.agent.catalog.ServiceInstances;
import dev.steppe.agent.object.ApiEvaluation;
import dev.steppe.agent.object.ApiEvent;
import dev.steppe.agent.routing.Responses;
import dev.steppe.base.OperatingFault;
import dev.steppe.fsm.PlacingEvaluations;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.History;
import dev.steppe.model.time.Timeline;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Compares what is read from the packed buffer with the events that were written from the views, entry by entry. */
final class EventRecorderTest {
    private static final long SEED = 1;
    private static final int LARGE_BUFFER_BYTES = 16 << 20;
    private static final Map<Topic, Set<String>> ALL =
            Arrays.stream(Topic.values()).collect(Collectors.toMap(topic -> topic, topic -> Set.of("*")));

    private static List<StateView> views;
    /** By the index of their entry. */
    private static final TreeMap<Long, List<Written>> WRITTEN = new TreeMap<>();

    private record Written(Change change, ApiEvent event, String json) {}

    @BeforeAll
    static void playHistory() throws OperatingFault {
        try (MixedHistory history = new MixedHistory()) {
            history.play(SEED, 40);
            views = history.views;
        }
        WRITTEN.clear();
        EventRecorder empty = recorded(List.of(), LARGE_BUFFER_BYTES);
        ServiceInstances services = new ServiceInstances(MixedHistory.REGION, false);
        StateView before = StateStore.ofEmptyLog().view();
        for (StateView view : views) {
            RegionRows rows = empty.rowsOf(view);
            EntryDiff.between(before, rows, services, recordsOf(rows, change -> {
                ApiEvent event = change.event(rows, view.index());
                String json = new String(Responses.jsonBytes(event, false), StandardCharsets.UTF_8);
                WRITTEN.computeIfAbsent(view.index(), unused -> new ArrayList<>())
                        .add(new Written(change, event, json));
            }));
            before = view;
        }
    }

    /** Looks up the other rows of each allocation anew, by the plain methods of the view. */
    private static EntryDiff.Sink recordsOf(RegionRows rows, Consumer<Change> changes) {
        return new EntryDiff.Sink() {
            @Override
            public void accept(Change change) {
                changes.accept(change);
            }

            @Override
            public void accept(AllocationCursor row, AllocationWriter.Related related, boolean isNew) {
                changes.accept(new Change.OfAllocation(new AllocationWriter(rows).join(row.record()), isNew));
            }
        };
    }

    private static EventRecorder recorded(List<StateView> history, long maxBytes) {
        StateView first = StateStore.ofEmptyLog().view();
        EventRecorder recorder = new EventRecorder(MixedHistory.REGION, first, maxBytes, false, () -> 1);
        history.forEach(recorder::onView);
        return recorder;
    }

    private static RecordedStream read(EventRecorder recorder, Map<Topic, Set<String>> keys, long firstIndex) {
        Queue<Runnable> tasks = new ArrayDeque<>();
        RecordedStream stream = new RecordedStream();
        new EventPublisher(recorder, tasks::add, (task, ms) -> tasks.add(task), row -> Responses.jsonBytes(row, false))
                .subscribe(new EventFilter(keys, () -> (topic, namespace) -> true), firstIndex, stream);
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
        return stream;
    }

    private static List<String> expectedLines(long firstIndex, Predicate<ApiEvent> isWanted) {
        List<String> lines = new ArrayList<>(List.of("{}"));
        WRITTEN.tailMap(firstIndex).forEach((index, all) -> {
            List<String> events = all.stream()
                    .filter(written -> isWanted.test(written.event()))
                    .map(Written::json)
                    .toList();
            if (!events.isEmpty()) {
                lines.add("{\"Index\":" + index + ",\"Events\":[" + String.join(",", events) + "]}");
            }
        });
        return lines;
    }

    private static void assertLines(List<String> expected, RecordedStream stream) {
        List<String> lines = stream.text.toString().lines().toList();
        IntStream.range(0, Math.min(expected.size(), lines.size()))
                .forEach(at -> assertEquals(expected.get(at), lines.get(at), "seed " + SEED));
        assertEquals(expected.size(), lines.size());
    }

    private static List<Change> unpacked(EventBuffer.Entry entry) {
        List<Change> changes = new ArrayList<>();
        for (ChangeCursor row = new ChangeCursor(entry, 0); row.next(); ) {
            changes.add(row.change());
        }
        return changes;
    }

    @Test
    void aFirstSubscriberGetsEveryEventAsItsEntryLeftIt() {
        EventRecorder recorder = recorded(views, LARGE_BUFFER_BYTES);
        WRITTEN.forEach((index, all) -> assertEquals(
                all.stream().map(Written::change).toList(),
                unpacked(recorder.buffer().from(index))));

        RecordedStream stream = read(recorder, ALL, 1);

        assertLines(expectedLines(1, event -> true), stream);
        String parts = """
                JobRegistered JobUpdated JobDeregistered EvaluationUpdated EvaluationDeleted PlanResult AllocationUpdated
                AllocationDeleted DeploymentStatusUpdate DeploymentDeleted NodeRegistration NodeEvent NodeDeregistration
                ServiceRegistration ServiceDeregistration "FailedTGAllocs":{ "RescheduleTracker":{ "Canary":true
                "Label":"http" "Scaling":{""";
        for (String part : parts.split("\\s+")) {
            assertTrue(stream.text.indexOf(part) >= 0, "the history lacks " + part);
        }
    }

    @Test
    void theOnlyEvaluationOfAJobHasPlacedWhatWasCreatedWhileItWasOpen() {
        Set<Boolean> outcomes = new TreeSet<>();
        for (StateView view : views) {
            for (long id : view.journal().evaluations()) {
                Evaluation row = view.evaluation(id);
                List<Evaluation> all = row == null ? List.of() : view.evaluationsOfJob(row.job());
                for (int step = 0; all.size() == 1 && step < 6; step++) {
                    long index = (step < 3 ? row.createIndex() : row.modifyIndex()) + step % 3 - 1;
                    long expected = new PlacingEvaluations(all).at(index);
                    assertEquals(expected, new EvaluationLinks(view, row.job()).placing(index));
                    outcomes.add(expected == 0);
                }
            }
        }
        assertEquals(Set.of(false, true), outcomes);
    }

    @Test
    void aKeySelectsTheEventsThatNameIt() {
        EventRecorder recorder = recorded(views, LARGE_BUFFER_BYTES);
        String deploymentId = WRITTEN.values().stream()
                .flatMap(List::stream)
                .filter(written -> written.change().topic() == Topic.DEPLOYMENT)
                .map(written -> written.event().key())
                .findFirst()
                .orElseThrow();
        for (String key : List.of("job-1", "shop", deploymentId)) {
            List<String> expected = expectedLines(
                    1, event -> event.key().equals(key) || event.filterKeys().contains(key));
            assertTrue(expected.size() > 2, key);
            Map<Topic, Set<String>> keys = new TreeMap<>(ALL);
            keys.replaceAll((topic, all) -> Set.of(key));
            assertLines(expected, read(recorder, keys, 1));
        }
    }

    @Test
    void aFullBufferServesEachTopicFromBehindItsLastLostEvent() {
        int maxBytes = 48 << 10;
        EventRecorder recorder = recorded(views, maxBytes);
        long oldestIndex = recorder.buffer().from(1).index;
        assertTrue(recorder.buffer().heapBytes() <= maxBytes);
        for (Topic topic : Topic.values()) {
            long lostIndex = WRITTEN.headMap(oldestIndex).values().stream()
                    .flatMap(List::stream)
                    .filter(written -> written.change().topic() == topic)
                    .mapToLong(written -> written.event().index())
                    .max()
                    .orElseThrow();
            Map<Topic, Set<String>> keys = Map.of(topic, Set.of("*"));
            assertEquals(410, read(recorder, keys, lostIndex).status, topic.text());
            assertLines(
                    expectedLines(lostIndex + 1, event -> event.topic().equals(topic.text())),
                    read(recorder, keys, lostIndex + 1));
        }
    }

    @Test
    void anAllocationKeepsEveryFieldWhateverItsNumbers() {
        AllocationId id = new AllocationId(Long.MAX_VALUE, Long.MIN_VALUE);
        History history = new History(
                new AllocationId(1, 2),
                new AllocationId(3, 4),
                new History.Transition(true, false, true, false),
                new History.Tracker(List.of(new History.Attempt(5, id, "gone", 6)), History.Last.PLACED),
                7,
                List.of(new History.ServerState(Allocation.ClientStatus.UNKNOWN, 8)),
                new History.Tasks(9, true, -10),
                11,
                11 + (1L << 32));
        List<Change> changes = new ArrayList<>();
        ChangeWriter writer = new ChangeWriter();
        for (int portCount = 0; portCount < 200; portCount++) {
            List<Held.Port> ports = IntStream.range(0, portCount % 7)
                    .mapToObj(port -> new Held.Port("p" + port, 65_535 - port, -1, "::" + port, port == 1))
                    .toList();
            Allocation row = new Allocation(
                    id,
                    new Allocation.Slot(JobKey.of("job-" + portCount), "g", Integer.MAX_VALUE),
                    "node",
                    new Allocation.Origin(13, 14, 15, true),
                    new Resources(16, 17, 18),
                    new AllocationId(19, 20),
                    Integer.MIN_VALUE,
                    Allocation.Status.PENDING,
                    Long.MIN_VALUE,
                    Long.MAX_VALUE,
                    new Held(ports, List.of(21), List.of(new Held.Device("t", "gpu", List.of("a"), 22)), 23),
                    history);
            changes.add(new Change.OfAllocation(new AllocationWriter.Joined(row, null, null, "", null, 24), true));
            AllocationCursor cursor = AllocationCursor.of(List.of(row));
            cursor.next();
            ChangeCodec.write(cursor, new AllocationWriter.Related(null, null, null, 24), true, writer);
        }

        assertEquals(changes, unpacked(writer.entry(25, Timeline.NONE)));
    }

    @Test
    void evaluationsAndRemovalsAreWrittenAsByTheMapperWhateverTheirNames() {
        List<Object> mapped = new ArrayList<>();
        EventJson json = new EventJson(value -> {
            mapped.add(value);
            return Responses.jsonBytes(value, false);
        });
        RegionRows rows = recorded(List.of(), LARGE_BUFFER_BYTES).rowsOf(views.get(0));
        for (String name : List.of("a\"b", "a\\b", "a\nb", "gr\u00fc\u00dfe", "\ud83d\ude00", "plain")) {
            var stub = new ApiEvaluation.Stub(
                    name, "b", 1, "c", "d", "e", "f", "g", "h", "i", "j", "k", "l", "m", 2, 3, 4, 5);
            var evaluation = new ApiEvaluation(stub, null, 6, null, null, Map.of(name, 7), null, true, null);
            Removal removal = new Removal(Topic.EVALUATION, JobKey.of(name), 8L, 9, 10);
            mapped.clear();
            for (ApiEvent event : List.of(ApiEvent.of(evaluation, 11), removal.event(rows, 12))) {
                assertArrayEquals(Responses.jsonBytes(event, false), json.of(event), name);
            }
            assertEquals(name.equals("plain"), mapped.isEmpty(), name);
        }
    }

    @Test
    void aJobCostsFewBytesWhileNobodyReadsItsEvents() throws OperatingFault {
        ThreadMXBean thread = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        for (int jobCount : new int[] {8, 80}) {
            try (MixedHistory history = new MixedHistory()) {
                int firstCount = history.views.size();
                history.playBatchJobs(jobCount);
                recorded(history.views, LARGE_BUFFER_BYTES); // loads the classes
                EventRecorder recorder = recorded(history.views.subList(0, firstCount), LARGE_BUFFER_BYTES);
                long firstIndex = history.views.get(firstCount).index();

                long bytes = -thread.getCurrentThreadAllocatedBytes();
                history.views.forEach(recorder::onView);
                bytes += thread.getCurrentThreadAllocatedBytes();

                long keptBytes = 0;
                EventBuffer buffer = recorder.buffer();
                for (var entry = buffer.from(firstIndex); entry != null; entry = buffer.from(entry.index + 1)) {
                    keptBytes += entry.bytes.length + 4L * entry.references.length;
                    assertFalse(Arrays.stream(entry.references)
                            .anyMatch(kept -> kept instanceof Change || kept instanceof Allocation));
                }
                assertTrue(bytes / jobCount < 26_000, "allocated bytes for a job: " + bytes / jobCount);
                assertTrue(keptBytes / jobCount < 1_200, "packed bytes for a job: " + keptBytes / jobCount);
            }
        }
    }
}
