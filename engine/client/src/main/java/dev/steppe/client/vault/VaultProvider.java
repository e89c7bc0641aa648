package dev.steppe.client.vault;

import dev.steppe.base.OperatingFault;
import dev.steppe.client.provider.DataQuery;
import dev.steppe.client.provider.DataResult;
import dev.steppe.client.provider.Provider;
import dev.steppe.client.provider.ProviderConfig;
import dev.steppe.client.provider.Providers;
import dev.steppe.client.provider.Workload;
import dev.steppe.jobspec.TaskVault;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Gives tasks their Vault tokens, and their templates the secrets that those tokens may read. The client has no token
 * of its own. Calls take effect in their order, on the provider's thread. Any thread.
 */
public final class VaultProvider implements Provider {
    private final VaultParts parts;
    private final VaultFingerprint fingerprint;
    /** By the name of the task's file; look-up only. */
    private final Map<String, TaskSession> sessions = new HashMap<>();

    VaultProvider(VaultConfig config, ProviderConfig.Context context) {
        parts = new VaultParts(
                config,
                new VaultThread(),
                new VaultConnections(config),
                new VaultFiles(context.directory().resolve("vault")),
                context.identities());
        fingerprint = new VaultFingerprint(parts, context.attributesChanged());
    }

    @Override
    public String name() {
        return Providers.VAULT;
    }

    /** Revokes the tokens of the allocations that have ended. */
    @Override
    public void start(Set<String> restored) {
        parts.thread().execute(() -> {
            fingerprint.request();
            for (String name : parts.files().namesOutside(restored)) {
                revokeStored(name);
            }
        });
    }

    private void revokeStored(String name) {
        Credentials left = parts.files().load(name);
        if (left != null) {
            Revocation.start(parts, left);
        }
        parts.files().delete(name);
    }

    @Override
    public Map<String, String> attributes() {
        return fingerprint.attributes();
    }

    /** Obtains a token for a task, or continues with that of an earlier client, and keeps it valid. */
    public void logIn(Workload task, TaskVault settings, TokenListener listener) {
        parts.thread().execute(() -> {
            TaskSession session = new TaskSession(parts, task, settings, listener);
            sessions.put(VaultFiles.nameOf(task), session);
            session.open();
        });
    }

    /**
     * Ends the renewals and watches of a task, if it is logged in.
     *
     * @param isRevoked false leaves the token and its leases to the next {@link #logIn}, also of a later client
     */
    public void logOut(Workload task, boolean isRevoked) {
        parts.thread().execute(() -> {
            TaskSession session = sessions.remove(VaultFiles.nameOf(task));
            if (session != null) {
                session.close(isRevoked);
            } else if (isRevoked) {
                revokeStored(VaultFiles.nameOf(task));
            }
        });
    }

    /** The first result follows the reader's {@link #logIn}, which must precede the call. */
    @Override
    public Watch watch(Workload reader, DataQuery query, Consumer<DataResult> listener) {
        Subscription subscription = new Subscription();
        parts.thread().execute(() -> subscription.open(reader, query, listener));
        return subscription;
    }

    private final class Subscription implements Watch {
        private Runnable end = () -> {};

        void open(Workload reader, DataQuery query, Consumer<DataResult> listener) {
            try {
                TaskSession session = sessionOf(reader);
                SecretWatch watch = new SecretWatch(parts, session, query, requestOf(query), listener);
                session.add(watch);
                end = () -> session.remove(watch);
            } catch (OperatingFault refusal) {
                listener.accept(new DataResult.Failed(String.valueOf(refusal.getMessage())));
            }
        }

        @Override
        public void close() {
            parts.thread().execute(() -> end.run());
        }
    }

    private TaskSession sessionOf(Workload reader) throws OperatingFault {
        TaskSession session = sessions.get(VaultFiles.nameOf(reader));
        if (session == null) {
            throw new OperatingFault("the task has no Vault token; add a vault block to it");
        }
        return session;
    }

    private SecretRequest requestOf(DataQuery query) throws OperatingFault {
        SecretRequest request = SecretRequest.of(query);
        if (request.isLogin() && parts.config().tls().certificate() != null) {
            throw new OperatingFault("a template may not log in, as it would do so with the node's certificate");
        }
        return request;
    }

    /** Tokens and leases remain valid, as tasks outlive their client. */
    @Override
    public void close() {
        parts.thread().close();
        parts.connections().close();
    }
}
