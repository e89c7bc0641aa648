package dev.steppe.client.process;

import dev.steppe.client.driver.DriverFault;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Map;

/** The user that runs a task. Only a client that is root can choose. */
final class TaskUser {
    private static final String DEFAULT = "nobody";
    private static final String ROOT_ID = "0";
    private static final int PASSWD_HOME_COLUMN = 5;
    private static final String OWN_ID = id("");

    private TaskUser() {}

    static boolean isRoot() {
        return OWN_ID.equals(ROOT_ID);
    }

    /** What a driver that promises an own user and limits cannot do here; empty if nothing. */
    static String restriction(String problemOfLimits) {
        String sameUser = isRoot() ? "" : "tasks run as the client's user, because the client is not root";
        return sameUser + (sameUser.isEmpty() || problemOfLimits.isEmpty() ? "" : "; ") + problemOfLimits;
    }

    /** The user {@code wanted}, or {@code whenEmpty}; empty if that is the client's own. */
    static String of(String wanted, String whenEmpty) throws DriverFault {
        String user = wanted.isEmpty() ? whenEmpty : wanted;
        if (user.isEmpty()) {
            return "";
        }
        String id = id(user);
        if (id.isEmpty()) {
            throw DriverFault.lasting("this node has no user \"" + user + "\"");
        }
        if (id.equals(OWN_ID)) {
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

    /** Refuses a task whose {@code user} could not enter a directory above its own; empty is the client's user. */
    static void checkAccess(String user, Path taskDirectory) throws DriverFault, IOException {
        if (user.isEmpty()) {
            return;
        }
        Path real = taskDirectory.toRealPath();
        for (int depth = 1; depth < real.getNameCount(); depth++) {
            Path above = Path.of("/").resolve(real.subpath(0, depth));
            if (!Files.getPosixFilePermissions(above).contains(PosixFilePermission.OTHERS_EXECUTE)
                    && !canEnter(user, above)) {
                throw DriverFault.lasting("the user \"" + user + "\" cannot enter " + above
                        + ", which holds the task's directory: run chmod o+x on it, or move the client's data_dir");
            }
        }
    }

    /** The kernel decides: the user may be the owner, in the group, or in an access list. */
    private static boolean canEnter(String user, Path directory) throws IOException {
        String script =
                "exec setpriv --reuid=\"$1\" --regid=\"$(id -g \"$1\")\" --init-groups sh -c 'cd \"$0\"' \"$2\"";
        Process process = new ProcessBuilder("/bin/sh", "-c", script, "probe", user, directory.toString())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        return ProcessSignals.waitFor(process) == 0;
    }

    /**
     * {@code USER}, {@code LOGNAME} and {@code HOME}. A user without a home, such as {@code nobody}, gets the task's
     * directory.
     *
     * @param user empty = the client's
     */
    static Map<String, String> login(String user, Path taskDirectory) {
        String name = System.getProperty("user.name");
        String home = System.getProperty("user.home");
        if (!user.isEmpty()) {
            String[] entry = output("getent", "passwd", "--", user).split(":", -1);
            boolean isFound = entry.length > PASSWD_HOME_COLUMN;
            name = isFound ? entry[0] : user;
            home = isFound ? entry[PASSWD_HOME_COLUMN] : "";
        }
        boolean hasHome = home.startsWith("/") && Files.isDirectory(Path.of(home));
        return Map.of("USER", name, "LOGNAME", name, "HOME", hasHome ? home : taskDirectory.toString());
    }

    /** The number of a user, of this process's if the name is empty; empty if there is no such user. */
    private static String id(String user) {
        return user.isEmpty() ? output("id", "-u") : output("id", "-u", "--", user);
    }

    /** What a command prints; empty if it fails. */
    private static String output(String... command) {
        try {
            Process process = new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return ProcessSignals.waitFor(process) == 0 ? output.strip() : "";
        } catch (IOException e) {
            return "";
        }
    }
}
