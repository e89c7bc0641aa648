package dev.steppe.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.client.fingerprint.MachineSize;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.MissingParts;
import dev.steppe.model.node.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a node registers after its probes have found less than before. */
final class NodeSizeTest {
    private static final long MIB = 1 << 20;
    private static final MachineSize WHOLE =
            new MachineSize(List.of(0, 1), 2_000, 4_000 * MIB, 9_000 * MIB, List.of(gpus("T4", "a", "b")), "");
    private static final MachineSize SMALL =
            new MachineSize(List.of(0), 1_900, 3_000 * MIB, 5_000 * MIB, List.of(), "it hangs");
    private static final String LOSS =
            "2100 MHz of CPU, 1 core, 1000 MiB of memory, 4000 MiB of disk, 2 GPUs (it hangs)";

    @TempDir
    private Path directory;

    private LocalMachine machine;
    private long wallClockMs;
    private boolean areAmountsLost;

    @BeforeEach
    void openMachine() throws Exception {
        machine = LocalMachine.open(ClientConfig.in(directory), driver -> false);
    }

    @AfterEach
    void closeMachine() {
        machine.close();
    }

    private NodeSize start(MachineSize detected, Resources reserved) {
        ClientConfig config =
                ClientConfig.in(directory).withReserved(reserved).withClocks(() -> 0, () -> ++wallClockMs);
        return new NodeSize(machine, config, detected, areAmountsLost);
    }

    private NodeSize start(MachineSize detected) {
        return start(detected, Resources.NONE);
    }

    private static Node node(NodeSize size) {
        return size.publishedBy(Node.of("n1", "dc1", Resources.NONE));
    }

    private static List<String> devices(NodeSize size) {
        return node(size).equipment().devices().stream()
                .flatMap(group ->
                        group.instances().stream().map(gpu -> group.name() + " " + gpu.id() + " " + gpu.healthy()))
                .toList();
    }

    private static DeviceGroup gpus(String model, String... ids) {
        List<DeviceGroup.Instance> instances =
                Stream.of(ids).map(id -> new DeviceGroup.Instance(id, true)).toList();
        return new DeviceGroup("nvidia", "gpu", model, instances, new TreeMap<>());
    }

    private static MachineSize withDevices(DeviceGroup... devices) {
        return new MachineSize(
                WHOLE.cores(), WHOLE.frequencyMhz(), WHOLE.memoryBytes(), WHOLE.diskBytes(), List.of(devices), "");
    }

    @Test
    void offersWhatIsDetectedAndNamesTheRestUntilItIsBack() {
        NodeSize size = start(WHOLE);
        Node whole = node(size);
        assertEquals(MissingParts.NONE, MissingParts.of(whole));
        size.observe(SMALL);
        assertEquals(new Resources(1_900, 3_000, 5_000), node(size).capacity());
        assertEquals(List.of(0), node(size).equipment().cores().ids());
        assertEquals(List.of("T4 a false", "T4 b false"), devices(size));
        assertEquals(LOSS, MissingParts.of(node(size)).list());
        size.observe(WHOLE);
        assertEquals(whole, node(size));
    }

    @Test
    void remembersItsLargestSizeOverARestart() {
        NodeSize first = start(SMALL);
        first.observe(WHOLE);
        Node restarted = node(start(SMALL));
        assertTrue(MissingParts.shareRecord(restarted, node(first)));
        assertEquals(LOSS, MissingParts.of(restarted).list());
    }

    @Test
    void aSettingCountsAtOnceWhilePartsAreMissing() {
        start(WHOLE);
        Node node = node(start(SMALL, new Resources(0, 3_500, 0)));
        assertEquals(0, node.capacity().memoryMb());
        assertEquals(500, MissingParts.of(node).resources().memoryMb());
    }

    @Test
    void aConfirmationGivesUpTheMissingPartsForGood() {
        Node whole = node(start(WHOLE));
        NodeSize size = start(SMALL);
        assertEquals(LOSS, size.confirm().list());
        assertEquals(MissingParts.NONE, MissingParts.of(node(size)));
        assertEquals(List.of(), devices(size));
        assertTrue(MissingParts.shareRecord(node(size), whole));
        assertEquals(node(size), node(start(SMALL)));
        assertEquals(MissingParts.NONE, size.confirm());
    }

    @Test
    void aDamagedRecordBeginsAnother() throws IOException {
        Node whole = node(start(WHOLE));
        Files.writeString(directory.resolve("size"), "damaged");
        assertFalse(MissingParts.shareRecord(node(start(SMALL)), whole));
    }

    @Test
    void anOperatorCanUnsetAConfiguredAmount() throws Exception {
        Node node = Node.of("n", "dc1", Resources.cores(1).memoryMib(64)).withAmount("mbit", 5);
        NodeMetaStore store = new NodeMetaStore(machine, directory, node.meta());
        assertEquals(node, store.publishedBy(node));
        store.apply(node, Collections.singletonMap("steppe_amount_mbit", null));
        assertEquals(NamedAmounts.NONE, store.publishedBy(node).amounts());
    }

    @Test
    void lostMetadataBeginsAnotherRecord() throws IOException {
        assertFalse(new NodeMetaStore(machine, directory, new TreeMap<>()).isLost());
        Node whole = node(start(WHOLE));
        Files.writeString(directory.resolve("meta"), "damaged");
        areAmountsLost = new NodeMetaStore(machine, directory, new TreeMap<>()).isLost();
        assertTrue(MissingParts.hasLostRecord(node(start(WHOLE)), whole));
    }

    @Test
    void leavesNoRecordThatIsTooSmall() throws IOException {
        NodeSize size = start(SMALL);
        Files.createDirectory(directory.resolve("size.new"));
        size.observe(WHOLE);
        assertFalse(MissingParts.shareRecord(node(start(SMALL)), node(size)));
    }

    @Test
    void neverOffersADeviceUnderTwoModels() {
        NodeSize size = start(WHOLE);
        size.observe(withDevices(gpus("T4", "a"), gpus("Tesla T4", "b", "c")));
        assertEquals(List.of("T4 a true", "T4 b false", "Tesla T4 c true"), devices(size));
        assertEquals("1 GPU (not listed as before)", MissingParts.of(node(size)).list());
        size.confirm();
        assertEquals(List.of("T4 a true", "Tesla T4 b true", "Tesla T4 c true"), devices(size));
    }

    @Test
    void ignoresADiskThatVariesByLessThanOnePercent() {
        NodeSize size = start(WHOLE);
        Node whole = node(size);
        size.observe(WHOLE.withDiskBytes(8_950 * MIB));
        assertEquals(whole, node(size));
        size.observe(WHOLE.withDiskBytes(8_900 * MIB));
        assertEquals("100 MiB of disk", MissingParts.of(node(size)).list());
    }
}
