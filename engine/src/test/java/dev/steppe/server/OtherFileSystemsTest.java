package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.Engine;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.Placements;
import dev.steppe.base.OperatingFault;
import dev.steppe.model.job.JobKey;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A durable engine on file systems that lack what Linux has. */
final class OtherFileSystemsTest {
    private static final JobKey KEY = JobKey.of("hello");

    @TempDir
    private Path folder;

    @Test
    void keepsItsStateWithoutPosix() throws Exception {
        Path plain = new PlainFileSystem().of(folder);
        EngineConfig config =
                EngineConfig.builder().directory(plain.resolve("new/data")).build();
        Placements placed;
        try (Engine engine = Engine.open(config)) {
            placed = ServerFixture.placeThree(engine, KEY);
            assertThrows(OperatingFault.class, () -> Engine.open(config), "the directory is locked");
        }
        assertEquals(3, placed.running().size());
        try (Engine engine = Engine.open(config)) {
            assertEquals(placed, engine.settled(KEY).join());
        }
    }

    @Test
    void refusesAFileSystemThatCannotMapFiles() throws Exception {
        try (FileSystem zip = FileSystems.newFileSystem(folder.resolve("data.zip"), Map.of("create", "true"))) {
            String message = assertThrows(
                            OperatingFault.class,
                            () -> Engine.open(EngineConfig.builder()
                                    .directory(zip.getPath("/data"))
                                    .build()))
                    .getMessage();
            assertTrue(message.startsWith("the file system of /data cannot lock, map or force files; choose"), message);
        }
    }

    /** Both of these ask the file system first. So planning and an engine in memory need no POSIX either. */
    @Test
    void onlyTwoClassesOfTheLibrariesNameWhatOnlyPosixHas() throws IOException {
        Pattern posix = Pattern.compile("PosixFile(Permission|Attribute)|\"(posix|unix):|\"/(proc|dev|sys|tmp|bin)\\b");
        List<String> users = new ArrayList<>();
        for (String module : List.of("../raft-log/base", "../raft-log", ".")) {
            try (Stream<Path> files = Files.walk(Path.of(module, "src/main/java"))) {
                for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                    if (posix.matcher(Files.readString(file)).find()) {
                        users.add(file.getFileName().toString());
                    }
                }
            }
        }
        assertEquals(List.of("PosixFiles.java", "TlsFiles.java"), users);
    }
}
