package dev.steppe.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.cli.SteppeMain;
import dev.steppe.processes.JavaCommand;
import dev.steppe.processes.StartsProcesses;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The program of the packages, {@code bin/steppe}, with the Java runtime and the classes of this test. */
@Tag("portable")
@StartsProcesses
final class LauncherTest {
    private static final Path SOURCE = Path.of("src", "dist", "bin", "steppe");
    private static final String FLAGS = "-XX:+IgnoreUnrecognizedVMOptions";
    private static final int FIRST_WITH_CACHE = 25;

    @TempDir
    private Path home;

    private Path jar = SOURCE;
    private Path java = SOURCE;
    private String javaOptions = "";
    private String classPath = "";

    @BeforeEach
    void install() throws IOException {
        Path program = Files.createDirectory(home.resolve("bin")).resolve("steppe");
        writeProgram(program, Files.readString(SOURCE).replace("@flags@", FLAGS));
        Files.createDirectories(home.resolve("runtime").resolve("lib"));
        java = Files.createDirectory(home.resolve("runtime").resolve("bin")).resolve("java");
        writeProgram(java, "exec '" + JavaCommand.tool("java") + "' \"$@\"");
        jar = Files.createDirectory(home.resolve("lib")).resolve("steppe.jar");
        Manifest manifest = new Manifest();
        Attributes attributes = manifest.getMainAttributes();
        attributes.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        attributes.put(Attributes.Name.MAIN_CLASS, SteppeMain.class.getName());
        attributes.put(
                Attributes.Name.CLASS_PATH,
                Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                        .map(place -> Path.of(place).toUri().toString())
                        .collect(Collectors.joining(" ")));
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
    }

    @Test
    void takesTheNewestReleasedJdkForThisProcessor() throws IOException, InterruptedException {
        Path building = jdk("building", "17.0.15", "x86_64");
        Path newest = jdk("with space", "25", "x86_64");
        jdk("older", "1.8.0_402", "x86_64");
        jdk("zulu", "21.0.2", "x86_64");
        jdk("foreign", "26", "aarch64");
        jdk("early", "27-ea", "x86_64");
        Files.delete(jdk("jre", "28", "x86_64").resolve("bin/jlink"));
        String script = Path.of("src", "dist", "newest-jdk").toString();

        assertEquals(
                newest + "\n",
                print(List.of(script, building.toString(), home.resolve("jvm").toString())));
        assertEquals(
                building + "\n",
                print(List.of(script, building.toString(), home.resolve("none").toString())));
    }

    private Path jdk(String name, String version, String processor) throws IOException {
        Path jdk = Files.createDirectories(home.resolve("jvm").resolve(name).resolve("bin"))
                .getParent();
        writeProgram(jdk.resolve("bin/jlink"), "true");
        String release = "JAVA_VERSION=\"%s\"\nJAVA_RUNTIME_VERSION=\"%1$s+1\"\nOS_ARCH=\"%s\"\n";
        Files.writeString(jdk.resolve("release"), release.formatted(version, processor));
        return jdk;
    }

    private static void writeProgram(Path place, String script) throws IOException {
        Files.writeString(place, script.startsWith("#!") ? script : "#!/bin/sh\n" + script + "\n");
        assertTrue(place.toFile().setExecutable(true));
    }

    /** What the program prints on standard output; it must print nothing else, and succeed. */
    private String print(String... arguments) throws IOException, InterruptedException {
        return print(Stream.concat(Stream.of(home.resolve("bin/steppe").toString()), Stream.of(arguments))
                .toList());
    }

    private String print(List<String> command) throws IOException, InterruptedException {
        Path out = home.resolve("out");
        Path err = home.resolve("err");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectOutput(out.toFile()).redirectError(err.toFile());
        builder.environment().put("STEPPE_JAVA_OPTIONS", javaOptions);
        builder.environment().put("STEPPE_CLASS_PATH", classPath);
        int exitCode = builder.start().waitFor();
        assertEquals("", Files.readString(err));
        assertEquals(0, exitCode);
        return Files.readString(out);
    }

    private void assertPrintsOnlyItsVersion() throws IOException, InterruptedException {
        String printed = print("--version");
        assertTrue(printed.matches("steppe [^\n]*\n"), printed);
    }

    @Test
    void ignoresADamagedArchive() throws Exception {
        Files.writeString(home.resolve("lib").resolve("steppe.jsa"), "damaged");
        assertPrintsOnlyItsVersion();
        if (Runtime.version().feature() >= FIRST_WITH_CACHE) {
            Files.writeString(home.resolve("runtime").resolve("lib").resolve("steppe.aot"), "damaged");
            assertPrintsOnlyItsVersion();
        }
    }

    @Test
    void ignoresAnArchiveOfAnEarlierVersion() throws Exception {
        Path classes = Files.writeString(home.resolve("classes"), "java/lang/Object\n");
        Path archive = home.resolve("lib").resolve("steppe.jsa");
        print(List.of(
                java.toString(),
                "-Xshare:dump",
                "-Xlog:disable",
                "-XX:SharedClassListFile=" + classes,
                "-XX:SharedArchiveFile=" + archive,
                "-cp",
                jar.toString()));
        assertTrue(Files.size(archive) > 0);
        assertPrintsOnlyItsVersion();
        Files.setLastModifiedTime(jar, FileTime.fromMillis(0));
        assertPrintsOnlyItsVersion();
    }

    @Test
    @Tag("extended")
    void letsTheUserChooseTheCollector() throws Exception {
        assertTrue(print("replay", "--help").contains("azure"));
        for (String collector : List.of("Serial", "G1")) {
            javaOptions = "-Xmx200m -XX:+Use" + collector + "GC";
            assertTrue(print("replay", "--help").contains("azure"));
        }
        assertPrintsOnlyItsVersion();
    }

    @Test
    void givesMeasurementsAndTheDoctorTheFlagsOfAnAgent() throws Exception {
        writeProgram(java, "echo \"$@\"");
        String flags = print("agent").replace(" agent\n", "");
        for (String command : List.of("agent --dev", "load", "load --ramp 100:900", "bench --quick", "doctor")) {
            assertEquals(flags + " " + command + "\n", print(command.split(" ")));
        }
    }

    @Test
    void putsPluginsAfterItsOwnJar() throws Exception {
        classPath = "/opt/plugins/*:/srv/a b.jar";
        assertPrintsOnlyItsVersion();
        writeProgram(java, "printf '%s\\n' \"$@\"");
        List<String> words = print("agent").lines().toList();
        assertEquals(jar.toRealPath() + ":" + classPath, words.get(words.indexOf("-cp") + 1));
    }

    /** A load test without the second compiler would measure the first one. */
    @Test
    void compilesWellWhatRunsLong() throws Exception {
        writeProgram(java, "echo \"$@\"");
        for (String command : List.of("agent", "load", "replay")) {
            String flags = print("--quiet", command, "--help");
            assertTrue(flags.contains("-XX:MaxInlineLevel") && !flags.contains("TieredStopAtLevel"), flags);
            assertEquals(!command.equals("replay"), flags.contains("-XX:+UseG1GC"), flags);
        }
        assertTrue(print("job", "status", "agent").contains("-XX:TieredStopAtLevel=1"));
    }
}
