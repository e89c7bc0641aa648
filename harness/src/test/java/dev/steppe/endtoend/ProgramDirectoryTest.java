package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ProgramDirectoryTest {
    private static final String MAIN = "dev/steppe/cli/SteppeMain.class";

    @TempDir
    private Path home;

    @Test
    void acceptsAPackageOfThisBuild() throws IOException {
        writePackage(MAIN, MAIN);
        ProgramDirectory.checkIsOfThisBuild(home);
    }

    @Test
    void refusesAPackageWithAChangedOrRemovedClass() throws IOException {
        writePackage(MAIN, "dev/steppe/cli/TrainingRun.class");
        assertRefused("It differs in " + MAIN);
        writePackage("dev/steppe/Removed.class", MAIN);
        assertRefused("It differs in dev/steppe/Removed.class");
    }

    @Test
    void refusesAPackageWithAnotherLauncher() throws IOException {
        writePackage(MAIN, MAIN);
        Files.writeString(home.resolve("bin/steppe"), "#!/bin/sh\n");
        assertRefused("It differs in bin/steppe");
    }

    @Test
    void refusesAFolderThatIsNoPackage() {
        assertRefused("lacks bin/steppe or lib/steppe.jar");
    }

    private void assertRefused(String reason) {
        AssertionError refusal = assertThrows(AssertionError.class, () -> ProgramDirectory.checkIsOfThisBuild(home));
        assertTrue(refusal.getMessage().contains(reason), refusal.getMessage());
    }

    /** The jar has one file, with the content of a resource of this build. */
    private void writePackage(String file, String resource) throws IOException {
        Files.writeString(
                Files.createDirectories(home.resolve("bin")).resolve("steppe"),
                Files.readString(Path.of("src/dist/bin/steppe")).replace("@flags@", "-Xss1m"));
        Path jar = Files.createDirectories(home.resolve("lib")).resolve("steppe.jar");
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(jar));
                InputStream content = ClassLoader.getSystemResourceAsStream(resource)) {
            zip.putNextEntry(new ZipEntry(file));
            content.transferTo(zip);
        }
    }
}
