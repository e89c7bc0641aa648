package dev.steppe.client.docker;

import dev.steppe.jobspec.Jackson;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/** The engine whose socket the property {@code container.engine} names, and images for it. */
final class RealEngine {
    static final String SOCKET = System.getProperty("container.engine", "");
    /** Linked statically, as the image of the other tests needs it too. */
    static final Path BUSYBOX = Path.of("/bin/busybox");

    private RealEngine() {}

    static EngineClient client() {
        return new EngineClient(() -> Path.of(SOCKET));
    }

    static boolean isPodman() throws IOException {
        return !SOCKET.isEmpty() && client().ping().isPodman();
    }

    /** The archive of an image with BusyBox, whose user is {@code app}, 1234:2345; {@code other} is 1235:2346. */
    static byte[] image(String name) throws IOException, NoSuchAlgorithmException {
        byte[] layer = tar(Map.of(
                "bin/busybox", Files.readAllBytes(BUSYBOX),
                "etc/passwd", bytes("root:x:0:0::/:\napp:x:1234:2345::/:\nother:x:1235:2346::/:\n"),
                "etc/group", bytes("root:x:0:\nstaff:x:50:\n")));
        byte[] config = Jackson.MAPPER.writeValueAsBytes(Map.of(
                "os", "linux",
                "architecture", System.getProperty("os.arch").replace("aarch64", "arm64"),
                "config", Map.of("User", "app", "Env", List.of("PATH=/bin", "IMAGE=" + name)),
                "rootfs", Map.of("type", "layers", "diff_ids", List.of("sha256:" + sha256(layer)))));
        String configFile = sha256(config) + ".json";
        Object manifest =
                List.of(Map.of("Config", configFile, "RepoTags", List.of(name), "Layers", List.of("layer.tar")));
        return tar(Map.of(
                "layer.tar", layer, configFile, config, "manifest.json", Jackson.MAPPER.writeValueAsBytes(manifest)));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String sha256(byte[] content) throws NoSuchAlgorithmException {
        return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content));
    }

    private static byte[] tar(Map<String, byte[]> files) throws IOException {
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        try (TarArchiveOutputStream tar = new TarArchiveOutputStream(archive)) {
            for (Map.Entry<String, byte[]> file : new TreeMap<>(files).entrySet()) {
                TarArchiveEntry entry = new TarArchiveEntry(file.getKey());
                entry.setSize(file.getValue().length);
                entry.setMode(0755);
                tar.putArchiveEntry(entry);
                tar.write(file.getValue());
                tar.closeArchiveEntry();
            }
        }
        return archive.toByteArray();
    }
}
