package dev.steppe.docs;

import static dev.steppe.docs.MarkdownPage.code;
import static dev.steppe.docs.MarkdownPage.link;
import static dev.steppe.docs.MarkdownPage.plain;
import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The reference of routes, made of the OpenAPI document that an agent serves. */
final class RoutesPage {
    private static final String PARAMETERS = "Query parameters";

    /** One method of one path. */
    record Operation(String method, String path, JsonNode fields) {
        String text(String name) {
            return fields.path(name).asText();
        }

        Stream<JsonNode> queryParameters() {
            return fields.path("parameters")
                    .valueStream()
                    .filter(parameter -> parameter.path("in").asText().equals("query"));
        }

        @Override
        public String toString() {
            return method + " " + path;
        }
    }

    private RoutesPage() {}

    static List<Operation> operations(JsonNode document) {
        return document.path("paths")
                .propertyStream()
                .flatMap(path -> path.getValue()
                        .propertyStream()
                        .map(method -> new Operation(
                                method.getKey().toUpperCase(Locale.ROOT), path.getKey(), method.getValue())))
                .sorted(Comparator.comparing(Operation::path))
                .toList();
    }

    static String of(JsonNode document) {
        List<Operation> operations = operations(document);
        List<String> topics = document.path("tags").findValuesAsText("name");
        MarkdownPage page = new MarkdownPage();
        page.heading(1, "Routes");
        page.paragraph("Find a route of the [HTTP API](http-api.md), and the [right](../operate/access.md) that it"
                + " needs. An agent serves the same, with the schemas of requests and responses:");
        page.paragraph("```sh\ncurl http://127.0.0.1:4646/v1/openapi.json\n```");
        page.paragraph(plain(document.at("/info/description").asText()));
        page.paragraph(Stream.concat(topics.stream(), Stream.of(PARAMETERS))
                .map(topic -> link(topic, topic))
                .collect(joining(" · ")));
        for (String topic : topics) {
            page.heading(2, topic);
            page.table(
                    List.of("Route", "Meaning", "Parameters and fields", "Right"),
                    operations.stream()
                            .filter(operation ->
                                    operation.fields().at("/tags/0").asText().equals(topic))
                            .map(RoutesPage::row)
                            .toList());
        }
        Map<String, List<String>> parameters = new TreeMap<>();
        operations.stream().flatMap(Operation::queryParameters).forEach(parameter -> {
            String name = parameter.path("name").asText();
            parameters.put(
                    name,
                    List.of(code(name), plain(parameter.path("description").asText())));
        });
        page.heading(2, PARAMETERS);
        page.table(List.of("Parameter", "Meaning"), List.copyOf(parameters.values()));
        return page.toString();
    }

    private static List<String> row(Operation operation) {
        List<String> names = operation
                .queryParameters()
                .map(parameter -> parameter.path("name").asText())
                .toList();
        List<String> inputs = new ArrayList<>();
        if (names.contains("wait")) {
            inputs.add("Blocking.");
        }
        addList(inputs, "Query", names.stream().filter(name -> !isCommon(name, names.contains("wait"))));
        addList(
                inputs,
                "Body",
                operation
                        .fields()
                        .at("/requestBody/content/application~1json/schema/properties")
                        .propertyStream()
                        .filter(field -> !field.getValue().has("description"))
                        .map(Map.Entry::getKey));
        String summary = operation.text("summary");
        String meaning = summary.substring(0, 1).toUpperCase(Locale.ROOT) + summary.substring(1) + ". "
                + operation.text("description");
        return List.of(
                code(operation.toString()),
                plain(meaning.strip()),
                String.join(" ", inputs),
                plain(operation.text("x-rights")));
    }

    private static boolean isCommon(String parameter, boolean isBlocking) {
        return List.of("region", "namespace").contains(parameter)
                || (isBlocking && List.of("index", "wait", "stale").contains(parameter));
    }

    private static void addList(List<String> inputs, String title, Stream<String> names) {
        String list = names.map(MarkdownPage::code).collect(joining(", "));
        if (!list.isEmpty()) {
            inputs.add(title + ": " + list + ".");
        }
    }
}
