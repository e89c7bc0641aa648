package dev.steppe.agent.page;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.dev.DevOptions;
import dev.steppe.agent.dev.GpuNodes;
import dev.steppe.model.node.Node;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The views of the fleet and of a node. Every node whose number ends in 5 has GPUs, and a pool of its own. */
@ExtendWith(PageRig.class)
@Tag("system")
final class FleetPageTest {
    private static final String MARKUP = "<u>node";

    /** The colour near the corner of the first cell of the last pool. */
    private static final String FIRST_GPU_CELL =
            "[...document.querySelectorAll('canvas')].at(-1).getContext('2d').getImageData(3, 3, 1, 1).data.join()";

    @TempDir
    private Path directory;

    private Site start(int nodeCount) throws Exception {
        return Site.start(new DevOptions(List.of("east"), false, nodeCount, 0, directory), FleetPageTest::variant);
    }

    private static Node variant(Node node) {
        if (node.name().equals("east-node-1")) {
            TreeMap<String, String> meta = new TreeMap<>();
            meta.put("rack", MARKUP);
            return new Node(node.id(), MARKUP, node.datacenter(), MARKUP, node.attributes(), meta, node.capacity());
        }
        return node.name().endsWith("5") ? GpuNodes.of(node, "gpu") : node;
    }

    private static String job(String id, String pool, int count, String resources) {
        return """
                job "%s" {
                  node_pool = "%s"
                  group "g" {
                    count = %d
                    update { max_parallel = 0 }
                    task "t" {
                      driver = "docker"
                      config { image = "a" }
                      resources {
                        %s
                      }
                    }
                  }
                }
                """.formatted(id, pool, count, resources);
    }

    @Test
    void coloursCellsByUseAndDrainsANodeChosenByKeyboard(Page page) throws Exception {
        try (Site site = start(12)) {
            site.run(job("web", "default", 20, "cpu = 3000\nmemory = 4000"));
            page.open(site.url("/ui/clients"));
            page.awaitText("gpu / dc1");
            page.click("GPUs");
            page.awaitText(".fleet-legend", "GPUs");
            String idle = page.eval(FIRST_GPU_CELL).asText();
            site.run(job("train", "gpu", 1, "device \"gpu\" { count = 3 }"));
            page.awaitText(".stats", "3 of 4");
            page.await(FIRST_GPU_CELL + " !== " + Page.quoted(idle));
            page.checkLayout("fleet-gpus");

            page.eval("document.querySelector('canvas').focus()");
            page.press("ArrowRight");
            page.awaitText(".fleet-tip", "east-node-3: ready");
            page.press("Home");
            page.awaitText(".fleet-tip", MARKUP + ": ready");
            assertEquals(0, page.count("main u"));
            page.press("Enter");
            page.awaitText("h1", MARKUP);
            page.awaitText("main table", "web.g[");
            assertEquals(0, page.count("main u"));
            page.checkLayout("node");
            drainAndRestore(page, site);
            page.leave();
        }
    }

    @Test
    @Tag("extended")
    void ordersByFullnessAndRunsOnlyThePlanThatItShows(Page page) throws Exception {
        try (Site site = start(3)) {
            List<String> nodeIds = site.api()
                    .read("/v1/fleet")
                    .at("/Nodes/ID")
                    .valueStream()
                    .map(JsonNode::asText)
                    .toList();
            setEligibility(site, nodeIds.subList(0, 2), "ineligible");
            site.run(job("web", "default", 6, "cpu = 500\nmemory = 500"));
            page.open(site.url("/ui/clients?order=fullest"));
            page.await("document.querySelector('.stat:last-child .value')?.innerText === '6'");
            setEligibility(site, nodeIds.subList(0, 2), "eligible");
            page.eval("document.querySelector('canvas').focus()");
            page.press("Home");
            page.awaitText(".fleet-tip", "6 allocations");
            page.eval("((choice) => { choice.value = 'emptiest'; choice.dispatchEvent(new Event('change')); })"
                    + "(document.querySelector('[aria-label=Order]'))");
            page.awaitText("3 nodes, the emptiest first");
            page.eval("[...document.querySelectorAll('canvas')].at(-1).focus()");
            page.press("End");
            page.awaitText(".fleet-tip", "6 allocations");

            page.click("Rebalance");
            page.click("Plan");
            page.awaitText("Plan: 4 moves");
            page.checkLayout("moves-planned");
            assertEquals(0, site.api().read("/v1/operator/rebalance").size());
            site.write("/v1/job/web/scale", "{\"Target\": {\"Group\": \"g\"}, \"Count\": 3}");
            site.api().await("/v1/fleet", fleet -> fleet.at("/Allocations/2").asInt() == 3);
            page.allowFailedRequests();
            page.click("Run");
            page.awaitText("dialog", "Run 4 moves?");
            page.click("Run");
            page.awaitText("dialog", "plan again");
            page.click("Cancel");
            assertEquals(0, site.api().read("/v1/operator/rebalance").size());

            page.click("Plan");
            page.awaitText("Plan: 2 moves");
            String shown = page.text("main td:nth-child(-n+4)");
            page.click("Run");
            page.confirm("Run");
            page.awaitText("Latest moves: 2 done");
            assertEquals(shown, page.text("main td:nth-child(-n+4)"));
            page.checkLayout("moves-done");
            page.leave();
        }
    }

