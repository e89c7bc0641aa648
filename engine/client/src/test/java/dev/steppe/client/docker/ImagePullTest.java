package dev.steppe.client.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.client.driver.DriverContext;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.Reclaim;
import dev.steppe.client.driver.TaskExit;
import dev.steppe.jobspec.Jackson;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When and how images are pulled and removed, beside a fake engine. */
@Tag("system")
final class ImagePullTest {
    private final List<String> events = new ArrayList<>();
    private DockerDriver driver = new DockerDriver();
    private FakeEngine engine;

    @TempDir
    private Path directory;

    @BeforeEach
    void listen() throws IOException {
        engine = new FakeEngine(directory);
        Files.writeString(directory.resolve("config.json"), "{}");
        reopen(Map.of());
    }

    @AfterEach
    void close() throws IOException {
        driver.close();
        engine.close();
    }

    private void reopen(Map<String, String> options) {
        Map<String, String> all = new HashMap<>(options);
        all.put("socket", engine.socket());
        all.put("auth.config", directory.resolve("config.json").toString());
        driver.close();
        driver = new DockerDriver();
        driver.open(new DriverContext(directory, all));
    }

    /** Returns how many pulls it took. */
    private int fetch(Map<String, Object> config) throws IOException, DriverFault {
        engine.logins.clear();
        driver.fetch(Launches.of(directory, "main", "", config), events::add);
        return engine.logins.size();
    }

    private String failureOf(Map<String, Object> config) {
        return String.valueOf(
                assertThrows(DriverFault.class, () -> fetch(config)).getMessage());
    }

    @Test
    void aContainerWithoutTheLabelsOfARunIsNotFollowed() throws Exception {
        engine.details.put("/containers/foreign/json", Map.of("Id", "foreign", "Name", "/foreign"));
        assertTrue(driver.attach("foreign").isEmpty());
        assertEquals(1, engine.count("/containers/foreign/"));
    }

    @Test
    void theEndOfAContainerIsNoticedIfBothResponsesOfTheEngineMissIt() throws Exception {
        Map<String, String> labels = ContainerWatch.labels(Launches.of(directory, "main", "", Map.of()));
        engine.details.put(
                "/containers/short/json",
                Map.of(
                        "Id", "short",
                        "Config", Map.of("Labels", labels),
                        "State", Map.of("Status", "exited", "Running", false, "ExitCode", 3)));
        engine.hangsAt = "?";
        CompletableFuture<TaskExit> exit =
                driver.attach("short").orElseThrow().exit().toCompletableFuture();
        assertEquals(3, exit.get(1, TimeUnit.MINUTES).exitCode());
        Eventually.equal(0, engine.hangingCount::get);
    }

    @Test
    void anEmptyResponseSaysNeitherThatAContainerIsGoneNorThatItHasSucceeded() throws Exception {
        Map<String, String> labels = ContainerWatch.labels(Launches.of(directory, "main", "", Map.of()));
        engine.details.put(
                "/containers/short/json",
                Map.of(
                        "Id", "short",
                        "Config", Map.of("Labels", labels),
                        "State", Map.of("Status", "exited", "Running", false, "ExitCode", 3)));
        engine.emptyInspections = Set.of(1, 3);
        assertThrows(DriverFault.class, () -> driver.attach("short"));
        CompletableFuture<TaskExit> exit =
                driver.attach("short").orElseThrow().exit().toCompletableFuture();
        assertEquals(3, exit.get(1, TimeUnit.MINUTES).exitCode());
    }

    @Test
    void optionsAndTagDecideWhenAnImageIsPulled() throws Exception {
        assertEquals(1, fetch(Map.of("image", "localhost/a:1")));
        assertEquals(List.of("Downloading image localhost/a:1"), events);
        assertEquals(0, fetch(Map.of("image", "https://localhost/a:1")));
        assertEquals(1, fetch(Map.of("image", "localhost/a:1", "force_pull", true)));
        assertEquals(1, fetch(Map.of("image", "localhost:5000/a")));
        assertEquals(1, fetch(Map.of("image", "localhost:5000/a:latest")));
        assertEquals(Set.of("localhost/a:1", "localhost:5000/a:latest"), engine.images.keySet());
    }

