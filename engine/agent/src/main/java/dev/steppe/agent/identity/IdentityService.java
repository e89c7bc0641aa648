package dev.steppe.agent.identity;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import dev.steppe.agent.config.IdentityConfig;
import dev.steppe.agent.http.HttpStatus;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.variable.VariableCipher;
import dev.steppe.agent.variable.VariablePath;
import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.SignIdentity;
import dev.steppe.gateway.IdentityIssuer;
import dev.steppe.model.acl.Rights;
import dev.steppe.raft.api.RaftStatus;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.runtime.NamedThreads;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;

/**
 * Signs the workload identities of one region, and changes its keys. Any thread may call. The work is done by one
 * thread of its own, which exists only while there is work; a region that needs no identity has no key.
 */
public final class IdentityService implements IdentityIssuer, AutoCloseable {
    private static final System.Logger LOG = System.getLogger("dev.steppe");

    /** A few seconds of signing. Clients try again. */
    private static final int QUEUE_MAX = 1_024;

    /** Every verifier fetches all keys. */
    private static final int KEYS_MAX = 200;

    private static final long IDLE_SECONDS = 30;
    private static final long WRITE_WAIT_SECONDS = 30;

    private final Region region;
    private final LongSupplier wallClock;
    private final TaskClaims claims;
    private final KeyRotation rotation;
    private final IdentityVerifier verifier;
    private final ThreadPoolExecutor thread = new ThreadPoolExecutor(
            0,
            1,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(QUEUE_MAX),
            new NamedThreads("identities", HaltSwitch.log()));

    /** Work of the thread. */
    private interface Work<T> {
        T run() throws OperatingFault;
    }

    /** For a region of which a server runs in this process. */
    public IdentityService(Region region, IdentityConfig config, LongSupplier wallClock) {
        this.region = region;
        this.wallClock = wallClock;
        claims = new TaskClaims(region.name(), config);
        rotation = new KeyRotation(config, claims);
        verifier = new IdentityVerifier(region.name());
    }

    /** The rights of a token in the state of this server. Does not wait. */
    public Rights rights(String jwt) {
        return verifier.rights(jwt, region.access().view(), wallClock.getAsLong());
    }

    @Override
    public CompletionStage<Rights> verify(String jwt) {
        return submit(() -> rights(jwt), region.workers());
    }

    @Override
    public CompletionStage<Answer> sign(SignIdentity request) {
        return submit(() -> response(request), thread);
    }

    @SuppressWarnings("JavaUtilDate") // The library's type.
    private Answer response(SignIdentity request) {
        try {
            // First, as making a key takes time from the life of the token.
            SigningKey active = Objects.requireNonNull(withActiveKey().active());
            JWTClaimsSet stated = claims.claims(request, region.access().view(), wallClock.getAsLong());
            JWSHeader header = new JWSHeader.Builder(JWSAlgorithm.RS256)
                    .type(JOSEObjectType.JWT)
                    .keyID(active.id())
                    .build();
            SignedJWT token = new SignedJWT(header, stated);
            token.sign(active.signer(region.access().variables()));
            return new GatewayMessage.SignedIdentity(
                    request.requestId(),
                    token.serialize(),
                    stated.getExpirationTime() == null
                            ? 0
                            : stated.getExpirationTime().getTime());
        } catch (OperatingFault | JOSEException fault) {
            return new GatewayMessage.Refused(request.requestId(), String.valueOf(fault.getMessage()));
        }
    }

    /** Whether a live allocation may have a valid token of an inactive key. */
    public boolean isInUse(Keyring.Entry inactive, Keyring keyring, StateView view) {
        return rotation.isInUse(inactive, keyring, view);
    }

    /** The keys in {@code view}, now. */
    public Keyring keyring(StateView view) {
        return Keyring.of(view, wallClock.getAsLong());
    }

    /** The keys for a verifier. The first one is made now: a verifier may keep an empty set for long. */
    public CompletionStage<Keyring> publishedKeys() {
        Keyring known = keyring(region.access().view());
        return known.active() == null ? submit(this::withActiveKey, thread) : CompletableFuture.completedFuture(known);
    }

    private Keyring withActiveKey() throws OperatingFault {
        Keyring known = keyring(region.access().view());
        if (known.active() != null) {
            return known;
        }
        StateView view = await(region.newestState()).view();
        return keyring(view).active() == null ? add(view, 0).keyring() : keyring(view);
    }

