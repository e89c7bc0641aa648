package dev.steppe.client.vault;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.client.provider.DataQuery;
import dev.steppe.client.provider.DataResult;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Follows one query of a task. A secret that Vault generates, by a write or with a lease, is kept with the task's
 * {@link Credentials}, renewed, and requested again before it ends. Any other secret is polled, as Vault announces no
 * change. Owned by the provider's thread.
 */
final class SecretWatch {
    private final VaultParts parts;
    private final TaskSession session;
    private final DataQuery query;
    private final SecretRequest request;
    private final Consumer<DataResult> listener;
    private final Steps steps;

    /** The secrets engine at the path; null if it has to be looked up. */
    private @Nullable JsonNode mount;

    private @Nullable JsonNode polled;
    private @Nullable DataResult published;

    SecretWatch(
            VaultParts parts,
            TaskSession session,
            DataQuery query,
            SecretRequest request,
            Consumer<DataResult> listener) {
        this.parts = parts;
        this.session = session;
        this.query = query;
        this.request = request;
        this.listener = listener;
        steps = new Steps(parts.thread());
    }

    /** Begins, or goes on with a new token. */
    void resume() {
        Credentials.Secret kept = session.credentials().secretOf(query);
        if (kept == null || kept.lease().hasEnded(parts.epochMs())) {
            fetch();
        } else {
            follow(kept);
        }
    }

    void stop() {
        steps.cancel();
    }

    boolean endsWithToken() {
        Credentials.Secret kept = session.credentials().secretOf(query);
        return kept != null && kept.endsWithToken();
    }

    private void fetch() {
        if (session.hasLapsed()) {
            publish(new DataResult.Failed("the Vault token has expired, as allow_token_expiration lets it"));
        } else if (mount != null || request.isWrite()) {
            fetchAt(mount == null ? MissingNode.getInstance() : mount);
        } else {
            steps.await(session.send(request.mountLookup()), response -> {
                if (response.isTransient()) {
                    failed(response, this::fetch);
                } else {
                    fetchAt(response.body().path("data")); // After a refusal, the read tells what is wrong.
                }
            });
        }
    }

    private void fetchAt(JsonNode engine) {
        steps.await(session.send(request.toVault(engine)), response -> {
            mount = response.isSuccess() ? engine : null;
            if (response.isSuccess()) {
                onSecret(response.body());
            } else if (!response.isAbsent()) {
                failed(response, this::fetch);
            } else if (request.isList()) {
                publish(new DataResult.Absent());
                steps.after(parts.config().pollIntervalMs(), this::fetch);
            } else {
                publish(new DataResult.Absent());
                steps.retry(this::fetch); // A task may be waiting for it.
            }
        });
    }

    private void onSecret(JsonNode response) {
        Lease lease = leaseOf(response);
        if (lease == null) {
            publish(new DataResult.Present(SecretValues.of(query.function(), unlessRepeated(response))));
            steps.after(pollIntervalMs(response.path("data")), this::fetch);
        } else {
            keep(new Credentials.Secret(query, response, lease));
        }
    }

    /** Every poll has another request ID, which is no change of the secret. */
    private JsonNode unlessRepeated(JsonNode response) {
        if (polled instanceof ObjectNode before
                && response instanceof ObjectNode now
                && before.deepCopy().without("request_id").equals(now.deepCopy().without("request_id"))) {
            return before;
        }
        polled = response;
        return response;
    }

    /** Null if the secret is not generated, and so is polled. */
    private @Nullable Lease leaseOf(JsonNode response) {
        long nowMs = parts.epochMs();
        JsonNode data = response.path("data");
        if (!response.path("lease_id").asText("").isEmpty()) {
            return Lease.of(response, nowMs);
        } else if (!request.isWrite()) {
            return null;
        } else if (response.hasNonNull("auth")) {
            return Lease.of(response.path("auth"), nowMs).withoutRenewal();
        } else if (data.has("certificate") && data.has("expiration")) {
            long leftMs = TimeUnit.SECONDS.toMillis(data.path("expiration").asLong()) - nowMs;
            // If the clocks disagree, the next certificate will seem expired as well.
            return Lease.fixed(leftMs > 0 ? leftMs : parts.config().pollIntervalMs(), nowMs);
        }
        return Lease.fixed(TimeUnit.SECONDS.toMillis(data.path("secret_id_ttl").asLong()), nowMs);
    }

    /** The password of a static role is read again right after its rotation. */
    private long pollIntervalMs(JsonNode data) {
        long intervalMs = parts.config().pollIntervalMs();
        boolean isRotated = data.has("last_vault_rotation") && data.path("ttl").asLong(-1) >= 0;
        return isRotated
                ? Math.min(
                        intervalMs, TimeUnit.SECONDS.toMillis(data.path("ttl").asLong() + 1))
                : intervalMs;
    }

    private void keep(Credentials.Secret secret) {
        session.keep(session.credentials().with(secret));
        follow(secret);
    }

    private void follow(Credentials.Secret secret) {
        publish(new DataResult.Present(SecretValues.of(query.function(), secret.response())));
        Lease lease = secret.lease();
        if (lease.isEndless()) {
            steps.cancel();
        } else {
            steps.after(
                    lease.delayMs(parts.epochMs(), ThreadLocalRandom.current()),
                    lease.isRenewable() ? () -> renew(secret) : this::fetch);
        }
    }

    private void renew(Credentials.Secret secret) {
        Lease lease = secret.lease();
        String incrementS = Long.toString(TimeUnit.MILLISECONDS.toSeconds(lease.firstMs()));
        VaultRequest renewal =
                VaultRequest.post("sys/leases/renew", Map.of("lease_id", secret.leaseId(), "increment", incrementS));
        steps.await(session.send(renewal), response -> {
            if (response.isSuccess()) {
                keep(secret.with(lease.renewed(response.body(), parts.epochMs())));
            } else if (response.isForbidden()) {
                session.verify();
                keep(secret.with(lease.withoutRenewal()));
            } else if (response.isTransient() && !lease.hasEnded(parts.epochMs())) {
                failed(response, () -> renew(secret));
            } else {
                fetch();
            }
        });
    }

    private void failed(VaultResponse response, Runnable again) {
        if (response.isForbidden()) {
            session.verify();
        }
        boolean lacksRight = response.isForbidden() && !response.namesInvalidToken();
        String advice = lacksRight ? "; check the path, and the policies of the task's role" : "";
        publish(new DataResult.Failed(response.problem() + advice));
        steps.retry(again);
    }

    private void publish(DataResult result) {
        if (!result.equals(published)) {
            published = result;
            listener.accept(result);
        }
        session.onResult(this);
    }
}
