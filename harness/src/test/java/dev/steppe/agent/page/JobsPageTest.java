package dev.steppe.agent.page;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The views of jobs, on simulated nodes. */
@ExtendWith(PageRig.class)
@Tag("system")
final class JobsPageTest {
    private static final String FILE = ".job-source textarea";
    private static final String OF_TWO_REGIONS = """
            multiregion {
                strategy { max_parallel = 1 }
                region "east" { count = 1 }
                region "west" { count = 1 }
              }""";

    /** {@code ofJob} and {@code ofTask} are further lines of these blocks. */
    private static String job(String id, String ofJob, String ofTask) {
        return """
                job "%s" {
                  %s
                  group "web" {
                    count = 2
                    update {
                      min_healthy_time  = "10ms"
                      progress_deadline = "0s"
                      auto_revert       = true
                    }
                    task "server" {
                      driver = "docker"
                      config { image = "web" }
                      %s
                    }
                  }
                }
                """.formatted(id, ofJob, ofTask);
    }

    @Test
    @Tag("extended")
    void listsTheReasonOfAStoppedAllocation(Page page, Site site) throws Exception {
        site.run(job("restless", "", ""));
        String id = site.api()
                .await("/v1/job/restless/allocations", rows -> !rows.isEmpty())
                .at("/0/ID")
                .asText();
        site.write("/v1/allocation/" + id + "/stop", "");
        page.open(site.url("/ui/jobs/restless@default/allocations"));
        page.awaitText("main table", "its stop was requested");
        page.checkLayout("job-allocations-stopped");
    }

    @Test
    @Tag("extended")
    void tellsWhyAJobIsNotPlacedAndStopsIt(Page page, Site site) throws Exception {
        String resources = "resources {\ncpu = 10000\nmemory = 70000\n}";
        String evaluation =
                site.run(job("too-large", "", resources)).path("EvalID").asText();
        page.open(site.url("/ui/jobs?show=waiting"));
        page.awaitText("main table", "memory");
        page.checkLayout("jobs-waiting");
        page.click("too-large");
        page.awaitText("Its start is not known: no ready node");
        page.awaitText("in the queue of node pool default");
        page.awaitText(".notice", "would fit on east-node-");
        page.awaitText(".notice", "MiB less memory");
        page.awaitText("Too little CPU and memory");
        page.eval("document.querySelector('.job-obstacle summary').click()");
        page.awaitText(".job-obstacle table", "east-node-3");
        page.checkLayout("job-unplaced");

        page.open(site.url("/ui/evaluations?currentEval=" + evaluation));
        page.awaitText("Exhausted: memory");
        page.checkLayout("evaluation");
        page.click("too-large");
        page.click("Evaluations");
        page.awaitText("main table", "blocked");
        page.click("Stop");
        page.confirm("Stop");
        page.awaitText(".page-head", "stopped");
        assertTrue(site.api().read("/v1/job/too-large").path("Stop").asBoolean());
    }

    @Test
    @Tag("extended")
    void showsHoldsAndResumesAStepAndKeepsItsOutcomeAfterAPurge(Page page, Site site) throws Exception {
        String step = "job \"%s\" {\ntype = \"batch\"\n%s\ntask \"t\" { driver = \"docker\" }\n}";
        site.run(step.formatted("upstream", "datacenters = [\"nowhere\"]"));
        site.run(step.formatted("downstream", "after { success = [\"upstream\"] }"));
        page.open(site.url("/ui/jobs/downstream@default"));
        page.awaitText(".notice", "It waits for the success of job upstream.");
        page.checkLayout("job-awaiting");
        page.click("Hold");
        page.confirm("Hold");
        page.awaitText(".notice", "its release");
        page.click("Release");
        page.confirm("Release");
        page.awaitText(".notice", "It waits for the success");

        site.api().done("DELETE", "/v1/job/upstream", "");
        page.awaitText(".facts", "because job upstream did not succeed");
        page.click("Resume");
        page.confirm("Resume");
        page.awaitText(".notice", "It waits for the success");

        page.allowFailedRequests(); // The job is gone.
        site.api().done("DELETE", "/v1/job/downstream?purge=true", "");
        site.api().done("DELETE", "/v1/job/upstream?purge=true", "");
        page.awaitText(".facts", "it was removed before it had ended");
    }

