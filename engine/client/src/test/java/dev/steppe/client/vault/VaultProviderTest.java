package dev.steppe.client.vault;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.steppe.client.provider.DataQuery;
import dev.steppe.client.provider.Identities;
import dev.steppe.client.provider.ProviderConfig;
import dev.steppe.client.provider.Workload;
import dev.steppe.jobspec.JobDocumentReader;
import dev.steppe.jobspec.JobReading;
import dev.steppe.jobspec.TaskVault;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a development server of Vault cannot show, against a server with fixed responses. */
@Timeout(60)
final class VaultProviderTest implements TokenListener {
    private static final String LOGIN = "/v1/auth/jwt/login";
    private static final String REVOCATION = "/v1/auth/token/revoke-self";
    private static final String GRANT = """
            200 {"auth": {"client_token": "T", "lease_duration": 3600, "renewable": true, "policies": ["default"]}}""";
    private static final Workload TASK = new Workload(
            new AllocationId(1, 1),
            "alloc",
            ((JobReading.Accepted) JobDocumentReader.read("""
                    {"ID": "j", "TaskGroups": [{"Name": "g", "Tasks": [{"Name": "t", "Driver": "exec"}]}]}
                    """.getBytes(UTF_8))).job(),
            "t");

    /** By path: a status, and a body or a location. Any other path is forbidden. */
    private final Map<String, String> responses = new ConcurrentHashMap<>(Map.of(LOGIN, GRANT));

    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final BlockingQueue<String> news = new LinkedBlockingQueue<>();

    @TempDir
    private Path directory;

    private HttpServer server;
    private Runnable endProvider = () -> {};

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::respond);
        server.start();
    }

    @AfterEach
    void stop() {
        endProvider.run();
        server.stop(0);
    }

    private void respond(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        String[] response = responses.getOrDefault(path, "403 {}").split(" ", 2);
        exchange.getRequestBody().readAllBytes();
        requests.add(
                response[0] + " " + path + " " + exchange.getRequestHeaders().getFirst("X-Vault-Namespace"));
        if (response[0].equals("307")) {
            exchange.getResponseHeaders().add("Location", response[1]);
        }
        exchange.sendResponseHeaders(Integer.parseInt(response[0]), 0);
        exchange.getResponseBody().write(response[1].getBytes(UTF_8));
        exchange.close();
    }

    @Override
    public void onToken(String token, String namespace, boolean isNew) {
        news.add((isNew ? "new " : "known ") + token + " in " + namespace);
    }

    @Override
    public void onMissing(String message, boolean isRefused) {
        news.add(message);
    }

    /** Ends the previous provider, as a restart of the client does. */
    private VaultProvider nextProvider(VaultConfig.Tls tls) {
        endProvider.run();
        news.clear();
        URI address = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
        Identities identities = (task, name) -> CompletableFuture.completedFuture(new Identities.Token("signed", 0));
        VaultProvider provider = new VaultProvider(
                new VaultConfig(address, "jwt", "agent", 1_000, tls),
                new ProviderConfig.Context(
                        directory, "global", "node", identities, () -> {}, (about, type, message) -> {}));
        provider.start(Set.of(TASK.publicId()));
        endProvider = provider::close;
        return provider;
    }

    private VaultProvider loggingIn(VaultConfig.Tls tls, String namespace, boolean mayExpire) {
        VaultProvider provider = nextProvider(tls);
        provider.logIn(TASK, new TaskVault("", namespace, true, true, "restart", "", mayExpire), this);
        return provider;
    }

    @Test
    void followsAStandbyToTheActiveServerInTheNamespaceOfTheJob() throws Exception {
        responses.putAll(Map.of(LOGIN, "307 /active", "/active", GRANT));
        loggingIn(VaultConfig.Tls.DEFAULT, "team", false);
        assertEquals("new T in team", news.take());
        assertTrue(requests.contains("200 /active team"), requests.toString());
    }

    @Test
    void aLaterClientRevokesTheTokenOfATaskThatEndedDuringAnOutage() throws Exception {
        responses.put(REVOCATION, "503 {}");
        VaultProvider provider = loggingIn(VaultConfig.Tls.DEFAULT, "", false);
        assertEquals("new T in agent", news.take());
        provider.logOut(TASK, true);
        Eventually.holds("a revocation fails", () -> requests.contains("503 " + REVOCATION + " agent"));
        endProvider.run();
        responses.put(REVOCATION, "200 {}");
        nextProvider(VaultConfig.Tls.DEFAULT);
        Eventually.holds("it is revoked", () -> requests.contains("200 " + REVOCATION + " agent"));
        Eventually.equal(List.of(), () -> new VaultFiles(directory.resolve("vault")).namesOutside(Set.of()));
    }

    @Test
    void saysSoIfEveryTokenIsRejected() throws Exception {
        VaultProvider provider = loggingIn(VaultConfig.Tls.DEFAULT, "", false);
        provider.watch(TASK, new DataQuery("secret", List.of("kv/a")), result -> {});
        assertEquals(List.of("new T in agent", "new T in agent"), List.of(news.take(), news.take()));
        assertTrue(news.take().startsWith("Vault rejects one token after another"));
    }

    @Test
    void letsATokenExpireIfTheJobAllowsIt() throws Exception {
        responses.put(LOGIN, GRANT.replace("3600", "1"));
        VaultProvider provider = loggingIn(VaultConfig.Tls.DEFAULT, "", true);
        provider.watch(TASK, new DataQuery("secret", List.of("kv/a")), result -> news.add(result.toString()));
        Eventually.holds("the watch ends", () -> news.toString().contains("the Vault token has expired"));
        assertEquals(
                List.of("200 " + LOGIN + " agent"),
                requests.stream().filter(line -> line.contains("/auth/")).toList());
    }

    @Test
    void namesAFileOrAnAddressThatIsWrong() throws Exception {
        Path absent = directory.resolve("ca.pem");
        loggingIn(new VaultConfig.Tls(absent, null, null, null, "", false), "", false);
        assertTrue(news.take().endsWith(absent + " cannot be read: check its name, owner and mode"));
        responses.put(LOGIN, "200 <html>");
        loggingIn(VaultConfig.Tls.DEFAULT, "", false);
        assertTrue(news.take().endsWith("is it the address of Vault?"));
    }
}
