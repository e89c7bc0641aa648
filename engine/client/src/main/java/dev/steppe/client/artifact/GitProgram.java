package dev.steppe.client.artifact;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Runs the machine's git for one clone. It speaks network protocols only, also for submodules and redirections, so no
 * repository can make it read local files or run a helper. Secrets are passed in its environment: arguments are visible
 * to every user, and the address is written into the clone. Owned by one thread.
 */
final class GitProgram {
    private static final List<String> INHERITED =
            List.of("PATH", "HOME", "SSL_CERT_FILE", "SSL_CERT_DIR", "GIT_SSL_CAINFO");
    private static final List<String> PROXIES = List.of("http_proxy", "https_proxy", "no_proxy");
    private static final int MESSAGE_MAX_BYTES = 600;

    private final Map<String, String> environment = new TreeMap<>();
    private final Path scratch;
    private final long timeoutMs;
    private final long startNs = System.nanoTime();
    private int settingCount;

    /** {@code scratch} is an empty directory that only the client can enter. */
    GitProgram(ArtifactFetcher fetcher, Path scratch) {
        this.scratch = scratch;
        timeoutMs = fetcher.limits.gitTimeoutMs();
        fetcher.environment.forEach((name, value) -> {
            String lower = name.toLowerCase(Locale.ROOT);
            if (PROXIES.contains(lower)) {
                environment.merge(lower, value, (other, own) -> name.equals(lower) ? other : own);
            } else if (INHERITED.contains(name) || fetcher.limits.gitVariables().contains(name)) {
                environment.put(name, value);
            }
        });
        environment.put("GIT_ALLOW_PROTOCOL", "https:http:ssh:git");
        environment.put("GIT_TERMINAL_PROMPT", "0");
        environment.putIfAbsent("GIT_SSH_COMMAND", "ssh -o BatchMode=yes");
        set("core.hooksPath", "/dev/null");
        set("http.lowSpeedLimit", "1");
        set("http.lowSpeedTime", "60");
    }

    private void set(String key, String value) {
        environment.put("GIT_CONFIG_KEY_" + settingCount, key);
        environment.put("GIT_CONFIG_VALUE_" + settingCount, value);
        environment.put("GIT_CONFIG_COUNT", Integer.toString(++settingCount));
    }

    /** Headers and credentials go only to the server of {@code address}; {@code sshKey} may be empty. */
    void authenticate(ArtifactAddress address, ArtifactRequest request, byte[] sshKey) throws IOException {
        URI uri = address.uri();
        String header = "http." + uri.getScheme() + "://" + uri.getRawAuthority() + "/.extraHeader";
        if (!address.authorization().isEmpty()) {
            set(header, "Authorization: " + address.authorization());
        }
        request.headers().forEach((name, value) -> set(header, name + ": " + value));
        if (request.isInsecure()) {
            set("http.sslVerify", "false");
        }
        if (sshKey.length > 0) {
            Path file = Files.createFile(
                    scratch.resolve("key"),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            // ssh refuses a key whose last line has no end.
            Files.writeString(file, new String(sshKey, StandardCharsets.UTF_8).strip() + "\n");
            environment.put("STEPPE_SSH_KEY", file.toString());
            environment.merge("GIT_SSH_COMMAND", " -o IdentitiesOnly=yes -i \"$STEPPE_SSH_KEY\"", String::concat);
        }
    }

    /** Runs one command of git in {@code directory}, and throws with its words if it fails. */
    void run(Path directory, List<String> arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of("git"));
        command.addAll(arguments);
        Path output = scratch.resolve("output");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().clear();
        builder.environment().putAll(environment);
        Process git;
        try {
            git = builder.start();
        } catch (IOException e) {
            throw new IOException("git cannot be started; install it on the node", e);
        }
        try {
            git.getOutputStream().close();
            long leftMs = timeoutMs - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
            if (!git.waitFor(timeoutMs == 0 ? Long.MAX_VALUE : leftMs, TimeUnit.MILLISECONDS)) {
                throw new IOException("it takes longer than the client's git_timeout");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("it was cancelled");
        } finally {
            kill(git);
        }
        if (git.exitValue() != 0) {
            throw new IOException("git " + arguments.get(0) + " failed: " + message(output));
        }
    }

    private static void kill(Process git) {
        if (git.isAlive()) {
            List<ProcessHandle> helpers = git.descendants().toList();
            git.destroyForcibly();
            helpers.forEach(ProcessHandle::destroyForcibly);
            git.onExit().join();
        }
    }

    /** The address of a submodule or a proxy may have a password. */
    private static String message(Path output) throws IOException {
        try (InputStream in = Files.newInputStream(output)) {
            String text = new String(in.readNBytes(MESSAGE_MAX_BYTES), StandardCharsets.UTF_8);
            List<String> words = new ArrayList<>(List.of(text.strip().split("\\s+", -1)));
            if (in.read() >= 0) {
                words.set(words.size() - 1, "…");
            }
            words.replaceAll(word -> word.contains("://") ? ArtifactAddress.redacted(word) : word);
            return String.join(" ", words);
        }
    }
}
