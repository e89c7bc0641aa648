package dev.steppe.client.artifact;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.steppe.client.files.TaskFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clones of a repository that the test serves, by git's own protocol over HTTP. */
@Tag("system")
final class GitCloneTest {
    private static final String AUTHORIZATION = "Basic " + base64("reader:swordfish");

    @TempDir
    private static Path served;

    private static HttpServer server;
    private static String firstCommit;

    @TempDir
    private Path allocation;

    private ArtifactLimits limits = ArtifactLimits.DEFAULT;
    private Map<String, String> environment = Map.of("PATH", System.getenv("PATH"));

    @BeforeAll
    static void serve() throws IOException, InterruptedException {
        Process setup =
                new ProcessBuilder("sh", "-ec", """
                git init -q -b main; git config user.name a; git config user.email a@invalid
                mkdir web; echo first > web/page; echo run > run; chmod +x run; ln -s "$PWD" out
                git add .; git commit -qm 1; git tag v1; git rev-parse HEAD
                git checkout -qb local; git config -f .gitmodules submodule.s.path s
                git config -f .gitmodules submodule.s.url "$PWD"; git add .gitmodules
                git update-index --add --cacheinfo "160000,$(git rev-parse HEAD),s"; git commit -qm local
                git checkout -q main; echo second > web/page; git commit -qam 2
                """).directory(served.toFile()).start();
        firstCommit = new String(setup.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        assertEquals(0, setup.waitFor());
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", GitCloneTest::respond);
        server.start();
    }

    private static void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            if (!AUTHORIZATION.equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
                exchange.sendResponseHeaders(403, -1);
                return;
            }
            boolean isList = exchange.getRequestMethod().equals("GET");
            ProcessBuilder builder = new ProcessBuilder("git", "upload-pack", "--stateless-rpc", served.toString());
            builder.environment().put("GIT_PROTOCOL", "version=2");
            if (isList) {
                builder.command().add(2, "--advertise-refs");
            }
            Process git = builder.start();
            try (OutputStream request = git.getOutputStream()) {
                exchange.getRequestBody().transferTo(request);
            }
            String type = "application/x-git-upload-pack-" + (isList ? "advertisement" : "result");
            exchange.getResponseHeaders().set("Content-Type", type);
            exchange.sendResponseHeaders(200, 0);
            git.getInputStream().transferTo(exchange.getResponseBody());
        }
    }

    @AfterAll
    static void stop() {
        server.stop(0);
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    private static ArtifactDownload of(String source, Map<String, String> options) throws ArtifactFault {
        return ArtifactDownload.of(new ArtifactRequest(source, "local/", "any", options, Map.of(), false));
    }

    private static String source(String password, String rest) {
        return "git::http://reader:" + password + "@127.0.0.1:"
                + server.getAddress().getPort() + "/shop.git" + rest;
    }

    private Path fetch(String source, Map<String, String> options) throws IOException, ArtifactFault {
        Path task = Files.createTempDirectory(allocation, "task");
        try (TaskFiles files = new TaskFiles(task);
                ArtifactFetcher fetcher = new ArtifactFetcher(limits, environment)) {
            fetcher.fetch(of(source, options), files);
        }
        return task.resolve("local");
    }

    private Path fetch(String rest) throws IOException, ArtifactFault {
        return fetch(source("swordfish", rest), Map.of());
    }

    private String refusal(String source) {
        return assertThrows(ArtifactFault.class, () -> fetch(source, Map.of())).getMessage();
    }

    @Test
    void clonesTheDefaultBranchAndKeepsThePasswordOutOfIt() throws Exception {
        Path local = fetch("");
        assertEquals("second\n", Files.readString(local.resolve("web/page")));
        assertTrue(Files.isExecutable(local.resolve("run")));
        assertEquals(served, Files.readSymbolicLink(local.resolve("out")));
        String config = Files.readString(local.resolve(".git/config"));
        assertFalse(config.contains("swordfish") || config.contains(AUTHORIZATION), config);
    }

    @Test
    void takesARefADepthAndASubdirectory() throws Exception {
        assertEquals(
                "first\n", Files.readString(fetch("//web?ref=" + firstCommit).resolve("page")));
        Path shallow = fetch(source("swordfish", ""), Map.of("ref", "v1", "depth", "1"));
        assertEquals(List.of(firstCommit), Files.readAllLines(shallow.resolve(".git/shallow")));
    }

    @Test
    void reachesNoFileOfTheMachine() {
        assertTrue(refusal(source("swordfish", "//out")).endsWith("the repository has no directory out"));
        assertTrue(refusal(source("swordfish", "?ref=local")).contains("transport 'file' not allowed"));
        for (String source : List.of("git::" + served, "git::file://" + served, "git::ext::true", "git::--version")) {
            assertTrue(refusal(source).contains("git:: is followed by"), source);
        }
        assertTrue(refusal(source("swordfish", "//../..")).endsWith("leads out of it"));
        assertTrue(refusal(source("swordfish", "?ref=--help")).endsWith("no branch, tag or commit"));
        assertThrows(ArtifactFault.class, () -> of("git::-v@host.invalid:a", Map.of()));
        assertThrows(ArtifactFault.class, () -> of("git::ssh://-v/a", Map.of()));
    }

    @Test
    void showsTheWordsOfGitButNoPassword() {
        String refusal = refusal(source("marlin", ""));
        assertTrue(refusal.contains("403") && !refusal.contains("marlin"), refusal);
    }

    @Test
    void givesSshTheKeyOfTheJob() throws Exception {
        Path ssh = Files.writeString(allocation.resolve("ssh"), """
                for word; do [ "$last" != -i ] || key=$word; last=$word; done
                [ "$(stat -c %%a "$key") $(cat "$key") $last" = "600 secret git-upload-pack 'team/shop'" ] &&
                exec git upload-pack %s
                """.formatted(served));
        environment = Map.of("PATH", System.getenv("PATH"), "GIT_SSH_COMMAND", "sh " + ssh, "GIT_SSH_VARIANT", "ssh");
        limits = new ArtifactLimits(0, 1, 0, 1, 1, List.of("GIT_SSH_COMMAND", "GIT_SSH_VARIANT"));
        Path local = fetch("git@host.invalid:team/shop", Map.of("sshkey", base64("secret")));
        assertEquals("second\n", Files.readString(local.resolve("web/page")));
    }

    @Test
    void expandsTheShortFormOfAForge() throws ArtifactFault {
        assertEquals("https://github.com/a/b.git?ref=v1", GitClone.repository("github.com/a/b?ref=v1"));
        assertEquals("https://github.com/a/b.git//c/d", GitClone.repository("github.com/a/b/c/d"));
        assertEquals("https://gitlab.com/a/b/c.git//d", GitClone.repository("git::gitlab.com/a/b/c.git//d"));
    }
}
