package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.agent.tls.CertificateAuthority;
import dev.steppe.client.consul.ConsulConfig;
import dev.steppe.client.provider.DataQuery;
import dev.steppe.client.provider.DataResult;
import dev.steppe.client.provider.Provider;
import dev.steppe.client.provider.ProviderConfig;
import dev.steppe.client.provider.ServiceInstance;
import dev.steppe.client.provider.Workload;
import dev.steppe.jobspec.ConsulOptions;
import dev.steppe.jobspec.JobDocumentReader;
import dev.steppe.jobspec.JobReading;
import dev.steppe.model.job.Job;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The provider against the real Consul, without a client around it. */
@StartsProcesses
final class ConsulProviderTest {
    private static final String[] AS_ROOT = {"X-Consul-Token", "root"};
    private static final Job JOB =
            ((JobReading.Accepted) JobDocumentReader.read("""
            {"ID": "j", "TaskGroups": [{"Name": "g", "Tasks": [{"Name": "t", "Driver": "exec"}]}]}""".getBytes(StandardCharsets.UTF_8))).job();

    private final List<String> events = new CopyOnWriteArrayList<>();

    @TempDir
    private Path directory;

    private Provider start(ConsulConfig config, String node, String... restored) {
        Provider provider = config.open(new ProviderConfig.Context(
                directory,
                "global",
                node,
                (workload, name) -> new CompletableFuture<>(),
                () -> {},
                (about, type, message) -> events.add(message)));
        provider.start(Set.of(restored));
        return provider;
    }

    private static Workload allocation(String id) {
        return new Workload(new AllocationId(1, 1), id, JOB, "");
    }

    /** Registers one service, named like its allocation. */
    private static void register(Provider provider, String name) {
        register(provider, name, name, "");
    }

    /** Replaces the services of an allocation by one. Returns the latest outcome. */
    private static AtomicReference<String> register(Provider provider, String allocation, String name, String about) {
        AtomicReference<String> outcome = new AtomicReference<>();
        TreeMap<String, String> meta = new TreeMap<>(Map.of("about", about));
        provider.register(
                allocation(allocation),
                List.of(new ServiceInstance(name, name, "", "", 80, List.of(), meta, List.of(), ConsulOptions.DEFAULT)),
                outcome::set);
        return outcome;
    }

    private static void awaitOutcome(String part, AtomicReference<String> outcome) {
        Eventually.value(outcome::get, text -> text != null && text.contains(part));
    }

    @Test
    void tellsWhyAServiceIsNotRegisteredAndKeepsItsPredecessor() throws Exception {
        try (ConsulAgent consul = new ConsulAgent(directory);
                Provider provider = start(ConsulConfig.at(URI.create("http://" + consul.address())), "n")) {
            awaitOutcome("cannot be reached", register(provider, "a", "old", ""));
            consul.start("");
            Eventually.equal("", register(provider, "a", "old", "")::get);

            awaitOutcome(
                    "\"new\" is not registered: Consul responds 400", register(provider, "a", "new", "x".repeat(600)));
            assertEquals(List.of("old"), consul.serviceNames());
            Eventually.equal("", register(provider, "a", "new", "")::get);
            assertEquals(List.of("new"), consul.serviceNames());
        }
    }

    private static AtomicReference<DataResult> watch(Provider provider, String key) {
        AtomicReference<DataResult> latest = new AtomicReference<>();
        provider.watch(allocation("a"), new DataQuery("key", List.of(key)), latest::set);
        return latest;
    }

    @Test
    void removesOnlyWhatAnEarlierClientOfTheNodeHasLeft() throws Exception {
        try (ConsulAgent consul = new ConsulAgent(directory).start("")) {
            ConsulConfig config = ConsulConfig.at(URI.create("http://" + consul.address()));
            try (Provider first = start(config, "n");
                    Provider other = start(config, "n2")) {
                List.of("ended", "alive", "emptied").forEach(name -> register(first, name));
                register(other, "other");
                Eventually.equal(List.of("alive", "emptied", "ended", "other"), consul::serviceNames);
            }
            try (Provider second = start(config, "n", "alive", "emptied")) {
                Eventually.equal(List.of("alive", "emptied", "other"), consul::serviceNames);
                second.register(allocation("emptied"), List.of(), outcome -> {});
                Eventually.equal(List.of("alive", "other"), consul::serviceNames);
            }
        }
    }

