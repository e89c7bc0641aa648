package dev.steppe.client;

import static dev.steppe.client.OwnNetwork.ADDRESS;
import static dev.steppe.client.OwnNetwork.shell;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.client.driver.ExecCommand;
import dev.steppe.client.driver.ExecSession;
import dev.steppe.client.network.NetworkConfig;
import dev.steppe.client.network.NetworkStatus;
import dev.steppe.jobspec.Jackson;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Groups with networks of their own, with the real plugins. */
@StartsProcesses
final class GroupNetworkTest {
    private static final String ENGINE = System.getProperty("container.engine", "");
    private static final String NO_ENGINE = "skipped: -Dcontainer.engine= names no container engine";
    /** Also names the directory of its leases, which all namespaces of the machine share. */
    private static final String BRIDGE = "steppe" + ProcessHandle.current().pid();

    private static final int PORT = freePort();
    private static final String SERVE = "echo served > $NOMAD_TASK_DIR/index.html;"
            + " exec /bin/busybox httpd -f -p $NOMAD_PORT_http -h $NOMAD_TASK_DIR";
    private static final String FETCH =
            "until /bin/busybox wget -qO- http://127.0.0.1:80 2> /dev/null;" + " do /bin/busybox sleep 0.05; done;";
    private static final String IDLE = " exec /bin/busybox sleep 600";

