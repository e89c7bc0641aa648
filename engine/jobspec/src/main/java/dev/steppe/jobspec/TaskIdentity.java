package dev.steppe.jobspec;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * An {@code identity} block of a task.
 *
 * @param audience as written
 * @param ttlMs 0 = its tokens do not expire
 * @param variable the environment variable with the token; empty = none
 * @param file the path of the file with the token, from the task's directory; empty = none
 * @param changeMode what a renewal does to the running task: {@code noop}, {@code restart} or {@code signal}
 */
public record TaskIdentity(
        String name,
        List<String> audience,
        long ttlMs,
        String variable,
        String file,
        String changeMode,
        String changeSignal) {
    /** The name of the identity that is meant for the HTTP API. */
    public static final String DEFAULT_NAME = "default";

    /** The audience that the default identity always has, and that the HTTP API demands. */
    public static final String API_AUDIENCE = "nomadproject.io";

    /** A token states its times in whole seconds, and is renewed after half of its life. */
    public static final long TTL_MIN_MS = 2_000;

    private static final int NAME_MAX_LENGTH = 128;

    /** Takes a copy. */
    public TaskIdentity {
        audience = List.copyOf(audience);
    }

    /** Whether the task itself gets the token. */
    public boolean isExposed() {
        return !variable.isEmpty() || !file.isEmpty();
    }

    /** The identities of a task, the default one first. {@code named} are the blocks of its list. */
    static List<TaskIdentity> read(ObjectReader task, List<ObjectReader> named) {
        List<ObjectReader> blocks = new ArrayList<>(named);
        if (task.has("Identity")) {
            blocks.add(0, task.part("Identity"));
        }
        Map<String, TaskIdentity> identities = new LinkedHashMap<>();
        for (ObjectReader block : blocks) {
            TaskIdentity identity = read(block);
            if (identities.putIfAbsent(identity.name(), identity) != null) {
                block.problem("Name", "is " + JsonText.printable(identity.name()) + " twice; rename one identity");
            }
        }
        return List.copyOf(identities.values());
    }

    private static TaskIdentity read(ObjectReader block) {
        String name = block.text("Name", DEFAULT_NAME);
        if (!isName(name)) {
            block.problem("Name", "must have 1 to " + NAME_MAX_LENGTH + " letters, digits, - and _");
        }
        long ttlMs = block.timeMs("TTL", 0);
        if (ttlMs > 0 && ttlMs < TTL_MIN_MS) {
            block.problem("TTL", "is too short to renew the token in time; write at least 2s");
        }
        String mode = block.keyword("ChangeMode", "noop");
        String signal = mode.equals("signal") ? block.text("ChangeSignal", "") : "";
        if (!List.of("noop", "restart", "signal").contains(mode)) {
            block.problem("ChangeMode", "is " + JsonText.printable(mode) + "; write noop, restart or signal");
        } else if (mode.equals("signal") && signal.isEmpty()) {
            block.problem("ChangeSignal", "is missing; name a signal such as SIGHUP");
        }
        boolean isDefault = name.equals(DEFAULT_NAME);
        String variable = isDefault ? "NOMAD_TOKEN" : "NOMAD_TOKEN_" + name;
        String defaultFile = isDefault ? "secrets/nomad_token" : "secrets/nomad_" + name + ".jwt";
        return new TaskIdentity(
                name,
                block.texts("Audience", List.of()),
                ttlMs,
                block.flag("Env", false) ? variable : "",
                block.flag("File", false) ? block.text("Filepath", defaultFile) : "",
                mode,
                signal);
    }

    private static boolean isName(String name) {
        return !name.isEmpty()
                && name.length() <= NAME_MAX_LENGTH
                && name.chars().allMatch(c -> (c < 0x80 && Character.isLetterOrDigit(c)) || c == '-' || c == '_');
    }
}