    private static void setEligibility(Site site, List<String> nodeIds, String eligibility) throws Exception {
        for (String id : nodeIds) {
            site.write("/v1/node/" + id + "/eligibility", "{\"Eligibility\": \"" + eligibility + "\"}");
        }
    }

    @Test
    void showsWhatBlocksADrainInTheOverviewAndOnItsNode(Page page) throws Exception {
        try (Site site = start(5)) {
            site.run(job("train", "gpu", 2, "cpu = 100"));
            String node = site.api()
                    .await("/v1/job/train/allocations", ApiClient.allRowsHave("ClientStatus", "running"))
                    .at("/0/NodeID")
                    .asText();
            site.write("/v1/node/" + node + "/drain", "{\"DrainSpec\": {\"Deadline\": 0}}");
            String obstacle = "waits for train.g[0]: no node can take its successor";

            page.open(site.url("/ui/"));
            page.awaitText(".attention", "The drain of node east-node-5 " + obstacle);
            page.awaitText(".attention", "waits for you");
            page.awaitText(".attention", "2 allocations of the job cannot leave their nodes.");

            page.open(site.url("/ui/clients/" + node));
            page.awaitText("main", "It has no deadline. It " + obstacle);
            page.awaitText("main", "It waits for 1 more.");
            page.leave();
        }
    }

    private static void drainAndRestore(Page page, Site site) throws Exception {
        String node =
                "/v1/node/" + page.eval("location.pathname.split('/').at(-1)").asText();
        page.click("Drain");
        page.awaitText("dialog", "Services move to other nodes");
        page.checkLayout("node-drain");
        page.press("Escape");
        page.await("!document.querySelector('dialog[open]')");
        assertTrue(site.api().read(node).path("LastDrain").isNull());

        page.click("Drain");
        page.await("document.querySelector('dialog select')");
        page.eval("((choice) => { choice.value = -1; choice.dispatchEvent(new Event('change')); })"
                + "(document.querySelector('dialog select'))");
        page.confirm("Drain");
        page.awaitText(".page-head .status", "ineligible");
        assertEquals("complete", site.api().read(node).at("/LastDrain/Status").asText());
        page.click("Fleet");
        page.awaitText(".fleet-legend", "ineligible");
        page.checkLayout("fleet");
        page.click(MARKUP);
        page.click("Make eligible");
        page.confirm("Make eligible");
        page.awaitText(".page-head .status", "ready");
    }

    @Test
    @Tag("extended")
    void showsTenThousandNodesWithFewElements(Page page) throws Exception {
        try (Site site = start(10_000)) {
            site.run(job("web", "default", 12_000, "cpu = 3500\nmemory = 4000"));
            page.open(site.url("/ui/clients"));
            page.awaitText(".stats", "10,000 ready");
            page.awaitText(".stats", "12,000");
            assertTrue(page.count("main *") < 1_000);
            page.checkLayout("fleet-large");
            page.awaitText(".top-bar", " s old");

            reportCosts(page, site);

            String before = page.eval(FIRST_GPU_CELL).asText();
            page.type("input[type=search]", "node-9876");
            page.awaitText("1 node, the fullest first");
            assertNotEquals(before, page.eval(FIRST_GPU_CELL).asText(), "other nodes are dimmed");
            page.click("east-node-9876");
            page.awaitText("h1", "east-node-9876");
            page.leave();
        }
    }

    /** Processor time of the page's thread, which other programs on the machine do not prolong. */
    private static void reportCosts(Page page, Site site) throws Exception {
        page.call("Performance.enable", Map.of("timeDomain", "threadTicks"));
        for (String measure : List.of("Memory", "GPUs", "CPU", "Memory", "GPUs", "CPU")) {
            double beforeSeconds = busySeconds(page);
            page.click(measure);
            page.eval("new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)))");
            System.out.printf("colouring by %s: %.0f ms%n", measure, 1_000 * (busySeconds(page) - beforeSeconds));
        }
        ApiClient.Reply fleet = site.api().get("/v1/fleet");
        ApiClient.Reply again =
                site.api().get("/v1/fleet?nodes_index=" + fleet.json().path("NodesIndex"));
        System.out.printf(
                "the fleet: %d bytes, then %d%n",
                fleet.text().length(), again.text().length());
    }

    private static double busySeconds(Page page) {
        return page.call("Performance.getMetrics", Map.of())
                .path("metrics")
                .valueStream()
                .filter(metric -> metric.path("name").asText().equals("TaskDuration"))
                .mapToDouble(metric -> metric.path("value").asDouble())
                .sum();
    }
}