    @Test
    void theLocalCopyRunsIfAPullThatIsNotForcedFails() throws Exception {
        engine.images.put("localhost/a:latest", "b2");
        engine.pullError = "registry is down";
        fetch(Map.of("image", "localhost/a"));
        assertEquals(
                "The local copy of localhost/a:latest runs, since the pull failed: registry is down", events.get(1));
        assertTrue(failureOf(Map.of("image", "localhost/a", "force_pull", true)).endsWith("registry is down"));
        assertTrue(failureOf(Map.of("image", "localhost/b")).endsWith("registry is down"));
    }

    @Test
    void theLoginOfTheTaskPrecedesThatOfTheNode() throws Exception {
        Files.writeString(directory.resolve("config.json"), "{\"auths\": {\"localhost\": {\"auth\": \"bjpw\"}}}");
        fetch(Map.of("image", "localhost/a"));
        assertEquals(List.of("n:p"), engine.logins);
        fetch(Map.of("image", "localhost/a", "auth", Map.of("username", "t", "password", "q")));
        assertEquals(List.of("t:q"), engine.logins);
    }

    @Test
    void noFailureShowsAPassword() {
        Object auth = Map.of("username", "a", "password", "hunter2");
        engine.pullError = "denied for a:hunter2";
        assertEquals(
                "the image localhost/a:1 could not be fetched: denied for a:***",
                failureOf(Map.of("image", "localhost/a:1", "auth", auth)));
        assertFalse(failureOf(Map.of("image", "a:hunter2@localhost/a:1")).contains("hunter2"));
    }

    @Test
    void aRefusedLoginIsDroppedOnlyOnRequest() {
        Object auth = Map.of("username", "a", "password", "b");
        engine.pullError = "no";
        failureOf(Map.of("image", "localhost/a:1", "auth", auth));
        assertEquals(List.of("a:b"), engine.logins);
        failureOf(Map.of("image", "localhost/a:1", "auth", auth, "auth_soft_fail", true));
        assertEquals(List.of("a:b", ":"), engine.logins);
    }

    @Test
    void unreadableCredentialsOfTheNodeKeepNoPublicImageAway() throws Exception {
        Files.writeString(directory.resolve("config.json"), "{hunter2");
        assertEquals(1, fetch(Map.of("image", "localhost/a:1")));
        engine.pullError = "denied";
        assertTrue(failureOf(Map.of("image", "localhost/b:1")).endsWith("config.json is not JSON"));
    }

    @Test
    void aPullEndsAtItsTimeouts() {
        engine.hangsAt = "/images/create";
        assertTrue(failureOf(Map.of("image", "localhost/a", "image_pull_timeout", "50ms"))
                .endsWith("the engine has not finished within 50 ms"));
        reopen(Map.of("pull_activity_timeout", "60ms"));
        assertTrue(failureOf(Map.of("image", "localhost/a")).endsWith("the engine has not answered for 60 ms"));
    }

    @Test
    void progressSumsUpTheLayers() throws IOException {
        PullProgress progress = new PullProgress();
        for (String message : List.of(
                "{'status': 'Pulling from a', 'id': '1'}",
                "{'status': 'Already exists', 'id': 'a'}",
                "{'status': 'Waiting', 'id': 'b'}",
                "{'status': 'Downloading', 'id': 'c', 'progressDetail': {'current': 1, 'total': 2097152}}",
                "{'status': 'Download complete', 'id': 'c'}",
                "{'status': 'Extracting', 'id': 'c', 'progressDetail': {'current': 1, 'total': 9}}",
                "{'status': 'Downloading', 'id': 'd', 'progressDetail': {'current': 524288, 'total': 1048576}}")) {
            progress.accept(Jackson.MAPPER.readTree(message.replace('\'', '"')));
        }
        assertEquals("2 of 4 layers, 2.5 of 3.0 MiB", progress.summary());
    }

