package dev.steppe.client.process;

import dev.steppe.client.driver.TaskLaunch;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The {@code resolv.conf} of a task whose group sets {@code dns}. */
final class ResolverFile {
    private ResolverFile() {}

    /** Each list that the group sets replaces those lines of the machine's file. */
    static String text(TaskLaunch.Dns dns, Path ofMachine) throws IOException {
        List<String> lines = new ArrayList<>();
        if (Files.exists(ofMachine)) {
            lines.addAll(Files.readAllLines(ofMachine, StandardCharsets.ISO_8859_1));
        }
        lines.removeIf(line -> line.isBlank() || line.startsWith("#") || line.startsWith(";"));
        if (!dns.servers().isEmpty()) {
            lines.removeIf(line -> line.startsWith("nameserver"));
            dns.servers().forEach(server -> lines.add("nameserver " + server));
        }
        if (!dns.searches().isEmpty()) {
            lines.removeIf(line -> line.startsWith("search") || line.startsWith("domain"));
            lines.add("search " + String.join(" ", dns.searches()));
        }
        if (!dns.options().isEmpty()) {
            lines.removeIf(line -> line.startsWith("options"));
            lines.add("options " + String.join(" ", dns.options()));
        }
        return String.join("\n", lines) + "\n";
    }
}
