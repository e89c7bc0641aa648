package dev.steppe.bench;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.steppe.base.OperatingFault;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * An entry of a list with which a jar adds parts to the report. It has a {@code name}, a {@code title}, a
 * {@code description} and {@code arguments}. With {@code once}, it runs once whatever the number of runs.
 */
record Selection(JsonNode node) {
    /** The entries of the resource {@code list} in {@code jar}. */
    static List<Selection> read(Path jar, String list) throws OperatingFault, IOException {
        List<Selection> entries = new ArrayList<>();
        for (JsonNode node : parse(jar, list)) {
            Selection entry = new Selection(node);
            if (entry.arguments().isEmpty()
                    || !List.of("name", "title", "description").stream()
                            .allMatch(field -> node.path(field).isTextual())) {
                throw new OperatingFault("entry " + (entries.size() + 1) + " of " + list + " in " + jar
                        + " is incomplete: give it a name, a title, a description and arguments");
            }
            entries.add(entry);
        }
        return entries;
    }

    private static JsonNode parse(Path jar, String list) throws OperatingFault, IOException {
        try (URLClassLoader loader = new URLClassLoader(new URL[] {jar.toUri().toURL()}, null);
                InputStream text = loader.getResourceAsStream(list)) {
            JsonNode entries = text == null ? MissingNode.getInstance() : new JsonMapper().readTree(text);
            if (!entries.isArray() || entries.isEmpty()) {
                throw new OperatingFault(jar + " is no jar with a list of benchmarks in " + list
                        + ": name the benchmarks.jar of Steppe's build");
            }
            return entries;
        } catch (JsonProcessingException fault) {
            throw new OperatingFault(list + " in " + jar + " is no JSON: " + fault.getOriginalMessage(), fault);
        }
    }

    List<String> arguments() {
        List<String> arguments = new ArrayList<>();
        node.path("arguments").forEach(argument -> arguments.add(argument.asText()));
        return arguments;
    }

    PartPlan plan(Fork fork) {
        return new PartPlan(
                node.path("name").asText(),
                node.path("title").asText(),
                node.path("description").asText(),
                List.of(fork),
                node.path("once").asBoolean());
    }
}
