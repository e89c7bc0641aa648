package dev.steppe.client;

import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.provider.Providers;
import dev.steppe.client.setup.Prerequisite;
import dev.steppe.client.vault.TokenListener;
import dev.steppe.client.vault.VaultProvider;
import dev.steppe.jobspec.GroupSettings.Change;
import dev.steppe.jobspec.TaskVault;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Hands a task its Vault token, as its {@code vault} block says. Owned by the client's thread. */
final class VaultToken implements Prerequisite {
    private static final String FILE = "secrets/vault_token";
    /** Readable by whichever user a container runs as. */
    private static final int FILE_MODE = 0644;

    private final TaskRunner task;
    private final TaskVault settings;
    private final @Nullable VaultProvider vault;

    VaultToken(ClientParts parts, TaskRunner task, TaskVault settings) {
        this.task = task;
        this.settings = settings;
        vault = provider(parts);
    }

    private static @Nullable VaultProvider provider(ClientParts parts) {
        return parts.providers().find(Providers.VAULT).orElse(null) instanceof VaultProvider found ? found : null;
    }

    /** Revokes the token of a task and its leases, whichever client has obtained them. */
    static void revoke(ClientParts parts, TaskRunner task) {
        VaultProvider vault = provider(parts);
        if (vault != null && task.settings().vault() != null) {
            vault.logOut(task.workload(), true);
        }
    }

    @Override
    public void open(Receiver receiver) {
        if (vault == null) {
            receiver.fail(DriverFault.lasting(
                    "the task needs a Vault token, but this node does not use Vault; enable it in its agent"));
        } else {
            vault.logIn(task.workload(), settings, new Delivery(settings, receiver));
        }
    }

    @Override
    public void close() {
        if (vault != null) {
            vault.logOut(task.workload(), false);
        }
    }

    @Override
    public boolean outdatesTemplates() {
        return true;
    }

    private record Delivery(TaskVault settings, Receiver receiver) implements TokenListener {
        @Override
        public void onToken(String token, String namespace, boolean isNew) {
            Map<String, String> variables = new TreeMap<>();
            if (settings.isInEnv()) {
                variables.put("VAULT_TOKEN", token);
                if (!namespace.isEmpty()) {
                    variables.put("VAULT_NAMESPACE", namespace);
                }
            }
            Supply supply =
                    new Supply(variables, settings.isInFile() ? List.of(new File(FILE, FILE_MODE, token)) : List.of());
            if (isNew) {
                String mode = settings.mayExpire() ? "noop" : settings.changeMode();
                Change change = new Change(mode, settings.changeSignal(), List.of(), 0, false, 0);
                receiver.replace(supply, change, "Vault token replaced");
            } else {
                receiver.supply(supply);
            }
        }

        @Override
        public void onMissing(String message, boolean isRefused) {
            if (isRefused) {
                receiver.fail(DriverFault.passing("Vault token: " + message));
            } else {
                receiver.missing("Vault token: " + message);
            }
        }
    }
}
