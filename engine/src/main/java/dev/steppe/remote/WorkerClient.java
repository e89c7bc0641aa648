package dev.steppe.remote;

import dev.steppe.api.Acls;
import dev.steppe.api.SessionRequest;
import dev.steppe.api.SessionResponse;
import dev.steppe.api.Worker;
import dev.steppe.api.WorkerResponse.Status;
import dev.steppe.base.Api;
import dev.steppe.base.OperatingFault;
import dev.steppe.base.Required;
import dev.steppe.transport.tls.CertificateCheck;
import dev.steppe.transport.tls.TlsCredentials;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/**
 * Connects workers to the engines or agents of a region ({@code engine/docs/embed/protocol.md}).
 *
 * <pre>{@code Worker.builder(node, WorkerClient.connect(List.of("a:4650", "b:4650"), authorities, token))}</pre>
 *
 * <p>It calls the first address, and stays with an address for as long as that answers. It moves to the next one when a
 * call fails, is {@code BUSY} or stores nothing, and when a worker gives up a call that hangs. Connections open with
 * the first call. Several workers may share a client. Its threads are daemons, and end once it is no longer referenced.
 * Thread-safe.
 */
@Api
public final class WorkerClient implements Worker.Transport {
    /**
     * A call counts as hanging only this long after its wait has ended. A worker replaces a waiting call as soon as it
     * has a change to report, which is no sign that the member has failed.
     */
    private static final long OVERDUE_MARGIN_MS = 100;
    /** Frees the connection of a call that its worker has given up long ago. */
    private static final long ABANDON_MS = 30_000;

    private static final int QUOTED_MAX_CHARS = 200;

    private final List<URI> targets;
    private final String token;
    private final HttpClient http;
    private final LongSupplier clockMs;
    /** Counts the moves to the next address, so that calls which fail together move on only once. */
    private final AtomicLong turn = new AtomicLong();
    /** The newest call of each node, while it is unanswered. */
    private final Map<String, Call> unanswered = new ConcurrentHashMap<>();

    private record Call(long turn, long overdueMs) {}

