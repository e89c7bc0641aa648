package dev.steppe.endtoend;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Uses the HTTP API over TLS with the certificate of a holder, or with none if its name is empty. */
public final class OperatorClient {
    private static final char[] NO_PASSWORD = new char[0];

    private final HttpClient http;
    private final String address;
    private final String secret;

    public OperatorClient(String address, Path directory, String holder) throws GeneralSecurityException, IOException {
        this.address = address;
        secret = "";
        http = HttpClient.newBuilder().sslContext(tls(directory, holder)).build();
    }

    private OperatorClient(OperatorClient other, String secret) {
        http = other.http;
        address = other.address;
        this.secret = secret;
    }

    /** Trusts the authorities in {@code directory}, and shows the certificate of the holder. */
    static SSLContext tls(Path directory, String holder) throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, NO_PASSWORD);
        try (InputStream bundle = Files.newInputStream(directory.resolve("ca.pem"))) {
            for (Certificate authority : CertificateFactory.getInstance("X.509").generateCertificates(bundle)) {
                store.setCertificateEntry("ca-" + store.size(), authority);
            }
        }
        if (!holder.isEmpty()) {
            addKey(store, directory, holder);
        }
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(store, NO_PASSWORD);
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return context;
    }

    /** The same caller, whose {@link #send} and {@link #get} carry a token. */
    public OperatorClient withToken(String newSecret) {
        return new OperatorClient(this, newSecret);
    }

    private static void addKey(KeyStore store, Path directory, String holder)
            throws GeneralSecurityException, IOException {
        String key = Files.readAllLines(directory.resolve(holder + "-key.pem")).stream()
                .filter(line -> !line.startsWith("-----"))
                .collect(Collectors.joining());
        store.setKeyEntry(
                "own",
                KeyFactory.getInstance("EC")
                        .generatePrivate(
                                new PKCS8EncodedKeySpec(Base64.getDecoder().decode(key))),
                NO_PASSWORD,
                new Certificate[] {certificate(directory.resolve(holder + ".pem"))});
    }

    private static Certificate certificate(Path file) throws GeneralSecurityException, IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return CertificateFactory.getInstance("X.509").generateCertificate(in);
        }
    }

    public HttpResponse<String> send(String method, String path, String body) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(address + path))
                .header("X-Nomad-Token", secret)
                .method(method, BodyPublishers.ofString(body))
                .build();
        return http.send(request, BodyHandlers.ofString());
    }

    /** The status of a write without a body that a browser sends for a page of {@code origin}. */
    int statusOfWriteFrom(String origin, String path) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(address + path))
                .header("Origin", origin)
                .PUT(BodyPublishers.noBody())
                .build();
        return http.send(request, BodyHandlers.discarding()).statusCode();
    }

    /** Begins to read {@code path}. */
    CompletableFuture<HttpResponse<String>> start(String path) {
        return http.sendAsync(HttpRequest.newBuilder(URI.create(address + path)).build(), BodyHandlers.ofString());
    }

    /** Runs a shell command beside a task; returns the last thing that the agent says. */
    String exec(String allocation, String task, String command) throws Exception {
        String words = URLEncoder.encode("[\"sh\",\"-c\",\"" + command + "\"]", StandardCharsets.UTF_8);
        CompletableFuture<String> last = new CompletableFuture<>();
        StringBuilder text = new StringBuilder();
        URI target = URI.create(address.replaceFirst("^http", "ws") + "/v1/client/allocation/" + allocation
                + "/exec?task=" + task + "&command=" + words);
        WebSocket socket = http.newWebSocketBuilder()
                .buildAsync(target, new WebSocket.Listener() {
                    @Override
                    public CompletionStage<?> onText(WebSocket from, CharSequence part, boolean isLast) {
                        text.append(part);
                        if (isLast && text.indexOf("exited") > 0) {
                            last.complete(text.toString());
                        }
                        text.setLength(isLast ? 0 : text.length());
                        from.request(1);
                        return null;
                    }
                })
                .get();
        String end = last.get();
        socket.abort();
        return end;
    }

    public HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return send("GET", path, "");
    }
}
