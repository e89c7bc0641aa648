package dispatch;

import java.io.IOException;
import java.nio.file.*;
import java.time.Instant;
import java.util.*;

/** Checks what the tasks have printed, without asking a dispatcher. */
final class Audit {
    private final List<Event> events = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    private final Set<String> started = new HashSet<>();
    private final Set<String> done = new HashSet<>();
    private final Set<String> licensed = new HashSet<>();
    private int mostLicences;

    private record Event(Instant time, String kind, String allocation, String name) {}

    /** @param halts when the process was killed, or frozen beyond its lease; its tasks then hold no licence any more */
    void read(Path output, List<Instant> halts) throws IOException {
        for (String line : Files.readAllLines(output)) {
            String[] words = line.split(" ");
            Event event = new Event(Instant.parse(words[0]), words[1], words[2], words[3]);
            events.add(event);
            if (event.kind().equals("start")) {
                halts.stream()
                        .filter(event.time()::isBefore)
                        .findFirst()
                        .ifPresent(halt -> events.add(new Event(halt, "end", event.allocation(), event.name())));
            }
        }
    }

    /** A summary; throws if a rule was broken. */
    String verdict(Collection<String> succeeded) {
        events.sort(Comparator.comparing(Event::time));
        for (Event event : events) {
            switch (event.kind()) {
                case "start" -> start(event);
                case "done" -> done.add(event.name());
                default -> licensed.remove(event.allocation());
            }
        }
        succeeded.forEach(pipeline -> require(done.contains(pipeline + "-publish.all[0]"), pipeline + " is not done"));
        if (!violations.isEmpty()) {
            throw new IllegalStateException(violations.size() + " violations, the first: " + violations.get(0));
        }
        return done.size() + " tasks done in " + started.size() + " starts, with " + mostLicences + " of "
                + Dispatcher.LICENCES + " licences";
    }

    private void start(Event event) {
        String name = event.name();
        String pipeline = name.substring(0, name.indexOf('-'));
        require(started.add(event.allocation()), "an allocation of " + name + " starts twice");
        if (name.contains("-render.")) {
            require(done.contains(pipeline + "-fetch.all[0]"), name + " is early");
            licensed.add(event.allocation());
            mostLicences = Math.max(mostLicences, licensed.size());
            require(licensed.size() <= Dispatcher.LICENCES, name + " passes the limit at " + event.time());
        }
        for (int frame = 0; name.contains("-publish.") && frame < Dispatcher.FRAMES; frame++) {
            require(done.contains(pipeline + "-render.frame[" + frame + "]"), name + " is early");
        }
    }

    private void require(boolean isRight, String otherwise) {
        if (!isRight) {
            violations.add(otherwise);
        }
    }
}
