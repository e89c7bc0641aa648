package dev.steppe.raft.node.flight;

import static org.junit.jupiter.api.Assertions.assertEquals;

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
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import jdk.jfr.Name;
import org.junit.jupiter.api.Test;

/** {@code engine/docs/operate/monitoring.md} names every event with its fields and every gauge, and no others. */
class MonitoringTextTest {
    private static final Path TEXT = Path.of("../engine/docs/operate/monitoring.md");
    private static final Pattern EVENT = Pattern.compile("\\| `([A-Z]\\w+)` \\|[^|]+\\|([^|]*)\\|");
    private static final Pattern WORD = Pattern.compile("`(\\w+)`");

    private static Set<String> words(String text) {
        Set<String> words = new TreeSet<>();
        Matcher word = WORD.matcher(text.replaceAll("\\([^)]*\\)", ""));
        while (word.find()) {
            words.add(word.group(1));
        }
        return words;
    }

    @Test
    void namesEveryEventWithItsFields() throws IOException {
        Map<String, Set<String>> events = new TreeMap<>();
        for (Class<?> event : RaftEvents.class.getDeclaredClasses()) {
            Set<String> fields = new TreeSet<>();
            for (Field field : event.getDeclaredFields()) {
                fields.add(field.getName());
            }
            // Every event has these fields, some only once the recorder has changed its class.
            fields.removeAll(Set.of("memberId", "startTime", "duration", "eventHandler"));
            fields.removeIf(field -> field.startsWith("$"));
            events.put(event.getAnnotation(Name.class).value().replace("dev.steppe.raft.", ""), fields);
        }
        Map<String, Set<String>> named = new TreeMap<>();
        for (String line : Files.readAllLines(TEXT)) {
            Matcher row = EVENT.matcher(line);
            if (row.matches()) {
                named.put(row.group(1), words(row.group(2)));
            }
        }
        assertEquals(events, named);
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
        Set<String> named = words(Files.readString(TEXT));
        named.removeIf(word -> !word.startsWith("steppe_raft_"));
        assertEquals(gauges, named);
    }
}