    @Test
    void validatesPlansRehearsesAndRunsAPastedFile(Page page, Site site) throws Exception {
        page.allowFailedRequests(); // The refusal of the first file.
        page.open(site.url("/ui/run"));
        page.type(FILE, job("pasted", "priorty = 3", ""));
        page.click("Validate");
        page.awaitText(".notice", "did you mean priority?");
        page.click("Line 2");
        assertEquals(
                "priorty = 3", page.eval("getSelection().toString().trim()").asText());
        page.checkLayout("editor-error");

        page.type(FILE, "variable \"tag\" {}\n" + job("pasted", OF_TWO_REGIONS, "env { TAG = var.tag }"));
        page.type("[name=variables]", "tag = \"blue\"");
        page.click("Plan");
        page.awaitText(".job-plan", "Allocations: 2 new.");
        assertEquals(2, page.count(".job-plan"));
        page.click("Rehearse");
        page.awaitText("The rollout is held for an operator");
        page.awaitText(".job-lane", "rollback");
        page.checkLayout("editor-rehearsal");
        assertEquals(404, site.api().get("/v1/job/pasted").status());

        page.click("Run");
        page.confirm("Run");
        JsonNode stored = site.api("west").await("/v1/job/pasted");
        assertEquals("blue", stored.at("/TaskGroups/0/Tasks/0/Env/TAG").asText());
        page.open(site.url("/ui/jobs/pasted@default/definition"));
        page.awaitText("env { TAG = var.tag }");
        page.checkLayout("job-definition");
        page.click("Edit");
        page.await("document.querySelector('[name=variables]')?.value.includes('blue')");
        page.click("Plan");
        page.awaitText("The specification is unchanged.");
        page.type("[name=variables]", " ");
        page.type(FILE, job("pasted", "namespace = \"other\"", ""));
        page.click("Plan");
        page.awaitText(".notice", "names namespace other, but the job that you edit is in default");
        page.type(FILE, job("pasted", "region = \"west\"", ""));
        page.click("Plan");
        page.awaitText(".notice", "names region west, but the job that you edit is in east");
    }

    /** The submission is what nomad sends for NOMAD_VAR_ values, two variable files and two -var options. */
    @Test
    @Tag("extended")
    void editsAJobWithValuesFromEverySource(Page page, Site site) throws Exception {
        page.allowFailedRequests();
        String file = """
                variable "zones" { type = list(string) }
                variable "labels" { type = map(string) }
                variable "shadowed" {}
                variable "release" {}
                """
                + job(
                        "valued",
                        "datacenters = var.zones\nmeta = merge(var.labels, {s = var.shadowed, r = var.release})",
                        "");
        String flags = """
                "zones": "[\\"dc1\\"]", "labels": "{k = \\"v\\"}", "release": "3\"""";
        String variables = Page.quoted("release = 1\nshadowed = \"first\"\n{\"shadowed\": \"file\"}\n\n");
        String source = Page.quoted("\uFEFF" + file.replace("\n", "\r\n"));
        JsonNode job = site.write(
                "/v1/jobs/parse",
                "{\"JobHCL\": %s, \"Variables\": %s, \"VariableFlags\": {%s}}".formatted(source, variables, flags));
        assertEquals(
                "{\"k\":\"v\",\"r\":\"3\",\"s\":\"file\"}", job.path("Meta").toString());
        site.write("/v1/jobs", """
                {"Job": %s, "Submission": {"Source": %s, "Format": "hcl2", "Variables": %s,
                  "VariableFlags": {%s, "shadowed": "environment", "undeclared": "x"}}}
                """.formatted(job, source, variables, flags));
        page.open(site.url("/ui/run?job=valued"));
        page.click("Plan");
        page.awaitText("The specification is unchanged.");
        page.checkLayout("editor-values");

        page.open(site.url("/ui/run"));
        page.type(FILE, job("reader", "meta { text = file(\"conf/a.txt\") }", ""));
        page.click("Add a value");
        page.type("[aria-label=Name]", "conf/a.txt");
        page.type("[aria-label=Value]", "two\nlines");
        page.eval("((kind) => { kind.value = 'file'; kind.dispatchEvent(new Event('change')); })"
                + "(document.querySelector('[aria-label=Kind]'))");
        page.click("Plan");
        page.click("Run");
        page.confirm("Run");
        assertEquals(
                "two\nlines",
                site.api().await("/v1/job/reader").at("/Meta/text").asText());

        page.open(site.url("/ui/run"));
        page.type(FILE, """
                \uFEFF// A comment.
                {"job": {"ID": "exact", "TaskGroups": [{"Name": "g", "Count": 0,
                  "Tasks": [{"Name": "t", "Driver": "mine", "Config": {"seed": 9007199254740993}}]}]}}""");
        page.click("Plan");
        page.click("Run");
        page.confirm("Run");
        assertEquals(
                9007199254740993L,
                site.api()
                        .await("/v1/job/exact")
                        .at("/TaskGroups/0/Tasks/0/Config/seed")
                        .asLong());
    }

