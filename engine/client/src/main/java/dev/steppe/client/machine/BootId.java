package dev.steppe.client.machine;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Tells one boot of the machine from the next. A container that is started again has booted as well. */
public final class BootId {
    /** The kernel's boot id and the start time of the first process, as far as they can be read. */
    public static final String CURRENT =
            read("/proc/sys/kernel/random/boot_id") + "/" + startTicks(read("/proc/1/stat"));

    /** Position after the name of the process. */
    private static final int START_FIELD = 19;

    private BootId() {}

    private static String startTicks(String stat) {
        String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", -1);
        return fields.length > START_FIELD ? fields[START_FIELD] : "";
    }

    private static String read(String file) {
        try {
            return Files.readString(Path.of(file), StandardCharsets.ISO_8859_1).strip();
        } catch (IOException hidden) {
            return "";
        }
    }
}
