package dev.steppe.client.vault;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.provider.Workload;
import dev.steppe.jobspec.TaskVault;
import java.lang.System.Logger.Level;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one task logged in: obtains its token, renews it, and replaces it when it is lost or cannot be renewed. Only a
 * response of Vault makes a token count as lost; during an outage the task keeps it. Owned by the provider's thread.
 */
final class TaskSession {
    private static final System.Logger LOG = System.getLogger(TaskSession.class.getName());
    private static final long LOSS_PAUSE_MAX_MS = 60_000;

    private final VaultParts parts;
    private final Workload task;
    private final TaskVault settings;
    private final TokenListener listener;
    private final String namespace;
    private final Steps steps;
    private final Set<SecretWatch> watches = new LinkedHashSet<>();

    /** The watches that replace a lease of the previous token. The task learns of the new token after them. */
    private final Set<SecretWatch> replacing = new LinkedHashSet<>();

    /** Null before the first login. */
    private @Nullable Credentials credentials;

    private boolean isLoggingIn;
    /** Whether Vault has rejected the token. */
    private boolean isLost;
    /** Whether the listener believes that the task has no token. */
    private boolean isReportedMissing;

    private long lostEpochMs;
    private long lossPauseMs;
    private boolean isClosed;
    private String loggedProblem = "";

    TaskSession(VaultParts parts, Workload task, TaskVault settings, TokenListener listener) {
        this.parts = parts;
        this.task = task;
        this.settings = settings;
        this.listener = listener;
        namespace = settings.namespace().isEmpty() ? parts.config().namespace() : settings.namespace();
        steps = new Steps(parts.thread());
    }

    /** Continues with the token of an earlier client, or logs in. */
    void open() {
        Credentials stored = parts.files().load(VaultFiles.nameOf(task));
        credentials = stored;
        if (stored == null || stored.lease().hasEnded(parts.epochMs())) {
            logIn();
            return;
        }
        listener.onToken(stored.token(), stored.namespace(), false);
        scheduleNext();
        verify();
    }

    /** @param isRevoked false if the task may still use the token */
    void close(boolean isRevoked) {
        isClosed = true;
        steps.cancel();
        watches.forEach(SecretWatch::stop);
        if (isRevoked) {
            if (credentials != null) {
                Revocation.start(parts, credentials);
            }
            parts.files().delete(VaultFiles.nameOf(task));
        }
    }

    void add(SecretWatch watch) {
        watches.add(watch);
        if (!isLoggingIn || hasValidToken()) {
            watch.resume();
        }
    }

    void remove(SecretWatch watch) {
        watches.remove(watch);
        watch.stop();
        onResult(watch);
    }

    /** A watch has a result, good or bad, or has ended. */
    void onResult(SecretWatch watch) {
        if (replacing.remove(watch) && replacing.isEmpty() && !isClosed) {
            announce();
        }
    }

    private boolean hasValidToken() {
        return credentials != null && !isLost && !credentials.lease().hasEnded(parts.epochMs());
    }

    /** Only after the first login. */
    Credentials credentials() {
        return Objects.requireNonNull(credentials);
    }

    void keep(Credentials next) {
        credentials = next;
        if (replacing.isEmpty()) { // A later client takes the stored token for the one that the task has.
            parts.files().store(VaultFiles.nameOf(task), next);
        }
    }

    /** Whether the token has expired, as the job allows. */
    boolean hasLapsed() {
        return settings.mayExpire() && credentials().lease().hasEnded(parts.epochMs());
    }

    /** Sends a request with the token. */
    CompletionStage<VaultResponse> send(VaultRequest request) {
        return parts.connections()
                .send(request.by(credentials().token(), credentials().namespace()));
    }

    private void logIn() {
        isLoggingIn = true;
        CompletionStage<Runnable> next = parts.identities()
                .sign(task, TaskVault.IDENTITY)
                .handle((identity, fault) -> fault == null ? () -> present(identity.jwt()) : () -> notSigned(fault));
        steps.await(next, Runnable::run);
    }

    private void notSigned(Throwable fault) {
        Throwable cause = fault instanceof CompletionException && fault.getCause() != null ? fault.getCause() : fault;
        failed(
                "its identity " + TaskVault.IDENTITY + " is not signed: " + cause.getMessage(),
                cause instanceof DriverFault refusal && refusal.isLasting());
        steps.retry(this::logIn);
    }

    private void present(String jwt) {
        Map<String, String> fields = new TreeMap<>(Map.of("jwt", jwt));
        if (!settings.role().isEmpty()) {
            fields.put("role", settings.role());
        }
        VaultRequest login = VaultRequest.post("auth/" + parts.config().authPath() + "/login", fields);
        // Not a step: a token that arrives after the end of the task is revoked.
        parts.connections()
                .send(login.by("", namespace))
                .thenAccept(response -> parts.thread().execute(() -> onLogin(response)));
    }

