package dev.steppe.agent.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.server.ServerWorld;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The real {@code nomad} command drives an agent; it ends with the exit codes that it has with its own servers. Runs
 * with {@code -Dnomad.cli=/path/to/nomad}.
 */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@StartsProcesses
final class NomadCommandTest {
    private static final long TIMEOUT_SECONDS = 60;

    /** Exit code and arguments. A word with a dollar sign is looked up when the command runs. */
    private static final String ONE_REGION = """
            0 job validate web.nomad.hcl
            1 job validate bad.nomad.hcl
            1 job run bad.nomad.hcl
            1 job plan web.nomad.hcl
            0 job run web.nomad.hcl
            0 job run web.nomad.hcl
            0 job plan web.nomad.hcl
            1 job plan -var=version=2 -var=count=3 web.nomad.hcl
            0 job run -detach -var=version=2 web.nomad.hcl
            0 deployment status -monitor $DEPLOYMENT
            1 job run -var=version=3 -var=simulate=unhealthy web.nomad.hcl
            0 job status
            0 job status web
            0 job status -json web
            0 job status -verbose -evals web
            1 job status nosuch
            0 status web
            0 job history web
            0 job history -p web
            0 job inspect web
            0 job deployments web
            0 job deployments -latest web
            0 job allocs web
            0 job scale web app 3
            0 job scaling-events web
            1 job revert web 99
            0 job revert web 0
            0 job eval web
            1 job run -check-index 5 web.nomad.hcl
            1 job run -check-index 0 web.nomad.hcl
            0 job tag apply -name=golden -version=1 web
            0 job revert web golden
            0 job tag unset -name=golden web
            2 job run -var=datacenter=nowhere batch.nomad.hcl
            0 job run batch.nomad.hcl
            0 job run parameterized.nomad.hcl
            0 job dispatch -meta who=me param
            0 job dispatch -meta who=me -idempotency-token=one param
            0 job dispatch -meta who=me -idempotency-token=one param
            0 job dispatch -meta who=me -id-prefix-template=first param
            1 job dispatch param
            0 job status param
            0 job run periodic.nomad.hcl
            0 job periodic force cron
            0 job status cron
            0 deployment list
            0 deployment status $DEPLOYMENT
            0 deployment status $SHORT_DEPLOYMENT
            1 deployment promote -detach $DEPLOYMENT
            1 deployment unblock -detach $DEPLOYMENT
            0 eval list -per-page 5
            0 eval status $EVALUATION
            0 eval status -monitor $EVALUATION
            0 alloc status $ALLOCATION
            0 alloc status -verbose $ALLOCATION
            1 alloc status 00000000
            1 alloc logs $ALLOCATION
            0 alloc stop $ALLOCATION
            0 node status
            0 node status -allocs -os
            0 node status $NODE
            0 node status -stats -verbose $NODE
            0 node eligibility -disable $NODE
            0 node eligibility -enable $NODE
            0 node drain -enable -yes -deadline 5s -m why=test $NODE
            0 node drain -disable -yes $NODE
            0 server members
            0 operator raft list-peers
            0 operator raft transfer-leadership -peer-id $SERVER
            0 operator scheduler get-config
            0 operator scheduler set-config -scheduler-algorithm=spread
            0 operator autopilot health
            0 operator metrics
            0 operator api /v1/regions
            0 agent-info
            0 namespace list
            0 namespace apply -description team-a team-a
            0 namespace apply namespace.nomad.hcl
            0 namespace status team-a
            0 namespace inspect team-a
            0 job run -namespace=team-a web.nomad.hcl
            1 job run -namespace=containers web.nomad.hcl
            1 namespace delete team-a
            0 job status -namespace=*
            0 job stop -namespace=team-a -purge web
            0 namespace delete team-a
            1 namespace delete team-a
            1 job run -namespace=nosuch -detach web.nomad.hcl
            0 node pool list
            0 node pool apply pool.nomad.hcl
            0 node pool info gpu
            0 node pool nodes default
            0 node pool jobs default
            0 node pool delete gpu
            1 node pool delete default
            0 volume status
            0 volume register $VOLUME_FILE
            0 volume status -type=host
            0 volume status -type=host $VOLUME
            0 volume delete -type=host $VOLUME
            1 volume delete -type=host nosuch
            0 plugin status
            0 system gc
            0 job stop web
            0 job start web
            0 job stop -purge -detach web
            1 job status web
            """;

