package dev.steppe.jobspec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.Task;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class TaskPortsTest {
    @Test
    void aContainerPublishesItsPortsAndTheOtherTasksKnowThem() {
        String job = """
                {"ID": "j", "TaskGroups": [{"Name": "g", "Tasks": [
                  {"Name": "web", "Driver": "docker", "Config": {"image": "a", "port_map": [{"http": 80}]},
                   "Resources": {"Networks": [{"DynamicPorts": [{"Label": "http"}, {"Label": "admin"}]}]}},
                  {"Name": "side", "Driver": "exec", "Env": {"NOMAD_IP_web_admin": "mine"}}]}]}
                """;
        JobReading reading = JobDocumentReader.read(job.getBytes(StandardCharsets.UTF_8));
        List<Task> tasks = ((JobReading.Accepted) reading).job().groups().get(0).tasks();
        String config = tasks.get(0).opaque().text();
        assertTrue(config.contains("\"ports\":[\"admin\"]"), config);
        assertEquals(Map.of(), tasks.get(0).env());
        assertEquals("${NOMAD_HOST_PORT_http}", tasks.get(1).env().get("NOMAD_PORT_web_http"));
        assertEquals("mine", tasks.get(1).env().get("NOMAD_IP_web_admin"));
    }

    private static JobReading.Accepted read(String ofGroup, String config, String resources) {
        String job = """
                {"ID": "j", "TaskGroups": [{"Name": "g", %s "Tasks": [
                  {"Name": "web", "Driver": "docker", "Config": {%s}, "Resources": {%s}},
                  {"Name": "side", "Driver": "exec"}]}]}
                """.formatted(ofGroup, config, resources);
        return (JobReading.Accepted) JobDocumentReader.read(job.getBytes(StandardCharsets.UTF_8));
    }

    private static Job submitted(JobReading.Accepted reading, Job stored) {
        return StoredSpelling.of(reading.job(), stored, reading.literalGroups());
    }

    @Test
    void aFileThatAnEarlierReleaseStoredIsTheSameJobUntilATaskChanges() {
        String network = "\"Networks\": [{\"DynamicPorts\": [{\"Label\": \"http\"}]}]";
        String image = "\"image\": \"a\"";
        Job earlier = read(network + ",", image, "").job();
        JobReading.Accepted same = read("", image, network);
        assertNotEquals(earlier, same.job());
        assertEquals(earlier, submitted(same, earlier));
        assertEquals(same.job(), submitted(same, same.job()));

        for (String config : List.of("\"image\": \"b\"", image + ", \"ports\": [\"http\"]")) {
            JobReading.Accepted changed = read("", config, network);
            assertEquals(changed.job(), submitted(changed, earlier));
        }
    }
}