    @Test
    void usesItsTokenAndCertificates() throws Exception {
        try (ConsulAgent consul = new ConsulAgent(directory)) {
            consul.run("tls", "ca", "create");
            consul.run("tls", "cert", "create", "-server");
            consul.run("tls", "cert", "create", "-cli");
            consul.start("""
                    ports { https = %d }
                    ca_file = "consul-agent-ca.pem"
                    cert_file = "dc1-server-consul-0.pem"
                    key_file = "dc1-server-consul-0-key.pem"
                    verify_incoming_https = true
                    primary_datacenter = "dc1"
                    acl { enabled = true default_policy = "deny" tokens { master = "root" agent = "root" } }
                    """.formatted(consul.tlsPort()));
            Eventually.equal(
                    200, () -> consul.api().send("PUT", "kv/k", "v", AS_ROOT).status());
            URI address = URI.create("https://127.0.0.1:" + consul.tlsPort());
            String ca = directory.resolve("consul-agent-ca.pem").toString();
            String cert = directory.resolve("dc1-cli-consul-0.pem").toString();
            String key = directory.resolve("dc1-cli-consul-0-key.pem").toString();
            ConsulConfig.Tls tls = new ConsulConfig.Tls(ca, cert, key, true);

            try (Provider provider = start(new ConsulConfig(address, "root", "", tls, 30_000), "n")) {
                Eventually.equal(new DataResult.Present("v"), watch(provider, "k")::get);
                register(provider, "web");
                Eventually.equal(List.of("web"), () -> consul.serviceNames(AS_ROOT));
                assertEquals("n1", provider.attributes().get("unique.consul.name"));
            }
            try (Provider provider = start(new ConsulConfig(address, "", "", tls, 30_000), "n")) {
                awaitOutcome("403", register(provider, "a", "denied", ""));
            }
            assertResult("Present", address, "root", new ConsulConfig.Tls("", cert, key, false));
            assertResult("403", address, "", tls);
            assertResult("cannot be reached", address, "root", new ConsulConfig.Tls("", cert, key, true));
            assertResult("cannot be reached", address, "root", new ConsulConfig.Tls(ca, "", "", true));
            assertResult("absent.pem", address, "root", new ConsulConfig.Tls(ca + "absent.pem", cert, key, true));

            CertificateAuthority stranger = CertificateAuthority.in(directory.resolve("stranger"));
            Path replaced = stranger.bundleFile();
            ConsulConfig.Tls outdated = new ConsulConfig.Tls(replaced.toString(), cert, key, true);
            try (Provider provider = start(new ConsulConfig(address, "root", "", outdated, 30_000), "n")) {
                AtomicReference<DataResult> result = watch(provider, "k");
                Eventually.value(result::get, first -> String.valueOf(first).contains("cannot be reached"));
                Files.copy(Path.of(ca), replaced, StandardCopyOption.REPLACE_EXISTING);
                Eventually.equal(new DataResult.Present("v"), result::get);
            }
        }
    }

    private void assertResult(String part, URI address, String token, ConsulConfig.Tls tls) {
        try (Provider provider = start(new ConsulConfig(address, token, "", tls, 30_000), "n")) {
            String result = String.valueOf(Eventually.value(watch(provider, "k")::get, first -> first != null));
            assertTrue(result.contains(part), result);
        }
    }

    @Test
    @Tag("extended")
    void followsMoreQueriesThanConsulTakesConnections() throws Exception {
        try (ConsulAgent consul = new ConsulAgent(directory).start("");
                Provider provider = start(ConsulConfig.at(URI.create("http://" + consul.address())), "n")) {
            List<AtomicReference<DataResult>> results = new ArrayList<>();
            for (int i = 0; i < 300; i++) {
                results.add(watch(provider, "k" + i));
            }
            results.forEach(result -> Eventually.equal(new DataResult.Absent(), result::get));
            for (int i = 0; i < results.size(); i++) {
                consul.api().write("kv/k" + i, "v");
            }
            results.forEach(result -> Eventually.equal(new DataResult.Present("v"), result::get));
            register(provider, "web");
            Eventually.equal(List.of("web"), consul::serviceNames);
            assertEquals(List.of(), events);
        }
    }
}