    private static final String TWO_REGIONS = """
            1 job plan shop.nomad.hcl
            0 job run shop.nomad.hcl
            0 job status shop
            0 deployment status -monitor $DEPLOYMENT
            0 job plan shop.nomad.hcl
            0 job status -region=west shop
            0 server members
            0 job stop -global -detach shop
            """;

    private static final String ON_THIS_MACHINE = """
            0 job run web.nomad.hcl
            0 alloc logs $ALLOCATION
            0 alloc fs $ALLOCATION
            0 alloc fs -tail -n 3 $ALLOCATION alloc/logs/main.stdout.0
            0 alloc fs -tail -c 3 $ALLOCATION alloc/logs/main.stdout.0
            0 alloc exec -i=false -t=false $ALLOCATION true
            1 alloc exec -i=false -t=false $ALLOCATION false
            0 alloc exec -i=true -t=false $ALLOCATION cat
            0 node status -self
            0 volume create $NEW_VOLUME_FILE
            0 volume status -type=host $VOLUME
            0 volume delete -type=host $VOLUME
            0 job run payload.nomad.hcl
            0 job dispatch order payload.nomad.hcl
            1 job dispatch order
            0 job stop -purge -detach web
            """;

    private static final String KEPT_BY_SERVERS = """
            0 var init
            0 var put nomad/jobs/web user=joe pass=x
            0 var get nomad/jobs/web
            0 var get -item=user nomad/jobs/web
            1 var get -item=other nomad/jobs/web
            0 var list
            0 var list nomad/jobs
            1 var put nomad/jobs/web user=x
            1 var put -check-index=1 nomad/jobs/web user=x
            0 var put -force nomad/jobs/web user=x
            0 var put nomad/jobs/spec @spec.nv.hcl
            0 operator api /v1/var/nomad/jobs/web
            1 var put nomad/other user=x
            0 var lock -ttl=10s locks/one true
            0 var purge nomad/jobs/web
            1 var get nomad/jobs/web
            0 job run web.nomad.hcl
            0 job inspect -hcl web
            0 job scale web app 3
            0 job scaling-events web
            0 job run -detach scaled.nomad.hcl
            0 scaling policy list -job scaled -type horizontal
            0 scaling policy info $POLICY
            1 scaling policy info 00000000
            0 job history -full web
            0 job stop web
            0 job start web
            0 job stop -purge -detach web
            1 job inspect -hcl web
            """;

    @TempDir
    private Path directory;

    @Test
    void endsWithTheCodesThatItHasWithItsOwnServers() throws Exception {
        play(ONE_REGION, "web", List.of("global"), 6);
    }

    @Test
    void reachesTasksOnThisMachine() throws Exception {
        play(ON_THIS_MACHINE, "web", List.of("global"), 0);
    }

    @Test
    void rollsOutOverRegions() throws Exception {
        play(TWO_REGIONS, "shop", List.of("east", "west"), 6);
    }

    @Test
    void keepsVariablesAndFilesOfJobs() throws Exception {
        play(KEPT_BY_SERVERS, "web", List.of("global"), 6);
    }

