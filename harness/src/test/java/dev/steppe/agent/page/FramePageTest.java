package dev.steppe.agent.page;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@Tag("campaign")
@ExtendWith(PageRig.class)
final class FramePageTest {
    @Test
    void keepsTheRegionInTheAddress(Page page, Site site) throws Exception {
        page.open(site.url("/ui/nowhere?region=west"));
        page.awaitText("No such page");
        page.awaitText(".top-bar", "Live");
        page.checkLayout("frame");
        page.click("Servers");
        assertEquals(
                site.url("/ui/servers?region=west"), page.eval("location.href").asText());
    }
}
