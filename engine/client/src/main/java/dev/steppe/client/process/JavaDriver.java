package dev.steppe.client.process;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.DriverStatus;
import dev.steppe.client.driver.TaskOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Runs a Java program with the JVM of the node; user, root and limits are those of {@link ExecDriver}. */
public final class JavaDriver extends IsolatingDriver {
    /** Guarded by the class, as is the description. */
    private static String describedProgram = "";

    private static Map<String, String> description = Map.of();

    /** Found by {@link java.util.ServiceLoader}. */
    public JavaDriver() {
        // Opened later, by its client.
    }

    @Override
    public String name() {
        return "java";
    }

    @Override
    public DriverStatus status() {
        Optional<Path> java = Programs.find("java", Programs.PATH);
        if (missing().isPresent() || java.isEmpty()) {
            return DriverStatus.absent(missing().orElse("there is no java in " + Programs.PATH));
        }
        try {
            return status(attributes(java.get()));
        } catch (IOException e) {
            return DriverStatus.absent(java.get() + " does not run: " + e);
        }
    }

    /** Runs the program only when it is another than before. */
    private static synchronized Map<String, String> attributes(Path java) throws IOException {
        String program = java.toRealPath() + " " + Files.getLastModifiedTime(java);
        if (!program.equals(describedProgram)) {
            // Options from the environment are reported first.
            List<String> lines = output(java)
                    .lines()
                    .dropWhile(line -> !line.contains("version \""))
                    .toList();
            description = new TreeMap<>(Map.of("driver.java.version", version(String.join("\n", lines))));
            if (lines.size() > 2) {
                description.put("driver.java.runtime", lines.get(1));
                description.put("driver.java.vm", lines.get(2));
            }
            describedProgram = program;
        }
        return Map.copyOf(description);
    }

    private static String version(String text) throws IOException {
        String marker = "version \"";
        int start = text.indexOf(marker) + marker.length();
        int end = text.indexOf('"', start);
        if (start < marker.length() || end < 0) {
            throw new IOException(
                    "its version is not known: " + text.lines().findFirst().orElse(""));
        }
        return text.substring(start, end);
    }

    /** Its first line is, for instance, {@code openjdk version "17.0.15" 2025-04-15}. */
    private static String output(Path java) throws IOException {
        Process process = new ProcessBuilder(java.toString(), "-version")
                .redirectErrorStream(true)
                .start();
        process.getOutputStream().close();
        String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (SignalSender.waitFor(process) != 0) {
            throw new IOException("it answered " + text.lines().findFirst().orElse("nothing"));
        }
        return text;
    }

    @Override
    List<String> command(TaskOptions config) throws DriverFault {
        String jar = config.text("jar_path", "");
        String mainClass = config.text("class", "");
        String classPath = config.text("class_path", "");
        if (jar.isEmpty() == mainClass.isEmpty()) {
            throw DriverFault.lasting("the driver java needs either \"jar_path\" or \"class\" in the task's config");
        }
        List<String> command = new ArrayList<>(List.of("java"));
        command.addAll(config.texts("jvm_options"));
        if (!classPath.isEmpty()) {
            command.addAll(List.of("-cp", classPath));
        }
        command.addAll(jar.isEmpty() ? List.of(mainClass) : List.of("-jar", jar));
        command.addAll(config.texts("args"));
        return command;
    }
}
