package dev.steppe.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.client.driver.DriverStatus;
import dev.steppe.client.driver.DriverValidator;
import dev.steppe.client.jobcheck.CachedJobCheck;
import dev.steppe.jobspec.JobFinding;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Warnings about tasks that no node would run. */
final class DriverPoliciesTest {
    private static final CachedJobCheck CHECK = new CachedJobCheck();

    private static Node node(String driver, Map<String, String> options) {
        DriverStatus status = DriverPolicies.published(
                DriverValidator.installed().get(driver), options, DriverStatus.healthy("", new TreeMap<>()));
        return Node.of("n", "dc1", new Resources(1, 1, 1)).toBuilder()
                .attributes(status.attributes())
                .equipment(Equipment.PLAIN.toBuilder()
                        .drivers(new TreeMap<>(Map.of(driver, true)))
                        .build())
                .build();
    }

    private static Job job(String driver, String config) {
        return ClientFixture.job(
                "batch", ("'Name': 't', 'Driver': '" + driver + "', 'Config': {" + config + "}").replace('\'', '"'));
    }

    private static List<String> warnings(Job job, Node... nodes) {
        DriverPolicies.Builder policies = new DriverPolicies.Builder();
        List.of(nodes).forEach(policies::add);
        List<JobFinding> findings = CHECK.findings(job, policies.build());
        findings.forEach(finding -> assertEquals(JobFinding.Severity.IGNORED, finding.severity()));
        return findings.stream().map(JobFinding::text).toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            docker | 'image': 'a:1', 'privileged': true                   | allow_privileged    | false | true
            docker | 'image': 'a:1', 'devices': [{'host_path': '/dev/a'}] | allow_privileged    | false | true
            docker | 'image': 'a:1', 'volumes': ['/srv:/srv']             | allow_host_volumes  | false | true
            docker | 'image': 'a:1', 'cap_add': ['net_raw']               | allow_caps          | chown | net_raw
            docker | 'image': 'a:1', 'runtime': 'runsc'                   | allow_runtimes      | runc  | runsc
            docker | 'image': 'a:1', 'pids_limit': 20                     | pids_limit          | 10    | 20
            podman | 'image': 'a:1', 'volumes': ['/srv:/srv']             | allow_host_volumes  | false | true
            exec   | 'command': 'a', 'cap_add': ['sys_time']              | allow_caps          | chown | all
            qemu   | 'image_path': '/srv/a'                               | image_paths         | /opt  | /srv
            qemu   | 'image_path': 'a'                                    | emulators_allowlist | arm   | ""
            """)
    void warnsUnlessOneNodeAllowsTheTask(String driver, String config, String option, String off, String on) {
        Job job = job(driver, config);
        Node refusing = node(driver, Map.of(option, off));
        List<String> warnings = warnings(job, refusing);
        assertEquals(1, warnings.size(), warnings.toString());
        assertTrue(warnings.get(0).contains("on no node") && warnings.get(0).contains(option), warnings.get(0));
        assertEquals(List.of(), warnings(job, refusing, node(driver, Map.of(option, on))));
        Node ofEarlierRelease = refusing.toBuilder().attributes(new TreeMap<>()).build();
        assertEquals(List.of(), warnings(job, refusing, ofEarlierRelease));
    }

    @Test
    void warnsOfADriverThatNoNodeOffersOnceThereAreNodes() {
        Job job = job("raw_exec", "'command': 'a'");
        assertEquals(List.of(), warnings(job));
        assertTrue(warnings(job, node("exec", Map.of())).get(0).contains("no node of this region offers"));
    }

    @Test
    void publishesNoOtherOption() {
        assertEquals(
                Map.of("driver.docker.policy", "{\"pids_limit\":\"5\"}"),
                node("docker", Map.of("pids_limit", "5", "auth.helper", "a")).attributes());
    }
}
