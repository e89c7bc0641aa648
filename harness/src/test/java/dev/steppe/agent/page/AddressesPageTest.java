package dev.steppe.agent.page;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.DevOptions;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The addresses have the forms that the command of Nomad 1.11 prints, which never name a region. */
@ExtendWith(PageRig.class)
@Tag("system")
final class AddressesPageTest {
    @TempDir
    private Path directory;

    private static void shows(Page page, Site site, String address, String text) {
        page.leave();
        page.open(site.url(address));
        page.awaitText("main", text);
    }

    @Test
    @Tag("extended")
    void findsWhatAnAddressNamesInAnotherRegionOrNamespace(Page page, Site site) throws Exception {
        page.allowFailedRequests();
        site.write("/v1/namespace/printed?region=west", "{\"Name\": \"printed\"}");
        site.run(PageJobs.service("mail@x", 64, "region = \"west\"\nnamespace = \"printed\""));
        site.write("/v1/var/mail/key?region=west", "{\"Items\": {\"a\": \"b\"}}");
        JsonNode allocation = site.api("west")
                .await("/v1/job/mail@x/allocations?namespace=printed", rows -> !rows.isEmpty())
                .path(0);

        shows(page, site, "/ui/jobs/mail@x@default", "in namespace printed");
        assertEquals("?region=west", page.eval("location.search").asText());
        shows(page, site, "/ui/jobs/mail@x/deployments", "Deployment of version 0");
        shows(page, site, "/ui/allocations/" + allocation.path("ID").asText(), "mail@x.app[");
        shows(
                page,
                site,
                "/ui/evaluations?currentEval=" + allocation.path("EvalID").asText(),
                "job-register");
        shows(page, site, "/ui/clients/" + allocation.path("NodeID").asText(), "west-node-");
        shows(page, site, "/ui/variables/var/mail/key@default", "Created");

        site.write("/v1/var/mail/key?region=north", "{\"Items\": {\"a\": \"b\"}}");
        shows(page, site, "/ui/variables/var/mail/key@default", "which of these you mean");
        page.checkLayout("elsewhere");
        page.click("region north, namespace default");
        page.awaitText("main", "Created");
    }

    @Test
    void readsTheItemsOfAVariableOnlyOnRequestAndWithTheRight(Page page) throws Exception {
        try (Site site = Site.start(new DevOptions(List.of("east"), false, 1, 0, directory, true))) {
            site.write("/v1/namespace/team", "{\"Name\": \"team\"}");
            for (String path : List.of("shop/db", "shop/db-listed", "vault/root")) {
                site.write("/v1/var/" + path + "?namespace=team", "{\"Items\": {\"password\": \"<u>hunter2\"}}");
            }
            page.signIn(site, site.token("""
                    namespace "team" {
                      variables {
                        path "shop/*" { capabilities = ["list"] }
                        path "shop/db" { capabilities = ["list", "read"] }
                      }
                    }"""));
            page.click("Variables");
            page.awaitText("main", "shop/db-listed");
            assertFalse(page.text("main").contains("vault"));
            page.checkLayout("variables");
            shows(page, site, "/ui/variables/path/shop/db-", "shop/db-listed");
            assertEquals(1, page.count("tbody tr"));

            shows(page, site, "/ui/variables/var/shop/db@team", "Created");
            page.checkLayout("variable");
            assertTrue(page.requests().stream().noneMatch(url -> url.contains("/v1/var/")));
            page.click("Show");
            page.awaitText("main", "<u>hunter2");
            page.checkLayout("variable-shown");
            page.click("Hide");
            page.await("!document.body.innerHTML.includes('hunter2')");

            shows(page, site, "/ui/variables/var/shop/db-listed@team", "Created");
            page.click("Show");
            page.awaitText("Your token may not read this");
            page.leave();
        }
    }
}
