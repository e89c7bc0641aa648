package dev.steppe.agent.ui;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.agent.config.UiConfig;
import dev.steppe.agent.http.Content;
import dev.steppe.agent.http.HttpServer.Request;
import dev.steppe.agent.http.HttpServer.Response;
import dev.steppe.agent.http.Provenance;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class UiHandlerTest {
    private static final Path SOURCES = Path.of("src/main/resources/dev/steppe/agent/ui");
    private static final int PAGE_MAX_BYTES = 300_000;

    private UiHandler handler = new UiHandler(new UiConfig(true, false, "a \"label\""), () -> 1_234);

    private Response send(String method, String path, String query, String knownTags) {
        Request request = new Request(method, path, query, null, "", Provenance.DIRECT, "", Content.NONE, false);
        return handler.respond(request, "east", knownTags);
    }

    private Response get(String path) {
        return send("GET", path, "", "");
    }

    private static String text(Response response) {
        return new String(response.body().bytes(), StandardCharsets.UTF_8);
    }

    private static List<String> sources() throws IOException {
        try (Stream<Path> files = Files.walk(SOURCES)) {
            return files.filter(Files::isRegularFile)
                    .map(file -> SOURCES.relativize(file).toString())
                    .toList();
        }
    }

    @Test
    void servesEveryFileWithinTheBudget() throws IOException {
        List<String> names = new ArrayList<>(sources());
        names.add(UiFiles.LIBRARY);
        int totalBytes = 0;
        for (String name : names) {
            Response response = get("/ui/" + name);
            assertEquals(200, response.status(), name);
            assertEquals(name.equals(UiFiles.INDEX), response.contentType().startsWith("text/html"), name);
            totalBytes += response.body().bytes().length;
        }
        assertTrue(totalBytes <= PAGE_MAX_BYTES, "the page has " + totalBytes + " bytes");
    }

    @Test
    void hasNoLineAbove120Characters() throws IOException {
        for (String name : sources()) {
            List<String> lines = Files.readAllLines(SOURCES.resolve(name));
            assertEquals(
                    List.of(),
                    lines.stream().filter(line -> line.length() > 120).toList(),
                    name);
        }
    }

    @Test
    void respondsToTheAddressOfAViewWithThePageUnderAStrictPolicy() {
        Response page = get("/ui/jobs/web.js");
        assertEquals(text(get("/ui/")), text(page));
        String policy = page.headers().get("Content-Security-Policy");
        assertTrue(policy.startsWith("default-src 'none'") && policy.contains("frame-ancestors 'none'"), policy);
        assertFalse(policy.contains("unsafe"), policy);
        assertEquals("nosniff", page.headers().get("X-Content-Type-Options"));
    }

    @Test
    void servesNothingButThePage() {
        for (String name :
                List.of("UiFiles.class", "../object/job-specification.json", "/dev/steppe/agent/ui/main.js")) {
            assertEquals(text(get("/ui/")), text(get("/ui/" + name)), name);
        }
        for (String name : List.of("frame/../main.js", "frame//api.js", "frame/missing.js", "frame/")) {
            assertEquals(404, get("/ui/" + name).status(), name);
        }
        assertEquals(405, send("PUT", "/ui/", "", "").status());
    }

    @Test
    void sendsAFileOnlyIfItsTagIsUnknown() {
        String tag = get("/ui/main.js").headers().get("ETag");
        Response known = send("GET", "/ui/main.js", "", "\"other\", W/" + tag);
        assertEquals(304, known.status());
        assertEquals("", text(known));
        assertEquals(200, send("GET", "/ui/frame/api.js", "", tag).status());
    }

    @Test
    void redirectsTheRootWithItsQuery() {
        assertEquals("/ui/?ott=1", send("GET", "/", "ott=1", "").headers().get("Location"));
        assertEquals("/ui/", get("/ui").headers().get("Location"));
    }

    @Test
    void describesTheAgent() {
        assertEquals(
                "export const agent = {\"region\":\"east\",\"label\":\"a \\\"label\\\"\",\"nowMs\":1234};\n",
                text(get("/ui/agent.js")));
    }

    @Test
    void servesNothingWhenDisabled() {
        handler = new UiHandler(new UiConfig(false, false, ""), () -> 0);
        assertEquals(404, get("/").status());
        assertEquals(404, get("/ui/main.js").status());
    }
}
