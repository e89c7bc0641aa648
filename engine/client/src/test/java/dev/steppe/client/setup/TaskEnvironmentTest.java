package dev.steppe.client.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.steppe.client.AssignedAllocation;
import dev.steppe.client.ClientFixture;
import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.client.driver.TaskLimits;
import dev.steppe.client.network.NetworkStatus;
import dev.steppe.jobspec.PublicIds;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation.Slot;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.processes.StartsProcesses;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a task finds in its environment. */
@StartsProcesses
final class TaskEnvironmentTest {
    private static final Held HELD = new Held(
            List.of(),
            List.of(),
            List.of(
                    new Held.Device("main", "nvidia/gpu/T4", List.of("GPU-1", "GPU-2"), 0),
                    new Held.Device("other", "nvidia/gpu/T4", List.of("GPU-3"), 0)),
            0);

    private static TaskEnvironment variables() {
        return variables("10.0.0.1");
    }

    private static TaskEnvironment variables(String address) {
        Job job = ClientFixture.job("""
                {
                  "ID": "shop", "Meta": { "owner": "job", "size": "job", "a-b": "x" },
                  "TaskGroups": [{
                    "Name": "web", "Meta": { "owner": "group", "size": "group" },
                    "Tasks": [{
                      "Name": "main", "Driver": "exec", "Meta": { "size": "task" },
                      "Env": { "WHERE": "${node.datacenter}/${attr.kernel.name}", "NOMAD_DC": "mine" }
                    }]
                  }]
                }
                """);
        Node node = Node.of("n1", "dc1", new Resources(0, 0, 0)).toBuilder()
                .attributes(new TreeMap<>(Map.of("kernel.name", "linux")))
                .meta(new TreeMap<>(Map.of("rack", "7")))
                .build();
        AssignedAllocation allocation =
                new AssignedAllocation(new AllocationId(1, 2), new Slot(job.key(), "web", 3), job, HELD);
        Path task = Path.of("/a/main");
        return new TaskEnvironment(
                new TaskEnvironment.Assignment(allocation.id(), allocation.slot(), allocation.job(), allocation.held()),
                allocation.group().tasks().get(0),
                node,
                "east",
                new TaskLaunch.Directories(task, Path.of("/a/alloc"), task, task),
                List.of(new TaskLaunch.Port("http-api", address, 20_000, 8_080)),
                NetworkStatus.NONE,
                new TaskLimits(500, 250, List.of(1, 3), 64 << 20, 128 << 20),
                false);
    }

    @Test
    void anIpv6AddressHasBracketsOnlyBeforeAPort() {
        assertEquals(
                "fd00::1 [fd00::1]:20000 [fd00::1]:20000",
                variables("fd00::1")
                        .replaced("${NOMAD_IP_http_api} ${NOMAD_ADDR_http_api} ${NOMAD_HOST_ADDR_http_api}"));
    }

    @Test
    void aPortIsKnownByItsLabelAsWritten() {
        assertEquals("8080 64", variables().replaced("${NOMAD_PORT_http-api} ${NOMAD_MEMORY_LIMIT}"));
        assertEquals("10.0.0.1:20000", variables().env().get("NOMAD_HOST_ADDR_http-api"));
    }

    @Test
    void onlyAConfigHasEscapes() {
        List<String> written = List.of("$${NOMAD_DC}", "$$${NOMAD_DC}", "$$", "%%{a}", "$${A:-${NOMAD_DC}}");
        assertEquals(
                Map.of("args", List.of("${NOMAD_DC}", "$${NOMAD_DC}", "$$", "%{a}", "${A:-mine}")),
                variables().replaced(Map.of("args", written)));
        assertEquals("$${X} $mine", variables().replaced("$${X} $${NOMAD_DC}"));
    }

    @Test
    void theEnvironmentDescribesTheAllocation() {
        TaskEnvironment variables = variables();
        Map<String, String> env = variables.env();
        Map<String, String> expected = new TreeMap<>(Map.of(
                "NOMAD_ALLOC_NAME", "shop.web[3]",
                "NOMAD_SHORT_ALLOC_ID",
                        new PublicIds("east").text(new AllocationId(1, 2)).substring(0, 8),
                "NOMAD_TASK_DIR", "/a/main/local",
                "NOMAD_PORT_http_api", "8080",
                "NOMAD_ADDR_http_api", "10.0.0.1:20000",
                "NOMAD_META_OWNER", "group",
                "NOMAD_META_a_b", "x",
                "NOMAD_MEMORY_MAX_LIMIT", "128",
                "NOMAD_CPU_CORES", "1,3",
                "CUDA_VISIBLE_DEVICES", "GPU-1,GPU-2"));
        expected.putAll(Map.of("WHERE", "dc1/linux", "NOMAD_DC", "mine", "NOMAD_REGION", "east"));
        expected.put("NOMAD_META_SIZE", "task");
        expected.forEach((name, value) -> assertEquals(value, env.get(name), name));
        assertFalse(env.containsKey("PATH"), "nothing comes from the client");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "${meta.rack}-${NOMAD_ALLOC_INDEX};7-3",
                "${env[\"NOMAD_JOB_ID\"]}${env[\"NONE\"]}.;shop.",
                "${HOME} ${attr.none} ${;${HOME} ${attr.none} ${",
                "${ node.unique.id };n1",
            })
    void targetsWithoutAValueStay(String text, String replaced) {
        assertEquals(replaced, variables().replaced(text));
    }
}
