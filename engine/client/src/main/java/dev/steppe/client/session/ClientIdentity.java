package dev.steppe.client.session;

import dev.steppe.base.OperatingFault;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.UUID;

/** The id of a machine, which its client keeps in a file: it stays the same node after every restart. */
public final class ClientIdentity {
    private static final String FILE = "node-id";
    /** The first may be part of a copied image; the second comes from the firmware, and only root reads it. */
    private static final List<String> MACHINE_IDS = List.of("/etc/machine-id", "/sys/class/dmi/id/product_uuid");

    private ClientIdentity() {}

    /** The id in {@code directory}; the first call makes one. */
    public static String in(Path directory) throws OperatingFault {
        Path file = directory.resolve(FILE);
        try {
            if (!Files.exists(file)) {
                Path unfinished = Files.createDirectories(directory).resolve(FILE + ".new");
                Files.writeString(unfinished, UUID.randomUUID().toString());
                Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
            }
            return UUID.fromString(Files.readString(file).strip()).toString();
        } catch (IOException | IllegalArgumentException e) {
            throw new OperatingFault(
                    "the id of this machine cannot be read from " + file + ": repair the file, or delete it and the"
                            + " machine becomes a new node",
                    e);
        }
    }

    /**
     * A number for this machine and {@code directory}. It is the same after every restart, and differs for a copy of
     * the directory, on this machine or on another one.
     */
    public static long instance(Path directory) {
        StringBuilder place =
                new StringBuilder(directory.toAbsolutePath().normalize().toString());
        MACHINE_IDS.forEach(file -> place.append('\n').append(contentOf(file)));
        return UUID.nameUUIDFromBytes(place.toString().getBytes(StandardCharsets.UTF_8))
                .getMostSignificantBits();
    }

    private static String contentOf(String file) {
        try {
            return Files.readString(Path.of(file)).strip();
        } catch (IOException absent) {
            return "";
        }
    }
}