    @Test
    @Tag("extended")
    void startsEveryKindOfJobThatItHasStopped(Page page, Site site) throws Exception {
        page.allowFailedRequests();
        String batch = """
                job "%s" {
                  type = "batch"
                  datacenters = ["nowhere"]
                  %s
                  task "t" {
                    driver = "docker"
                    config { image = "a" }
                  }
                }
                """;
        site.run(job("again", "", ""));
        site.run(job("again-here", OF_TWO_REGIONS, ""));
        site.run(job("again-everywhere", OF_TWO_REGIONS, ""));
        site.run(batch.formatted("again-periodic", "periodic { crons = [\"0 0 1 1 *\"] }"));
        site.run(batch.formatted("again-parameterized", "parameterized {}"));
        String child = site.write("/v1/job/again-parameterized/dispatch", "{}")
                .path("DispatchedJobID")
                .asText();
        site.api("west")
                .await(
                        "/v1/job/again-everywhere",
                        job -> job.path("Status").asText().equals("running"));
        for (String id :
                List.of("again", "again-here", "again-everywhere", "again-periodic", "again-parameterized", child)) {
            String stop =
                    id.equals("again-here") ? "Stop here" : id.equals("again-everywhere") ? "Stop everywhere" : "Stop";
            page.open(site.url("/ui/jobs/" + id.replace("/", "%2F") + "@default"));
            page.click(stop);
            page.confirm(stop.equals("Stop here") ? "Stop" : stop);
            page.awaitText(".page-head", "stopped");
            page.click("Start");
            page.confirm("Start");
            page.awaitText(".page-head .status", id.equals(child) ? "waiting" : "running");
        }
        site.api("west")
                .await(
                        "/v1/job/again-everywhere",
                        job -> job.path("Status").asText().equals("running")
                                && !job.path("Stop").asBoolean());

        site.api().done("DELETE", "/v1/job/again", "");
        page.open(site.url("/ui/run?job=again"));
        page.click("Plan");
        page.click("Run");
        page.confirm("Run");
        site.api().await("/v1/job/again", job -> !job.path("Stop").asBoolean());
    }

    @Test
    @Tag("extended")
    void namesARolloutThatHasFailedInAnotherRegion(Page page, Site site) throws Exception {
        page.allowFailedRequests(); // Simulated tasks have no logs.
        site.run(PageJobs.approved("abroad", "west", "west", "north"));
        page.open(site.url("/ui/"));
        page.awaitText(".attention", "abroad");
        page.checkLayout("attention-regions");
        page.click("abroad");
        page.awaitText("What went wrong in abroad.app");
        assertEquals("?region=west", page.eval("location.search").asText());
        site.api("west").done("DELETE", "/v1/job/abroad?purge=true&global=true", "");
    }

    @Test
    @Tag("extended")
    void refusesToRunAJobThatHasChangedSinceItsPlan(Page page, Site site) throws Exception {
        page.allowFailedRequests();
        site.run(job("raced", "priority = 10", ""));
        page.open(site.url("/ui/run"));
        page.type(FILE, job("raced", "priority = 20", "resources { memory = 70000 }"));
        page.click("Plan");
        page.awaitText(".job-diff", "Priority: 10 → 20");
        page.awaitText(".job-plan", "would fit");
        page.checkLayout("editor-plan");
        site.run(job("raced", "priority = 30", ""));
        page.click("Run");
        page.await("document.querySelector('dialog[open]')");
        page.click("Run");
        page.awaitText("dialog", "conflicting job modify index");
        assertEquals(30, site.api().read("/v1/job/raced").path("Priority").asInt());
    }