    private void onLogin(VaultResponse response) {
        JsonNode auth = response.body().path("auth");
        if (response.isSuccess() && auth.path("client_token").isTextual()) {
            Credentials issued = new Credentials(
                    auth.path("client_token").asText(),
                    namespace,
                    Lease.of(auth, parts.epochMs()),
                    auth.path("policies").valueStream().map(JsonNode::asText).anyMatch("default"::equals),
                    credentials == null ? List.of() : credentials.outlivingToken());
            if (isClosed) {
                Revocation.start(parts, issued);
            } else {
                replace(issued);
            }
        } else if (!isClosed) {
            String login = "the login at auth/" + parts.config().authPath() + " with "
                    + (settings.role().isEmpty() ? "its default role" : "the role \"" + settings.role() + "\"");
            failed(
                    response.isTransient()
                            ? response.problem()
                            : login + " is refused (" + response + "); check that auth method and role",
                    !response.isTransient());
            steps.retry(this::logIn);
        }
    }

    /**
     * A task that restarts for its new token must find new leased secrets too, so those come first. The earlier token
     * is left to expire, as the task uses it until then.
     */
    private void replace(Credentials issued) {
        isLoggingIn = false;
        isLost = false;
        isReportedMissing = false;
        loggedProblem = "";
        if (credentials != null) {
            watches.stream().filter(SecretWatch::endsWithToken).forEach(replacing::add);
        }
        credentials = issued;
        if (replacing.isEmpty()) {
            announce();
        }
        scheduleNext();
        watches.forEach(SecretWatch::resume);
    }

    private void announce() {
        listener.onToken(credentials().token(), credentials().namespace(), true);
        keep(credentials());
    }

    private void scheduleNext() {
        Lease lease = credentials().lease();
        if (!settings.mayExpire() && !lease.isEndless()) {
            steps.after(
                    lease.delayMs(parts.epochMs(), ThreadLocalRandom.current()),
                    lease.isRenewable() ? this::renew : this::logIn);
        }
    }

    private void renew() {
        steps.await(send(VaultRequest.post("auth/token/renew-self", Map.of())), response -> {
            if (response.isTransient()) {
                failed(response.problem(), false);
                steps.retry(this::renew);
            } else if (rejectsToken(response)) {
                onLost();
            } else {
                Lease lease = credentials().lease();
                keep(credentials()
                        .with(
                                response.isSuccess()
                                        ? lease.renewed(response.body().path("auth"), parts.epochMs())
                                        : lease.withoutRenewal()));
                onValid();
            }
        });
    }

    private void onValid() {
        if (isReportedMissing && hasValidToken()) {
            isReportedMissing = false;
            listener.onToken(credentials().token(), credentials().namespace(), false);
        }
        loggedProblem = "";
        scheduleNext();
    }

    /** Finds out whether the token is still valid: Vault responds 403 both to a lost token and for a lacking right. */
    void verify() {
        String token = credentials().token();
        if (!isLoggingIn && !settings.mayExpire()) {
            send(VaultRequest.get("auth/token/lookup-self"))
                    .thenAccept(response -> parts.thread().execute(() -> {
                        boolean isCurrent =
                                !isClosed && token.equals(credentials().token());
                        if (isCurrent && !isLoggingIn && rejectsToken(response)) {
                            onLost();
                        }
                    }));
        }
    }

    /** For a response to a request that the default policy allows. */
    private boolean rejectsToken(VaultResponse response) {
        return response.isForbidden() && (credentials().canLookUp() || response.namesInvalidToken());
    }

    /** A role may issue tokens that Vault rejects at once, for instance if they are bound to other addresses. */
    private void onLost() {
        isLost = true;
        isLoggingIn = true;
        long nowMs = parts.epochMs();
        boolean isRepeated = nowMs - lostEpochMs < 2 * LOSS_PAUSE_MAX_MS;
        lossPauseMs = isRepeated ? Math.min(2 * lossPauseMs + 1_000, LOSS_PAUSE_MAX_MS) : 0;
        lostEpochMs = nowMs;
        if (isRepeated) {
            failed("Vault rejects one token after another; check the limits that the role sets for its tokens", false);
        }
        steps.after(lossPauseMs, this::logIn);
    }

    /** While its token is valid, a task lacks nothing and may start again. */
    private void failed(String problem, boolean isRefused) {
        if (!hasValidToken()) {
            isReportedMissing = true;
            listener.onMissing(problem, isRefused);
        } else if (!problem.equals(loggedProblem)) {
            loggedProblem = problem;
            LOG.log(
                    Level.WARNING,
                    "task {0} of allocation {1} keeps its Vault token for now: {2}",
                    task.task(),
                    task.publicId(),
                    problem);
        }
    }
}
