package dev.steppe.client;

import static dev.steppe.client.ClientFixture.job;
import static dev.steppe.client.ClientFixture.script;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.steppe.client.consul.ConsulConfig;
import dev.steppe.client.provider.Identities;
import dev.steppe.client.provider.ProviderConfig;
import dev.steppe.client.vault.VaultConfig;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What real tasks keep of Vault and Consul over restarts, against a server that counts its tokens and can fail. */
@StartsProcesses
final class ProviderRestartTest {
    private static final String FOREVER = "exec sleep 600";
    private static final String READS_LEASE = """
            , 'Vault': {'Role': 'r'}, 'Templates': [{'DestPath': 'local/env', 'Envvars': true, 'ChangeMode': 'noop',
              'EmbeddedTmpl': 'OWNER={{ with secret `db/creds/x` }}{{ .Data.owner }}{{ end }}'}]""";

    private final AtomicInteger loginCount = new AtomicInteger();
    private final Set<String> revoked = ConcurrentHashMap.newKeySet();
    private volatile boolean isDown;

    @TempDir
    private Path directory;

    private HttpServer server;
    private URI address;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::respond);
        server.start();
        address = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private void respond(HttpExchange exchange) throws IOException {
        exchange.getRequestBody().readAllBytes();
        boolean fails = isDown;
        String token = exchange.getRequestHeaders().getFirst("X-Vault-Token");
        String body = fails ? "{}" : body(exchange.getRequestURI().getPath(), token);
        exchange.sendResponseHeaders(fails ? 503 : 200, 0);
        exchange.getResponseBody().write(body.replace('\'', '"').getBytes(UTF_8));
        exchange.close();
    }

    private String body(String path, String token) {
        return switch (path) {
            case "/v1/auth/jwt/login" ->
                "{'auth': {'client_token': 'T" + loginCount.incrementAndGet() + "', 'lease_duration': 3600}}";
            case "/v1/auth/token/revoke-self" -> {
                revoked.add(token);
                yield "{}";
            }
            case "/v1/db/creds/x" -> "{'lease_id': 'l', 'lease_duration': 3600, 'data': {'owner': '" + token + "'}}";
            case "/v1/agent/self" -> "{'Config': {'Version': '1.21.0', 'NodeName': 'agent-1'}}";
            default -> "{}";
        };
    }

    private ClientFixture clientWith(ProviderConfig provider) throws Exception {
        return new ClientFixture(
                directory, ClientSettings.builder().provider(provider).build());
    }

    private ClientFixture clientWithVault() throws Exception {
        VaultConfig vault = new VaultConfig(address, "jwt", "", 60_000, VaultConfig.Tls.DEFAULT);
        Identities identities = (task, name) -> CompletableFuture.completedFuture(new Identities.Token("signed", 0));
        return clientWith(context -> vault.open(new ProviderConfig.Context(
                context.directory(),
                context.region(),
                context.nodeId(),
                identities,
                context.attributesChanged(),
                context.events())));
    }

    @Test
    void aTaskThatHasEndedStartsAgainWithALeaseOfItsNewToken() throws Exception {
        String init = script("init", "echo $OWNER", READS_LEASE + ", 'Lifecycle': {'Hook': 'prestart'}");
        try (ClientFixture fixture = clientWithVault()) {
            AllocationId id = fixture.run(job("service", init, script("main", FOREVER, "")), "web", Held.NONE);
            fixture.await(id, ClientStatus.RUNNING);
            Eventually.equal(Set.of("T1"), () -> revoked);
            fixture.client().restartAll(id).toCompletableFuture().get();
            fixture.awaitOutput(id, "init", "T1\nT2\n");
        }
    }

    @Test
    void aTaskBetweenRunsKeepsItsTokenOverARestartOfTheClientAndAnOutage() throws Exception {
        String failsOnce = "echo $VAULT_TOKEN $OWNER; mkdir $NOMAD_ALLOC_DIR/ran && exit 1; " + FOREVER;
        try (ClientFixture fixture = clientWithVault()) {
            AllocationId id = fixture.run(job("service", script("main", failsOnce, READS_LEASE)), "web", Held.NONE);
            fixture.await(id, update -> update.tasks().get("main").restarts() == 1);
            fixture.restart(() -> isDown = true);
            fixture.advanceUntil(5_000, () -> fixture.output(id, "main"), "T1 T1\nT1 T1\n"::equals);
            assertEquals(Set.of(), revoked);
        }
    }

    @Test
    void aLaterClientRevokesTheTokenOfATaskThatWasBeingStopped() throws Exception {
        String deaf = "trap 'echo asked' TERM; echo run; while :; do sleep 0.05; done";
        try (ClientFixture fixture = clientWithVault()) {
            AllocationId id = fixture.run(job("service", script("main", deaf, READS_LEASE)), "web", Held.NONE);
            fixture.awaitOutput(id, "main", "run\n");
            fixture.client().stop(id, "replaced");
            fixture.awaitOutput(id, "main", "run\nasked\n");
            fixture.restart(() -> {});
            fixture.advanceUntil(5_000, () -> revoked, Set.of("T1")::equals);
            Eventually.equal(List.of(), () -> {
                try (Stream<Path> files = Files.list(directory.resolve("vault"))) {
                    return files.toList();
                }
            });
        }
    }

    @Test
    void tasksSeeTheAttributesOfConsulAfterARestartOfTheClientDuringAnOutage() throws Exception {
        String prints = script("main", "echo $AGENT", ", 'Env': {'AGENT': '${attr.unique.consul.name}'}");
        try (ClientFixture fixture = clientWith(ConsulConfig.at(address))) {
            Eventually.holds(
                    "Consul is found",
                    () -> fixture.client().node().attributes().containsKey("consul.version"));
            fixture.restart(() -> isDown = true);
            fixture.awaitOutput(fixture.run(job("batch", prints), "web", Held.NONE), "main", "agent-1\n");
            assertFalse(fixture.client().node().attributes().containsKey("consul.version"));
        }
    }
}
