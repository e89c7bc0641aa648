package dev.steppe.client.health;

import dev.steppe.connect.WebAddresses;
import dev.steppe.jobspec.GroupSettings.Request;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * One run of an HTTP check: sends the request, follows redirects, and reads no more than the head of each response.
 * Owned by one worker.
 */
public final class HttpCheck {
    private static final int REDIRECTS_MAX = 10;
    private static final Set<Integer> REDIRECTS_TO_GET = Set.of(301, 302, 303);
    private static final Set<Integer> REDIRECTS_WITH_BODY = Set.of(307, 308);

    private final Request request;
    private final long deadlineNs;
    private final Map<String, List<String>> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    private String method;
    private String body;

    /** @param timeoutMs for all requests together */
    HttpCheck(Request request, long timeoutMs) {
        this.request = request;
        deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        method = request.method();
        body = request.body();
        headers.put("Accept", List.of("*/*"));
        headers.put("User-Agent", List.of("Steppe"));
        headers.putAll(request.headers());
        headers.keySet().removeIf(name -> !canSend(name));
    }

    /** Whether a job may set this header; the others frame the request. */
    public static boolean canSend(String header) {
        return Stream.of("Connection", "Content-Length", "Transfer-Encoding").noneMatch(header::equalsIgnoreCase);
    }

    /** @param location empty if it has none */
    private record Response(int status, String location) {}

    /** The status of the last response. */
    int status(String address) throws IOException, InterruptedException {
        try {
            return status(WebAddresses.parse(address), WebAddresses.literalQuery(address));
        } catch (URISyntaxException e) {
            throw new IOException("the check's path or a redirection is no valid address: " + e.getReason(), e);
        }
    }

    /** Queries are sent as they were written, as Nomad does; a {@link URI} cannot hold them. */
    private int status(URI first, String firstQuery) throws IOException, InterruptedException, URISyntaxException {
        URI uri = first;
        String query = firstQuery;
        for (int i = 0; i <= REDIRECTS_MAX; i++) {
            boolean isFirstHost = WebAddresses.host(first).equals(WebAddresses.host(uri));
            Response response = exchange(uri, query, isFirstHost ? request.serverName() : "");
            boolean isToGet = REDIRECTS_TO_GET.contains(response.status());
            if (response.location().isEmpty() || !(isToGet || REDIRECTS_WITH_BODY.contains(response.status()))) {
                return response.status();
            }
            if (isToGet && !method.equals("HEAD")) {
                method = "GET";
                body = "";
            }
            URI next = WebAddresses.resolve(uri, response.location());
            if (!WebAddresses.host(uri).equalsIgnoreCase(WebAddresses.host(next))) {
                List.of("Authorization", "Cookie", "Host").forEach(headers::remove);
            }
            uri = next;
            query = WebAddresses.literalQuery(response.location());
        }
        throw new IOException(first + " is redirected more than " + REDIRECTS_MAX + " times");
    }

    private Response exchange(URI uri, String query, String serverName) throws IOException, InterruptedException {
        boolean isTls = "https".equalsIgnoreCase(uri.getScheme());
        if (WebAddresses.host(uri).isEmpty() || !(isTls || "http".equalsIgnoreCase(uri.getScheme()))) {
            throw new IOException(uri + " is no address of HTTP or HTTPS");
        }
        int defaultPort = isTls ? 443 : 80;
        int port = WebAddresses.port(uri) < 0 ? defaultPort : WebAddresses.port(uri);
        String host = WebAddresses.host(uri).replace("[", "").replace("]", "");
        RequestOptions options = new RequestOptions()
                .setMethod(HttpMethod.valueOf(method))
                .setSsl(isTls)
                .setHost(serverName.isEmpty() ? host : serverName)
                .setPort(port)
                .setURI(WebAddresses.normalPath(uri) + query)
                .putHeader("Host", WebAddresses.host(uri) + (WebAddresses.port(uri) < 0 ? "" : ":" + port));
        headers.forEach((name, values) -> options.putHeader(name, String.join(", ", values)));
        boolean hasBody = !body.isEmpty() || !(method.equals("GET") || method.equals("HEAD"));
        return CheckConnections.await(
                CheckConnections.options(request.isTrusting()).setKeepAlive(false),
                host,
                options,
                deadlineNs,
                open -> (hasBody ? open.send(body) : open.send())
                        .map(response -> new Response(
                                response.exceptionHandler(closedEarly -> {}).statusCode(),
                                Objects.requireNonNullElse(response.getHeader("Location"), ""))));
    }
}
