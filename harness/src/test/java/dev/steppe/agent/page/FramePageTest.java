package dev.steppe.agent.page;

import static dev.steppe.agent.page.RolloutPageTest.lane;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.dev.DevOptions;
import dev.steppe.agent.process.AgentProcess;
import dev.steppe.endtoend.LocalAgents;
import dev.steppe.waiting.Eventually;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** What all views share, and the views of the region as a whole. */
@ExtendWith(PageRig.class)
@Tag("system")
final class FramePageTest {
    private static final String SET_HIDDEN = """
            Object.defineProperty(document, 'hidden', { value: %b, configurable: true });
            document.dispatchEvent(new Event('visibilitychange'))""";

    private static final Path BENCHMARK_VIEWS =
            Path.of("../benchmarks/src/main/resources/dev/steppe/benchmarks/api/pages.txt");

    /** Requests that a view sends only when it opens. */
    private static final Set<String> ONCE = Set.of("/v1/agent/self", "/v1/fleet");

    @TempDir
    private Path directory;

    @Test
    void answersTheFiveQuestionsAndShowsTheServers(Page page, Site site) throws Exception {
        site.run(PageJobs.approved("glance", "", "north", "west"));
        site.run(PageJobs.service("huge", 1_000_000, "region = \"north\"\npriority = 100"));
        page.open(site.url("/?region=north"));
        page.awaitText("north waits for an approval");
        page.awaitText(".waiting", "3 allocations wait for memory");
        page.awaitText("6 ready");
        page.awaitText("224 GiB");
        page.awaitText("1 of 1");
        page.checkLayout("overview");

        page.click("Servers");
        page.awaitText("server-1.north");
        page.awaitText(".stages", "quorum");
        page.awaitText("Headroom");
        page.awaitText(".top-bar", "Up to 10 s old");
        assertEquals(
                site.url("/ui/servers?region=north"), page.eval("location.href").asText());
        assertFalse(page.text("main").contains("NaN"), page.text("main"));
        page.checkLayout("servers");
        assertTrue(page.requests().stream().allMatch(url -> url.startsWith(site.url("/"))));
        site.api("north").done("DELETE", "/v1/job/huge?purge=true", "");
    }

    @Test
    @Tag("extended")
    void givesUpItsStreamWhileHiddenAndCatchesUp(Page page, Site site) throws Exception {
        page.open(site.url("/ui/rollouts?region=west"));
        page.awaitText("Across regions");
        page.await("(navigator.locks.query().then((state) => { window.held = state.held; }), window.held?.length)");
        page.eval(SET_HIDDEN.formatted(true));
        page.await("(navigator.locks.query().then((state) => { window.held = state.held; }), !window.held.length)");
        int requestCount = page.requests().size();
        site.run(PageJobs.approved("unseen", "", "west", "east"));
        site.api("west")
                .await(
                        "/v1/job/unseen/deployment",
                        row -> row.at("/TaskGroups/app/HealthyAllocs").asInt() == 3);
        assertEquals(requestCount, page.requests().size());
        page.eval(SET_HIDDEN.formatted(false));
        page.awaitText("unseen");
    }

    @Test
    @Tag("extended")
    void readsAtIntervalsWhileTheStreamDeliversNothing(Page page, Site site) throws Exception {
        page.open(site.url("/ui/clients"));
        page.awaitText(".top-bar", "Live");
        page.eval("""
                window.fetch = ((real) => (url, options) =>
                  url.startsWith('/v1/event/stream') ? new Promise(() => {}) : real(url, options))(fetch)""");
        page.click("Rollouts");
        page.awaitText(".top-bar", "Up to 10 s old");
        site.run(PageJobs.approved("sampled", "", "east"));
        page.awaitText("main", "sampled");
    }

    @Test
    @Tag("extended")
    void admitsItsAgeWhileAReadOfTheViewHangs(Page page, Site site) {
        page.open(site.url("/ui/clients"));
        page.awaitText(".stats", "6 ready");
        page.awaitText(".top-bar", "Live");
        page.eval("""
                window.gate = new Promise((resolve) => { window.openGate = resolve; });
                window.fetch = ((real) => async (url, options) =>
                  (url.startsWith('/v1/fleet') && await gate, real(url, options)))(fetch)""");
        page.awaitText(".top-bar", " s old");
        page.eval("openGate()");
        page.awaitText(".top-bar", "Live");
    }

    private static AgentProcess start(LocalAgents agents, int firstPort, String region) throws Exception {
        boolean isEast = region.equals("east");
        int port = firstPort + (isEast ? 0 : 3);
        int otherPort = firstPort + (isEast ? 3 : 0);
        return agents.start(region, port + 2, """
                region = "%s"
                server {
                  enabled = true
                  members = { "1" = "127.0.0.1:%d" }
                }
                other_region "%s" {
                  members = { "1" = "127.0.0.1:%d" }
                  http    = "127.0.0.1:%d"
                }
                ui { label { text = "%s" } }
                """.formatted(
                        region, port, isEast ? "west" : "east", otherPort, otherPort + 2, PageJobs.MARKUP));
    }

    private static void run(ApiClient api, String hcl) throws Exception {
        api.write(
                "/v1/jobs", "{\"Job\": " + api.write("/v1/jobs/parse", "{\"JobHCL\": " + Page.quoted(hcl) + "}") + "}");
    }

