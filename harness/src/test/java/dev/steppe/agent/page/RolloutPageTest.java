package dev.steppe.agent.page;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.process.AgentProcess;
import dev.steppe.endtoend.FederationFixture;
import dev.steppe.endtoend.LocalAgents;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(PageRig.class)
@Tag("system")
final class RolloutPageTest {
    static String lane(String region) {
        return "[data-region=" + region + "]";
    }

    private static void steer(Page page, String button, String consequence, String verb) {
        page.click(button);
        page.awaitText("dialog", consequence);
        page.confirm(verb);
    }

    @Test
    void steersARolloutOverThreeRegionsOfWhichOneFails(Page page, Site site) throws Exception {
        String job = "shop" + PageJobs.MARKUP;
        String rollout = "/v1/rollout/" + URLEncoder.encode(job, StandardCharsets.UTF_8);
        site.run(PageJobs.approved(job, "west", "east", "west", "north"));
        page.open(site.url("/ui/rollouts"));
        page.awaitText("east waits for an approval");
        page.checkLayout("rollouts");
        page.click(job);
        page.awaitText(lane("east"), "v0 serves: 3 of 3 healthy");
        page.awaitText(lane("west"), "Waits for east to complete");
        assertEquals("east\nwest\nnorth", page.text(".lane h3"));
        assertEquals(0, page.count("main img"));
        assertFalse(page.text("main").contains("Deadline"), "nothing stalls while east is running");
        page.awaitText(".top-bar", "Live");
        page.checkLayout("rollout-waiting");

        page.click("Abort");
        page.awaitText("dialog", "fails in east, west and north");
        page.checkLayout("rollout-confirmation");
        page.press("Escape");
        page.await("!document.querySelector('dialog') && document.activeElement.innerText === 'Abort'");
        assertEquals("running", site.api().read(rollout).at("/Regions/0/Status").asText());

        steer(page, "Hold", "until you resume", "Hold");
        page.awaitText("An operator has paused east, west and north");
        steer(page, "Resume", "goes on in east, west and north", "Resume");
        steer(page, "Release in east", "the next region may start", "Release");
        page.awaitText("Failed in west and north");
        page.awaitText(lane("east") + " .status", "blocked");
        assertDrawsTheStoredTimes(page, site, job);
        page.checkLayout("rollout-failed");

        steer(page, "Abort", "fails in east.", "Abort");
        page.awaitText("Failed in east, west and north");
        steer(page, "Retry", "Version 0 is submitted again", "Retry");
        page.awaitText("Version 1 to 3 regions");
        assertEquals(1, site.api().read(rollout).path("JobVersion").asInt());
    }

    @Test
    void defersARegionThatCannotBeReached(Page page, @TempDir Path directory) throws Exception {
        FederationFixture federation = new FederationFixture("east", "west");
        try (LocalAgents agents = new LocalAgents(directory)) {
            federation.start(agents, "east", "");
            AgentProcess west = federation.start(agents, "west", "");
            federation.awaitLinks();
            Path file = Files.writeString(directory.resolve("shop.hcl"), PageJobs.approved("shop", "", "east", "west"));
            federation.steppe("east", "job run -detach " + file).endedWith(0);
            page.allowFailedRequests(); // It also reads from west.
            page.open(federation.address("east") + "/ui/rollouts/shop@default");
            page.awaitText(lane("west"), "Waits for east to complete");
            assertEquals(0, page.count("[aria-label=Defer]"));

            agents.end(west);
            page.awaitText("west cannot be reached");
            steer(
                    page,
                    "Defer",
                    "Version 0 is submitted again under a new number, and rolled out without west",
                    "Defer");
            page.awaitText(lane("west") + " .status", "deferred");
            page.awaitText("Version 1 to");
            assertEquals(0, page.count("[aria-label=Defer]"));
            JsonNode rollout = federation.api("east").read("/v1/rollout/shop");
            assertEquals(1, rollout.path("JobVersion").asInt());
            assertEquals("deferred", rollout.at("/Regions/1/Status").asText());
            page.leave();
        }
    }

