package dev.steppe.client.vault;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.steppe.base.OperatingFault;
import dev.steppe.connect.ClientTls;
import dev.steppe.connect.HttpClients;
import dev.steppe.connect.WebAddresses;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientAgent;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to Vault. The JDK's client could neither verify another name than the address's nor read keys in PEM.
 * Owned by the provider's thread.
 */
final class VaultConnections implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int CONNECT_MAX_MS = 10_000;
    private static final long RESPONSE_MAX_MS = 60_000;
    private static final int CONNECTIONS_MAX = 32;
    private static final int REDIRECTIONS_MAX = 2;
    private static final int REDIRECTION = 307;

    private final VaultConfig config;

    private @Nullable HttpClientAgent client;
    private boolean isClosed;
    /** The contents of the TLS files when {@code client} was made. */
    private List<Buffer> pem = List.of();
    /** Set by any thread when a connection fails, which a renewed certificate may cure. */
    private volatile boolean hasFailed;

    VaultConnections(VaultConfig config) {
        this.config = config;
    }

    /** The stage completes on any thread, and never with a fault. */
    CompletionStage<VaultResponse> send(VaultRequest request) {
        HttpClientAgent current;
        try {
            current = client();
        } catch (OperatingFault | RuntimeException fault) {
            return CompletableFuture.completedFuture(VaultResponse.none(
                    "the TLS files in the vault block of the agent cannot be read: " + fault.getMessage()));
        }
        String base = config.address().toASCIIString();
        URI url = URI.create(base + (base.endsWith("/") ? "v1/" : "/v1/") + request.target());
        return exchange(current, url, request, REDIRECTIONS_MAX)
                .timeout(RESPONSE_MAX_MS, TimeUnit.MILLISECONDS)
                .otherwise(this::unreachable)
                .toCompletionStage();
    }

    private Future<VaultResponse> exchange(HttpClientAgent via, URI url, VaultRequest request, int redirectionCount) {
        Buffer body = request.fields() == null
                ? Buffer.buffer()
                : Buffer.buffer(JSON.valueToTree(request.fields()).toString());
        return HttpClients.request(via, WebAddresses.host(url), options(url, request))
                .compose(open -> (body.length() == 0 ? open.send() : open.send(body))
                        .compose(response -> response.body().compose(bytes -> {
                            URI active = redirectionCount == 0 ? null : redirection(url, response);
                            return active != null
                                    ? exchange(via, active, request, redirectionCount - 1)
                                    : Future.succeededFuture(response(request, response.statusCode(), bytes));
                        })));
    }

    private RequestOptions options(URI url, VaultRequest request) {
        boolean isHttps = url.getScheme().equals("https");
        int port = WebAddresses.port(url) >= 0 ? WebAddresses.port(url) : isHttps ? 443 : 80;
        String serverName = config.tls().serverName();
        RequestOptions options = new RequestOptions()
                .setMethod(request.fields() == null ? HttpMethod.GET : HttpMethod.POST)
                .setHost(isHttps && !serverName.isEmpty() ? serverName : WebAddresses.host(url))
                .setPort(port)
                .setSsl(isHttps)
                .setURI(url.getRawPath() + (url.getRawQuery() == null ? "" : "?" + url.getRawQuery()))
                .setTimeout(RESPONSE_MAX_MS)
                .putHeader("User-Agent", "steppe")
                .putHeader("X-Vault-Request", "true");
        if (!request.token().isEmpty()) {
            options.putHeader("X-Vault-Token", request.token());
        }
        if (!request.namespace().isEmpty()) {
            options.putHeader("X-Vault-Namespace", request.namespace());
        }
        return options;
    }

    /** Where a standby sends the request; null if nowhere, or if the token would leave TLS. */
    private static @Nullable URI redirection(URI from, HttpClientResponse response) {
        String location = response.getHeader("Location");
        if (response.statusCode() != REDIRECTION || location == null) {
            return null;
        }
        try {
            URI to = WebAddresses.resolve(from, location);
            return to.getScheme().equals("https") || to.getScheme().equals(from.getScheme()) ? to : null;
        } catch (URISyntaxException malformed) {
            return null;
        }
    }

    private VaultResponse response(VaultRequest request, int status, Buffer bytes) {
        JsonNode body;
        try {
            body = VaultJson.read(bytes.getBytes());
        } catch (IOException noJson) { // Its message would quote the body.
            body = MissingNode.getInstance();
        }
        return status == 200 && !body.isObject()
                ? VaultResponse.none(config.address() + " responds without JSON; is it the address of Vault?")
                : VaultResponse.of(request, status, body);
    }

    private VaultResponse unreachable(Throwable fault) {
        hasFailed = true;
        Throwable cause = fault;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        String reason = cause instanceof TimeoutException
                ? "no response in time"
                : Objects.requireNonNullElse(cause.getMessage(), cause.toString());
        return VaultResponse.none("Vault at " + config.address() + " is out of reach: " + reason);
    }

    private synchronized HttpClientAgent client() throws OperatingFault {
        if (isClosed) {
            throw new OperatingFault("the client has ended");
        } else if (client != null && !hasFailed) {
            return client;
        }
        List<Buffer> files = files(config).contents();
        if (client == null || !files.equals(pem)) {
            HttpClientAgent before = client;
            client = HttpClients.create(clientOptions(), CONNECTIONS_MAX);
            pem = files;
            if (before != null) {
                var _ = before.shutdown(RESPONSE_MAX_MS, TimeUnit.MILLISECONDS);
            }
        }
        hasFailed = false;
        return client;
    }

    private HttpClientOptions clientOptions() throws OperatingFault {
        HttpClientOptions options = new HttpClientOptions()
                .setConnectTimeout(CONNECT_MAX_MS)
                .setForceSni(!config.tls().serverName().isEmpty());
        if (config.tls().isTrusting()) {
            options.setTrustAll(true).setVerifyHost(false);
        }
        return files(config).secure(options);
    }

    /** The files that are in use. */
    static ClientTls files(VaultConfig config) {
        VaultConfig.Tls tls = config.tls();
        return tls.isTrusting()
                ? new ClientTls(null, null, tls.certificate(), tls.key())
                : new ClientTls(tls.authority(), tls.authorities(), tls.certificate(), tls.key());
    }

    /** Abandons all requests. Any thread. */
    @Override
    public synchronized void close() {
        isClosed = true;
        if (client != null) {
            var _ = client.close();
        }
    }
}