    @Test
    void removesOnlyUnusedImagesThatItPulledAlsoAfterARestart() throws Exception {
        engine.images.put("localhost/foreign:1", "f1");
        fetch(Map.of("image", "localhost/foreign:1"));
        fetch(Map.of("image", "localhost/idle:1"));
        fetch(Map.of("image", "localhost/rebuilt:1"));
        engine.images.put("localhost/rebuilt:1", "f2");
        engine.pulledId = "b2";
        fetch(Map.of("image", "localhost/used:1"));
        engine.containers.add(Map.of("ImageID", "sha256:b2"));
        reopen(Map.of());
        driver.reclaim(Reclaim.ROUTINE);
        assertEquals(4, engine.images.size());
        driver.reclaim(Reclaim.PRESSURE);
        assertEquals(Set.of("localhost/foreign:1", "localhost/rebuilt:1", "localhost/used:1"), engine.images.keySet());
        engine.containers.clear();
        reopen(Map.of("gc.image_delay", "1ms"));
        Eventually.equal(Set.of("localhost/foreign:1", "localhost/rebuilt:1"), engine.images::keySet);
    }

    @Test
    void aCollectionThatOutlastsItsDriverLeavesTheListOfTheNextDriverAlone() throws Exception {
        fetch(Map.of("image", "localhost/a:1"));
        DockerDriver closed = driver;
        reopen(Map.of());
        fetch(Map.of("image", "localhost/b:1"));
        closed.reclaim(Reclaim.PRESSURE);
        reopen(Map.of());
        driver.reclaim(Reclaim.PRESSURE);
        assertEquals(Set.of(), engine.images.keySet());
    }

    @Test
    void removesTheImageThatLatestHasLeftBehind() throws Exception {
        fetch(Map.of("image", "localhost/a"));
        engine.pulledId = "b2";
        fetch(Map.of("image", "localhost/a"));
        engine.containers.add(Map.of("ImageID", "b2"));
        driver.reclaim(Reclaim.REQUESTED);
        assertEquals(1, engine.count("DELETE"));
        assertEquals(1, engine.count("DELETE /v1.41/images/a1"));
    }

    @Test
    void aRequestAlsoRemovesTheImageOfAContainerThatWasJustEnding() throws Exception {
        reopen(Map.of("gc.image_delay", "1h"));
        fetch(Map.of("image", "localhost/a:1"));
        engine.containers.add(Map.of("ImageID", "a1"));
        driver.reclaim(Reclaim.REQUESTED);
        engine.containers.clear();
        Eventually.equal(Set.of(), engine.images::keySet);
    }

    @Test
    void aContainerKeepsOnlyTheNameThatItWasCreatedBy() throws Exception {
        fetch(Map.of("image", "localhost/a:1"));
        fetch(Map.of("image", "localhost/b:1"));
        engine.containers.add(Map.of("ImageID", "a1", "Image", "localhost/b:1"));
        driver.reclaim(Reclaim.REQUESTED);
        assertEquals(Set.of("localhost/b:1"), engine.images.keySet());
    }

    @Test
    void keepsImagesIfTheOperatorSaysSo() throws Exception {
        reopen(Map.of("gc.image", "false"));
        fetch(Map.of("image", "localhost/a:1"));
        driver.reclaim(Reclaim.REQUESTED);
        assertEquals(Set.of("localhost/a:1"), engine.images.keySet());
    }

    @Test
    void speaksAVersionOfTheApiThatTheEngineAccepts() throws DriverFault {
        assertEquals("27.1", driver.status().attributes().get("driver.docker.version"));
        for (int[] oldestNewestSpoken : new int[][] {{24, 41, 41}, {44, 52, 44}, {50, 60, 50}, {12, 40, 40}}) {
            engine.oldestMinor = oldestNewestSpoken[0];
            engine.newestMinor = oldestNewestSpoken[1];
            assertEquals(Map.of(), driver.handles());
            String request = engine.requests.get(engine.requests.size() - 1);
            assertTrue(request.startsWith("GET /v1." + oldestNewestSpoken[2] + "/containers/json"), request);
        }
    }
}
