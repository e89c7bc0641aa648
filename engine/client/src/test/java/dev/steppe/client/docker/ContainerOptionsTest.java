package dev.steppe.client.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.client.driver.DriverContext;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.client.driver.TaskLimits;
import dev.steppe.client.driver.TaskOptions;
import dev.steppe.jobspec.Jackson;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The options of tasks and operators of both drivers, by what the engine is told. */
final class ContainerOptionsTest {
    private static final Path TASK = Path.of("/srv/task");

    /** Fields of a JSON object, with single quotes. */
    private static <T> Map<String, T> fields(String text, TypeReference<Map<String, T>> type) throws IOException {
        return Jackson.MAPPER.readValue("{" + (text == null ? "" : text.replace('\'', '"')) + "}", type);
    }

    private static JsonNode body(String driver, String node, String task, TaskLaunch.Mount... mounts)
            throws IOException, DriverFault {
        Map<String, Object> config = new TreeMap<>(Map.of("image", "localhost/a"));
        config.putAll(fields(task, new TypeReference<Map<String, Object>>() {}));
        TaskLaunch launch = new TaskLaunch(
                "run",
                "allocation",
                "main",
                "",
                TaskOptions.of(config),
                new TreeMap<>(Map.of("NOMAD_JOB_NAME", "shop")),
                new TaskLaunch.Directories(TASK, Path.of("/srv/alloc"), TASK, TASK),
                List.of(),
                List.of(),
                List.of(mounts),
                new TaskLimits(500, 250, List.of(), 1 << 20, 1 << 20));
        EngineSettings settings =
                new EngineSettings(new DriverContext(TASK, fields(node, new TypeReference<Map<String, String>>() {})));
        ContainerDriver reader = driver.equals("docker") ? new DockerDriver() : new PodmanDriver();
        return Jackson.MAPPER.valueToTree(reader.spec(launch, settings).body());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            docker | | 'memory_hard_limit': 3 | /HostConfig/Memory | 3145728
            docker | | 'memory_hard_limit': 3 | /HostConfig/MemoryReservation | 1048576
            docker | | 'cpu_hard_limit': true, 'cpu_cfs_period': 20000 | /HostConfig/CpuQuota | 5000
            docker | | 'ulimit': {'memlock': '-1'} | /HostConfig/Ulimits/0/Hard | -1
            docker | | 'healthchecks': {'disable': true} | /Healthcheck/Test | ['NONE']
            docker | | 'security_opt': ['no-new-privileges'] | /HostConfig/SecurityOpt | ['no-new-privileges']
            docker | 'volumes.enabled': 'true' | 'volume_driver': 'local', 'volumes': ['a:/b'] | /HostConfig/Binds/3 | 'a:/b'
            docker | 'volumes.selinuxlabel': 'z' | 'volumes': ['a:/b:ro'] | /HostConfig/Binds/3 | '/srv/task/a:/b:ro,z'
            docker | 'allow_caps': 'sys_time' | 'cap_add': ['SYS_TIME'] | /HostConfig/CapAdd | ['SYS_TIME']
            docker | 'allow_caps': 'audit_write' | | /HostConfig/CapDrop/0 | 'CHOWN'
            docker | 'allow_runtimes': 'runc,runsc' | 'runtime': 'runsc' | /HostConfig/Runtime | 'runsc'
            docker | 'pids_limit': '50' | | /HostConfig/PidsLimit | 50
            docker | 'extra_labels': 'job*' | | /Labels/com.hashicorp.nomad.job_name | 'shop'
            docker | 'logging.type': 'journald', 'logging.config.tag': 't' | | /HostConfig/LogConfig/Config | {'tag':'t'}
            podman | | 'entrypoint': '/a' | /Entrypoint | ['/a']
            podman | | 'memory_reservation': '2k' | /HostConfig/MemoryReservation | 2048
            podman | | 'memory_swap': '1G' | /HostConfig/MemorySwap | 1073741824
            podman | | 'memory_swappiness': 0 | /HostConfig/MemorySwappiness | 0
            podman | | 'userns': 'keep-id:uid=7' | /HostConfig/UsernsMode | 'keep-id:uid=7'
            podman | | 'logging': {'driver': 'journald', 'options': [{'tag': 't'}]} | /HostConfig/LogConfig/Config | {'tag':'t'}
            podman | 'dns_servers': '192.0.2.1' | | /HostConfig/Dns | ['192.0.2.1']
            podman | 'allow_privileged': 'true' | 'devices': ['/dev/a:r'] | /HostConfig/Devices/0/CgroupPermissions | 'r'
            podman | 'allow_privileged': 'true' | 'devices': ['/dev/a:/dev/b'] | /HostConfig/Devices/0/PathInContainer | '/dev/b'
            podman | 'allow_privileged': 'true' | 'selinux_opts': ['disable'] | /HostConfig/SecurityOpt | ['label=disable']
            """)
    void anOptionReachesTheEngine(String driver, String node, String task, String field, String expected)
            throws Exception {
        assertEquals(
                expected.replace('\'', '"'), body(driver, node, task).at(field).toString());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            docker | 'allow_caps': 'chown', 'allow_privileged': 'true' | 'cap_add': ['kill'] | add it to allow_caps
            docker | 'allow_runtimes': 'runc' | 'runtime': 'crun' | add it to allow_runtimes
            docker | 'pids_limit': '50' | 'pids_limit': 51 | above this node's
            docker | | 'volume_driver': 'local' | allow_host_volumes
            docker | | 'cgroupns': 'host' | allow_privileged
            podman | | 'volumes': ['/srv/a:/a'] | allow_host_volumes
            podman | | 'volumes': ['local:/a:O,upperdir=/srv/a'] | allow_host_volumes
            podman | | 'image': 'oci-archive:/srv/a.tar' | has the transport oci-archive
            podman | | 'network_mode': 'ns:/srv/a' | cannot join
            podman | | 'userns': 'host' | allow_privileged
            podman | | 'devices': ['/dev/a'] | allow_privileged
            podman | | 'shm_size': '64x' | a size such as 64m
            podman | | 'socket': 'other' | no Podman socket named
            """)
    void anOptionIsRefused(String driver, String node, String task, String message) {
        DriverFault refusal = assertThrows(DriverFault.class, () -> body(driver, node, task));
        assertTrue(refusal.isLasting() && String.valueOf(refusal.getMessage()).contains(message), refusal.toString());
    }

    @Test
    void aVolumeOfTheGroupHasItsPropagationAndLabel() throws Exception {
        Path data = Path.of("/data");
        JsonNode body = body(
                "docker",
                "",
                "",
                new TaskLaunch.Mount(data, "/a", false, "host-to-task", ""),
                new TaskLaunch.Mount(data, "/b", true, "private", "Z"));
        assertEquals(
                "rslave",
                body.at("/HostConfig/Mounts/0/BindOptions/Propagation").asText());
        assertEquals("/data:/b:ro,rprivate,Z", body.at("/HostConfig/Binds/3").asText());
        TaskLaunch.Mount shared = new TaskLaunch.Mount(data, "/a", false, "bidirectional", "");
        assertThrows(DriverFault.class, () -> body("docker", "", "", shared));
    }
}
