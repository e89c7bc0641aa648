package dev.steppe.client.process;

import dev.steppe.client.driver.DriverFault;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The user that runs a task. Only a client that is root can choose.
 *
 * @param groups the numbers of all its groups, the primary one first
 */
record TaskUser(String name, String uid, List<String> groups, String home) {
    private static final String DEFAULT = "nobody";
    private static final String ROOT_ID = "0";
    private static final int PASSWD_UID_COLUMN = 2;
    private static final int PASSWD_HOME_COLUMN = 5;
    private static final int OWNER_MAY_ENTER = 0100;
    private static final int GROUP_MAY_ENTER = 0010;
    private static final int OTHERS_MAY_ENTER = 0001;
    /** A look-up starts two programs, which costs more than the rest of a task's start. */
    private static final long CACHE_NS = TimeUnit.SECONDS.toNanos(10);

    private static final Map<String, Cached> CACHE = new ConcurrentHashMap<>();
    private static final TaskUser OWN = new TaskUser(
            System.getProperty("user.name"), output("id", "-u"), List.of(), System.getProperty("user.home"));

    private record Cached(TaskUser user, long readNs) {}

    static boolean isRoot() {
        return OWN.uid.equals(ROOT_ID);
    }

    /** The user with this name or number; the client's own if it is empty. */
    static TaskUser named(String name) throws DriverFault {
        if (name.isEmpty()) {
            return OWN;
        }
        Cached cached = CACHE.compute(name, (key, known) -> {
            boolean isFresh = known != null && System.nanoTime() - known.readNs() < CACHE_NS;
            return isFresh
                    ? known
                    : lookUp(name)
                            .map(user -> new Cached(user, System.nanoTime()))
                            .orElse(null);
        });
        if (cached == null) {
            throw DriverFault.lasting("this node has no user \"" + name + "\"");
        }
        return cached.user();
    }

    private static Optional<TaskUser> lookUp(String name) {
        String[] entry = output("getent", "passwd", "--", name).split(":", -1);
        String groups = entry.length > PASSWD_HOME_COLUMN ? output("id", "-G", "--", entry[0]) : "";
        return groups.isEmpty()
                ? Optional.empty()
                : Optional.of(new TaskUser(
                        entry[0], entry[PASSWD_UID_COLUMN], List.of(groups.split(" ", -1)), entry[PASSWD_HOME_COLUMN]));
    }

    /** The user {@code wanted}, or {@code whenEmpty}; empty if that is the client's own. */
    static String of(String wanted, String whenEmpty) throws DriverFault {
        String user = wanted.isEmpty() ? whenEmpty : wanted;
        if (named(user).isOwn()) {
            return "";
        }
        if (!isRoot()) {
            throw DriverFault.lasting(
                    "the task wants to run as \"" + user + "\", but only a client that runs as root can change users");
        }
        return user;
    }

    /** A user that is not root: {@code nobody} unless the job names one, or the client's own if it is not root. */
    static String withoutRights(String driver, String wanted) throws DriverFault {
        String user = of(wanted, isRoot() ? DEFAULT : "");
        if (isRoot() && user.isEmpty()) {
            throw notAsRoot(driver);
        }
        return user;
    }

    static DriverFault notAsRoot(String driver) {
        return DriverFault.lasting(
                "the driver " + driver + " runs nothing as root; name another user, or use the driver raw_exec");
    }

    TaskUser withGroups(List<String> more) {
        return new TaskUser(
                name, uid, Stream.concat(groups.stream(), more.stream()).toList(), home);
    }

    /** Whether the client runs as this user. */
    boolean isOwn() {
        return uid.equals(OWN.uid);
    }

    /** The options of {@code setpriv} for the user's groups, and against gaining rights. */
    List<String> groupOptions() {
        return List.of("--regid=" + groups.get(0), "--groups=" + String.join(",", groups), "--no-new-privs");
    }

    /** The topmost directory above {@code directory} that the user may not enter. */
    Optional<Path> closedAbove(Path directory) throws IOException {
        for (int depth = 1; depth < directory.getNameCount() && !isOwn(); depth++) {
            Path above = directory.getRoot().resolve(directory.subpath(0, depth));
            Map<String, Object> attributes = Files.readAttributes(above, "unix:mode,uid,gid");
            int needed = uid.equals(String.valueOf(attributes.get("uid")))
                    ? OWNER_MAY_ENTER
                    : groups.contains(String.valueOf(attributes.get("gid"))) ? GROUP_MAY_ENTER : OTHERS_MAY_ENTER;
            if (attributes.get("mode") instanceof Integer mode && (mode & needed) == 0) {
                return Optional.of(above);
            }
        }
        return Optional.empty();
    }

    /** Refuses a task that sees the machine as it is, and could not enter a directory above its own. */
    void checkAccess(Path taskDirectory) throws DriverFault, IOException {
        Optional<Path> closed = closedAbove(taskDirectory.toRealPath());
        if (closed.isPresent() && !canEnter(taskDirectory.resolve(".."))) {
            throw DriverFault.lasting("the user \"" + name + "\" cannot enter " + closed.get()
                    + ", which holds the task's directory: run chmod o+x on it, or move the client's data_dir");
        }
    }

    /** The kernel decides, since an access list may allow what the mode does not. */
    private boolean canEnter(Path directory) {
        String script = "exec setpriv --reuid=" + uid + " " + String.join(" ", groupOptions())
                + " sh -c 'cd \"$0\" && echo entered' \"$0\"";
        return !output("/bin/sh", "-c", script, directory.normalize().toString())
                .isEmpty();
    }

    /** What a command prints; empty if it fails. */
    private static String output(String... command) {
        try {
            Process process = new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return SignalSender.waitFor(process) == 0 ? output.strip() : "";
        } catch (IOException e) {
            return "";
        }
    }
}
