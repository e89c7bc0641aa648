package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Sends the requests of {@code fields/requests.txt} to Steppe or Nomad, and collects the fields of the responses.
 *
 * <p>A request is a method, a path and a body with single quotes. Indented lines follow it: {@code until POINTER VALUE}
 * repeats it until the response has that value, and {@code let NAME [POINTER]} keeps a value or the whole response for
 * {@code @NAME}.
 */
final class ApiTour {
    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final Pattern NAME = Pattern.compile("@(\\w+(?:\\.hcl)?)");
    private static final String EVENTS = "/v1/event/stream?namespace=*";

    private final String address;
    private final String secret;
    private final ApiClient api;
    private final Map<String, String> values = new HashMap<>();
    private final ResponseFields fields = new ResponseFields();

    /** {@code secret} is that of a management token, and {@code directory} becomes a host volume. */
    ApiTour(String address, String secret, Path directory) throws IOException {
        this.address = address;
        this.secret = secret;
        api = new ApiClient(address);
        values.put("directory", directory.toString());
        for (String file : List.of("web.hcl", "everything.hcl")) {
            values.put(file, TextNode.valueOf(resource(file)).toString());
        }
    }

    /**
     * Prints {@code fields/nomad.txt} anew; to be run in the folder {@code harness}. The arguments are the address of a
     * new Nomad agent and a management token. The agent is server and client, with ACLs, Vault and {@code raw_exec}.
     */
    public static void main(String[] arguments) throws Exception {
        System.out.println("# The fields that Nomad 1.11.3 had in every response, by place. Written by ApiTour.");
        new ApiTour(arguments[0], arguments[1], Files.createTempDirectory("volume"))
                .run()
                .constant()
                .forEach((place, names) -> System.out.println(place + "\t" + String.join(" ", names)));
    }

    static String resource(String name) throws IOException {
        try (InputStream in = Objects.requireNonNull(ApiTour.class.getResourceAsStream("fields/" + name), name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    ResponseFields run() throws IOException, InterruptedException {
        HttpRequest subscription = HttpRequest.newBuilder(URI.create(address + EVENTS))
                .version(HttpClient.Version.HTTP_1_1)
                .header("X-Nomad-Token", secret)
                .build();
        try (Stream<String> lines = HttpClient.newHttpClient()
                .send(subscription, BodyHandlers.ofLines())
                .body()) {
            for (String step : resource("requests.txt").strip().split("\n(?=\\S)", -1)) {
                if (!step.startsWith("#")) {
                    take(step.lines().map(String::strip).toList());
                }
            }
            readUpToTheDrain(lines.iterator());
        }
        return fields;
    }

    private void readUpToTheDrain(Iterator<String> lines) throws IOException {
        JsonNode line;
        do {
            line = MAPPER.readTree(lines.next());
            fields.add("GET", EVENTS, line);
        } while (line.findValues("LastDrain").stream().noneMatch(JsonNode::isObject));
    }

    private void take(List<String> step) throws IOException, InterruptedException {
        String[] request = (step.get(0) + " ").split(" ", 3);
        String path = filledIn(request[1], value -> value.replace("/", "%2F"));
        String body = filledIn(request[2].strip().replace('\'', '"'), UnaryOperator.identity());
        List<String[]> notes =
                step.stream().skip(1).map(line -> line.split(" ", -1)).toList();
        if (notes.stream().anyMatch(note -> note[0].equals("until"))) {
            Eventually.passes(() -> {
                JsonNode response = send(request[0], path, body);
                assertTrue(
                        notes.stream()
                                .filter(note -> note[0].equals("until"))
                                .allMatch(note -> response.at(note[1]).asText().equals(note[2])),
                        () -> step + ": " + response);
            });
        }
        JsonNode response = send(request[0], path, body);
        fields.add(request[0], path, response);
        for (String[] note : notes) {
            if (note[0].equals("let")) {
                values.put(
                        note[1],
                        note.length == 2
                                ? response.toString()
                                : response.at(note[2]).asText());
            }
        }
    }

    private JsonNode send(String method, String path, String body) throws IOException, InterruptedException {
        ApiClient.Reply reply = api.send(method, path, body, "X-Nomad-Token", secret);
        assertEquals(200, reply.status(), method + " " + path + ": " + reply.text());
        return reply.json();
    }

    private String filledIn(String text, UnaryOperator<String> spelling) {
        return NAME.matcher(text)
                .replaceAll(name -> Matcher.quoteReplacement(spelling.apply(values.get(name.group(1)))));
    }
}
