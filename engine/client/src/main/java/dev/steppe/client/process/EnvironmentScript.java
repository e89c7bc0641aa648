package dev.steppe.client.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The file of shell commands that give a run its directory and environment. The task's own shell inherits it open:
 * variables such as {@code LD_PRELOAD} must not act on the programs before it, which have more rights. Comments at its
 * beginning record what another command needs to join the run.
 */
final class EnvironmentScript {
    /** Variables that shells keep for themselves. */
    private static final Set<String> OF_SHELLS =
            Set.of("BASHOPTS", "EUID", "LINENO", "OPTIND", "PPID", "SHELLOPTS", "UID");

    private static final String USER = "# user ";
    private static final String NAMESPACES = "# namespaces ";
    private static final String CAPABILITIES = "# capabilities ";

    private final Path file;
    private final Path volumes;

    EnvironmentScript(RunFiles files) {
        file = files.environment();
        volumes = files.volumes();
    }

    /**
     * Whom a run's processes belong to, and where they are.
     *
     * @param user empty = the client's
     * @param namespaces the run's own, by their names in {@code /proc}
     */
    record Membership(String user, List<String> namespaces, List<String> capabilities) {}

    Path file() {
        return file;
    }

    void write(Membership membership, Path workDir, Map<String, String> env) throws IOException {
        // Not a temporary file: ext4 sends a file to the disk at once that was created first and truncated then.
        // Several threads may start the same run.
        Path draft = file.resolveSibling("environment-" + Thread.currentThread().threadId() + ".new");
        Files.writeString(
                draft,
                USER + membership.user() + "\n"
                        + NAMESPACES + String.join(" ", membership.namespaces()) + "\n"
                        + CAPABILITIES + String.join(" ", membership.capabilities()) + "\n"
                        + commands(workDir, env));
        allowReading(draft);
        Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
    }

    /** The task's shell opens the file again through its descriptor. The private directory keeps others out. */
    private static void allowReading(Path file) throws IOException {
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    }

    /** Also readies the file of an earlier release for the task's shell. */
    Membership membership() throws IOException {
        allowReading(file);
        List<String> comments;
        try (Stream<String> lines = Files.lines(file)) {
            comments = lines.takeWhile(line -> line.startsWith("#")).toList();
        }
        return new Membership(
                String.join(" ", words(comments, USER)),
                Files.exists(volumes) ? List.of("mnt") : words(comments, NAMESPACES),
                words(comments, CAPABILITIES));
    }

    private static List<String> words(List<String> comments, String label) {
        List<String> words = new ArrayList<>();
        for (String comment : comments) {
            if (comment.startsWith(label) && comment.length() > label.length()) {
                words.addAll(List.of(comment.substring(label.length()).split(" ", -1)));
            }
        }
        return words;
    }

    private static String commands(Path directory, Map<String, String> env) {
        StringBuilder commands =
                new StringBuilder("cd ").append(quoted(directory.toString())).append(" || exit 126\n");
        commands.append("unset OLDPWD\n");
        StringBuilder others = new StringBuilder();
        env.forEach((name, value) -> {
            if (isIdentifier(name) && !OF_SHELLS.contains(name)) {
                commands.append("export ")
                        .append(name)
                        .append('=')
                        .append(quoted(value))
                        .append('\n');
            } else {
                others.append(' ').append(quoted(name + "=" + value));
            }
        });
        if (!others.isEmpty()) {
            commands.append("set -- /usr/bin/env").append(others).append(" \"$@\"\n");
        }
        return commands.toString();
    }

    private static boolean isIdentifier(String name) {
        boolean isStart = !name.isEmpty() && !Character.isDigit(name.charAt(0));
        return isStart && name.chars().allMatch(c -> c == '_' || (c < 128 && Character.isLetterOrDigit(c)));
    }

    /** The text as one word of a shell command. */
    static String quoted(String text) {
        return "'" + text.replace("'", "'\\''") + "'";
    }
}
