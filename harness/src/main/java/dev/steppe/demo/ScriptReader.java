package dev.steppe.demo;

import dev.steppe.base.OperatingFault;
import dev.steppe.text.DurationText;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.StringTokenizer;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads a {@link RolloutScript}. Everything is checked before the first step is carried out. Used for one file. */
public final class ScriptReader {
    private static final String ARROW = "->";
    private static final char ALTERNATIVE = '|';
    private static final List<String> TIMES = List.of("tick", "grace", "stall");
    private static final int NODES_MAX = 1_000;
    private static final int COUNT_MAX = 10_000;

    private final String file;
    private final List<String> regions = new ArrayList<>();
    private final TreeMap<String, Integer> counts = new TreeMap<>();
    private final TreeMap<String, Long> watcher = new TreeMap<>();
    private final List<ScriptStep> steps = new ArrayList<>();
    private SortedMap<String, String> job = Collections.emptySortedMap();
    private int servers = 1;
    private int nodes = 3;
    private int line;

    private ScriptReader(String file) {
        this.file = file;
    }

    /** Reads a script; a fault names the line that is wrong. */
    public static RolloutScript read(Path file) throws OperatingFault, IOException {
        try {
            return read(file.toString(), Files.readAllLines(file));
        } catch (CharacterCodingException notText) {
            throw new OperatingFault(file + " is not a text in UTF-8: name a script", notText);
        }
    }

    static RolloutScript read(String file, List<String> lines) throws OperatingFault {
        ScriptReader reader = new ScriptReader(file);
        for (String text : lines) {
            reader.line++;
            if (!text.isBlank() && !text.strip().startsWith("#")) {
                reader.read(text.stripTrailing());
            }
        }
        if (reader.steps.isEmpty()) {
            throw new OperatingFault(file + " has no steps: it needs a line such as 'submit v1 -> successful'");
        }
        return new RolloutScript(
                file,
                reader.regions,
                reader.counts,
                reader.servers,
                reader.nodes,
                reader.watcher,
                reader.job,
                reader.steps);
    }

    private OperatingFault fault(String message) {
        return new OperatingFault(file + ", line " + line + ": " + message);
    }

    private void read(String text) throws OperatingFault {
        int arrow = text.indexOf(ARROW);
        String left = arrow < 0 ? text : text.substring(0, arrow);
        List<String> words = words(left);
        if (words.isEmpty()) {
            throw fault("a step begins with what it does, such as 'wait -> successful'");
        }
        List<String> rest = words.subList(1, words.size());
        if (steps.isEmpty() && readHeader(words.get(0), rest)) {
            if (arrow >= 0) {
                throw fault("'" + words.get(0) + "' describes the regions and has no output: leave out the arrow");
            }
            return;
        }
        if (regions.isEmpty()) {
            throw fault("the regions are missing: begin with a line such as 'regions tokyo=3 amsterdam=2'");
        }
        steps.add(step(left, words.get(0), rest, arrow < 0 ? null : text.substring(arrow + ARROW.length())));
    }

    /** The parts of {@code text} between the separators. */
    static List<String> parts(String text, char separator) {
        List<String> parts = new ArrayList<>();
        int from = 0;
        for (int to = text.indexOf(separator); to >= 0; to = text.indexOf(separator, from)) {
            parts.add(text.substring(from, to));
            from = to + 1;
        }
        parts.add(text.substring(from));
        return parts;
    }

    private static List<String> words(String text) {
        return Collections.list(new StringTokenizer(text)).stream()
                .map(String::valueOf)
                .toList();
    }

