package dev.steppe.client.health;

import dev.steppe.jobspec.GroupSettings.Request;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import java.io.IOException;
import java.net.URI;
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
    int status(URI first) throws IOException, InterruptedException {
        URI uri = first;
        for (int i = 0; i <= REDIRECTS_MAX; i++) {
            Response response = exchange(uri, first.getHost().equals(uri.getHost()) ? request.serverName() : "");
            boolean isToGet = REDIRECTS_TO_GET.contains(response.status());
            if (response.location().isEmpty() || !(isToGet || REDIRECTS_WITH_BODY.contains(response.status()))) {
                return response.status();
            }
            if (isToGet && !method.equals("HEAD")) {
                method = "GET";
                body = "";
            }
            URI next = uri.resolve(response.location());
            if (!uri.getHost().equalsIgnoreCase(next.getHost())) {
                List.of("Authorization", "Cookie", "Host").forEach(headers::remove);
            }
            uri = next;
        }
        throw new IOException(first + " is redirected more than " + REDIRECTS_MAX + " times");
    }

    private Response exchange(URI uri, String serverName) throws IOException, InterruptedException {
        boolean isTls = "https".equalsIgnoreCase(uri.getScheme());
        if (uri.getHost() == null || !(isTls || "http".equalsIgnoreCase(uri.getScheme()))) {
            throw new IOException(uri + " is no address of HTTP or HTTPS");
        }
        URI ascii = URI.create(uri.toASCIIString());
        int defaultPort = isTls ? 443 : 80;
        int port = uri.getPort() < 0 ? defaultPort : uri.getPort();
        String host = uri.getHost().replace("[", "").replace("]", "");
        RequestOptions options = new RequestOptions()
                .setMethod(HttpMethod.valueOf(method))
                .setSsl(isTls)
                .setHost(serverName.isEmpty() ? host : serverName)
                .setPort(port)
                .setURI((ascii.getRawPath().isEmpty() ? "/" : ascii.getRawPath())
                        + (ascii.getRawQuery() == null ? "" : "?" + ascii.getRawQuery()))
                .putHeader("Host", uri.getHost() + (uri.getPort() < 0 ? "" : ":" + port));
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
