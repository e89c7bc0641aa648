package dev.steppe.agent.page;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.DevOptions;
import dev.steppe.waiting.Eventually;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A real task whose names, meta and output are markup, on an agent with ACLs. */
@ExtendWith(PageRig.class)
@Tag("system")
final class AllocationPageTest {
    private static final String MARKUP = "<img src=x onerror=alert(1)>";
    private static final String JOB_PAGE = "/ui/jobs/%3Cu%3Ejob@default";
    private static final String JOB = """
            job "<u>job" {
              meta = { "<u>key" = "MARKUP" }
              group "<u>group" {
                network {
                  port "http" {}
                }
                service {
                  provider = "nomad"
                  name     = "shop"
                  port     = "http"
                  tags     = ["<u>tag"]
                }
                task "<u>task" {
                  driver = "raw_exec"
                  config {
                    command = "sh"
                    args    = ["-c", "echo 'MARKUP'; echo warned >&2; \
            until [ -e GATE ]; do sleep 0.1; done; seq 200000; exec sleep 600"]
                  }
                }
              }
            }
            """.replace("MARKUP", MARKUP);

    @TempDir
    private static Path directory;

    private static Site site;
    private static JsonNode allocation;

    @BeforeAll
    static void start() throws Exception {
        site = Site.start(new DevOptions(List.of("east"), true, 0, 0, directory.resolve("site"), true));
        site.run(JOB.replace("GATE", directory.resolve("gate").toString()));
        allocation = Eventually.value(
                () -> site.api()
                        .send("GET", "/v1/allocations", "", "X-Nomad-Token", site.managementSecret())
                        .json()
                        .path(0),
                row -> row.path("ClientStatus").asText().equals("running"));
    }

    @AfterAll
    static void stop() {
        if (site != null) {
            site.close();
        }
    }

    private static String allocationPage() {
        return "/ui/allocations/" + allocation.path("ID").asText();
    }

    @Test
    @Tag("extended")
    void followsTheLogAndKeepsOnlyItsTail(Page page) throws Exception {
        page.signIn(site, site.managementSecret());
        page.open(site.url(allocationPage()));
        page.awaitText(".job-log", MARKUP);
        page.awaitText("main table", "Started");
        page.awaitText(".job-gauge", "of 300 MiB");
        page.awaitText(".facts", "http");
        page.awaitText("main table", "<u>tag");
        page.awaitText("main table", "passing");
        assertEquals(0, page.count("main img, main u"));
        page.checkLayout("allocation");

        Files.createFile(directory.resolve("gate"));
        page.awaitText(".job-log", "199999\n200000");
        assertTrue(page.text(".job-log").length() <= 100_000);
        page.await("((log) => log.scrollHeight - log.scrollTop - log.clientHeight < 2)"
                + "(document.querySelector('.job-log'))");
        page.eval("((choice) => { choice.value = 'stderr'; choice.dispatchEvent(new Event('change')); })"
                + "(document.querySelector('[aria-label=Stream]'))");
        page.awaitText(".job-log", "warned");
    }

    @Test
    void showsMarkupAsTextAndNoButtonsToAReadOnlyToken(Page page) throws Exception {
        page.signIn(site, site.token("namespace \"default\" { policy = \"read\" }\nnode { policy = \"read\" }"));
        assertReadOnly(page, "/ui/jobs", "<u>job");
        assertFalse(page.text("main").contains("Run a job"));
        assertReadOnly(page, JOB_PAGE, MARKUP);
        assertReadOnly(page, JOB_PAGE + "/deployments", "<u>group");
        assertReadOnly(page, JOB_PAGE + "/allocations", "<u>job.<u>group[0]");
        assertReadOnly(page, JOB_PAGE + "/definition", MARKUP);
        assertReadOnly(page, "/ui/evaluations", "<u>job");
        assertReadOnly(page, "/ui/run", "This token may not plan jobs.");
        assertReadOnly(page, allocationPage(), "Task <u>task");
        assertEquals(0, page.count(".job-log"));
        assertReadOnly(page, "/ui/clients/" + allocation.path("NodeID").asText(), "<u>job.<u>group[0]");
        page.checkLayout("node-real");
    }

    private static void assertReadOnly(Page page, String address, String text) {
        page.eval("history.pushState(null, '', " + Page.quoted(address) + "), dispatchEvent(new Event('popstate'))");
        page.awaitText("main", text);
        assertEquals(0, page.count("main img, main u"), address);
        assertEquals("", page.text("main button, main .page-head a.button"), address);
    }
}