    /** A page that has witnessed nothing draws the pause too, and each phase with its stored share of the time. */
    private static void assertDrawsTheStoredTimes(Page page, Site site, String job) throws Exception {
        page.leave();
        page.open(site.url("/ui/rollouts"));
        page.click(job);
        page.await("document.querySelectorAll('.timeline .end').length === 2");
        page.await("document.querySelector('" + lane("east") + " .phase.blocked')");
        JsonNode history = site.api()
                .read("/v1/job/" + URLEncoder.encode(job, StandardCharsets.UTF_8) + "/deployment")
                .path("StatusHistory");
        assertEquals(List.of("pending", "running", "paused", "running", "blocked"), history.findValuesAsText("Status"));
        JsonNode lefts = page.eval("[...document.querySelectorAll('" + lane("east")
                + " .phase')].map((phase) => parseFloat(phase.style.left))");
        for (int i = 1; i < history.size(); i++) {
            assertEquals(
                    share(history.findValues("Time"), i),
                    share(lefts.valueStream().toList(), i),
                    0.001);
        }
    }

    /** Where value {@code index} lies between the first and the last. */
    private static double share(List<JsonNode> values, int index) {
        double first = values.get(0).asDouble();
        return (values.get(index).asDouble() - first)
                / (values.get(values.size() - 1).asDouble() - first);
    }

    @Test
    @Tag("extended")
    void refusesAVerbThatWasConfirmedForAnEarlierRollout(Page page, Site site) throws Exception {
        String file = PageJobs.approved("overtaken", "", "east", "west");
        site.run(file);
        page.allowFailedRequests();
        page.open(site.url("/ui/rollouts/overtaken@default"));
        page.click("Abort");
        page.awaitText("dialog", "Abort version 0");
        String earlier = site.api().read("/v1/rollout/overtaken").path("ID").asText();
        site.run(file.replace("memory = 64", "memory = 65"));
        page.click("Abort");
        page.awaitText("dialog", "(version 1), not " + earlier);

        String refusal = site.api()
                .send("PUT", "/v1/rollout/overtaken/retry", "{\"RolloutID\": \"" + earlier + "\"}")
                .text();
        assertTrue(refusal.contains("not " + earlier), refusal);
        JsonNode newest = site.api().read("/v1/rollout/overtaken");
        assertEquals(1, newest.path("JobVersion").asInt());
        assertFalse(newest.findValuesAsText("Status").contains("failed"), newest::toString);
    }

    @Test
    @Tag("extended")
    void steersThroughAnAgentThatDoesNotKnowTheRolloutId(Page page, Site site) throws Exception {
        site.run(PageJobs.approved("mixed", "", "east", "west"));
        page.open(site.url("/ui/rollouts/mixed@default"));
        page.eval("""
                window.fetch = ((real) => async (url, options) => (String(options?.body).includes('RolloutID')
                  ? new Response('PUT does not support the field RolloutID; leave it out', { status: 400 })
                  : real(url, options)))(window.fetch); true""");
        steer(page, "Abort", "fails in east and west", "Abort");
        steer(page, "Retry", "Version 0 is submitted again", "Retry");
        page.awaitText("Version 1 to 2 regions");
    }

    @Test
    @Tag("extended")
    void retriesFromARegionWithoutAPartAndReleasesOnlyTheNamedRegions(Page page, Site site) throws Exception {
        site.run(PageJobs.approved("elsewhere", "", "west", "north"));
        page.allowFailedRequests(); // Region east does not have the job.
        page.open(site.url("/ui/rollouts/elsewhere@default"));
        steer(page, "Abort", "fails in west and north", "Abort");
        steer(page, "Retry", "Version 0 is submitted again", "Retry");
        page.awaitText("Version 1 to 2 regions");
        page.awaitText("west waits for an approval");
        page.eval("document.querySelector('.page-head [aria-label=Release]').click()");
        page.awaitText("dialog", "west no longer waits");
        site.write("/v1/rollout/elsewhere/hold", "{\"Region\": \"west\"}");
        page.click("Release");
        page.awaitText("dialog", "in region west has nothing to release");
    }

    @Test
    @Tag("extended")
    void promotesCanariesInAnotherRegion(Page page, Site site) throws Exception {
        String regions = "update { canary = 1 }\nmultiregion {\n region \"west\" {}\n region \"north\" {}\n}";
        site.run(PageJobs.service("canaries", 64, regions));
        page.open(site.url("/ui/rollouts/canaries@default?region=north"));
        page.awaitText("Complete in west and north");
        site.run(PageJobs.service("canaries", 65, regions));
        page.awaitText(lane("west"), "1 of 3 updated");
        page.await("!document.querySelector('main').innerText.includes('Deadline')"); // A promotion has none.
        steer(page, "Promote in west", "1 canary of app", "Promote");
        page.awaitText(lane("west") + " .status", "blocked");
        page.awaitText(lane("north"), "their promotion");
    }
}
