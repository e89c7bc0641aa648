package dev.steppe.client;

import dev.steppe.agent.json.GroupSettings.Request;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/**
 * One run of an HTTP check: sends the request, follows redirects, and reads no more than the head of each response. It
 * speaks HTTP/1.1 itself because the JDK's clients send no {@code Host} of the caller's choice, unless a property of
 * the whole JVM allows it. Owned by one worker.
 */
final class HttpCheck {
    private static final int REDIRECTS_MAX = 10;
    private static final int HEAD_MAX_BYTES = 1 << 16;
    private static final Set<Integer> REDIRECTS_TO_GET = Set.of(301, 302, 303);
    private static final Set<Integer> REDIRECTS_WITH_BODY = Set.of(307, 308);

    private final Request request;
    private final long deadlineNs;
    private final Map<String, List<String>> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    private String method;
    private byte[] body;
    private int headBytes;

    /** @param timeoutMs for all requests together */
    HttpCheck(Request request, long timeoutMs) {
        this.request = request;
        deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        method = request.method();
        body = request.body().getBytes(StandardCharsets.UTF_8);
        headers.put("Accept", List.of("*/*"));
        headers.put("User-Agent", List.of("Steppe"));
        headers.putAll(request.headers());
        headers.keySet().removeIf(name -> !canSend(name));
    }

    /** Whether a job may set this header; the others frame the request. */
    static boolean canSend(String header) {
        return Stream.of("Connection", "Content-Length", "Transfer-Encoding").noneMatch(header::equalsIgnoreCase);
    }

    /** @param location empty if it has none */
    private record Response(int status, String location) {}

    /** The status of the last response. */
    int status(URI first) throws IOException {
        URI uri = first;
        for (int i = 0; i <= REDIRECTS_MAX; i++) {
            Response response = exchange(uri);
            boolean isToGet = REDIRECTS_TO_GET.contains(response.status());
            if (response.location().isEmpty() || !(isToGet || REDIRECTS_WITH_BODY.contains(response.status()))) {
                return response.status();
            }
            if (isToGet && !method.equals("HEAD")) {
                method = "GET";
                body = new byte[0];
            }
            URI next = uri.resolve(response.location());
            if (!uri.getHost().equalsIgnoreCase(next.getHost())) {
                List.of("Authorization", "Cookie", "Host").forEach(headers::remove);
            }
            uri = next;
        }
        throw new IOException(first + " is redirected more than " + REDIRECTS_MAX + " times");
    }

    private Response exchange(URI uri) throws IOException {
        boolean isTls = "https".equalsIgnoreCase(uri.getScheme());
        if (uri.getHost() == null || !(isTls || "http".equalsIgnoreCase(uri.getScheme()))) {
            throw new IOException(uri + " is no address of HTTP or HTTPS");
        }
        int defaultPort = isTls ? 443 : 80;
        InetSocketAddress address =
                new InetSocketAddress(uri.getHost(), uri.getPort() < 0 ? defaultPort : uri.getPort());
        try (Socket plain = new Socket()) {
            plain.connect(address, remainingMs());
            plain.setSoTimeout(remainingMs());
            Socket socket = isTls ? secured(plain, address) : plain;
            OutputStream out = socket.getOutputStream();
            out.write(head(uri).getBytes(StandardCharsets.UTF_8));
            out.write(body);
            out.flush();
            InputStream in = new BufferedInputStream(socket.getInputStream());
            headBytes = 0;
            Response response = response(plain, in);
            while (response.status() < 200) { // such as 103 Early Hints
                response = response(plain, in);
            }
            return response;
        }
    }

    private Socket secured(Socket plain, InetSocketAddress address) throws IOException {
        SSLSocketFactory factory =
                request.isTrusting() ? TrustingTls.sockets() : (SSLSocketFactory) SSLSocketFactory.getDefault();
        SSLSocket socket = (SSLSocket) factory.createSocket(plain, address.getHostString(), address.getPort(), true);
        if (!request.isTrusting()) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            socket.setSSLParameters(parameters);
        }
        return socket;
    }

    private String head(URI uri) throws IOException {
        URI ascii = URI.create(uri.toASCIIString());
        String path = ascii.getRawPath().isEmpty() ? "/" : ascii.getRawPath();
        List<String> lines = new ArrayList<>();
        lines.add(method + " " + path + (ascii.getRawQuery() == null ? "" : "?" + ascii.getRawQuery()) + " HTTP/1.1");
        if (!headers.containsKey("Host")) {
            lines.add("Host: " + uri.getHost() + (uri.getPort() < 0 ? "" : ":" + uri.getPort()));
        }
        for (Map.Entry<String, List<String>> header : headers.entrySet()) {
            lines.add(header.getKey() + ": " + String.join(", ", header.getValue()));
        }
        if (body.length > 0 || !(method.equals("GET") || method.equals("HEAD"))) {
            lines.add("Content-Length: " + body.length);
        }
        lines.add("Connection: close");
        if (lines.stream().anyMatch(line -> line.contains("\r") || line.contains("\n"))) {
            throw new IOException("the method or a header of the check has a line break; remove it");
        }
        return String.join("\r\n", lines) + "\r\n\r\n";
    }

    private Response response(Socket socket, InputStream in) throws IOException {
        String[] words = line(socket, in).split(" ", -1);
        if (words.length < 2
                || !words[0].startsWith("HTTP/")
                || words[1].length() != 3
                || !words[1].chars().allMatch(c -> c >= '0' && c <= '9')) {
            throw new IOException("the response is not HTTP");
        }
        String location = "";
        for (String line = line(socket, in); !line.isEmpty(); line = line(socket, in)) {
            int colon = line.indexOf(':');
            if (colon > 0 && line.substring(0, colon).equalsIgnoreCase("Location")) {
                location = line.substring(colon + 1).strip();
            }
        }
        return new Response(Integer.parseInt(words[1]), location);
    }

    /** The next line of a head; empty at its end. */
    private String line(Socket socket, InputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        while (true) {
            socket.setSoTimeout(remainingMs());
            int next = in.read();
            if (next < 0 || next == '\n') {
                return line.toString().strip();
            } else if (++headBytes > HEAD_MAX_BYTES) {
                throw new IOException("the head of the response has more than " + HEAD_MAX_BYTES + " bytes");
            }
            line.append((char) next);
        }
    }

    private int remainingMs() throws SocketTimeoutException {
        long remainingMs = TimeUnit.NANOSECONDS.toMillis(deadlineNs - System.nanoTime());
        if (remainingMs <= 0) {
            throw new SocketTimeoutException("the check timed out");
        }
        return (int) Math.min(Integer.MAX_VALUE, remainingMs);
    }
}
