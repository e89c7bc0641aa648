package dev.steppe.client.fingerprint;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The files by which the kernel and the distribution describe a machine. Missing ones are empty. */
record MachineFiles(Path root) {
    /** The first line. */
    String line(String file) {
        List<String> lines = lines(file);
        return lines.isEmpty() ? "" : lines.get(0).strip();
    }

    List<String> lines(String file) {
        try {
            return Files.readAllLines(root.resolve(file));
        } catch (IOException absent) {
            return List.of();
        }
    }

    /** The value of the first line such as {@code name : value} or {@code name="value"}. */
    String value(String file, String name, char separator) {
        for (String line : lines(file)) {
            int at = line.indexOf(separator);
            if (at > 0 && line.substring(0, at).strip().equals(name)) {
                return line.substring(at + 1).strip().replace("\"", "");
            }
        }
        return "";
    }
}
