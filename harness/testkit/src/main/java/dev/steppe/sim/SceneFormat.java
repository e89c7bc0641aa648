package dev.steppe.sim;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.math.BigInteger;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The text of the scenes of one world, a step on each line:
 *
 * <pre>
 * # A comment.
 * world engine
 * setup {"hasServerFaults":true}
 * given join {"node":{"id":"a"}}
 * at 0 submit {"job":{"key":"default/web"}}
 * when leader after planned 1: kill
 * end 5000
 * </pre>
 *
 * An action is named after its record, and {@link SceneJson} has the rules of its value.
 *
 * @param <S> the setup of the world
 */
public final class SceneFormat<S extends Record> {
    private static final ObjectMapper PARSER =
            new ObjectMapper().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
    private static final Pattern TIMED = Pattern.compile("(\\d+) +(.+)");
    private static final Pattern REACTION = Pattern.compile("(.+ \\d+): *(\\S+)");

    private final String world;
    private final Class<S> setupType;
    private final SortedMap<String, Class<?>> actions = new TreeMap<>();
    private final SceneJson json;
    private final BiFunction<S, Scene.Step, String> objection;

    /**
     * A format.
     *
     * @param actionTypes records, and sealed interfaces of records
     * @param baselines the defaults of their types, among them that of the setup
     * @param objection why a setup does not allow a step; empty if it does
     */
    public SceneFormat(
            String world,
            Class<S> setupType,
            List<Class<?>> actionTypes,
            List<? extends Record> baselines,
            BiFunction<S, Scene.Step, String> objection) {
        this.world = world;
        this.setupType = setupType;
        this.objection = objection;
        json = new SceneJson(baselines);
        for (Class<?> type : actionTypes) {
            for (Class<?> action : type.isSealed() ? type.getPermittedSubclasses() : new Class<?>[] {type}) {
                actions.put(nameOf(action), action);
            }
        }
    }

    /**
     * The world that the first line of a scene names.
     *
     * @throws ParseException if it is none of {@code worlds}; its offset is the number of the line
     */
    public static String worldOf(String text, List<String> worlds) throws ParseException {
        List<String> lines = linesOf(text);
        int blankCount = (int) lines.stream().takeWhile(SceneFormat::isBlank).count();
        for (String world : worlds) {
            if (blankCount < lines.size() && lines.get(blankCount).matches("world +" + world)) {
                return world;
            }
        }
        throw new ParseException(
                "a scene begins with \"world\" and one of " + String.join(", ", worlds), blankCount + 1);
    }

    /** The name of the world. */
    public String world() {
        return world;
    }

    /** The text that {@link #read} turns into an equal scene. */
    public String write(Scene<S> scene) {
        StringBuilder text = new StringBuilder("world " + world + "\nsetup " + json.write(scene.setup()) + "\n");
        scene.steps().forEach(step -> text.append(line(step)).append('\n'));
        return text.append("end ").append(scene.faultsMs()).append('\n').toString();
    }

    /** An action, as in a scene. */
    public String write(Record action) {
        ObjectNode value = json.write(action);
        return nameOf(action.getClass()) + (value.isEmpty() ? "" : " " + value);
    }

    /**
     * Reads a scene of this world.
     *
     * @throws ParseException with the first mistake; its offset is the number of the line
     */
    public Scene<S> read(String text) throws ParseException {
        worldOf(text, List.of(world));
        List<String> lines = linesOf(text);
        Reader reader = new Reader();
        for (int i = 0; i < lines.size(); i++) {
            try {
                reader.read(lines.get(i));
            } catch (IllegalArgumentException mistake) {
                throw new ParseException(String.valueOf(mistake.getMessage()), i + 1);
            }
        }
        if (!reader.hasEnded) {
            throw new ParseException("a scene ends with \"end\" and its milliseconds", lines.size());
        }
        return new Scene<>(reader.setup, reader.nowMs, reader.steps);
    }

    /** Whether the setup allows all steps. */
    boolean isValid(Scene<S> scene) {
        return scene.steps().stream().allMatch(step -> allows(scene.setup(), step));
    }

    boolean allows(S setup, Scene.Step step) {
        return objection.apply(setup, step).isEmpty();
    }

    /** The fields of the setup that differ from their defaults. */
    List<String> specialFields(S setup) {
        return json.write(setup).properties().stream().map(Map.Entry::getKey).toList();
    }