    /** A key that was added, and all keys afterwards. */
    public record Addition(Keyring.Entry entry, Keyring keyring) {}

    /** Adds a key that signs from {@code publishTimeMs} on; 0 = at once. */
    public CompletionStage<Addition> rotate(long publishTimeMs) {
        return submit(() -> add(await(region.newestState()).view(), publishTimeMs), thread);
    }

    private Addition add(StateView view, long publishTimeMs) throws OperatingFault {
        Keyring before = keyring(view);
        if (before.entries().size() >= KEYS_MAX) {
            throw new OperatingFault("the region has " + KEYS_MAX + " signing keys: remove inactive ones first");
        }
        VariableCipher cipher = region.access().variables();
        if (view.keyValues(VariablePath.TABLE, "", 1).isEmpty()) {
            cipher.prepare();
        }
        SigningKey active = before.active();
        // The server that has made the active key may have a clock that is ahead.
        long timeMs = active == null ? before.nowMs() : Math.max(before.nowMs(), active.activationTimeMs() + 1);
        SigningKey key = SigningKey.generate(timeMs, publishTimeMs, cipher);
        Region.Attempt attempt = await(region.write(key.put(0)));
        return new Addition(
                new Keyring.Entry(key, attempt.index(), attempt.index()),
                keyring(attempt.state().view()));
    }

    /** Rotates and collects the keys if this server leads. Called at the interval of the settings; returns at once. */
    public void maintainKeys() {
        if (region.access().status().role() == RaftStatus.Role.LEADER
                && !keyring(region.access().view()).entries().isEmpty()) {
            submit(this::maintain, thread).whenComplete((_, fault) -> {
                if (fault != null) {
                    LOG.log(System.Logger.Level.WARNING, "the signing keys were not rotated: {0}", fault.getMessage());
                }
            });
        }
    }

    private boolean maintain() throws OperatingFault {
        StateView view = await(region.newestState()).view();
        Keyring keyring = keyring(view);
        List<Write> writes = rotation.correction(keyring);
        if (writes.isEmpty()) {
            writes = collection(keyring, view);
        }
        if (!writes.isEmpty()) {
            await(region.write(writes.toArray(Write[]::new)));
        }
        OptionalLong successorTimeMs = rotation.successorTimeMs(keyring);
        if (successorTimeMs.isPresent()) {
            add(region.access().view(), successorTimeMs.getAsLong());
        }
        return true;
    }

    private List<Write> collection(Keyring keyring, StateView view) throws OperatingFault {
        List<Write> due = rotation.collection(keyring, keyring.nowMs(), view);
        if (due.isEmpty() || view.timeline().current() == null) {
            return due;
        }
        // An entry that changes nothing brings the time of the log up to date.
        StateView now = await(region.write(Write.check(due.get(0).key(), Command.ANY_INDEX)))
                .state()
                .view();
        return rotation.collection(keyring(now), now.timeline().steadyWallMs(now.logTimeMs()), now);
    }

    /** The stage fails with {@link RequestRefused}. */
    private static <T> CompletionStage<T> submit(Work<T> work, Executor executor) {
        CompletableFuture<T> result = new CompletableFuture<>();
        try {
            executor.execute(() -> {
                try {
                    result.complete(work.run());
                } catch (OperatingFault fault) {
                    result.completeExceptionally(
                            new RequestRefused(HttpStatus.ERROR, String.valueOf(fault.getMessage())));
                } catch (RuntimeException fault) {
                    LOG.log(System.Logger.Level.ERROR, "a request about workload identities has failed", fault);
                    result.completeExceptionally(fault);
                }
            });
        } catch (RejectedExecutionException full) {
            result.completeExceptionally(new RequestRefused(HttpStatus.UNAVAILABLE, "the server is busy: try again"));
        }
        return result;
    }

    private static <T> T await(CompletionStage<T> stage) throws OperatingFault {
        try {
            return stage.toCompletableFuture().get(WRITE_WAIT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException failed) {
            Throwable cause = Objects.requireNonNullElse(failed.getCause(), failed);
            throw new OperatingFault("the signing keys cannot be changed now: " + cause.getMessage(), failed);
        } catch (TimeoutException late) {
            throw new OperatingFault("the signing keys cannot be changed now: the leader does not respond", late);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new OperatingFault("this agent is shutting down", interrupted);
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
