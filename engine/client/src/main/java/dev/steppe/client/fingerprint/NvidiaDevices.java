package dev.steppe.client.fingerprint;

import dev.steppe.model.node.DeviceGroup;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** The GPUs that {@code nvidia-smi} lists, one group for each model. */
final class NvidiaDevices {
    private static final long TIMEOUT_MS = 20_000;

    private NvidiaDevices() {}

    /**
     * The devices that {@code program} lists; none if the machine does not have the program.
     *
     * @throws IOException if the program fails or hangs, which says nothing about the devices
     */
    static List<DeviceGroup> listedBy(String program) throws IOException {
        return listedBy(program, TIMEOUT_MS);
    }

    static List<DeviceGroup> listedBy(String program, long timeoutMs) throws IOException {
        String[] command = {
            program, "--query-gpu=uuid,name,memory.total,driver_version", "--format=csv,noheader,nounits"
        };
        Process process;
        try {
            process = new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
        } catch (IOException absent) {
            return List.of();
        }
        // The pipe holds the lines of hundreds of GPUs, so the program can end before any is read.
        try (InputStream output = process.getInputStream()) {
            process.getOutputStream().close();
            if (!process.waitFor(timeoutMs, TimeUnit.MILLISECONDS)) {
                throw new IOException(program + " has not ended within " + timeoutMs + " ms");
            } else if (process.exitValue() != 0) {
                throw new IOException(program + " has ended with code " + process.exitValue());
            }
            // Not to the end of the stream, which a child of the program may hold open.
            return groups(new String(output.readNBytes(output.available()), StandardCharsets.UTF_8));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(program + " was interrupted", e);
        } finally {
            if (process.isAlive()) {
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly();
            }
        }
    }

    private static List<DeviceGroup> groups(String response) {
        Map<String, List<DeviceGroup.Instance>> instances = new TreeMap<>();
        Map<String, TreeMap<String, String>> attributes = new TreeMap<>();
        for (String line : response.lines().toList()) {
            String[] fields = line.split(",", -1);
            // A value that the program could not read is in brackets, such as [Unknown Error].
            if (fields.length == 4
                    && !fields[0].startsWith("[")
                    && !fields[1].strip().startsWith("[")) {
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