    private static int freePort() {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ClientFixture fixture(Path directory, List<Path> pluginPath) throws Exception {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        NetworkConfig network = new NetworkConfig(pluginPath, directory, BRIDGE, "10.77.0.0/24", false);
        ClientSettings settings = ClientSettings.builder().network(network).build();
        return new ClientFixture(ClientConfig.in(directory.resolve("client")).withSettings(settings), ENGINE);
    }

    private static ClientFixture fixture(Path directory) throws Exception {
        List<Path> pluginPath = new ArrayList<>(NetworkConfig.DEFAULT.pluginPath());
        pluginPath.add(directory);
        return fixture(directory, pluginPath);
    }

    private static String task(String name, String driver, String script) throws IOException {
        List<String> args = List.of("sh", "-c", script);
        Map<String, Object> config = driver.equals("docker")
                ? Map.of("image", "localhost/busybox:test", "command", "/bin/busybox", "args", args)
                : Map.of("command", "/bin/busybox", "args", args);
        return Jackson.MAPPER.writeValueAsString(
                Map.of("Name", name, "Driver", driver, "KillSignal", "SIGKILL", "Config", config));
    }

    /** @param network fields of the group's network, with single quotes */
    private static AllocationId run(ClientFixture fixture, String address, String network, String... tasks) {
        String group = "{'ID': 'shop', 'TaskGroups': [{'Name': 'web', 'Networks': [{" + network
                + ", 'DynamicPorts': [{'Label': 'http', 'To': 80}]}], 'Tasks': [";
        return fixture.run(
                ClientFixture.job(group.replace('\'', '"') + String.join(",", tasks) + "]}]}"),
                "web",
                new Held(List.of(new Held.Port("http", PORT, 80, address, false)), List.of(), List.of(), 0));
    }

    private static void awaitServed(String address) {
        // A connection to an address that is being removed gets no response.
        String fetch = "/bin/busybox timeout 2 /bin/busybox wget -qO- http://" + address + ":" + PORT + " || true";
        Eventually.equal("served", () -> shell(fetch));
    }

    private static String exec(ClientFixture fixture, AllocationId id, String task, String script) throws Exception {
        fixture.await(id, ClientStatus.RUNNING);
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        ExecCommand command = new ExecCommand(List.of("/bin/busybox", "sh", "-c", script), false);
        ExecSession session = fixture.client()
                .exec(id, task, command, (isError, bytes) -> output.writeBytes(bytes))
                .toCompletableFuture()
                .get();
        session.exit().toCompletableFuture().get();
        return output.toString(StandardCharsets.UTF_8).strip();
    }

    private static void stop(ClientFixture fixture, AllocationId id) throws Exception {
        fixture.client().stop(id, "enough");
        fixture.await(id, ClientStatus.COMPLETE);
    }

    /** Namespaces and their records, interfaces, leases and rules of allocations. */
    private static String leftovers(Path directory) throws Exception {
        return shell(
                "ls " + directory + "/client/networks; grep " + directory + "/client/networks /proc/mounts || true;"
                        + " /bin/busybox ip -o link | grep veth || true; ls /run/cni/" + BRIDGE
                        + " 2> /dev/null | grep ^10 || true;"
                        + " iptables-save | grep -E '10[.]77|CNI-(DN-)?[0-9a-f]{8}' || true");
    }

    private static void assertNoLeftovers(Path directory) throws Exception {
        assertEquals("", leftovers(directory));
        shell("rm -rf /run/cni/" + BRIDGE);
    }

    @Test
    @ExtendWith(OwnNetwork.class)
    @Tag("extended")
    void aServiceIsRegisteredAndCheckedAtTheAddressOfItsNetwork(@TempDir Path directory) throws Exception {
        try (ClientFixture fixture = fixture(directory)) {
            String services = "'Services': [{'Provider': 'nomad', 'PortLabel': 'http', 'AddressMode': 'alloc',"
                    + " 'Checks': [{'Type': 'tcp', 'AddressMode': 'alloc', 'Interval': '1s'}]}],";
            String server = "{" + services.replace('\'', '"')
                    + task("server", "exec", SERVE).substring(1);
            AllocationId id = run(fixture, ADDRESS, "'Mode': 'bridge'", server);
            List<Registration> registered = fixture.advanceUntil(
                    1_000,
                    () -> fixture.await(id, ClientStatus.RUNNING).registrations(),
                    found -> !found.isEmpty() && found.get(0).health().equals("passing"));
            assertEquals(
                    exec(fixture, id, "server", "echo $NOMAD_ALLOC_IP_http"),
                    registered.get(0).address());
            assertEquals(80, registered.get(0).port());

            fixture.restart(() -> {});
            assertEquals(registered, fixture.await(id, first -> true).registrations());
            fixture.awaitCheckAfter(id, 0);
            assertEquals(registered, fixture.await(id, checked -> true).registrations());
            stop(fixture, id);
            assertNoLeftovers(directory);
        }
    }

    @Test
    @ExtendWith(OwnNetwork.class)
    void processesShareABridgeNetworkThatOutlivesTheirClient(@TempDir Path directory) throws Exception {
        try (ClientFixture fixture = fixture(directory)) {
            AllocationId id = run(
                    fixture,
                    ADDRESS,
                    "'Mode': 'bridge', 'DNS': {'Servers': ['10.77.0.1']}",
                    task("server", "exec", SERVE),
                    task("reader", "raw_exec", FETCH + " echo $NOMAD_ALLOC_ADDR_http $NOMAD_ADDR_http;" + IDLE));
            fixture.awaitOutput(id, "reader", "served\n10.77.0.2:80 " + ADDRESS + ":" + PORT + "\n");
            awaitServed(ADDRESS);
            awaitServed("127.0.0.1");
            assertEquals("", shell("/bin/busybox wget -qO- http://127.0.0.1:80 2> /dev/null || true"));
            fixture.await(id, update -> update.network().equals(new NetworkStatus("eth0", "10.77.0.2", "")));
            String before = leftovers(directory);
            for (String part : List.of("nsfs", "veth", "\n10.77.0.2\n", "--to-destination 10.77.0.2:80")) {
                assertTrue(before.contains(part), part + " in " + before);
            }

            fixture.restart(() -> awaitServed(ADDRESS));
            fixture.confirm(id);
            Eventually.holds(
                    "both tasks are found",
                    () -> fixture.client()
                            .stats(id)
                            .handle((stats, fault) -> stats != null && stats.size() == 2)
                            .toCompletableFuture()
                            .get());
            assertEquals("served", exec(fixture, id, "reader", FETCH));
            assertEquals("nameserver 10.77.0.1", exec(fixture, id, "server", "grep nameserver /etc/resolv.conf"));
            assertEquals(before, leftovers(directory));
            stop(fixture, id);
        }
        assertNoLeftovers(directory);
    }

    @Test
    @EnabledIfSystemProperty(named = "container.engine", matches = ".+", disabledReason = NO_ENGINE)
    @ExtendWith(OwnNetwork.class)
    void containersAndProcessesShareABridgeNetwork(@TempDir Path directory) throws Exception {
        try (ClientFixture fixture = fixture(directory)) {
            String names =
                    " /bin/busybox hostname; /bin/busybox hostname -i; /bin/busybox grep names /etc/resolv.conf;";
            AllocationId id = run(
                    fixture,
                    ADDRESS,
                    "'Mode': 'bridge', 'Hostname': 'web-${NOMAD_ALLOC_INDEX}', 'DNS': {'Servers': ['10.77.0.1']}",
                    task("server", "docker", SERVE),
                    task("container", "docker", FETCH + names + IDLE),
                    task("process", "raw_exec", FETCH + IDLE));
            fixture.awaitOutput(id, "container", "served\nweb-0\n10.77.0.2\nnameserver 10.77.0.1\n");
            fixture.awaitOutput(id, "process", "served\n");
            awaitServed(ADDRESS);
            assertEquals("served", exec(fixture, id, "container", FETCH));
            assertEquals(
                    3, fixture.client().stats(id).toCompletableFuture().get().size());

            fixture.client().restart(id, "server").toCompletableFuture().get();
            fixture.await(
                    id,
                    update -> update.tasks().values().stream()
                            .anyMatch(task -> task.restarts() == 1 && task.phase() == TaskState.Phase.RUNNING));
            awaitServed(ADDRESS);
            stop(fixture, id);
        }
        assertNoLeftovers(directory);
    }

    @Test
    @EnabledIfSystemProperty(named = "container.engine", matches = ".+", disabledReason = NO_ENGINE)
    void aSingleContainerNeedsNoPlugin(@TempDir Path directory) throws Exception {
        try (ClientFixture fixture = fixture(directory, List.of(directory))) {
            assertEquals("true", fixture.client().node().attributes().get("driver.docker.bridge"));
            AllocationId id =
                    run(fixture, "127.0.0.1", "'Mode': 'bridge', 'Hostname': 'web'", task("one", "docker", SERVE));
            awaitServed("127.0.0.1");
            String address = exec(fixture, id, "one", "/bin/busybox hostname -i");
            fixture.await(id, update -> update.network().address().equals(address));
            assertEquals("web", exec(fixture, id, "one", "/bin/busybox hostname"));
            stop(fixture, id);
        }
        assertEquals("", shell("ls " + directory + "/client/networks"));
    }

    /** Defines {@code cni/own}: a bridge with mapped ports, and then a plugin that logs its calls and runs a script. */
    private static void defineOwn(Path directory, String onAdd) throws IOException {
        Files.writeString(directory.resolve("own.conflist"), """
                {"cniVersion": "1.0.0", "name": "%1$s", "plugins": [
                  {"type": "bridge", "bridge": "own", "isDefaultGateway": true, "ipMasq": true,
                   "ipam": {"type": "host-local", "subnet": "10.77.0.0/24", "dataDir": "/run/cni"}},
                  {"type": "portmap", "capabilities": {"portMappings": true}}, {"type": "last"}]}
                """.formatted(BRIDGE));
        Path plugin = Files.writeString(directory.resolve("last"), """
                #!/bin/sh
                [ -n "$CNI_COMMAND" ] || exit
                cd %s; echo "$CNI_COMMAND" >> calls; echo "$CNI_ARGS" > args
                [ "$CNI_COMMAND" = DEL ] || { %s; }
                """.formatted(directory, onAdd));
        Files.setPosixFilePermissions(plugin, PosixFilePermissions.fromString("rwx------"));
    }

    /** Ends the task, its namespace and its rules. The leases stay, as those on a disk would. */
    private static void reboot(Path directory, String pid) {
        assertDoesNotThrow(
                () -> shell("kill -9 " + pid + "; umount --lazy " + directory + "/client/networks/*/namespace;"
                        + " /bin/busybox ip link delete own; iptables --wait -t nat -F; iptables --wait -t nat -X"));
    }

    @Test
    @ExtendWith(OwnNetwork.class)
    @Tag("extended")
    void beginsAgainAfterAnInterruptedSetupAndAfterAReboot(@TempDir Path directory) throws Exception {
        defineOwn(directory, "until [ -e go ]; do sleep 0.05; done; echo done >> calls");
        Path calls = directory.resolve("calls");
        try (ClientFixture fixture = fixture(directory)) {
            String network = "'Mode': 'cni/" + BRIDGE + "', 'CNI': {'Args': {'TASK': '${NOMAD_TASK_NAME}'}}";
            AllocationId id = run(fixture, ADDRESS, network, task("server", "raw_exec", "echo $$; " + SERVE));
            Eventually.holds("the last plugin runs", () -> Files.exists(calls));
            fixture.restart(() -> {});
            fixture.confirm(id);
            Files.createFile(directory.resolve("go"));
            Eventually.equal(List.of("ADD", "done", "DEL", "ADD", "done"), () -> Files.readAllLines(calls));
            awaitServed(ADDRESS);
            String args = Files.readString(directory.resolve("args")).strip();
            assertTrue(args.contains(";NOMAD_JOB_ID=shop;") && args.endsWith(";TASK=server"), args);
            assertFalse(leftovers(directory).contains("10.77.0.2"), "the first address is gone");

            String pid = Eventually.value(() -> fixture.output(id, "server"), log -> log.endsWith("\n"));
            fixture.restart(() -> reboot(directory, pid.strip()));
            fixture.confirm(id);
            fixture.advanceUntil(
                    60_000, () -> fixture.output(id, "server").lines().count(), count -> count == 2);
            awaitServed(ADDRESS);
            stop(fixture, id);
        }
        assertNoLeftovers(directory);
    }

    @Test
    @ExtendWith(OwnNetwork.class)
    @Tag("extended")
    void failsWithThePluginsMessageAndIsolatesTheModeNone(@TempDir Path directory) throws Exception {
        defineOwn(directory, "echo '{\"code\": 7, \"msg\": \"no such VLAN\"}'; exit 1");
        try (ClientFixture fixture = fixture(directory)) {
            AllocationId failing = run(fixture, ADDRESS, "'Mode': 'cni/" + BRIDGE + "'", task("a", "raw_exec", IDLE));
            assertEquals(
                    "the network cni/" + BRIDGE + " cannot be set up: the CNI plugin last failed: no such VLAN",
                    fixture.await(failing, ClientStatus.FAILED).description());
            assertEquals("", leftovers(directory));

            String script = "/bin/busybox ip -o -4 address | /bin/busybox awk '{print $2, $4}'";
            AllocationId alone = run(fixture, ADDRESS, "'Mode': 'none'", task("a", "raw_exec", script + ";" + IDLE));
            fixture.awaitOutput(alone, "a", "lo 127.0.0.1/8\n");
            stop(fixture, alone);
        }
        assertNoLeftovers(directory);
    }
}
