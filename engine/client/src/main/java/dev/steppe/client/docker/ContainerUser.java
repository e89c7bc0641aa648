package dev.steppe.client.docker;

import dev.steppe.client.docker.EngineClient.Refused;
import dev.steppe.client.docker.EngineClient.Request;
import dev.steppe.client.files.Owner;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;

/** Finds the numbers of a container's user, which only its image may know. */
final class ContainerUser {
    static final Owner ROOT = new Owner(0, 0);
    private static final long RESPONSE_MAX_MS = 60_000;
    private static final int FILE_MAX_BYTES = 1 << 20;
    private static final int ID_MAX_DIGITS = 9;
    /** Columns of {@code /etc/passwd}; {@code /etc/group} has the first two in the same places. */
    private static final int NAME = 0;

    private static final int ID = 2;
    private static final int GROUP = 3;

    private ContainerUser() {}

    /** The parts of {@code USER[:GROUP]} that are numbers. */
    static Owner numbers(String user) {
        String[] parts = user.split(":", 2);
        return new Owner(id(parts[0]), parts.length > 1 ? id(parts[1]) : Owner.UNSET);
    }

    private static int id(String text) {
        boolean isNumber = !text.isEmpty()
                && text.length() <= ID_MAX_DIGITS
                && text.chars().allMatch(c -> c >= '0' && c <= '9');
        return isNumber ? Integer.parseInt(text) : Owner.UNSET;
    }

    /**
     * Resolves {@code USER[:GROUP]} by the files of a container that was created. A name that they lack counts as root;
     * the engine then refuses the start.
     */
    static Owner resolve(EngineClient engine, String container, String user) throws IOException {
        String[] parts = user.split(":", 2);
        int uid = parts[0].isEmpty() ? 0 : id(parts[0]);
        int gid = parts.length > 1 ? id(parts[1]) : Owner.UNSET;
        if (uid == Owner.UNSET || (uid != 0 && parts.length == 1)) {
            for (String[] account : table(engine, container, "/etc/passwd")) {
                if (account[uid == Owner.UNSET ? NAME : ID].equals(parts[0])) {
                    uid = id(account[ID]);
                    gid = parts.length == 1 ? id(account[GROUP]) : gid;
                    break;
                }
            }
        }
        if (gid == Owner.UNSET && parts.length > 1) {
            gid = table(engine, container, "/etc/group").stream()
                    .filter(group -> group[NAME].equals(parts[1]))
                    .mapToInt(group -> id(group[ID]))
                    .findFirst()
                    .orElse(0);
        }
        return new Owner(Math.max(0, uid), Math.max(0, gid));
    }

    private static List<String[]> table(EngineClient engine, String container, String file) throws IOException {
        byte[] archive;
        try {
            archive =
                    engine.download(Request.get("/containers/" + container + "/archive?path=" + file), RESPONSE_MAX_MS);
        } catch (Refused absent) {
            return List.of();
        }
        try (TarArchiveInputStream tar = new TarArchiveInputStream(new ByteArrayInputStream(archive))) {
            byte[] content = tar.getNextEntry() == null ? new byte[0] : tar.readNBytes(FILE_MAX_BYTES);
            return new String(content, StandardCharsets.UTF_8)
                    .lines()
                    .map(line -> line.split(":", -1))
                    .filter(columns -> columns.length > GROUP)
                    .toList();
        }
    }
}