    /** The setup with the default of one field; unchanged if the other fields do not allow that. */
    S withDefault(S setup, String field) {
        ObjectNode value = json.write(setup);
        value.remove(field);
        try {
            return json.read(value, setupType);
        } catch (IllegalArgumentException inconsistent) {
            return setup;
        }
    }

    private String line(Scene.Step step) {
        if (step instanceof Scene.Given given) {
            return "given " + write(given.action());
        } else if (step instanceof Scene.Timed timed) {
            return "at " + timed.atMs() + " " + write(timed.action());
        }
        Scene.Reaction reaction = (Scene.Reaction) step;
        return "when " + reaction.point() + ": " + reaction.choice();
    }

    /** Without a byte order mark, and with spaces for tabs, which no string of JSON may contain. */
    private static List<String> linesOf(String text) {
        String plain = text.startsWith("\uFEFF") ? text.substring(1) : text;
        return plain.replace('\t', ' ').lines().map(String::strip).toList();
    }

    private static boolean isBlank(String line) {
        return line.isEmpty() || line.startsWith("#");
    }

    private static String nameOf(Class<?> action) {
        return action.getSimpleName().replaceAll("(?<=.)(?=[A-Z])", "-").toLowerCase(Locale.ROOT);
    }

    private static JsonNode parse(String value) {
        try {
            return PARSER.readTree(value.isEmpty() ? "{}" : value);
        } catch (JsonProcessingException malformed) {
            throw new IllegalArgumentException("the value is not one JSON object on this line", malformed);
        }
    }

    private static void require(boolean holds, String rule) {
        if (!holds) {
            throw new IllegalArgumentException(rule);
        }
    }

    /** The scene up to the current line. */
    private final class Reader {
        private final List<Scene.Step> steps = new ArrayList<>();
        private S setup = json.read(parse(""), setupType);
        private int lineCount;
        private long nowMs;
        private boolean hasEnded;

        void read(String line) {
            if (isBlank(line) || ++lineCount == 1) {
                return;
            }
            require(!hasEnded, "nothing may follow \"end\"");
            String keyword = line.split(" ", 2)[0];
            String rest = line.substring(keyword.length()).strip();
            switch (keyword) {
                case "setup" -> {
                    require(lineCount == 2, "\"setup\" must follow \"world\"");
                    setup = json.read(parse(rest), setupType);
                }
                case "given" -> {
                    require(steps.stream().allMatch(Scene.Given.class::isInstance), "\"given\" must come first");
                    add(new Scene.Given(action(rest)));
                }
                case "at" -> {
                    Matcher timed = TIMED.matcher(rest);
                    require(timed.matches(), "expected \"at MILLISECONDS ACTION\"");
                    add(new Scene.Timed(advance(timed.group(1)), action(timed.group(2))));
                }
                case "when" -> {
                    Matcher reaction = REACTION.matcher(rest);
                    require(reaction.matches(), "expected \"when POINT NUMBER: CHOICE\"");
                    add(new Scene.Reaction(reaction.group(1), reaction.group(2)));
                }
                case "end" -> {
                    require(rest.matches("\\d+"), "expected \"end MILLISECONDS\"");
                    advance(rest);
                    hasEnded = true;
                }
                default -> throw new IllegalArgumentException("a line begins with setup, given, at, when or end");
            }
        }

        private long advance(String time) {
            require(
                    new BigInteger(time).compareTo(BigInteger.valueOf(SceneLimits.TIME_MAX_MS)) <= 0,
                    "a time must be from 0 to " + SceneLimits.TIME_MAX_MS + " ms, which is one hour, not " + time);
            require(Long.parseLong(time) >= nowMs, "the time " + time + " is before that of the last step, " + nowMs);
            nowMs = Long.parseLong(time);
            return nowMs;
        }

        private Record action(String text) {
            String name = text.split(" ", 2)[0];
            Class<?> type = actions.get(name);
            if (type == null) {
                throw new IllegalArgumentException("there is no action \"" + name + "\" among " + actions.keySet());
            }
            return (Record) json.read(parse(text.substring(name.length()).strip()), type);
        }

        private void add(Scene.Step step) {
            String reason = objection.apply(setup, step);
            require(reason.isEmpty(), reason);
            steps.add(step);
        }
    }
}
