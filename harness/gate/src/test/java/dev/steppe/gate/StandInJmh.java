package dev.steppe.gate;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/**
 * Takes the arguments of JMH and writes results like it, without measuring anything. Runs from a jar of its own, whose
 * settings say what it pretends: by benchmark, the time of an operation, or {@code fails} or {@code hangs}.
 */
public final class StandInJmh {
    private static final String SETTINGS = "stand-in.properties";

    private StandInJmh() {}

    /** Writes such a jar. */
    public static Path jar(Path file, Map<String, String> benchmarks) throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(Attributes.Name.MAIN_CLASS, StandInJmh.class.getName());
        String code = StandInJmh.class.getName().replace('.', '/') + ".class";
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(file), manifest);
                InputStream own = StandInJmh.class.getClassLoader().getResourceAsStream(code)) {
            jar.putNextEntry(new JarEntry("META-INF/BenchmarkList"));
            jar.putNextEntry(new JarEntry(code));
            own.transferTo(jar);
            jar.putNextEntry(new JarEntry(SETTINGS));
            Properties settings = new Properties();
            settings.putAll(benchmarks);
            settings.store(jar, null);
        }
        return file;
    }

    /** Lists or runs benchmarks. */
    public static void main(String[] arguments) throws Exception {
        Properties settings = new Properties();
        try (InputStream file = StandInJmh.class.getClassLoader().getResourceAsStream(SETTINGS)) {
            settings.load(file);
        }
        List<String> words = List.of(arguments);
        if (words.contains("-l")) {
            System.out.println("Benchmarks: ");
            settings.stringPropertyNames().stream()
                    .filter(name -> words.size() == 1 || name.contains(words.get(1)))
                    .forEach(System.out::println);
            return;
        }
        String name = words.get(0).substring("^\\Q".length(), words.get(0).length() - "\\E$".length());
        String value = settings.getProperty(name);
        if (value.equals("fails")) {
            System.out.println("<failure>\n\njava.lang.IllegalStateException: no luck today");
            System.exit(1);
        }
        if (value.equals("hangs")) {
            Thread.currentThread().join();
        }
        String metric = "{\"scoreUnit\": \"ns/op\", \"score\": %1$s, \"scoreError\": \"NaN\", \"rawData\": [[%1$s]]}";
        String result = "[{\"benchmark\": \"%2$s\", \"mode\": \"avgt\", \"forks\": 1, \"primaryMetric\": " + metric
                + ", \"secondaryMetrics\": {\"cpu\": " + metric + "}}]";
        Files.writeString(
                Path.of(words.get(words.indexOf("-rff") + 1)), String.format(Locale.ROOT, result, value, name));
    }
}
