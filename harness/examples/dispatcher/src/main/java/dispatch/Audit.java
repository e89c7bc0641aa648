package dispatch;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** What the tasks have printed up to now. It checks the guarantees without asking an engine. */
final class Audit {
    private final List<Event> events = new ArrayList<>();

    /** @param kind {@code start}, {@code done} if the task did all its work, or {@code end} */
    record Event(Instant time, String kind, String name, long fence, String nodeId) {
        String run() {
            return name + "@" + fence;
        }
    }

    Audit(List<Child> children) throws IOException {
        for (Child child : children) {
            for (Child.Life life : child.lives()) {
                read(child.nodeId(), life);
            }
        }
        events.sort(Comparator.comparing(Event::time));
    }

    private void read(String nodeId, Child.Life life) throws IOException {
        String output = Files.readString(life.output());
        for (String line :
                output.substring(0, output.lastIndexOf('\n') + 1).lines().toList()) {
            String[] words = line.split(" ");
            Event event = new Event(Instant.parse(words[0]), words[1], words[2], Long.parseLong(words[3]), nodeId);
            events.add(event);
            if (event.kind().equals("start")) {
                life.halts().stream()
                        .filter(event.time()::isBefore)
                        .findFirst()
                        .ifPresent(halt -> events.add(new Event(halt, "end", event.name(), event.fence(), nodeId)));
            }
        }
    }

    private Stream<Event> all(String kind) {
        return events.stream().filter(event -> event.kind().equals(kind));
    }

    /** The starts of the watches that run, by node. */
    Map<String, Event> watches() {
        Set<String> ended = all("end").map(Event::run).collect(Collectors.toSet());
        Map<String, Event> byNode = new TreeMap<>();
        all("start")
                .filter(start -> start.name().startsWith("watch") && !ended.contains(start.run()))
                .forEach(start -> byNode.put(start.nodeId(), start));
        return byNode;
    }

    /** The tasks that have started more than once. */
    List<String> repeated() {
        Set<String> names = new HashSet<>();
        return all("start").map(Event::name).filter(name -> !names.add(name)).toList();
    }

    /** A summary; throws if a rule was broken. */
    String verdict(int pipelineCount) {
        Map<String, Long> fences = new HashMap<>();
        Set<String> done = new HashSet<>();
        Set<String> licensed = new HashSet<>();
        int mostLicences = 0;
        for (Event event : events) {
            if (event.kind().equals("start")) {
                Long before = fences.put(event.name(), event.fence());
                require(before == null || before < event.fence(), event.run() + " starts after the fence " + before);
                require(done.containsAll(awaitedBy(event.name())), event.run() + " is early");
                if (event.name().contains("-render-")) {
                    licensed.add(event.run());
                }
                mostLicences = Math.max(mostLicences, licensed.size());
                require(licensed.size() <= Films.LICENCES, event.run() + " passes the limit at " + event.time());
            } else if (event.kind().equals("done")) {
                done.add(event.name());
            } else {
                licensed.remove(event.run());
            }
        }
        IntStream.range(0, pipelineCount)
                .forEach(film -> require(done.contains("p" + film + "-publish"), "p" + film + " is not done"));
        long pythonCount =
                all("done").filter(event -> event.nodeId().contains("python")).count();
        return done.size() + " tasks done in " + all("start").count() + " starts, " + pythonCount + " in Python, with "
                + mostLicences + " of " + Films.LICENCES + " licences";
    }

    private static List<String> awaitedBy(String name) {
        String film = name.substring(0, name.indexOf('-'));
        if (name.endsWith("-publish")) {
            return IntStream.range(0, Films.FRAMES)
                    .mapToObj(frame -> film + "-render-" + frame)
                    .toList();
        }
        return name.contains("-render-") ? List.of(film + "-fetch") : List.of();
    }

    static void require(boolean isRight, String otherwise) {
        if (!isRight) {
            throw new IllegalStateException(otherwise);
        }
    }
}
