package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.dev.ApiClient.Reply;
import dev.steppe.cli.CommandRun;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Templates read as their tasks. */
@StartsProcesses
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class TemplateRightsTest {
    private static final String SHARED = "{{ with nomadVar `shared/db` }}{{ .word }}{{ end }}";
    private static final String COMPUTED = "{{ with nomadVar (print `shared/` `db`) }}{{ .word }}{{ end }}";
    private static final String SERVICES = "found {{ len (nomadService `none`) }}";
    private static final String REFUSED = "the right to read the variable shared/db (attach a policy";

    @TempDir
    private Path directory;

    private AclRegion region;

    @BeforeEach
    void start() throws Exception {
        region = new AclRegion(directory);
        put("one");
    }

    @AfterEach
    void stop() {
        region.close();
    }

    private void put(String word) throws Exception {
        region.manage("PUT", "/v1/var/shared/db", "{'Items': {'word': '" + word + "'}}");
    }

    private static String variables(String capability) {
        return "variables { path \\'shared/*\\' { capabilities = [\\'" + capability + "\\'] } }";
    }

    /** Attaches a block for the namespace to a task of the job. */
    private void attach(String job, String task, String block) throws Exception {
        region.manage("PUT", "/v1/acl/policy/" + job + "-" + task, """
                {'Name': '%1$s-%2$s', 'Rules': 'namespace \\'default\\' { %3$s }',
                 'JobACL': {'Namespace': 'default', 'JobID': '%1$s', 'Group': 'g', 'Task': '%2$s'}}
                """.formatted(job, task, block));
    }

    /** Submits a job whose tasks t0, t1 and so on have a template each; returns the warnings. */
    private String submit(String job, String... templates) throws Exception {
        List<String> tasks = new ArrayList<>();
        for (String template : templates) {
            tasks.add("""
                    {'Name': 't%d', 'Driver': 'raw_exec', 'Resources': {'CPU': 20, 'MemoryMB': 16},
                     'Config': {'command': 'sleep', 'args': ['600']},
                     'Templates': [{'DestPath': 'local/out', 'ChangeMode': 'noop', 'EmbeddedTmpl': '%s'}]}
                    """.formatted(tasks.size(), template));
        }
        String body = "{'Job': {'ID': '%s', 'TaskGroups': [{'Name': 'g', 'Tasks': %s}]}}".formatted(job, tasks);
        return region.manage("PUT", "/v1/jobs", body).path("Warnings").asText();
    }

    private String allocation(String job) {
        return Eventually.value(
                () -> region.manage("GET", "/v1/job/" + job + "/allocations", "")
                        .at("/0/ID")
                        .asText(),
                id -> !id.isEmpty());
    }

    private Reply file(String job, String task) throws Exception {
        String path = "/v1/client/fs/cat/" + allocation(job) + "?path=" + task + "/local/out";
        return new ApiClient(region.server()).send("GET", path, "", "X-Nomad-Token", AclRegion.ROOT);
    }

    private void awaitFile(String job, String task, String text) {
        Eventually.equal(text, () -> file(job, task).text());
    }

    private JsonNode state(String job, String task) throws Exception {
        return region.manage("GET", "/v1/allocation/" + allocation(job), "").at("/TaskStates/" + task);
    }

    private void awaitEvent(String job, String task, String text) {
        Eventually.value(() -> state(job, task).toString(), events -> events.contains(text));
    }

    private void awaitState(String job, String task, String state) {
        Eventually.equal(state, () -> state(job, task).path("State").asText());
    }

    private CommandRun steppe(String line) {
        return CommandRun.of(
                List.of((line + " --address=" + region.server() + " --token=" + AclRegion.ROOT).split(" ")));
    }

    @Test
    void tasksOfOneGroupShareNeitherVariablesNorServices() throws Exception {
        attach("shop", "t0", variables("read"));
        attach("shop", "t4", "policy = \\'deny\\'");
        String warnings = submit("shop", SHARED, SHARED, COMPUTED, SERVICES, SERVICES);

        assertEquals(1, warnings.lines().count(), warnings);
        assertTrue(warnings.contains("\"t1\" in group \"g\" names the variable shared/db, which the task may not"));
        awaitFile("shop", "t0", "one");
        awaitFile("shop", "t3", "found 0");
        awaitEvent("shop", "t1", REFUSED);
        awaitEvent("shop", "t2", REFUSED);
        awaitEvent("shop", "t4", "denies its namespace");
        for (String task : List.of("t1", "t2", "t4")) {
            assertNotEquals(200, file("shop", task).status(), task);
        }

        attach("shop", "t1", variables("read"));
        region.manage("DELETE", "/v1/acl/policy/shop-t4", "");
        awaitFile("shop", "t1", "one");
        awaitFile("shop", "t4", "found 0");

        attach("shop", "t3", "policy = \\'deny\\'");
        awaitEvent("shop", "t3", "denies its namespace");
    }

    @Test
    void aDenyReachesARunningTaskOfALenientRegion() throws Exception {
        steppe("acl templates --lenient").endedWith(0);
        submit("shop", SHARED, SHARED);
        awaitState("shop", "t0", "running");

        attach("shop", "t0", variables("deny"));
        awaitEvent("shop", "t0", REFUSED);
        put("two");
        awaitFile("shop", "t1", "two");
        assertEquals("one", file("shop", "t0").text());
        assertEquals("running", state("shop", "t0").path("State").asText());

        region.manage("PUT", "/v1/client/allocation/" + allocation("shop") + "/restart", "{'TaskName': 't0'}");
        awaitEvent("shop", "t0", "Missing: " + REFUSED);
        region.manage("DELETE", "/v1/acl/policy/shop-t0", "");
        awaitFile("shop", "t0", "two");
        awaitState("shop", "t0", "running");
    }

    /** The procedure in {@code access.md}. */
    @Test
    void aLenientRegionBecomesStrictAndStaysSoAfterARestartOfEveryAgent() throws Exception {
        assertTrue(steppe("acl templates").endedWith(0).out().startsWith("strict"));
        steppe("acl templates --lenient").endedWith(0);
        assertTrue(submit("shop", SHARED).contains("only until the region is strict"));
        submit("blog", COMPUTED);
        awaitFile("shop", "t0", "one");
        awaitState("blog", "t0", "running");

        String listed = steppe("acl templates").endedWith(0).out().replaceAll(" +", " ");
        assertTrue(
                listed.contains("default shop g t0 named shared/db") && listed.contains("blog g t0 computed"), listed);
        attach("shop", "t0", variables("read"));
        String refusal = steppe("acl templates --strict").endedWith(1).err();
        assertTrue(refusal.contains("those of job blog"), refusal);
        steppe("acl templates --strict --force").endedWith(0);
        awaitEvent("blog", "t0", REFUSED);

        region.restart();
        put("two");
        awaitFile("shop", "t0", "two");
        assertEquals(0, state("shop", "t0").path("Restarts").asInt());
        assertEquals("one", file("blog", "t0").text());
        attach("blog", "t0", variables("read"));
        awaitFile("blog", "t0", "two");
        assertTrue(steppe("acl templates").endedWith(0).out().contains("no task needs more"));
    }
}
