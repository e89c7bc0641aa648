package dev.steppe.client.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.client.driver.DriverContext;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.client.driver.TaskLimits;
import dev.steppe.client.driver.TaskOptions;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** What an engine is told of a task's options; no engine is needed. */
final class ContainerSpecTest {
    private static final Path TASK = Path.of("/srv/task");

    private static Map<?, ?> host(Map<String, Object> config, String... allowed) throws DriverFault {
        return (Map<?, ?>) body(config, allowed).get("HostConfig");
    }

    private static Map<String, Object> body(Map<String, Object> config, String... allowed) throws DriverFault {
        Map<String, Object> whole = new TreeMap<>(config);
        whole.put("image", "busybox");
        TaskLaunch launch = new TaskLaunch(
                "run",
                "allocation",
                "main",
                "",
                TaskOptions.of(whole),
                Collections.emptySortedMap(),
                new TaskLaunch.Directories(TASK, Path.of("/srv/alloc"), TASK, TASK),
                List.of(new TaskLaunch.Port("http", "127.0.0.1", 20_000, 20_000)),
                List.of(),
                List.of(new TaskLaunch.Mount(Path.of("/data"), "local/data", true)),
                new TaskLimits(100, 100, List.of(), 1 << 20, 0),
                new TaskLaunch.Dns(List.of("192.0.2.1"), List.of("example.com"), List.of()));
        Map<String, String> options = new TreeMap<>();
        List.of(allowed).forEach(option -> options.put(option, "true"));
        ContainerSpec spec = DockerOptions.read(launch, new EngineSettings(new DriverContext(TASK, options)));
        return spec.body();
    }

    private static void assertRefused(String message, Map<String, Object> config) {
        String refusal = assertThrows(DriverFault.class, () -> host(config)).getMessage();
        assertTrue(refusal.contains(message), refusal);
    }

    @Test
    void optionsReachTheEngine() throws DriverFault {
        Map<?, ?> host = host(Map.of(
                "ulimit", List.of(Map.of("nofile", "2048:4096", "core", 0)),
                "sysctl", List.of(Map.of("net.core.somaxconn", "16384")),
                "shm_size", 67108864,
                "cap_add", List.of("net_raw"),
                "mount",
                        List.of(
                                Map.of("type", "bind", "source", "local/etc", "target", "/etc/x", "readonly", true),
                                Map.of(
                                        "type",
                                        "tmpfs",
                                        "target",
                                        "/cache",
                                        "tmpfs_options",
                                        List.of(Map.of("size", 1000))))));
        assertEquals(
                List.of(
                        Map.of("Name", "core", "Soft", 0L, "Hard", 0L),
                        Map.of("Name", "nofile", "Soft", 2048L, "Hard", 4096L)),
                host.get("Ulimits"));
        assertEquals(Map.of("net.core.somaxconn", "16384"), host.get("Sysctls"));
        assertEquals(67108864L, host.get("ShmSize"));
        assertEquals(
                List.of(
                        Map.of("Type", "bind", "Source", "/data", "Target", "/local/data", "ReadOnly", true),
                        Map.of("Type", "bind", "Source", "/srv/task/local/etc", "Target", "/etc/x", "ReadOnly", true),
                        Map.of(
                                "Type",
                                "tmpfs",
                                "Target",
                                "/cache",
                                "ReadOnly",
                                false,
                                "TmpfsOptions",
                                Map.of("SizeBytes", 1000L))),
                host.get("Mounts"));
    }

    @Test
    void dnsOptionsOfTheTaskReplaceThoseOfTheGroup() throws DriverFault {
        assertEquals(List.of("192.0.2.1"), host(Map.of()).get("Dns"));
        Map<?, ?> host = host(Map.of("dns_servers", List.of("192.0.2.2")));
        assertEquals(List.of("192.0.2.2"), host.get("Dns"));
        assertEquals(List.of("example.com"), host.get("DnsSearch"));
        assertEquals(null, host(Map.of("network_mode", "none")).get("Dns"));
    }

    @Test
    void portMapPublishesItsLabels() throws DriverFault {
        Object address = List.of(Map.of("HostIp", "127.0.0.1", "HostPort", "20000"));
        assertEquals(
                Map.of("80/tcp", address, "80/udp", address),
                host(Map.of("port_map", List.of(Map.of("http", 80)))).get("PortBindings"));
        assertRefused("use 1 to 65535", Map.of("port_map", Map.of("http", 65_536)));
        assertRefused("its group does not have", Map.of("port_map", Map.of("db", 80)));
    }

    @Test
    void loggingSelectsTheLogDriver() throws DriverFault {
        assertEquals(
                Map.of("Type", "journald", "Config", Map.of("tag", "web")),
                host(Map.of("logging", Map.of("type", "journald", "config", Map.of("tag", "web"))))
                        .get("LogConfig"));
        assertEquals(
                Map.of("Type", "json-file", "Config", Map.of("max-size", "1m", "max-file", "2")),
                host(Map.of("logging", Map.of("config", Map.of("max-size", "1m"))))
                        .get("LogConfig"));
        assertRefused("could not read", Map.of("logging", Map.of("type", "none")));
    }

    @Test
    void addressesNeedANetworkOfTheEngine() throws DriverFault {
        Object endpoint = Map.of("IPAMConfig", Map.of("IPv4Address", "192.0.2.7"));
        assertEquals(
                Map.of("EndpointsConfig", Map.of("shop", endpoint)),
                body(Map.of("network_mode", "shop", "ipv4_address", "192.0.2.7"))
                        .get("NetworkingConfig"));
        assertRefused("name it in network_mode", Map.of("network_aliases", List.of("db")));
    }

    @Test
    void mountsHaveTheOptionsOfTheirType() throws DriverFault {
        Object bind = Map.of(
                "type", "bind", "source", "local", "target", "/a", "bind_options", Map.of("propagation", "rslave"));
        Object volume = Map.of("source", "data", "target", "/b", "volume_options", Map.of("no_copy", true));
        List<?> mounts = (List<?>) host(Map.of("mount", List.of(bind, volume)), "allow_host_volumes")
                .get("Mounts");
        assertEquals(Map.of("Propagation", "rslave"), ((Map<?, ?>) mounts.get(1)).get("BindOptions"));
        assertEquals(Map.of("NoCopy", true), ((Map<?, ?>) mounts.get(2)).get("VolumeOptions"));
    }

    @Test
    void rightsOnTheMachineNeedItsOperator() throws DriverFault {
        Map<String, Object> device = Map.of("devices", List.of(Map.of("host_path", "/dev/fuse")));
        assertRefused("\"devices\" gives a container rights", device);
        assertRefused("\"cap_add\" gives a container rights", Map.of("cap_add", List.of("SYS_ADMIN")));
        assertRefused("\"pid_mode\" gives a container rights", Map.of("pid_mode", "host"));
        Map<String, Object> etc = Map.of("type", "bind", "source", "/etc", "target", "/x");
        assertRefused("outside of the task's directory", Map.of("mount", List.of(etc)));
        assertEquals(1, ((List<?>) host(device, "allow_privileged").get("Devices")).size());
        assertRefused("\"logging\" gives", Map.of("logging", Map.of("type", "syslog")));
        assertRefused("\"logging\" gives", Map.of("logging", Map.of("config", Map.of("path", "/srv/a"))));
        assertRefused("\"runtime\" gives", Map.of("runtime", "other"));
        assertRefused("\"userns_mode\" gives", Map.of("userns_mode", "host"));
        assertRefused("must be a whole number", Map.of("shm_size", "64m"));
    }
}