    private boolean readHeader(String name, List<String> words) throws OperatingFault {
        switch (name) {
            case "regions" -> readRegions(words);
            case "servers" -> {
                servers = number(name, single(name, words), 1, 7);
                if (servers % 2 == 0) {
                    throw fault("a region has 1, 3, 5 or 7 servers, not " + servers);
                }
            }
            case "nodes" -> nodes = number(name, single(name, words), 1, NODES_MAX);
            case "watcher" -> {
                for (var setting : settings(words).entrySet()) {
                    if (!TIMES.contains(setting.getKey())) {
                        throw fault("the watcher has no setting '" + setting.getKey() + "'; there are "
                                + String.join(", ", TIMES));
                    }
                    watcher.put(setting.getKey(), durationMs(setting.getKey(), setting.getValue()));
                }
            }
            case "job" -> {
                job = settings(words);
                checkJob(job);
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private void readRegions(List<String> words) throws OperatingFault {
        if (words.isEmpty() || !regions.isEmpty()) {
            throw fault("name all regions in one line, such as 'regions tokyo=3 amsterdam=2'");
        }
        for (String word : words) {
            int equals = word.indexOf('=');
            String name = equals < 0 ? word : word.substring(0, equals);
            boolean isName = !name.isEmpty()
                    && name.chars().allMatch(c -> c == '-' || (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z'));
            if (!isName || counts.containsKey(name)) {
                throw fault("'" + name + "' cannot be a region: use each name once, with small letters, digits and -");
            }
            regions.add(name);
            counts.put(name, equals < 0 ? 1 : number(name, word.substring(equals + 1), 0, COUNT_MAX));
        }
    }

    private ScriptStep step(String left, String name, List<String> rest, @Nullable String right) throws OperatingFault {
        ScriptVerb verb = Arrays.stream(ScriptVerb.values())
                .filter(scriptVerb -> scriptVerb.text().equals(name))
                .findFirst()
                .orElseThrow(() -> fault("there is no step '" + name + "'; there are "
                        + Arrays.stream(ScriptVerb.values())
                                .map(ScriptVerb::text)
                                .collect(Collectors.joining(", "))));
        boolean hasSettings = verb == ScriptVerb.SUBMIT && !rest.isEmpty();
        List<String> operands = hasSettings ? rest.subList(0, 1) : rest;
        SortedMap<String, String> settings =
                hasSettings ? settings(rest.subList(1, rest.size())) : Collections.emptySortedMap();
        if (!verb.takes(operands.size())) {
            throw fault("write '" + verb.usage() + "'");
        }
        check(verb, operands, settings);
        List<String> expected = new ArrayList<>();
        if (right != null) {
            parts(right, ALTERNATIVE).forEach(alternative -> expected.add(String.join(" ", words(alternative))));
        }
        return new ScriptStep(line, left, verb, List.copyOf(operands), settings, List.copyOf(expected));
    }

    private void check(ScriptVerb verb, List<String> operands, SortedMap<String, String> settings)
            throws OperatingFault {
        switch (verb) {
            case SUBMIT -> {
                TreeMap<String, String> all = new TreeMap<>(settings);
                all.remove("planned");
                String at = all.remove("at");
                if (at != null) {
                    region(at);
                }
                checkJob(all);
            }
            case RACE -> {
                region(operands.get(1));
                region(operands.get(3));
            }
            case AFTER -> durationMs("after", operands.get(0));
            case CLOCK -> {
                region(operands.get(0));
                String by = operands.get(1);
                durationMs("the change of the clock", by.startsWith("-") ? by.substring(1) : by);
            }
            case SCALE -> {
                region(operands.get(0));
                number("the count", operands.get(1), 0, COUNT_MAX);
            }
            case DOWN -> {
                region(operands.get(0));
                if (operands.size() > 1 && !operands.get(1).equals("leader")) {
                    throw fault("write '" + verb.usage() + "'");
                }
            }
            case REVERT -> {
                // Any release that was submitted before.
            }
            default -> {
                if (!operands.isEmpty()) {
                    region(operands.get(0));
                }
            }
        }
    }

    private void region(String name) throws OperatingFault {
        if (!regions.contains(name)) {
            throw fault("there is no region '" + name + "'; there are " + String.join(", ", regions));
        }
    }

    private void checkJob(SortedMap<String, String> settings) throws OperatingFault {
        TreeMap<String, String> all = new TreeMap<>(job);
        all.putAll(settings);
        try {
            new ScriptJob(regions, counts, 1).submission("v0", all);
        } catch (IllegalArgumentException refusal) {
            throw (OperatingFault) fault(String.valueOf(refusal.getMessage())).initCause(refusal);
        }
    }

    private SortedMap<String, String> settings(List<String> words) throws OperatingFault {
        TreeMap<String, String> settings = new TreeMap<>();
        for (String word : words) {
            int equals = word.indexOf('=');
            String name = equals < 0 ? word : word.substring(0, equals);
            if (settings.put(name, equals < 0 ? "" : word.substring(equals + 1)) != null) {
                throw fault("'" + name + "' is there twice: leave out one");
            }
        }
        return settings;
    }

    private String single(String name, List<String> words) throws OperatingFault {
        if (words.size() != 1) {
            throw fault("write a number after '" + name + "'");
        }
        return words.get(0);
    }

    private int number(String name, String text, int from, int to) throws OperatingFault {
        boolean isNumber = !text.isEmpty() && text.length() < 10 && text.chars().allMatch(c -> c >= '0' && c <= '9');
        int value = isNumber ? Integer.parseInt(text) : -1;
        if (value < from || value > to) {
            throw fault(name + " must be a number from " + from + " to " + to + ", not '" + text + "'");
        }
        return value;
    }

    private long durationMs(String name, String text) throws OperatingFault {
        long nanos = DurationText.nanosOf(text);
        if (nanos < 0) {
            throw fault(name + " must be a duration such as 90s or 10m, not '" + text + "'");
        }
        return TimeUnit.NANOSECONDS.toMillis(nanos);
    }
}