    @Test
    @Tag("extended")
    void showsVersionsAndPromotesAndFailsDeployments(Page page, Site site) throws Exception {
        ApiClient api = site.api();
        site.run(job("canaries", "update { canary = 1 }", "env { RELEASE = \"one\" }"));
        api.await(
                "/v1/job/canaries/deployment",
                row -> row.path("Status").asText().equals("successful"));
        site.run(job("canaries", "update { canary = 1 }", "env { RELEASE = \"two\" }"));
        page.open(site.url("/ui/jobs/canaries@default"));
        page.click("Promote");
        page.checkLayout("job-promote");
        page.confirm("Promote");
        page.awaitText("main .card", "successful");
        page.checkLayout("job");
        page.click("Versions");
        page.awaitText(".job-diff", "one → two");
        page.checkLayout("job-versions");

        site.run(job("canaries", "update { canary = 1 }", "env { RELEASE = \"three\" }"));
        page.click("Deployments");
        page.click("Fail");
        page.confirm("Fail");
        page.awaitText("main .card", "failed");
        page.checkLayout("job-deployments");
        page.click("Allocations");
        page.awaitText("main table", "canaries.web[1]");
        page.checkLayout("job-allocations");
    }

    @Test
    @Tag("extended")
    void explainsAConstraintOfADispatchedJob(Page page, Site site) throws Exception {
        String constraint = "constraint {\nattribute = \"${attr.kernel.name}\"\nvalue = \"plan9\"\n}";
        site.run("""
                job "report" {
                  type = "batch"
                  parameterized {}
                  %s
                  task "t" {
                    driver = "docker"
                    config { image = "a" }
                  }
                }
                """.formatted(constraint));
        String child = site.write("/v1/job/report/dispatch", "{}")
                .path("DispatchedJobID")
                .asText();
        page.open(site.url("/ui/jobs/report@default"));
        page.click(child);
        page.awaitText(".notice", "without the constraint ${attr.kernel.name} = plan9");
        page.open(site.url("/ui/jobs/" + child + "@default")); // As nomad prints it, with a slash.
        page.awaitText("h1", child);
        page.awaitText(".job-obstacle", "6 nodes");
        page.checkLayout("job-constraint");
    }

    @Test
    @Tag("extended")
    void editsAJobWithoutAFileAsJsonAndStopsItEverywhere(Page page, Site site) throws Exception {
        page.allowFailedRequests(); // The file is not found.
        site.run(job("fileless", OF_TWO_REGIONS, ""));
        site.api("west")
                .await(
                        "/v1/job/fileless/deployment",
                        row -> row.path("Status").asText().equals("successful"));
        page.open(site.url("/ui/run?job=fileless"));
        page.await("document.querySelector('textarea').value");
        String json = page.eval("document.querySelector('textarea').value").asText();
        page.type(FILE, json.replace("\"Priority\": 50", "\"Priority\": 60"));
        page.click("Plan");
        page.awaitText(".job-diff", "Priority: 50 → 60");
        page.click("Run");
        page.confirm("Run");
        site.api("west").await("/v1/job/fileless", job -> job.path("Priority").asInt() == 60);

        page.open(site.url("/ui/jobs/fileless@default"));
        page.click("Stop everywhere");
        page.confirm("Stop everywhere");
        site.api("west").await("/v1/job/fileless", job -> job.path("Stop").asBoolean());
    }

    @Test
    @Tag("extended")
    void searchesAndPagesTheList(Page page, Site site) throws Exception {
        for (int number = 100; number <= 150; number++) {
            site.write("/v1/jobs", """
                    {"Job": {"ID": "listed-%d", "TaskGroups": [{"Name": "g", "Count": 0,
                      "Tasks": [{"Name": "t", "Driver": "docker", "Config": {"image": "a"}}]}]}}
                    """.formatted(number));
        }
        page.open(site.url("/ui/jobs"));
        page.awaitText("listed-100");
        page.checkLayout("jobs");
        page.type("input[type=search]", "STED-1");
        page.awaitText("listed-149");
        page.click("Next page");
        page.awaitText("listed-150");
        assertEquals(1, page.count("main tbody tr"));
        page.type("input[type=search]", "sted-107");
        page.awaitText("main table", "listed-107");
    }
}
