package dev.steppe.agent.page;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@Tag("campaign")
@ExtendWith(PageRig.class)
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
        page.awaitText(lane("east"), "3 of 3 healthy");
        page.awaitText(lane("west"), "Waits for east to complete");
        assertEquals("east\nwest\nnorth", page.text(".lane h3"));
        assertEquals(0, page.count("main img"));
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
        page.checkLayout("rollout-failed");

        steer(page, "Abort", "fails in east.", "Abort");
        page.awaitText("Failed in east, west and north");
        steer(page, "Retry", "Version 0 is submitted again", "Retry");
        page.awaitText("Version 1 to 3 regions");
        assertEquals(1, site.api().read(rollout).path("JobVersion").asInt());
    }

    @Test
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
    void promotesCanariesInAnotherRegion(Page page, Site site) throws Exception {
        String regions = "update { canary = 1 }\nmultiregion {\n region \"west\" {}\n region \"north\" {}\n}";
        site.run(PageJobs.service("canaries", 64, regions));
        page.open(site.url("/ui/rollouts/canaries@default?region=north"));
        page.awaitText("Complete in west and north");
        site.run(PageJobs.service("canaries", 65, regions));
        page.awaitText(lane("west"), "1 of 3 healthy");
        steer(page, "Promote in west", "1 canary of app", "Promote");
        page.awaitText(lane("west") + " .status", "blocked");
        page.awaitText(lane("north"), "their promotion");
    }
}
