package dev.steppe.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.cases.CaseLine;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks the expectations of one case. The header of the case files explains the syntax. */
final class CaseAnswer {
    private static final Pattern NAMES = Pattern.compile("(.*)\\[(\\d+)(?:\\.\\.(\\d+))?]");

    private final JsonNode answer;
    private final List<String> stopped = new ArrayList<>();
    private boolean saysStops;

    CaseAnswer(JsonNode answer) {
        this.answer = answer;
    }

    void check(CaseLine line) throws JsonProcessingException {
        switch (line.word(0)) {
            case "status" -> line.check(answer.get("status").asText());
            case "placed" -> placed(line);
            case "stops" -> stops(line);
            case "counts" -> counts(line);
            case "size" -> line.check(String.valueOf(answer.at(line.word(1)).size()));
            case "has" -> has(line);
            case "each" -> each(line);
            default -> at(line);
        }
    }

    /** Fails if more allocations are stopped than expected. */
    void end() {
        if (saysStops) {
            List<String> all = new ArrayList<>();
            answer.get("stops").forEach(stop -> all.add(stop.get("id").asText()));
            assertEquals(
                    stopped.stream().sorted().toList(), all.stream().sorted().toList(), "stops");
        }
    }

    /** {@code placed -> 3} or {@code placed -> web.web[0..4] web.api[0]}. */
    private void placed(CaseLine line) {
        List<String> names = new ArrayList<>();
        answer.get("placements")
                .forEach(placement -> names.add(placement.get("name").asText()));
        if (line.expected().matches("\\d+")) {
            assertEquals(Integer.parseInt(line.expected()), names.size(), line.text() + ": " + names);
            return;
        }
        List<String> wanted = new ArrayList<>();
        for (String name : line.expected().split(" ", -1)) {
            Matcher range = NAMES.matcher(name);
            assertTrue(range.matches(), line.text());
            int last = Integer.parseInt(range.group(3) == null ? range.group(2) : range.group(3));
            for (int ordinal = Integer.parseInt(range.group(2)); ordinal <= last; ordinal++) {
                wanted.add(range.group(1) + "[" + ordinal + "]");
            }
        }
        assertEquals(wanted.stream().sorted().toList(), names.stream().sorted().toList(), line.text());
    }

    /** {@code stops -> a0..4 [CODE [CLIENTSTATUS]]}. */
    private void stops(CaseLine line) {
        saysStops = true;
        if (line.expected().equals("none")) {
            return;
        }
        String[] words = line.expected().split(" ", -1);
        Matcher range = CaseWorld.range(words[0]);
        for (int i = CaseWorld.first(range); i <= CaseWorld.last(range); i++) {
            String id = range.group(1) + i;
            stopped.add(id);
            JsonNode found = null;
            for (JsonNode stop : answer.get("stops")) {
                found = stop.get("id").asText().equals(id) ? stop : found;
            }
            assertTrue(found != null, line.text() + ": " + answer.get("stops"));
            if (words.length > 1) {
                assertEquals(words[1], found.get("code").asText(), line.text());
            }
            if (words.length > 2) {
                assertEquals(words[2], found.get("clientStatus").asText(), line.text());
            }
        }
    }

    /** {@code counts GROUP -> Place=5 Ignore=5}; all others are 0. */
    private void counts(CaseLine line) {
        Set<String> found = new TreeSet<>();
        answer.get("desiredUpdates").path(line.word(1)).properties().forEach(count -> {
            if (count.getValue().asInt() != 0) {
                found.add(count.getKey() + "=" + count.getValue().asInt());
            }
        });
        assertEquals(new TreeSet<>(List.of(line.expected().split(" ", -1))), found, line.text());
    }

    /** {@code /POINTER -> VALUE}. */
    private void at(CaseLine line) throws JsonProcessingException {
        JsonNode wanted = CaseWorld.JSON.readTree(line.expected());
        JsonNode found = answer.at(line.word(0));
        if (wanted.isNumber() && found.isNumber()) {
            assertEquals(wanted.asDouble(), found.asDouble(), 0.000_002, line.text());
        } else {
            assertEquals(wanted, found, line.text());
        }
    }

    /** {@code each /POINTER -> VALUE}: the list is not empty, and every element has this value. */
    private void each(CaseLine line) throws JsonProcessingException {
        List<JsonNode> found = new ArrayList<>();
        answer.at(line.word(1)).forEach(found::add);
        JsonNode wanted = CaseWorld.JSON.readTree(line.expected());
        assertTrue(!found.isEmpty() && found.stream().allMatch(wanted::equals), line.text() + ": " + found);
    }

    /** {@code has /POINTER -> {…}}: an element of the list has these fields. */
    private void has(CaseLine line) throws JsonProcessingException {
        JsonNode wanted = CaseWorld.JSON.readTree(line.expected());
        for (JsonNode row : answer.at(line.word(1))) {
            if (wanted.properties().stream().allMatch(field -> field.getValue().equals(row.get(field.getKey())))) {
                return;
            }
        }
        throw new AssertionError(line.text() + ": " + answer.at(line.word(1)));
    }
}
