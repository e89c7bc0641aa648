package dev.steppe.client.docker;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.TaskOptions;
import dev.steppe.text.DurationText;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Where the image of a task comes from. Tasks with equal sources share a pull.
 *
 * @param name with its tag or digest; without either, an engine would pull all tags
 * @param archive a file in the task's {@code local/} that is loaded in place of a pull; empty if none
 * @param isForced whether the task starts only after a successful pull
 * @param login the task's own; if it is empty, the node's is used
 * @param isAuthOptional whether a refused pull is repeated without credentials
 * @param verifiesTls whether the registry needs a valid certificate; only Podman can do without
 * @param timeoutMs of one whole pull; 0 = none, as long as the engine reports progress
 */
record ImageSource(
        String name,
        String archive,
        boolean isForced,
        RegistryLogin login,
        boolean isAuthOptional,
        boolean verifiesTls,
        long timeoutMs) {
    private static final List<String> SCHEMES = List.of("docker://", "https://");
    private static final List<String> OTHER_TRANSPORTS =
            List.of("containers-storage", "dir", "docker-archive", "docker-daemon", "oci", "oci-archive", "tarball");

    /** Reads the options that both drivers have. */
    static ImageSource of(TaskOptions config, EngineSettings settings) throws DriverFault {
        Map<String, String> auth = config.textMap("auth");
        String timeout = config.text("image_pull_timeout", "0");
        long timeoutNanos = DurationText.nanosOf(timeout);
        if (timeoutNanos < 0) {
            throw DriverFault.lasting(
                    "\"image_pull_timeout\" in the task's config must be a duration such as 10m, not \"" + timeout
                            + "\"");
        }
        return new ImageSource(
                exactName(config.text("image")),
                config.text("load", ""),
                config.flag("force_pull", false),
                new RegistryLogin(
                        auth.getOrDefault("username", ""),
                        auth.getOrDefault("password", ""),
                        auth.getOrDefault("identitytoken", ""),
                        auth.getOrDefault("server_address", "")),
                config.flag("auth_soft_fail", false),
                !"false".equals(auth.get("tls_verify")),
                timeoutNanos == 0 ? settings.pullTimeoutMs() : TimeUnit.NANOSECONDS.toMillis(timeoutNanos));
    }

    private static String exactName(String written) throws DriverFault {
        String name = written;
        for (String scheme : SCHEMES) {
            name = name.startsWith(scheme) ? name.substring(scheme.length()) : name;
        }
        if (name.contains("@") && name.indexOf('@') < name.lastIndexOf('/')) {
            throw DriverFault.lasting("\"image\" in the task's config contains credentials; move them to \"auth\"");
        }
        for (String transport : OTHER_TRANSPORTS) {
            if (name.startsWith(transport + ":")) { // Podman would read any file of the machine.
                throw DriverFault.lasting("\"image\" in the task's config has the transport " + transport
                        + "; name the image, and its archive by \"load\"");
            }
        }
        boolean isExact = name.contains("@") || name.indexOf(':', name.lastIndexOf('/') + 1) >= 0;
        return isExact ? name : name + ":latest";
    }

    /** Whether the image is fetched even if the engine has one of that name. */
    boolean isRepeated() {
        return isForced || name.endsWith(":latest");
    }
}
