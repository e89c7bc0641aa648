package dev.steppe.client.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.steppe.client.driver.DriverContext;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.client.driver.TaskLimits;
import dev.steppe.client.driver.TaskOptions;
import dev.steppe.client.files.Owner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The directories that a container mounts; no engine is needed. */
final class ContainerDirectoriesTest {
    @TempDir
    private Path allocation;

    private Path task;

    @BeforeEach
    void create() throws IOException {
        task = allocation.resolve("main");
        Files.createDirectories(task.resolve("local"));
        Files.createDirectories(task.resolve("secrets"));
        Files.setAttribute(task, "unix:mode", 0755);
    }

    private TaskLaunch launch(String option, Object value) {
        return new TaskLaunch(
                "run",
                "allocation",
                "main",
                "app",
                TaskOptions.of(Map.of("image", "a", option, List.of(value))),
                Collections.emptySortedMap(),
                new TaskLaunch.Directories(task, allocation.resolve("alloc"), task, task),
                List.of(),
                List.of(),
                new TaskLimits(100, 100, List.of(), 1 << 20, 0));
    }

    private void check(String option, Object value) throws IOException, DriverFault {
        ContainerSpec spec =
                DockerOptions.read(launch(option, value), new EngineSettings(new DriverContext(task, Map.of())));
        ContainerDirectories.checkSources(task, spec.sources());
    }

    @Test
    void refusesASourceThatALinkLeadsOut() throws IOException, DriverFault {
        Files.createSymbolicLink(task.resolve("local/out"), allocation);
        Files.createSymbolicLink(task.resolve("local/in"), Path.of("../secrets"));
        check("volumes", "local/in:/a");
        check("volumes", "local/not/yet:/a");
        assertThrows(DriverFault.class, () -> check("volumes", "local/out:/a"));
        assertThrows(
                DriverFault.class,
                () -> check("mount", Map.of("type", "bind", "source", "local/out/new", "target", "/a")));
    }

    @Test
    void aSharedSourceThatCannotBePinnedNeedsATaskThatIsAlone() throws IOException, DriverFault {
        Files.createSymbolicLink(
                Files.createDirectory(allocation.resolve("alloc")).resolve("out"), task);
        EngineSettings settings = new EngineSettings(new DriverContext(task, Map.of()));
        ContainerSpec data = DockerOptions.read(launch("volumes", "../alloc/data:/a"), settings);
        SharedSources.check(data);
        ContainerSpec out = DockerOptions.read(launch("volumes", "../alloc/out:/a"), settings);
        assertThrows(DriverFault.class, () -> SharedSources.check(out));
        Files.createDirectory(allocation.resolve("other"));
        assertThrows(DriverFault.class, () -> SharedSources.check(data));
    }

    @ParameterizedTest
    @ValueSource(strings = {"..", "../..", "../other", "../other/secrets", "../other/local", "../alloc/../../x"})
    void refusesWhatWouldLetAContainerChangeAnotherTasksDirectory(String source) {
        assertThrows(DriverFault.class, () -> check("volumes", source + ":/a"));
    }

    @Test
    @Tag("system")
    void handsOverAllButLinkTargetsAndWhatTheJobHasFixed() throws IOException {
        assumeTrue(Owner.of(task).equals(new Owner(0, 0)), "skipped: only root can change owners");
        Path plain = Files.createFile(task.resolve("secrets/plain"));
        Path fixed = Files.createFile(task.resolve("local/fixed"));
        Path outside = Files.createFile(allocation.resolve("outside"));
        Files.createSymbolicLink(task.resolve("local/out"), allocation);
        TaskLaunch base = launch("args", "a");
        TaskLaunch launch = new TaskLaunch(
                "run",
                "allocation",
                "main",
                "app",
                base.config(),
                base.env(),
                base.directories(),
                List.of(),
                List.of(),
                List.of(),
                base.limits(),
                base.dns(),
                Map.of(fixed, new TaskLaunch.FixedOwner(true, false)));
        ContainerDirectories.handOver(launch, new Owner(7, 8));
        assertEquals(
                List.of(new Owner(7, 8), new Owner(7, 8), new Owner(0, 8), new Owner(0, 0)),
                List.of(Owner.of(task), Owner.of(plain), Owner.of(fixed), Owner.of(outside)));
    }

    @Test
    void opensTheDirectoriesToTheContainerButNotToTheMachine() throws IOException {
        ContainerDirectories.open(launch("args", "a"));
        assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(task)));
        for (String name : List.of("local", "secrets")) {
            assertEquals("rwxrwxrwx", PosixFilePermissions.toString(Files.getPosixFilePermissions(task.resolve(name))));
        }
    }
}
