package dev.steppe.agent.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient.Reply;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Namespaces, node pools and volumes over HTTP. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
final class NamespaceTest {
    @AutoClose
    private static CheckedAgent agent;

    private static ApiClient client;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        agent = new CheckedAgent(directory, 2, "global");
        client = agent.api();
    }

    private static void refuses(String method, String path, String body, String text)
            throws IOException, InterruptedException {
        Reply reply = client.send(method, path, body);
        assertTrue(reply.status() >= 400 && reply.text().contains(text), () -> reply.status() + " " + reply.text());
    }

    private static List<String> names(String path) throws IOException, InterruptedException {
        List<String> names = new ArrayList<>();
        client.read(path).forEach(row -> names.add(row.path("Name").asText()));
        return names;
    }

    @Test
    void takesJobsOfKnownNamespacesOnly() throws Exception {
        String job = ApiJobs.service("web", 1, 1);
        assertEquals(
                "1 error occurred:\n\t* job \"web\" is in nonexistent namespace \"shop\"\n\n",
                client.send("PUT", "/v1/jobs?namespace=shop", job).text());
        refuses("PUT", "/v1/job/web/plan?namespace=shop", job, "nonexistent namespace");
        client.write("/v1/namespace", "{\"Name\": \"shop\", \"Description\": \"sells\", \"Meta\": {\"a\": \"b\"}}");
        assertEquals("b", client.read("/v1/namespace/shop").at("/Meta/a").asText());
        assertTrue(names("/v1/namespaces").containsAll(List.of("default", "shop")));
        client.write("/v1/jobs?namespace=shop", job);
        refuses("DELETE", "/v1/namespace/shop", "", "* namespace \"shop\" has non-terminal jobs in regions: [global]");
        client.done("DELETE", "/v1/job/web?namespace=shop", "");
        client.await("/v1/job/web/allocations?namespace=shop", rows -> {
            boolean isOver = true;
            for (JsonNode row : rows) {
                isOver &= row.path("ClientStatus").asText().equals("complete");
            }
            return isOver;
        });
        client.await(
                "/v1/job/web?namespace=shop", row -> row.path("Status").asText().equals("dead"));
        client.done("DELETE", "/v1/namespace/shop", "");
        assertEquals(404, client.get("/v1/namespace/shop").status());
        refuses("PUT", "/v1/jobs?namespace=shop", job, "nonexistent namespace");
        refuses("DELETE", "/v1/namespace/shop", "", "namespace not found");
        refuses("DELETE", "/v1/namespace/default", "", "can not delete default namespace");
    }

    @Test
    void holdsJobsToWhatTheirNamespaceAllows() throws Exception {
        String job = ApiJobs.service("web", 1, 1);
        client.write("/v1/namespace/strict", "{\"Capabilities\": {\"EnabledTaskDrivers\": [\"docker\"]}}");
        refuses("PUT", "/v1/jobs?namespace=strict", job, "is not allowed in namespace \"strict\"");
        client.write("/v1/namespace/strict", "{\"Capabilities\": {\"DisabledNetworkModes\": [\"host\"]}}");
        refuses("PUT", "/v1/jobs?namespace=strict", job, "used group network mode \"host\" is not allowed");
        client.write("/v1/namespace/strict", "{\"Capabilities\": {\"DisabledTaskDrivers\": [\"docker\"]}}");
        client.write("/v1/jobs?namespace=strict", job);
    }

    @Test
    void refusesNamespacesThatItCannotKeep() throws Exception {
        for (String name : List.of("", "a b", "a/b", "x".repeat(129))) {
            refuses("PUT", "/v1/namespace", "{\"Name\": \"" + name + "\"}", "Name must have");
        }
        refuses("PUT", "/v1/namespace", "{\"Name\": \"q\", \"Quota\": \"q1\"}", "using non-existent quota \"q1\"");
        refuses("PUT", "/v1/namespace", "{\"Name\": \"q\", \"Meta\": {\"a\": 1}}", "Meta.a must be a text");
        refuses("PUT", "/v1/namespace", "{\"Name\": \"q\", \"Capabilities\": 1}", "Capabilities must be an object");
        refuses(
                "PUT",
                "/v1/namespace",
                "{\"Name\": \"q\", \"NodePoolConfiguration\": {\"Default\": \"gpu\"}}",
                "NodePoolConfiguration is set");
        refuses("PUT", "/v1/namespace/a", "{\"Name\": \"b\"}", "write the same one");
        assertEquals(404, client.get("/v1/namespace/q").status());
    }

    @Test
    void answersABlockingQueryOfNamespaces() throws Exception {
        long index = client.get("/v1/namespaces").index();
        CompletableFuture<JsonNode> held = CompletableFuture.supplyAsync(() -> {
            try {
                return client.await(
                        "/v1/namespaces?index=" + index, rows -> rows.toString().contains("\"late\""));
            } catch (IOException | InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });
        client.write("/v1/namespace", "{\"Name\": \"late\"}");
        assertTrue(held.join().size() >= 2);
    }

    @Test
    void keepsNodePoolsWhileTheyAreUsed() throws Exception {
        assertEquals(
                List.of("all", "default"),
                names("/v1/node/pools?filter=Name != gpu and Name != slow".replace(" ", "%20")));
        refuses(
                "PUT",
                "/v1/jobs",
                ApiJobs.batch("wants-gpu", "\"NodePool\": \"gpu\","),
                "nonexistent node pool \"gpu\"");
        Reply written = client.send(
                "PUT",
                "/v1/node/pools",
                "{\"Name\": \"gpu\", \"Description\": \"fast\", \"Meta\": {\"owner\": \"ml\"},"
                        + " \"SchedulerConfiguration\": {\"SchedulerAlgorithm\": \"spread\"}}");
        JsonNode pool = client.read("/v1/node/pool/gpu");
        assertEquals(written.index(), pool.path("ModifyIndex").asLong(), "the pool and its metadata are one entry");
        assertEquals("ml", pool.at("/Meta/owner").asText());
        assertEquals(
                "spread", pool.at("/SchedulerConfiguration/SchedulerAlgorithm").asText());
        client.write("/v1/jobs", ApiJobs.batch("wants-gpu", "\"NodePool\": \"gpu\","));
        client.await("/v1/job/wants-gpu", row -> row.path("Status").asText().equals("pending"));
        refuses("DELETE", "/v1/node/pool/gpu", "", "* node pool \"gpu\" has non-terminal jobs in regions: [global]");
        client.done("DELETE", "/v1/job/wants-gpu?purge=true", "");
        client.await("/v1/evaluations", rows -> !rows.toString().contains("\"blocked\""));
        client.done("DELETE", "/v1/node/pool/gpu", "");
        assertEquals(404, client.get("/v1/node/pool/gpu").status());
        refuses("DELETE", "/v1/node/pool/gpu", "", "node pool gpu not found");
        refuses("DELETE", "/v1/node/pool/default", "", "* node pool \"default\" has nodes in regions: [global]");
        refuses("PUT", "/v1/node/pools", "{\"Name\": \"all\"}", "modifying node pool \"all\" is not allowed");
        refuses(
                "PUT",
                "/v1/node/pools",
                "{\"Name\": \"slow\", \"SchedulerConfiguration\": {\"SchedulerAlgorithm\": \"fast\"}}",
                "SchedulerAlgorithm must be");
    }

    @Test
    void registersHostVolumes() throws Exception {
        String node = client.read("/v1/nodes").at("/0/ID").asText();
        String body = "{\"Volume\": {\"Name\": \"db\", \"HostPath\": \"/srv/db\", \"NodeID\": \"%s\","
                + " \"Parameters\": {\"mode\": \"0700\"}}}";
        String id = client.write("/v1/volume/host/register", body.formatted(node))
                .at("/Volume/ID")
                .asText();
        JsonNode volume = client.read("/v1/volume/host/" + id);
        assertEquals("/srv/db", volume.path("HostPath").asText());
        assertEquals(node, volume.path("NodeID").asText());
        assertEquals("0700", volume.at("/Parameters/mode").asText());
        assertEquals(
                1,
                client.read("/v1/volumes?type=host&prefix=" + id.substring(0, 8))
                        .size());
        assertEquals(0, client.read("/v1/volumes?type=csi").size());
        assertEquals(404, client.get("/v1/volume/csi/" + id).status());
        refuses("PUT", "/v1/volume/host/register", body.formatted("nosuch"), "NodeID must be");
        refuses("PUT", "/v1/volume/host/register?namespace=nosuch", body.formatted(node), "create it first");
        refuses("PUT", "/v1/volume/host/create", body.formatted(node), "the node is simulated");
        client.done("DELETE", "/v1/volume/host/" + id, "");
        refuses("DELETE", "/v1/volume/host/" + id, "", "no such volume: " + id);
    }
}
