package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** The real Vault as a development server with TLS, on the loopback address. */
final class VaultServer implements AutoCloseable {
    private static final String ROOT = "root-of-the-test";
    private static final String UNSEAL_KEY = "Unseal Key: ";

    private final Path directory;
    private final String address;
    private final Process process;
    private final String unsealKey;
    private final HttpClient http;

    /** Skips the test if the program is absent. */
    VaultServer(Path directory) throws Exception {
        Optional<Path> program = program();
        assumeTrue(program.isPresent(), "put vault on the PATH, or name it with -Dvault.cli=FILE, to run this test");
        this.directory = Files.createDirectories(directory);
        String listener = "127.0.0.1:" + LocalAgents.firstOf(2);
        address = "https://" + listener;
        Path log = directory.resolve("log");
        ProcessBuilder builder = new ProcessBuilder(
                        program.orElseThrow().toString(),
                        "server",
                        "-dev-tls",
                        "-dev-tls-cert-dir=" + directory,
                        "-dev-no-store-token",
                        "-dev-root-token-id=" + ROOT,
                        "-dev-listen-address=" + listener)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().clear();
        builder.environment().put("HOME", directory.toString());
        builder.environment().put("CHECKPOINT_DISABLE", "1");
        process = builder.start();
        try {
            unsealKey = Eventually.value(() -> Files.readString(log), text -> text.contains("Root Token: "))
                    .lines()
                    .filter(line -> line.startsWith(UNSEAL_KEY))
                    .findFirst()
                    .orElseThrow()
                    .substring(UNSEAL_KEY.length());
            http = HttpClient.newBuilder().sslContext(trusting(authority())).build();
        } catch (Exception | Error fault) {
            close();
            throw fault;
        }
    }

    private static Optional<Path> program() {
        Stream<Path> onPath = Stream.of(System.getenv("PATH").split(":", -1)).map(place -> Path.of(place, "vault"));
        return Stream.concat(Stream.of(Path.of(System.getProperty("vault.cli", ""))), onPath)
                .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                .findFirst();
    }

    private static SSLContext trusting(Path authority) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        try (InputStream in = Files.newInputStream(authority)) {
            store.setCertificateEntry(
                    "vault", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }

    String address() {
        return address;
    }

    /** The certificate that has signed the server's. */
    Path authority() {
        return directory.resolve("vault-ca.pem");
    }

    /** Writes as root; single quotes in {@code body} stand for double ones. */
    JsonNode write(String path, String body) throws Exception {
        HttpResponse<String> response = send(ROOT, "POST", path, body.replace('\'', '"'));
        assertEquals(2, response.statusCode() / 100, path + ": " + response.body());
        return ApiJson.MAPPER.readTree(response.body());
    }

    /** Reads as root. */
    JsonNode read(String path) throws Exception {
        return ApiJson.MAPPER.readTree(send(ROOT, "GET", path, "").body());
    }

    /** What Vault knows of a token; a missing node if it is not valid. */
    JsonNode lookUp(String token) throws Exception {
        return ApiJson.MAPPER
                .readTree(send(token, "GET", "auth/token/lookup-self", "").body())
                .path("data");
    }

    /** The same for a lease. */
    JsonNode lookUpLease(String id) throws Exception {
        return ApiJson.MAPPER
                .readTree(send(ROOT, "POST", "sys/leases/lookup", "{\"lease_id\": \"" + id + "\"}")
                        .body())
                .path("data");
    }

    void seal() throws Exception {
        write("sys/seal", "");
    }

    void unseal() throws Exception {
        write("sys/unseal", "{'key': '" + unsealKey + "'}");
        Eventually.equal(200, () -> send(ROOT, "GET", "sys/mounts", "").statusCode());
    }

    private HttpResponse<String> send(String token, String method, String path, String body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(address + "/v1/" + path))
                .header("X-Vault-Token", token)
                .method(method, BodyPublishers.ofString(body))
                .build();
        return http.send(request, BodyHandlers.ofString());
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
