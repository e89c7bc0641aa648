package dev.steppe.client.fingerprint;

import dev.steppe.model.node.DeviceGroup;
import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** The GPUs that {@code nvidia-smi} lists, one group for each model. */
final class NvidiaDevices {
    private static final System.Logger LOG = System.getLogger(NvidiaDevices.class.getName());
    private static final long TIMEOUT_MS = 20_000;

    private NvidiaDevices() {}

    /** @param program {@code nvidia-smi}; no devices if it is not there, fails or hangs */
    static List<DeviceGroup> listedBy(String program) {
        return listedBy(program, TIMEOUT_MS);
    }

    static List<DeviceGroup> listedBy(String program, long timeoutMs) {
        String[] command = {
            program, "--query-gpu=uuid,name,memory.total,driver_version", "--format=csv,noheader,nounits"
        };
        try {
            Process process = new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            process.getOutputStream().close();
            // The pipe holds the lines of hundreds of GPUs, so the program can end before any is read.
            try (InputStream output = process.getInputStream()) {
                if (!process.waitFor(timeoutMs, TimeUnit.MILLISECONDS)) {
                    LOG.log(
                            Level.WARNING,
                            program + " has not ended within " + timeoutMs + " ms; the node has no GPUs until it does");
                    process.descendants().forEach(ProcessHandle::destroyForcibly);
                    process.destroyForcibly();
                    return List.of();
                }
                // Not to the end of the stream, which a child of the program may hold open.
                String lines = new String(output.readNBytes(output.available()), StandardCharsets.UTF_8);
                return process.exitValue() == 0 ? groups(lines) : List.of();
            }
        } catch (IOException absent) {
            return List.of();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return List.of();
        }
    }

    private static List<DeviceGroup> groups(String response) {
        Map<String, List<DeviceGroup.Instance>> instances = new TreeMap<>();
        Map<String, TreeMap<String, String>> attributes = new TreeMap<>();
        for (String line : response.lines().toList()) {
            String[] fields = line.split(",", -1);
            if (fields.length == 4) {
                String name = fields[1].strip();
                instances
                        .computeIfAbsent(name, any -> new ArrayList<>())
                        .add(new DeviceGroup.Instance(fields[0].strip(), true));
                attributes.put(
                        name,
                        new TreeMap<>(
                                Map.of("memory", fields[2].strip() + " MiB", "driver_version", fields[3].strip())));
            }
        }
        List<DeviceGroup> groups = new ArrayList<>();
        instances.forEach((name, all) -> groups.add(
                new DeviceGroup("nvidia", "gpu", name, all, attributes.getOrDefault(name, new TreeMap<>()))));
        return groups;
    }
}
