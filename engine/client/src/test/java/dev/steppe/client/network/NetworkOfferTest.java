package dev.steppe.client.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.jobspec.Jackson;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NetworkOfferTest {
    @TempDir
    private Path directory;

    private static JsonNode json(String text) throws IOException {
        return Jackson.MAPPER.readTree(text.replace('\'', '"'));
    }

    @Test
    @Tag("system")
    void offersTheNetworksWhosePluginsAreThereAndSaysWhatTheOthersLack() throws IOException {
        assumeTrue(NetworkNamespace.isPermitted(), "skipped: it needs root");
        Files.createFile(
                directory.resolve("ptp"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        Files.writeString(
                directory.resolve("a.conf"),
                json("{'name': 'a', 'type': 'ptp'}").toString());
        Files.writeString(
                directory.resolve("b.conflist"),
                json("{'name': 'b', 'plugins': [{'type': 'ptp', 'ipam': {'type': 'dhcp'}}]}")
                        .toString());
        Files.writeString(directory.resolve("c.conflist"), "{");
        Files.writeString(directory.resolve("d.json"), "[]");

        Node node = NetworkOffer.of(new NetworkConfig(List.of(directory), directory, "br", "10.0.0.0/24", false))
                .publishedBy(Node.of("n", "dc1", new Resources(1, 1, 1)));

        assertEquals(
                List.of("host", "cni/a"),
                node.equipment().networks().stream().map(NodeNetwork::mode).toList());
        assertEquals("install the CNI plugins dhcp in " + directory, obstacle(node, "cni/b"));
        assertTrue(obstacle(node, "bridge")
                .startsWith("install the CNI plugins bridge, host-local, firewall, portmap in " + directory));
        String undefined = obstacle(node, "cni");
        assertTrue(undefined.contains("c.conflist is not JSON") && undefined.contains("d.json defines no"), undefined);
    }

    private static String obstacle(Node node, String mode) {
        return node.attributes().getOrDefault(NodeNetwork.obstacleAttribute(mode), "");
    }

    @Test
    void takesTheAddressesInsideTheNamespaceFromAResult() throws IOException {
        JsonNode result = json("""
                {'interfaces': [{'name': 'br'}, {'name': 'net1', 'sandbox': '/ns'}],
                 'ips': [{'interface': 0, 'address': '10.0.0.1/24'}, {'interface': 1, 'address': 'fd00::2/64'},
                         {'interface': 1, 'address': '10.0.0.2/24'}, {'address': '10.0.0.3/24'}]}""");
        assertEquals(new NetworkStatus("net1", "10.0.0.2", "fd00::2"), NetworkStatus.ofResult(result, "eth0"));
        assertEquals(
                new NetworkStatus("eth0", "10.0.0.4", ""),
                NetworkStatus.ofResult(json("{'ip4': {'ip': '10.0.0.4/8'}}"), "eth0"));
    }

    @Test
    void replacesNameServersThatANamespaceCannotReach() throws IOException {
        Path machine = Files.createDirectories(directory.resolve("etc")).resolve("resolv.conf");
        Path upstream = Files.createDirectories(directory.resolve("run/systemd/resolve"))
                .resolve("resolv.conf");
        Files.writeString(upstream, "nameserver 192.0.2.9\n");
        Files.writeString(machine, "nameserver 192.0.2.1\n");
        assertEquals(List.of(), NamespaceResolver.of(json("{}"), directory).servers());
        Files.writeString(machine, "nameserver 127.0.0.1\nnameserver 192.0.2.1\n");
        assertEquals(
                List.of("192.0.2.1"),
                NamespaceResolver.of(json("{}"), directory).servers());
        Files.writeString(machine, "nameserver 127.0.0.53\n");
        assertEquals(
                List.of("192.0.2.9"),
                NamespaceResolver.of(json("{}"), directory).servers());
        assertEquals(
                List.of("10.0.0.1"),
                NamespaceResolver.of(json("{'dns': {'nameservers': ['10.0.0.1']}}"), directory)
                        .servers());
    }
}
