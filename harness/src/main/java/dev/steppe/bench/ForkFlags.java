package dev.steppe.bench;

import java.util.ArrayList;
import java.util.List;

/** The options of a fork's JVM: those of an agent in the packages, then those of this JVM, which win. */
final class ForkFlags {
    /** What the launcher gives an agent besides its collector; a test compares the two. */
    static final List<String> AGENT = List.of(
            "-XX:MaxInlineLevel=6",
            "-XX:InlineSmallCode=800",
            "-XX:FreqInlineSize=100",
            "-Xms32m",
            "-XX:+UseTransparentHugePages");

    static final String COLLECTOR = "-XX:+UseG1GC";

    /** A fork starts from the class path, where the manifest of the jar opens nothing. */
    private static final List<String> ACCESS = List.of(
            "-XX:+IgnoreUnrecognizedVMOptions",
            "--sun-misc-unsafe-memory-access=allow",
            "--enable-native-access=ALL-UNNAMED",
            "--add-exports=java.base/jdk.internal.misc=ALL-UNNAMED",
            "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED",
            "--add-opens=java.base/java.lang=ALL-UNNAMED",
            "--add-opens=java.base/java.lang.reflect=ALL-UNNAMED",
            "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED");

    /** These bind a port, which this JVM holds. */
    private static final List<String> UNSHARED = List.of("-agentlib:jdwp", "-Xrunjdwp", "-Dcom.sun.management.");

    private ForkFlags() {}

    /** {@code own} are the options of this JVM. */
    static List<String> of(List<String> own) {
        List<String> flags = new ArrayList<>(ACCESS);
        // The JVM refuses to start with two collectors.
        if (own.stream().noneMatch(flag -> flag.startsWith("-XX:+Use") && flag.endsWith("GC"))) {
            flags.add(COLLECTOR);
        }
        flags.addAll(AGENT);
        flags.removeAll(own);
        own.stream()
                .filter(flag -> UNSHARED.stream().noneMatch(flag::startsWith))
                .forEach(flags::add);
        return flags;
    }
}