    /** {@code simulatedCount} nodes in each region; this machine if that is 0. */
    private void play(String script, String job, List<String> regions, int simulatedCount) throws Exception {
        String command = System.getProperty("nomad.cli", "");
        Assumptions.assumeTrue(
                !command.isEmpty(), "name the nomad command with -Dnomad.cli=/path/to/nomad to run this test");
        copyJobs();
        List<String> wrong = new ArrayList<>();
        Path data = Files.createDirectory(directory.resolve("data"));
        DevOptions options = new DevOptions(regions, simulatedCount == 0, simulatedCount, 0, data);
        try (DevAgent agent = DevAgent.start(options, ServerWorld.real().with(HaltSwitch.log()))) {
            String address = agent.addresses().get(regions.get(0));
            ApiClient client = new ApiClient(address);
            for (String line : script.lines().toList()) {
                List<String> words = new ArrayList<>(List.of(line.split(" ")));
                String expected = words.remove(0);
                for (int i = 0; i < words.size(); i++) {
                    words.set(i, words.get(i).startsWith("$") ? found(words.get(i), job, client) : words.get(i));
                }
                words.add(0, command);
                String ending = run(words, address);
                if (!ending.startsWith(expected + "\n")) {
                    wrong.add(line + "\nended with " + ending);
                }
            }
        }
        assertEquals(List.of(), wrong);
    }

    private void copyJobs() throws IOException, URISyntaxException {
        for (String name : List.of("web", "batch", "parameterized", "payload", "periodic", "scaled", "bad")) {
            copy("", name + ".nomad.hcl");
        }
        copy("/dev/steppe/cli/", "namespace.nomad.hcl");
        copy("/dev/steppe/cli/", "pool.nomad.hcl");
        Files.copy(Path.of("examples", "shop.nomad.hcl"), directory.resolve("shop.nomad.hcl"));
    }

    private void copy(String folder, String file) throws IOException, URISyntaxException {
        Path from = Path.of(
                Objects.requireNonNull(getClass().getResource(folder + file)).toURI());
        Files.copy(from, directory.resolve(file));
    }

    private String found(String word, String job, ApiClient client) throws IOException, InterruptedException {
        // A command with -detach returns before its evaluation is planned.
        client.await(
                "/v1/job/" + job + "/evaluations",
                rows -> !rows.findValuesAsText("Status").contains("pending"));
        JsonNode allocations = client.read("/v1/job/" + job + "/allocations");
        return switch (word) {
            case "$DEPLOYMENT" ->
                client.read("/v1/job/" + job + "/deployment").path("ID").asText();
            case "$SHORT_DEPLOYMENT" ->
                client.read("/v1/job/" + job + "/deployment")
                        .path("ID")
                        .asText()
                        .substring(0, 8);
            case "$EVALUATION" ->
                client.read("/v1/job/" + job + "/evaluations").at("/0/ID").asText();
            case "$ALLOCATION" -> allocations.at("/0/ID").asText();
            case "$NODE" -> allocations.at("/0/NodeID").asText().substring(0, 8);
            case "$VOLUME_FILE" -> {
                String node = client.read("/v1/nodes").at("/0/ID").asText();
                String text = "type = \"host\"\nname = \"data\"\nhost_path = \"/srv\"\nnode_id = \"" + node + "\"\n";
                yield Files.writeString(directory.resolve("volume.hcl"), text).toString();
            }
            case "$NEW_VOLUME_FILE" ->
                Files.writeString(
                                directory.resolve("new-volume.hcl"),
                                "type = \"host\"\nname = \"fresh\"\nplugin_id = \"mkdir\"\n")
                        .toString();
            case "$VOLUME" -> client.read("/v1/volumes").at("/0/ID").asText();
            case "$POLICY" ->
                client.read("/v1/scaling/policies").at("/0/ID").asText().substring(0, 8);
            case "$SERVER" ->
                client.read("/v1/operator/raft/configuration")
                        .at("/Servers/0/ID")
                        .asText();
            default -> throw new IllegalArgumentException(word);
        };
    }

    /** The exit code, and behind it what the command printed. */
    private String run(List<String> words, String address) throws IOException, InterruptedException {
        Path output = directory.resolve("output");
        ProcessBuilder builder = new ProcessBuilder(words)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()));
        builder.environment().put("NOMAD_ADDR", address);
        Process process = builder.start();
        boolean hasEnded = process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        process.destroyForcibly();
        assertTrue(hasEnded, () -> String.join(" ", words) + " does not end");
        return process.exitValue() + "\n" + Files.readString(output, StandardCharsets.UTF_8);
    }
}
