package dev.steppe.client.network;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The versions of the installed CNI plugins, as attributes of the node. Runs a plugin once, and when it changes. */
final class PluginVersions {
    private static final long RUN_MAX_S = 5;
    /** Guarded by the class; look-up only. */
    private static final Map<Path, Known> KNOWN = new HashMap<>();

    private record Known(FileTime modified, String version) {}

    private PluginVersions() {}

    /** Leaves out a program that does not describe itself as a plugin. */
    static synchronized SortedMap<String, String> attributes(List<Path> pluginPath) throws IOException {
        SortedMap<String, String> attributes = new TreeMap<>();
        for (Path directory : pluginPath) {
            for (Path program : programsIn(directory)) {
                attributes.putIfAbsent("plugins.cni.version." + program.getFileName(), versionOf(program));
            }
        }
        attributes.values().removeIf(String::isEmpty);
        return attributes;
    }

    private static List<Path> programsIn(Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                    .toList();
        } catch (IOException absent) {
            return List.of();
        }
    }

    private static String versionOf(Path program) throws InterruptedIOException {
        try {
            FileTime modified = Files.getLastModifiedTime(program);
            Known known = KNOWN.get(program);
            if (known == null || !known.modified().equals(modified)) {
                known = new Known(modified, version(description(program)));
                KNOWN.put(program, known);
            }
            return known.version();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the client ends");
        } catch (IOException unusable) {
            return "";
        }
    }

    /** A plugin that is given no command describes itself. */
    private static String description(Path program) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(program.toString()).redirectErrorStream(true);
        builder.environment().clear();
        Process process = builder.start();
        try {
            process.getOutputStream().close();
            process.waitFor(RUN_MAX_S, TimeUnit.SECONDS);
            byte[] output =
                    process.getInputStream().readNBytes(process.getInputStream().available());
            return new String(output, StandardCharsets.UTF_8);
        } finally {
            process.destroyForcibly();
        }
    }

    /**
     * The first version that ends a line. That is the plugin's own, or else, as in Nomad, the newest version of the
     * protocol: Debian's plugins do not know theirs.
     */
    static String version(String description) {
        return description
                .lines()
                .filter(line -> line.contains("CNI"))
                .map(line -> line.substring(line.strip().lastIndexOf(' ') + 1).strip())
                .filter(word -> word.contains(".") && Character.isDigit(word.charAt(word.startsWith("v") ? 1 : 0)))
                .findFirst()
                .orElse("");
    }
}
