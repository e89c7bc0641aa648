package dev.steppe.jobspec;

import dev.steppe.base.OperatingFault;
import dev.steppe.model.job.Task;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What the {@code vault} block of a task adds to the identity with which it logs in. Read by servers.
 *
 * @param identityName of that identity
 * @param role empty = the default of the auth method
 * @param namespace of Vault; may be empty
 */
public record VaultClaims(String identityName, String role, String namespace) {
    /** Null if the task has no such block. */
    public static @Nullable VaultClaims of(Task task) {
        Map<String, Json> fields;
        try {
            fields = CanonicalFields.MEANING.of(
                    JobBlocks.TASK, KeptFields.together(task.opaque(), task.loose(), Set.of()));
        } catch (OperatingFault unreadable) {
            return null; // No client starts the task.
        }
        ObjectReader vault =
                new ObjectReader(new Json.Obj(fields, Json.Place.START), "", Problems.forgiving()).object("Vault");
        return vault == null
                ? null
                : new VaultClaims(
                        "vault_" + vault.text("Cluster", "default"),
                        vault.text("Role", ""),
                        vault.text("Namespace", ""));
    }
}
