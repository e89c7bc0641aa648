package dev.steppe.client.qemu;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.steppe.client.driver.DriverContext;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.RunningTask;
import dev.steppe.client.driver.TaskExit;
import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.client.driver.TaskLimits;
import dev.steppe.client.driver.TaskOptions;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Guests of one sector in software emulation, and what the driver refuses. */
@StartsProcesses
final class QemuDriverTest {
    /** Makes the path of the monitor too long for the address of a socket. */
    private static final String TASK = "guest".repeat(20);

    @TempDir
    private Path directory;

    @BeforeEach
    void needsQemu() throws IOException {
        assumeTrue(Emulator.installed().containsKey("x86_64"), "skipped: qemu-system-x86_64 is not installed");
        Files.setAttribute(directory, "unix:mode", 0755);
    }

    /** Writes "up" to the serial port, waits for the power button, writes "down" and switches the machine off. */
    private static byte[] bootSector() {
        String code = "ba0206" + "b80001" + "ef" // Enable the power button of ACPI, at port 0x602.
                + serial("up\n")
                + "ba0006" + "f4" + "ed" + "f6c401" + "74f9" // Halt, until port 0x600 says that it was pressed.
                + serial("down\n")
                + "ba0406" + "b80020" + "ef" + "ebfe"; // Enter the sleep state "off", at port 0x604.
        return ByteBuffer.allocate(1 << 20) // The firmware boots no virtio disk of less than a cylinder.
                .put(HexFormat.of().parseHex(code))
                .putShort(510, (short) 0x55aa)
                .array();
    }

    /** {@code mov dx, 0x3f8}, then {@code mov al} and {@code out} for each character. */
    private static String serial(String text) {
        return "baf803"
                + HexFormat.of().withPrefix("b0").withSuffix("ee").formatHex(text.getBytes(StandardCharsets.US_ASCII));
    }

    private QemuDriver open(Map<String, String> options) throws IOException, DriverFault {
        QemuDriver driver = new QemuDriver();
        driver.open(new DriverContext(Files.createDirectories(directory.resolve("driver")), options));
        return driver;
    }

    private TaskLaunch launch(Map<String, Object> options, TaskLaunch.Port... ports) throws IOException {
        Path shared = Files.createDirectories(directory.resolve("allocation/alloc"));
        TaskLaunch.Directories own = new TaskLaunch.Directories(
                shared.resolveSibling(TASK), shared, shared.resolve("stdout"), shared.resolve("stderr"));
        for (Path part : List.of(own.local(), own.secrets(), own.tmp())) {
            Files.createDirectories(part);
        }
        Files.setAttribute(Files.write(own.local().resolve("boot.img"), bootSector()), "unix:mode", 0666);
        Map<String, Object> config = new HashMap<>(Map.of("image_path", "local/boot.img", "accelerator", "tcg"));
        config.putAll(options);
        return new TaskLaunch(
                "run",
                "allocation",
                "guest",
                "",
                TaskOptions.of(config),
                new TreeMap<>(),
                own,
                List.of(ports),
                List.of(),
                new TaskLimits(500, 500, List.of(), 32 << 20, 32 << 20));
    }

    private static String text(Path file) throws IOException {
        return Files.exists(file) ? Files.readString(file) : "";
    }

    private static void awaitBoot(RunningTask task, TaskLaunch launch) throws IOException {
        Eventually.holds(
                "the guest boots or ends",
                () -> text(launch.directories().stdout()).equals("up\n")
                        || task.exit().toCompletableFuture().isDone());
        assertEquals(
                "up\n",
                text(launch.directories().stdout()),
                text(launch.directories().stderr()));
    }

