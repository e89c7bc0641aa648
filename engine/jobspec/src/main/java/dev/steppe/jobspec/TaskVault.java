package dev.steppe.jobspec;

import dev.steppe.model.condition.Constraint;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The {@code vault} block of a task, or the one that it inherits.
 *
 * @param role empty = the default role of Vault's auth method
 * @param namespace empty = that of the node's agent
 * @param changeMode what a new token does to the running task: {@code restart}, {@code signal} or {@code noop}
 * @param mayExpire whether the token is neither renewed nor replaced
 */
public record TaskVault(
        String role,
        String namespace,
        boolean isInEnv,
        boolean isInFile,
        String changeMode,
        String changeSignal,
        boolean mayExpire) {
    /** The workload identity with which the task logs in. */
    public static final String IDENTITY = "vault_default";

    /** The attribute by which a client states whether it uses Vault: {@code true} or {@code false}. */
    public static final String ATTRIBUTE = "vault.enabled";

    static final String DEFAULT_SIGNAL = "SIGHUP";

    private static final String FIELD = "Vault";

    /** Nodes that are not Steppe's clients have no such attribute, and take the task as they take any other. */
    private static final Constraint NODE_HAS_VAULT = new Constraint("${attr." + ATTRIBUTE + "}", "!=", "false");

    /** The task's {@code own} constraints, and if it has the block, the one that keeps it off nodes without Vault. */
    static List<Constraint> constraints(ObjectReader task, List<Constraint> own) {
        List<Constraint> all = new ArrayList<>(own);
        if (task.object().field(FIELD) instanceof Json.Obj && !all.contains(NODE_HAS_VAULT)) {
            all.add(NODE_HAS_VAULT);
        }
        return all;
    }

    /** Null if the task has no such block. {@code warnings} receives each field without an effect, and a message. */
    static @Nullable TaskVault read(ObjectReader task, BiConsumer<String, String> warnings) {
        ObjectReader block = task.object(FIELD);
        if (block == null) {
            return null;
        }
        if (!block.texts("Policies", List.of()).isEmpty()) {
            warnings.accept(
                    block.pathOf("Policies"),
                    "has no effect: a token has the policies of its role. Give these policies to a role of Vault's JWT"
                            + " auth method, and name it in role");
        }
        String cluster = block.text("Cluster", "default");
        if (!cluster.equals("default")) {
            block.problem(
                    "Cluster", "is " + JsonText.printable(cluster) + ", but a client uses only one Vault; remove it");
        }
        String namespace = block.text("Namespace", "");
        if (!isNamespace(namespace)) {
            block.problem("Namespace", "must consist of ASCII characters, without spaces");
        }
        String mode = block.keyword("ChangeMode", "restart");
        if (!List.of("restart", "signal", "noop").contains(mode)) {
            block.problem("ChangeMode", "is " + JsonText.printable(mode) + "; write restart, signal or noop");
        }
        return new TaskVault(
                block.text("Role", ""),
                namespace,
                block.flag("Env", true),
                !block.flag("DisableFile", false),
                mode,
                block.text("ChangeSignal", DEFAULT_SIGNAL),
                block.flag("AllowTokenExpiration", false));
    }

    /** Whether {@code text} can name a namespace in a header; it may be empty. */
    public static boolean isNamespace(String text) {
        return text.chars().allMatch(letter -> letter > ' ' && letter < 0x7F);
    }
}
