package dev.steppe.raft.node.flight;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.steppe.raft.api.ProgressStatus;
import dev.steppe.raft.api.ProgressStatus.Feeding;
import dev.steppe.raft.api.ProgressStatus.FollowerProgress;
import dev.steppe.raft.api.ProgressStatus.SnapshotFailures;
import dev.steppe.raft.api.RaftGauges;
import dev.steppe.raft.api.RaftStatus;
import dev.steppe.raft.api.RaftStatus.Broadcast;
import dev.steppe.raft.api.RaftStatus.DiskStatus;
import dev.steppe.raft.api.RaftStatus.GroupStatus;
import dev.steppe.raft.api.RaftStatus.Indexes;
import dev.steppe.raft.api.RaftStatus.TimingStatus;
import dev.steppe.raft.api.StartStatus;
import dev.steppe.raft.quorum.Membership;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import jdk.jfr.Event;
import jdk.jfr.EventType;
import org.junit.jupiter.api.Test;

/** A recording describes every event, and the catalog of metrics names every gauge and no others. */
class MonitoringTextTest {
    private static final Path CATALOG =
            Path.of("../engine/agent/src/main/resources/dev/steppe/agent/metrics/metrics.txt");

    /** Programs read recordings by these names. */
    private static final String EVENTS = """
            ApplyLag [appliedIndex, commitIndex, lagMs]
            DiskFull [isFull]
            DiskShort [freeBytes, isShort, neededBytes]
            Election [electionCount, term]
            ElectionTimeout [shortest]
            Follower [feeding, followerId, isVoter, matchIndex, roundTripUs, sentBytes, silentMs, totalBytes]
            Latency [count, max, p50, p99, p999, what]
            Leadership [leaderId, role, term]
            Membership [index, servers]
            Quarantine [reason, state]
            Removed [index]
            Snapshot [index, reason, what]
            SnapshotSent [index, sentBytes, toMember, totalBytes]
            UnknownMedium []
            """;

    @Test
    void everyEventHasADescriptionAndKeepsItsFields() {
        Set<String> events = new TreeSet<>();
        for (Class<?> event : RaftEvents.class.getDeclaredClasses()) {
            EventType type = EventType.getEventType(event.asSubclass(Event.class));
            assertNotNull(type.getDescription(), type.getName());
            Set<String> fields = new TreeSet<>();
            type.getFields().forEach(field -> fields.add(field.getName()));
            fields.removeAll(Set.of("memberId", "startTime", "duration", "eventThread", "stackTrace"));
            events.add(type.getName().replace("dev.steppe.raft.", "") + " " + fields);
        }
        assertEquals(EVENTS.lines().toList(), List.copyOf(events));
    }

    @Test
    void namesEveryGauge() throws IOException {
        FollowerProgress follower = new FollowerProgress(2, true, 5, 1, Feeding.REPLICATING, 0, 0, 100);
        RaftStatus status = new RaftStatus(
                1,
                RaftStatus.Role.LEADER,
                1,
                1,
                new Indexes(9, 8, 7, 6),
                0,
                RaftStatus.Durability.FORCED,
                new TimingStatus(new Broadcast(1, 2, 3), 1_000, 1, 1_000, false),
                new GroupStatus(
                        0,
                        Membership.of(List.of(new Membership.Server(1, 0, "north-1", 0)), List.of()),
                        false,
                        0,
                        0,
                        1),
                DiskStatus.ROOMY,
                StartStatus.BEGUN,
                new ProgressStatus(List.of(follower), 0, SnapshotFailures.NONE));
        Set<String> gauges = new TreeSet<>();
        RaftGauges.read(status, (name, followerId, value) -> gauges.add(name));
        gauges.add("steppe_raft_written_bytes_total"); // Not part of the status: the agent counts it.
        List<String> named = Files.readAllLines(CATALOG).stream()
                .map(line -> line.split(" ", 2)[0])
                .filter(name -> name.startsWith("steppe_raft_"))
                .sorted()
                .toList();
        assertEquals(List.copyOf(gauges), named);
    }
}