    WorkerClient(List<String> addresses, @Nullable SSLContext tls, String token, LongSupplier clockMs) {
        if (Required.list("addresses", addresses).isEmpty()) {
            throw new IllegalArgumentException("a worker needs the address of at least one engine");
        } else if (!Required.value("token", token).chars().allMatch(c -> c > ' ' && c < 0x7f)) {
            throw new IllegalArgumentException(
                    "the token contains a space, a line break or another character that tokens never have");
        }
        this.targets = addresses.stream().map(text -> target(text, tls != null)).toList();
        this.token = token;
        this.clockMs = clockMs;
        HttpClient.Builder builder =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).proxy(HttpClient.Builder.NO_PROXY);
        if (tls != null) {
            builder.sslContext(tls).sslParameters(new SSLParameters(null, new String[] {"TLSv1.3"}));
        }
        http = builder.build();
    }

    /**
     * A client over TLS. It accepts only a server's certificate, {@code sched://CLUSTER/REGION/server}.
     *
     * @param addresses each {@code HOST:PORT}
     * @param authorities the cluster's authorities in PEM; the file is read again for each new connection
     * @param token the secret of {@link Acls#createWorkerToken}
     * @throws OperatingFault if the file has no authority
     */
    public static WorkerClient connect(List<String> addresses, Path authorities, String token) throws OperatingFault {
        var _ = CertificateCheck.trusting(Required.value("authorities", authorities));
        SSLContext tls = ServerTrust.context(() -> CertificateCheck.trusting(authorities));
        return new WorkerClient(addresses, tls, token, WorkerClient::nowMs);
    }

    /**
     * A client over TLS in a process that has credentials of the cluster. It follows their authorities and revocation
     * lists, and shows their present certificate to an agent that demands one.
     */
    public static WorkerClient connect(List<String> addresses, TlsCredentials credentials, String token)
            throws OperatingFault {
        KeyManager key = Required.value("credentials", credentials).currentKey();
        SSLContext tls = ServerTrust.context(() -> credentials.current().check(), key);
        return new WorkerClient(addresses, tls, token, WorkerClient::nowMs);
    }

    /**
     * A client without TLS, which refuses addresses beyond loopback.
     *
     * @param token empty in a region without ACLs
     */
    public static WorkerClient connectLocally(List<String> addresses, String token) {
        return new WorkerClient(addresses, null, token, WorkerClient::nowMs);
    }

    private static URI target(String text, boolean hasTls) {
        Address address = Address.parse(text);
        if (!hasTls && !address.isLoopback()) {
            throw new IllegalArgumentException(
                    "an engine is at " + address + ", and connections beyond this machine need TLS: use connect()");
        }
        return URI.create((hasTls ? "https://" : "http://") + address + WorkerProtocol.PATH);
    }

    private static long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    /** Sends the request to one address. Fails with an {@link IOException} that names it if no response can be read. */
    @Override
    public CompletableFuture<SessionResponse> exchange(SessionRequest request) {
        long nowMs = clockMs.getAsLong();
        Call earlier = unanswered.get(request.nodeId());
        if (earlier != null && nowMs > earlier.overdueMs()) {
            moveOn(earlier);
        }
        long waitMs = Math.min(request.waitMs(), WorkerProtocol.WAIT_MAX_MS);
        Call call = new Call(turn.get(), nowMs + waitMs + OVERDUE_MARGIN_MS);
        unanswered.put(request.nodeId(), call);
        URI target = targets.get((int) (call.turn() % targets.size()));
        return post(target, RequestCodec.encode(request), waitMs + ABANDON_MS)
                .thenApply(WorkerClient::read)
                .handle((response, fault) -> {
                    unanswered.remove(request.nodeId(), call);
                    if (fault != null || isStuck(response)) {
                        moveOn(call);
                    }
                    if (fault != null) {
                        throw new CompletionException(failure(target, fault));
                    }
                    return response;
                });
    }

    /** A member whose disk is full keeps the lease alive, but only another member can store the reports. */
    private static boolean isStuck(SessionResponse response) {
        return response.status() == Status.BUSY || (response.status() == Status.ACCEPTED && !response.isStored());
    }

    private void moveOn(Call failed) {
        turn.compareAndSet(failed.turn(), failed.turn() + 1);
    }

    /** The timeout of the JDK's request would not cover a body that stalls. */
    private CompletableFuture<HttpResponse<byte[]>> post(URI target, byte[] body, long timeoutMs) {
        HttpRequest.Builder request = HttpRequest.newBuilder(target)
                .header("Content-Type", WorkerProtocol.CONTENT_TYPE)
                .POST(HttpRequest.BodyPublishers.ofByteArray(body));
        if (!token.isEmpty()) {
            request.header("Authorization", "Bearer " + token);
        }
        CompletableFuture<HttpResponse<byte[]>> sent =
                http.sendAsync(request.build(), head -> new BoundedBody(WorkerProtocol.RESPONSE_MAX_BYTES));
        return sent.copy().orTimeout(timeoutMs, TimeUnit.MILLISECONDS).whenComplete((response, fault) -> {
            if (fault != null) {
                sent.cancel(true);
            }
        });
    }

    /** An agent refuses some requests in plain text, before they reach the call. */
    private static SessionResponse read(HttpResponse<byte[]> response) {
        if (response.headers().firstValue("Content-Type").orElse("").startsWith(WorkerProtocol.CONTENT_TYPE)) {
            return ResponseCodec.decode(response.body());
        }
        int status = response.statusCode();
        byte[] body = response.body();
        String text = new String(body, 0, Math.min(body.length, QUOTED_MAX_CHARS), StandardCharsets.UTF_8);
        boolean isPermanent = status == WorkerProtocol.FORBIDDEN || status == WorkerProtocol.TOO_LARGE;
        return SessionResponse.builder(isPermanent ? Status.REFUSED : Status.BUSY)
                .message(response.uri().getAuthority() + " responds with " + status + ": " + text.strip())
                .build();
    }

    private static IOException failure(URI target, Throwable fault) {
        Throwable cause = fault instanceof CompletionException && fault.getCause() != null ? fault.getCause() : fault;
        return new IOException("the call of " + target.getAuthority() + " has failed: " + cause, cause);
    }
}