    @Test
    @Tag("extended")
    void tellsThatItIsOldAndResumesAfterARestart(Page page) throws Exception {
        page.allowFailedRequests();
        int firstPort = LocalAgents.firstOf(6);
        try (LocalAgents agents = new LocalAgents(directory)) {
            AgentProcess east = start(agents, firstPort, "east");
            run(LocalAgents.ready(east), PageJobs.service("earlier", 64, ""));
            page.open(east.address() + "/ui/rollouts");
            page.awaitText("table", "earlier");
            assertEquals(PageJobs.MARKUP, page.text(".agent-label"));

            agents.end(east);
            page.awaitText(".outdated", "No news from region east");
            page.awaitText("table", "earlier");
            page.checkLayout("outdated");

            ApiClient restarted = LocalAgents.ready(start(agents, firstPort, "east"));
            page.awaitText(".top-bar", "Live");
            assertEquals(0, page.count(".outdated"));
            run(restarted, PageJobs.service("later", 64, ""));
            page.awaitText("table", "later");
        }
    }

    /** A region counts as away only after requests to it have timed out. */
    @Test
    @Tag("extended")
    void tellsTheAgeOfARegionThatIsAway(Page page) throws Exception {
        page.allowFailedRequests();
        int firstPort = LocalAgents.firstOf(6);
        try (LocalAgents agents = new LocalAgents(directory)) {
            AgentProcess east = start(agents, firstPort, "east");
            AgentProcess west = start(agents, firstPort, "west");
            LocalAgents.ready(west);
            run(LocalAgents.ready(east), PageJobs.approved("shop", "", "east", "west"));
            page.open(east.address() + "/ui/rollouts/shop");
            page.awaitText(lane("west"), "Waits for east");

            agents.end(west);
            page.awaitText(lane("west"), "Cannot be reached. Last read");
            page.awaitText(lane("east"), "Waits for its allocations");
            page.checkLayout("rollout-away");

            start(agents, firstPort, "west");
            page.awaitText(lane("west"), "Waits for east");
        }
    }

    /** The benchmark of open pages sends these requests in a browser's place. */
    @Test
    @Tag("extended")
    void sendsTheRequestsThatTheBenchmarkSends(Page page, Site site) throws Exception {
        for (String view : Files.readString(BENCHMARK_VIEWS).split("\n\n", -1)) {
            if (!view.startsWith("#")) {
                Set<String> expected = new TreeSet<>();
                view.lines().skip(1).forEach(line -> expected.add(withoutIndex(line.substring(line.indexOf('/')))));
                page.leave();
                int earlierCount = page.requests().size();
                page.open(site.url(view.lines().findFirst().orElseThrow()));
                Eventually.equal(
                        expected,
                        () -> page.requests().stream()
                                .skip(earlierCount)
                                .map(url -> withoutIndex(url.replace(site.url(""), "")))
                                .filter(path -> path.startsWith("/v1/") && !path.startsWith("/v1/rollout/"))
                                .filter(path -> !path.contains("?region=")) // The benchmark has one region.
                                .filter(path -> expected.contains(path) || !ONCE.contains(path))
                                .collect(Collectors.toCollection(TreeSet::new)));
            }
        }
    }

    private static String withoutIndex(String path) {
        return path.replaceAll("nodes_index=\\w+", "nodes_index=");
    }

    @Test
    void showsOnlyWhatTheTokenMayDo(Page page) throws Exception {
        page.allowFailedRequests();
        try (Site site = Site.start(new DevOptions(List.of("east"), false, 2, 0, directory, true))) {
            site.run(PageJobs.approved("shop", "", "east"));
            String reader =
                    site.token("namespace \"def*\" { policy = \"read\" }\nnamespace \"*\" { policy = \"write\" }");
            page.open(site.url("/ui/rollouts/shop@default"));
            page.type("input[name=secret]", "00000000-0000-4000-8000-000000000000");
            page.press("Enter");
            page.awaitText("No token has this secret");
            page.checkLayout("sign-in");
            page.type("input[name=secret]", reader);
            page.press("Enter");
            page.awaitText(lane("east"), "Waits for an approval");
            assertEquals("Overview\nRollouts\nJobs\nServers", page.text(".sections a"));
            assertEquals(0, page.count("main button"));

            String accessor = site.api()
                    .send("GET", "/v1/acl/token/self", "", "X-Nomad-Token", reader)
                    .json()
                    .path("AccessorID")
                    .asText();
            site.api().send("DELETE", "/v1/acl/token/" + accessor, "", "X-Nomad-Token", site.managementSecret());
            page.awaitText("does not accept your token");
            assertEquals(0, page.count(".lane"));

            String oneTime = site.write("/v1/acl/token/onetime", "")
                    .at("/OneTimeToken/OneTimeSecretID")
                    .asText();
            page.open(site.url("/ui/rollouts/shop@default?ott=" + oneTime));
            page.awaitText("main button", "Abort");
            assertEquals("", page.eval("location.search").asText());
            page.click("Bootstrap Token");
            page.click("Sign out");
            page.await("sessionStorage.length === 0 && !document.querySelector('.sections a')");
        }
    }
}
