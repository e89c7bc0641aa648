package dev.steppe.connect;

import io.netty.util.NetUtil;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.ProxyOptions;
import io.vertx.core.net.SocketAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Connects to one of the addresses of a host. Vert.x alone would try only one, found by a resolver of its own. An
 * instance makes one connection, and is owned by the caller's event loop.
 */
public final class Dialer<T> {
    /** After so long without a response, the next address is tried as well. */
    private static final long NEXT_AFTER_MS = 500;

    /** A name server that hangs must not delay the connections to other hosts. */
    private static final Executor LOOKUPS = Executors.newCachedThreadPool(work -> {
        Thread thread = new Thread(work, "steppe-lookup");
        thread.setDaemon(true);
        return thread;
    });

    private final Vertx loops;
    private final Function<InetSocketAddress, Future<T>> attempt;
    /** Ends a connection that came second; null if attempts must not overlap. */
    private final @Nullable Consumer<T> discard;

    private final Promise<T> result = Promise.promise();
    private int begunCount;
    private int failedCount;
    private @Nullable Throwable fault;

    Dialer(Vertx loops, Function<InetSocketAddress, Future<T>> attempt, @Nullable Consumer<T> discard) {
        this.loops = loops;
        this.attempt = attempt;
        this.discard = discard;
    }

    /**
     * A request of which nothing has been sent yet, so no request is ever repeated.
     *
     * @param host is connected at the port of {@code options}, unless these name a proxy; the host of {@code options}
     *     is the name in the request and in the server's certificate
     */
    public static Future<HttpClientRequest> request(
            Vertx loops, HttpClient client, String host, RequestOptions options) {
        ProxyOptions proxy = options.getProxyOptions();
        Dialer<HttpClientRequest> dialer = ofRequest(loops, client, options);
        return proxy == null ? dialer.dial(host, options.getPort()) : dialer.dial(proxy.getHost(), proxy.getPort());
    }

    static Dialer<HttpClientRequest> ofRequest(Vertx loops, HttpClient client, RequestOptions options) {
        return new Dialer<>(loops, address -> client.request(at(address, options)), request -> {
            Future<Void> _ = request.exceptionHandler(reset -> {}).reset();
        });
    }

    /** Without the name, by which Vert.x would take all addresses of a host for the first one. */
    private static SocketAddress nameless(InetSocketAddress address) {
        return SocketAddress.inetSocketAddress(
                new InetSocketAddress(address.getAddress().getHostAddress(), address.getPort()));
    }

    private static RequestOptions at(InetSocketAddress address, RequestOptions options) {
        RequestOptions copy = new RequestOptions(options);
        ProxyOptions proxy = options.getProxyOptions();
        return proxy == null
                ? copy.setServer(nameless(address))
                : copy.setProxyOptions(
                        new ProxyOptions(proxy).setHost(address.getAddress().getHostAddress()));
    }

    /** The result of the first attempt that succeeds. An attempt begins only when the previous one has failed. */
    public static <T> Future<T> inTurn(Vertx loops, String host, int port, Function<SocketAddress, Future<T>> attempt) {
        return new Dialer<T>(loops, address -> attempt.apply(nameless(address)), null).dial(host, port);
    }

    private Future<T> dial(String host, int port) {
        CompletableFuture<HostAddresses> found = new CompletableFuture<>();
        Executor executor =
                NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host) ? Runnable::run : LOOKUPS;
        executor.execute(() -> {
            try {
                found.complete(HostAddresses.of(host, port));
            } catch (UnknownHostException | IllegalArgumentException e) {
                found.completeExceptionally(e);
            }
        });
        return Future.fromCompletionStage(found, loops.getOrCreateContext()).compose(this::dial);
    }

    Future<T> dial(HostAddresses host) {
        begin(host, 0);
        return result.future();
    }

    /** Does nothing if that attempt has begun: both the failure and the silence of its predecessor lead here. */
    private void begin(HostAddresses host, int ordinal) {
        List<InetSocketAddress> addresses = host.all();
        if (ordinal != begunCount
                || ordinal == addresses.size()
                || result.future().isComplete()) {
            return;
        }
        begunCount++;
        if (discard != null && begunCount < addresses.size()) {
            loops.setTimer(NEXT_AFTER_MS, timer -> begin(host, ordinal + 1));
        }
        InetSocketAddress address = addresses.get(ordinal);
        Future.succeededFuture(address).compose(attempt).onComplete(ended -> {
            if (ended.failed()) {
                // An address that responds, perhaps with the wrong certificate, tells more than a dead one.
                fault = fault == null || fault instanceof SocketException ? ended.cause() : fault;
                if (++failedCount == addresses.size()) {
                    result.fail(fault);
                }
                begin(host, ordinal + 1);
            } else if (!result.future().isComplete()) {
                host.reached(address);
                result.complete(ended.result());
            } else if (discard != null) {
                discard.accept(ended.result());
            }
        });
    }
}
