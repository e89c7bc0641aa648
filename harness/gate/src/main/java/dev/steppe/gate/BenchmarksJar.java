package dev.steppe.gate;

import dev.steppe.base.OperatingFault;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;

/**
 * A jar with JMH benchmarks that can be started.
 *
 * @param mainClass what {@code java -jar} starts
 * @param flags those for the JVM that the manifest stands for
 * @param include the benchmarks to gate unless the user names others; empty: all
 */
public record BenchmarksJar(Path file, String mainClass, List<String> flags, String include) {
    private static final Map<String, String> FLAGS =
            Map.of("Add-Exports", "--add-exports=", "Add-Opens", "--add-opens=");

    /** Attribute of the manifest with which a jar names the benchmarks that are made for a gate. */
    private static final String INCLUDE = "Gate-Include";
    /** Written by JMH's annotation processor. */
    private static final String LIST = "META-INF/BenchmarkList";

    /** The jar {@code file}; starts nothing. */
    public static BenchmarksJar open(Path file) throws OperatingFault {
        try (JarFile jar = new JarFile(file.toFile())) {
            Manifest manifest = jar.getManifest();
            Attributes attributes = manifest == null ? new Attributes() : manifest.getMainAttributes();
            String mainClass = attributes.getValue(Attributes.Name.MAIN_CLASS);
            if (jar.getEntry(LIST) == null || mainClass == null) {
                throw new OperatingFault(file + " has no JMH benchmarks that can be started (no " + LIST
                        + ", or no Main-Class): name the jar that runs with java -jar");
            }
            String include = attributes.getValue(INCLUDE);
            return new BenchmarksJar(file, mainClass.strip(), flags(attributes), include == null ? "" : include);
        } catch (IOException fault) {
            throw new OperatingFault(
                    file + " is no jar (" + fault.getMessage() + "): name the jar that JMH's build made", fault);
        }
    }

    private static List<String> flags(Attributes attributes) {
        List<String> flags = new ArrayList<>();
        FLAGS.forEach((name, flag) -> {
            String packages = attributes.getValue(name);
            for (String packageName :
                    packages == null ? new String[0] : packages.strip().split(" +", -1)) {
                flags.add(flag + packageName + "=ALL-UNNAMED");
            }
        });
        return flags;
    }
}
