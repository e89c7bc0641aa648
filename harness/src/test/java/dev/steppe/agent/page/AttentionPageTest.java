package dev.steppe.agent.page;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.DevOptions;
import dev.steppe.waiting.Eventually;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Broken and healthy jobs with real tasks, on an agent with ACLs. */
@ExtendWith(PageRig.class)
@Tag("system")
final class AttentionPageTest {
    private static final String NO_RETRY = "reschedule {\nattempts = 0\nunlimited = false\n}\n";
    private static final String BATCH = "type = \"batch\"\n" + NO_RETRY;
    private static final String CRASH =
            "seq -f 'loading module %g' 40 >&2; echo 'FATAL: database db.internal refuses the password' >&2; exit 3";

    @TempDir
    private static Path directory;

    private static Site site;

    private static void run(String id, String blocks, int count, int restarts, String script) throws Exception {
        site.run("""
                job "%s" {
                  %s
                  group "app" {
                    count = %d
                    restart {
                      attempts = %d
                      delay    = "10m"
                      interval = "1h"
                      mode     = "fail"
                    }
                    task "main" {
                      driver = "raw_exec"
                      config {
                        command = "sh"
                        args    = ["-c", "%s"]
                      }
                      resources {
                        cpu    = 10
                        memory = 32
                      }
                    }
                  }
                }
                """.formatted(id, blocks, count, restarts, script));
    }

    private static JsonNode read(String path, String secret) throws Exception {
        return site.api().send("GET", path, "", "X-Nomad-Token", secret).json();
    }

    @BeforeAll
    static void start() throws Exception {
        site = Site.start(new DevOptions(List.of("east"), true, 0, 0, directory, true));
        site.write("/v1/namespace/finance", "{\"Name\": \"finance\"}");
        run("checkout", NO_RETRY + "update { progress_deadline = \"0s\" }", 1, 0, CRASH);
        run("search", "", 2, 1, "[ $NOMAD_ALLOC_INDEX = 0 ] && exec sleep 600; echo 'index is locked' >&2; exit 7");
        run("storefront", "", 1, 0, "exec sleep 600");
        run("migration", BATCH, 1, 0, "true");
        run("standby", "", 0, 0, "true");
        run("training", BATCH + "datacenters = [\"gpu\"]", 1, 0, "true");
        run("convert", BATCH + "parameterized {}", 1, 0, "true");
        run("backup", BATCH + "namespace = \"finance\"\nperiodic { crons = [\"0 3 1 1 *\"] }", 1, 0, CRASH);
        run("report", BATCH + "periodic {\ncrons = [\"30 4 2 1 *\"]\ntime_zone = \"Asia/Tokyo\"\n}", 1, 0, "true");
        site.write("/v1/job/convert/dispatch", "{}");
        site.write("/v1/job/convert/dispatch", "{}");
        site.write("/v1/job/backup/periodic/force?namespace=finance", "");
        Eventually.equal(
                "{\"failed\":2,\"degraded\":1,\"waiting\":1,\"running\":3,\"complete\":1,\"stopped\":1}",
                () -> read("/v1/jobs/conditions?namespace=*", site.managementSecret())
                        .path("Counts")
                        .toString());
    }

    @AfterAll
    static void stop() {
        if (site != null) {
            site.close();
        }
    }

    @Test
    void leadsFromTheOverviewToExitCodeAndStderrWithOneClick(Page page) throws Exception {
        page.signIn(site, site.managementSecret());
        page.open(site.url("/ui/"));
        page.awaitText("main .card:first-of-type .attention", "checkout");
        assertEquals(3, page.count(".attention a[href*='/jobs/']"), page.text(".attention"));
        page.checkLayout("attention");
        page.click("checkout");
        page.awaitText(".job-failure", "Exit Code: 3");
        page.awaitText(".job-failure pre", "refuses the password");
        assertEquals(12, page.text(".job-failure pre").lines().count());
        page.checkLayout("job-failed");

        page.click("Overview");
        page.click("search");
        page.awaitText(".page-head", "degraded");
        page.awaitText(".job-failure", "Exit Code: 7");
        page.awaitText(".job-failure pre", "index is locked");

        page.click("Overview");
        page.click("backup");
        page.awaitText(".job-failure pre", "refuses the password");
        page.awaitText("main table", "backup/periodic-");
        page.checkLayout("job-periodic");
    }

    @Test
    @Tag("extended")
    void foldsLaunchesAndFiltersByTheAddress(Page page) throws Exception {
        page.signIn(site, site.managementSecret());
        page.open(site.url("/ui/jobs?namespace=*"));
        page.awaitText("main table", "2 launches");
        assertFalse(page.text("main").contains("dispatch-"));
        assertEquals(1, page.count("time[datetime$='-01-01T19:30:00Z']"));
        page.eval("document.querySelector('td summary').click()");
        page.awaitText(".job-launches", "dispatch-");
        page.checkLayout("jobs-mixed");

        page.click("failed 2");
        page.await("document.querySelectorAll('main tbody tr').length === 2");
        assertTrue(page.eval("location.search").asText().contains("status=failed"));
        page.open(site.url("/ui/jobs?namespace=*&status=failed&type=batch"));
        page.awaitText("main table", "backup");
        assertEquals(1, page.count("main tbody tr"));
    }

    @Test
    @Tag("extended")
    void reportsNoHealthOfWhatTheTokenMayNotRead(Page page) throws Exception {
        page.signIn(site, site.token("node { policy = \"read\" }"));
        page.open(site.url("/ui/"));
        page.awaitText("main .card:first-of-type", "cannot read: jobs");
        assertFalse(page.text("main .card:first-of-type").contains("Nothing"));
    }

    @Test
    void listsOnlyWhatTheTokenMaySeeAndPagesLaunches() throws Exception {
        String lister = site.token("namespace \"default\" { capabilities = [\"list-jobs\"] }");
        JsonNode seen = read("/v1/jobs/attention?namespace=*", lister);
        assertEquals(List.of("checkout", "search"), seen.findValuesAsText("ID"));
        assertEquals("{\"failed\":1,\"degraded\":1}", seen.path("Counts").toString());
        assertEquals(List.of("", ""), seen.findValuesAsText("AllocationID"));

        List<String> found = read("/v1/jobs/conditions?search=DISPATCH", lister).findValuesAsText("ID");
        assertEquals(2, found.size());
        String path = "/v1/jobs/conditions?parent=convert&per_page=1";
        var first = site.api().send("GET", path, "", "X-Nomad-Token", lister);
        String token =
                first.response().headers().firstValue("X-Nomad-NextToken").orElseThrow();
        String second =
                read(path + "&next_token=" + token, lister).at("/Jobs/0/ID").asText();
        assertTrue(found.remove(first.json().at("/Jobs/0/ID").asText()));
        assertEquals(List.of(second), found);
    }
}