    private static TaskExit exitOf(RunningTask task) throws Exception {
        return task.exit().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    @Test
    void aGuestIsFoundAgainAndShutsDownAtItsPowerButton() throws Exception {
        TaskLaunch launch = launch(Map.of("graceful_shutdown", true, "guest_agent", true));
        String handle;
        try (QemuDriver driver = open(Map.of())) {
            assertTrue(driver.status().healthy());
            RunningTask task = driver.start(launch);
            awaitBoot(task, launch);
            handle = task.handle();
        }
        try (QemuDriver later = open(Map.of())) {
            RunningTask task = later.attach(handle).orElseThrow();
            try {
                assertEquals(Map.of("run", handle), later.handles());
                assertEquals(handle, later.start(launch).handle());
                assertTrue(task.stats().memoryBytes() > 0);
                assertTrue(Files.exists(launch.directories().task().resolve("qa.sock")));
                task.stop("SIGTERM");
                assertTrue(exitOf(task).isSuccess());
                assertEquals("up\ndown\n", text(launch.directories().stdout()));
            } finally {
                task.kill();
            }
            task.remove();
            assertEquals(Map.of(), later.handles());
        }
    }

    @Test
    void aGuestWithoutGracefulShutdownEndsAtItsSignal() throws Exception {
        TaskLaunch launch = launch(Map.of(
                "machine_type", "q35",
                "drive_interface", "virtio",
                "args", List.of("-smp", "2", "-nic", "none", "-smbios", "type=1,serial=shop")));
        try (QemuDriver driver = open(Map.of())) {
            RunningTask task = driver.start(launch);
            try {
                awaitBoot(task, launch);
                task.stop("SIGTERM");
                exitOf(task);
                assertEquals("up\n", text(launch.directories().stdout()));
            } finally {
                task.kill();
            }
            task.remove();
        }
    }

    @Test
    void portsAreForwardedFromTheirAddress() throws Exception {
        TaskLaunch launch =
                launch(Map.of("port_map", Map.of("ssh", 22)), new TaskLaunch.Port("ssh", "127.0.0.1", 20_000, 20_000));
        List<String> arguments = new GuestConfig(launch)
                .arguments(
                        new Emulator(Path.of("qemu"), "1", true),
                        new GuestFiles(launch.directories(), List.of(), true, true),
                        true);
        assertTrue(
                arguments.contains("user,id=user.0,hostfwd=tcp:127.0.0.1:20000-:22,hostfwd=udp:127.0.0.1:20000-:22"));
        assertTrue(arguments.contains("-sandbox"));
        assertFalse(arguments.contains("kvm"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            image_path   | /srv/disk.img       | outside of the task's directories
            image_path   | ../other/disk.img   | outside of the task's directories
            image_path   | local/a,if=none     | has a comma
            machine_type | pc,dumpdtb=a        | must be a name
            accelerator  | xen                 | must be one of kvm, tcg
            emulator     | abacus              | no emulator "abacus"
            imgae_path   | a                   | has no option "imgae_path"
            args         | -monitor stdio      | has -monitor, which is off
            args         | --chardev null,id=a | has -chardev, which is off
            args         | /srv/disk.img       | has /srv/disk.img, which is off
            args         | -cdrom /srv/a.iso   | outside of the task's directories
            args         | -drive file=/srv/a  | outside of the task's directories
            args         | -drive file=a,,id=b | has -drive with ""
            args         | -drive file.filename=a | has -drive with "file.filename"
            args         | -nic user,tftp=a    | has -nic with "tftp"
            args         | -netdev tap,id=a    | has -netdev with "tap"
            args         | -device loader      | has -device with "loader"
            args         | -smp                | add its value
            """)
    void refusesWhatLeadsOutOfTheGuest(String option, String value, String message) throws Exception {
        TaskLaunch launch = launch(Map.of(option, option.equals("args") ? List.of(value.split(" ", -1)) : value));
        try (QemuDriver driver = open(Map.of())) {
            DriverFault refusal = assertThrows(DriverFault.class, () -> driver.check(launch));
            assertTrue(
                    refusal.isLasting() && String.valueOf(refusal.getMessage()).contains(message), refusal.toString());
        }
    }

    @Test
    void theOperatorListsFurtherFilesAndOptions() throws Exception {
        Path images = Files.createDirectories(directory.resolve("images"));
        Files.createSymbolicLink(images.resolve("out"), Files.createFile(directory.resolve("other")));
        try (QemuDriver driver = open(Map.of("image_paths", images.toString(), "args_allowlist", "-vnc,-usb"))) {
            driver.check(launch(Map.of("image_path", images + "/a", "args", List.of("-vnc", "none", "-usb"))));
            assertThrows(DriverFault.class, () -> driver.check(launch(Map.of("args", List.of("-smp", "2")))));
            assertThrows(DriverFault.class, () -> driver.check(launch(Map.of("args", List.of("-usb", "disk")))));
            assertTrue(assertThrows(
                            DriverFault.class, () -> driver.start(launch(Map.of("image_path", images + "/out"))))
                    .isLasting());
        }
    }

    @Test
    void aLinkDoesNotLeadAnImageOutOfItsTask() throws Exception {
        TaskLaunch launch = launch(Map.of("image_path", "local/out"));
        Files.createSymbolicLink(launch.directories().local().resolve("out"), Files.createFile(directory.resolve("a")));
        try (QemuDriver driver = open(Map.of())) {
            assertTrue(
                    assertThrows(DriverFault.class, () -> driver.start(launch)).isLasting());
        }
    }
}
