package dev.steppe.client;

import static dev.steppe.client.OwnNetwork.shell;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.client.network.NetworkConfig;
import dev.steppe.jobspec.Jackson;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Runs the forms of networks and ports in a recording of Nomad, and compares services, variables and ports. */
@StartsProcesses
final class NomadAddressesTest {
    private static final String ENGINE = System.getProperty("container.engine", "");
    private static final String NAME = "table" + ProcessHandle.current().pid();
    private static final Map<String, String> HOSTS = Map.of("NODE", "127.77.0.1", "SECOND", "127.76.0.1");
    private static final String SCRIPT = "/bin/busybox env; echo end; exec /bin/busybox sleep 600";

    /** The lines of one form, split into words. */
    private record Form(String[] head, List<String[]> lines, int firstPort) {
        List<String[]> all(String kind) {
            return lines.stream().filter(line -> line[0].equals(kind)).toList();
        }

        List<Held.Port> ports() {
            List<Held.Port> ports = new ArrayList<>();
            for (String[] line : all("port")) {
                int number = firstPort + ports.size();
                ports.add(new Held.Port(line[1], number, Integer.parseInt(line[3]), HOSTS.get(line[2]), false));
            }
            return ports;
        }

        /** With the names of the recording. */
        String named(String text) {
            String named = text.replace(HOSTS.get("NODE"), "NODE").replace(HOSTS.get("SECOND"), "SECOND");
            for (Held.Port port : ports()) {
                named = named.replaceAll("\\b" + port.number() + "\\b", "@" + port.label());
            }
            return named.replaceAll("\\d+\\.\\d+\\.\\d+\\.\\d+", "OWN4").replaceAll("fd[0-9a-f]{2}:[0-9a-f:]+", "OWN6");
        }
    }

    private static List<Form> forms(String driver) throws IOException {
        List<Form> forms = new ArrayList<>();
        try (InputStream in = NomadAddressesTest.class.getResourceAsStream("addresses-of-nomad.txt")) {
            for (String line : new String(in.readAllBytes(), StandardCharsets.UTF_8).split("\n", -1)) {
                if (line.startsWith("form")) {
                    forms.add(new Form(line.split(" ", -1), new ArrayList<>(), 19_000 + 10 * forms.size()));
                } else if (!line.isEmpty() && !line.startsWith("#")) {
                    forms.get(forms.size() - 1).lines().add(line.split(" ", -1));
                }
            }
        }
        return forms.stream().filter(form -> form.head()[2].equals(driver)).toList();
    }

    private static String text(String word) {
        return word.equals("-") ? "" : word;
    }

    private static String job(Form form) throws IOException {
        ObjectNode job = Jackson.MAPPER.createObjectNode().put("ID", form.head()[1]);
        ObjectNode group = job.putArray("TaskGroups").addObject().put("Name", "web");
        ObjectNode task = group.putArray("Tasks").addObject().put("Name", "main");
        task.put("Driver", form.head()[2]).put("KillSignal", "SIGKILL");
        ObjectNode config = (ObjectNode) Jackson.MAPPER.readTree(form.head()[4].replace("NETWORK", NAME));
        config.put("command", "/bin/busybox")
                .putArray("args")
                .add("sh")
                .add("-c")
                .add(SCRIPT);
        if (form.head()[2].equals("docker")) {
            config.put("image", "localhost/busybox:test").putObject("labels").put("table", NAME + form.head()[1]);
        }
        task.set("Config", config);
        ObjectNode network = form.head()[3].equals("task")
                ? task.putObject("Resources").putArray("Networks").addObject()
                : group.putArray("Networks").addObject().put("Mode", form.head()[3]);
        ArrayNode ports = network.putArray("DynamicPorts");
        form.ports()
                .forEach(port -> ports.addObject().put("Label", port.label()).put("To", port.to()));
        List<String[]> services = form.all("service");
        for (int i = 0; i < services.size(); i++) {
            String[] line = services.get(i);
            (line[1].equals("task") ? task : group)
                    .withArray("Services")
                    .addObject()
                    .put("Name", "s" + i)
                    .put("Provider", "nomad")
                    .put("PortLabel", text(line[2]))
                    .put("AddressMode", line[3])
                    .put("Address", text(line[4]));
        }
        return job.toString();
    }

    /**
     * Where Nomad registers an address or a port that nobody could use, Steppe has the one on which the task listens.
     */
    private static String usable(String[] service) {
        boolean hasPort = !service[2].equals("-");
        return (hasPort && service[6].equals("-") ? "NODE" : service[6]) + " "
                + (hasPort && service[7].equals("0") ? "@" + service[2] : service[7]);
    }

    private static void compare(ClientFixture fixture, List<Form> forms) throws Exception {
        List<AllocationId> ids = new ArrayList<>();
        for (Form form : forms) {
            ids.add(fixture.run(ClientFixture.job(job(form)), "web", new Held(form.ports(), List.of(), List.of(), 0)));
        }
        List<String> differences = new ArrayList<>();
        for (int i = 0; i < forms.size(); i++) {
            Form form = forms.get(i);
            Map<String, String> found = observe(fixture, form, ids.get(i));
            for (String[] line : form.lines()) {
                int sign = Arrays.asList(line).indexOf("=");
                if (sign > 0) {
                    String key = String.join(" ", Arrays.copyOf(line, sign));
                    String expected = line[0].equals("service")
                            ? usable(line)
                            : String.join(" ", Arrays.copyOfRange(line, sign + 1, line.length));
                    String actual = found.remove(key);
                    if (!expected.equals(actual)) {
                        differences.add(form.head()[1] + ": " + key + " is " + actual + ", not " + expected);
                    }
                }
            }
            found.keySet().stream()
                    .filter(key -> key.startsWith("publishes"))
                    .forEach(key -> differences.add(form.head()[1] + ": " + key));
        }
        ids.forEach(id -> fixture.client().stop(id, "enough"));
        for (AllocationId id : ids) {
            fixture.await(id, ClientStatus.COMPLETE);
        }
        assertEquals(List.of(), differences);
    }

    private static Map<String, String> observe(ClientFixture fixture, Form form, AllocationId id) throws Exception {
        Map<String, String> found = new TreeMap<>();
        fixture.await(id, ClientStatus.RUNNING);
        List<String[]> services = form.all("service");
        String node = fixture.client().node().attributes().get("unique.network.ip-address");
        for (Registration instance : fixture.await(
                        id, update -> update.registrations().size() == services.size())
                .registrations()) {
            String[] line = services.get(Integer.parseInt(instance.name().substring(1)));
            String address = instance.address().equals(node) ? "NODE" : instance.address();
            found.put(
                    String.join(" ", Arrays.copyOf(line, 5)),
                    form.named((address.isEmpty() ? "-" : address) + " " + instance.port()));
        }
        Eventually.value(() -> fixture.output(id, "main"), output -> output.endsWith("end\n"))
                .lines()
                .map(line -> line.split("=", 2))
                .filter(pair -> pair.length == 2)
                .forEach(pair -> found.put("env " + pair[0], form.named(pair[1])));
        if (form.head()[2].equals("docker")) {
            String filter = "-G --data-urlencode 'filters={\"label\": [\"table=" + NAME + form.head()[1] + "\"]}'";
            String container = Jackson.MAPPER
                    .readTree(engine(filter, "containers/json"))
                    .at("/0/Id")
                    .asText();
            JsonNode details = Jackson.MAPPER.readTree(engine("", "containers/" + container + "/json"));
            details.at("/HostConfig/PortBindings")
                    .properties()
                    .forEach(port -> port.getValue()
                            .forEach(host -> found.put(
                                    "publishes " + form.named(port.getKey()),
                                    form.named(host.path("HostIp").asText() + " "
                                            + host.path("HostPort").asText()))));
        }
        return found;
    }

    private static String engine(String options, String path) throws Exception {
        return shell("curl -sf --unix-socket " + ENGINE + " " + options + " 'http://engine/" + path + "'");
    }

    @Test
    @ExtendWith(OwnNetwork.class)
    void processesHaveNomadsAddresses(@TempDir Path directory) throws Exception {
        Files.writeString(directory.resolve("lab.conflist"), """
                {"cniVersion": "0.4.0", "name": "lab", "plugins": [
                  {"type": "bridge", "bridge": "lab", "ipam": {"type": "host-local", "dataDir": "%s",
                   "ranges": [[{"subnet": "10.80.0.0/24"}], [{"subnet": "fd00:80::/64"}]]}}]}
                """.formatted(directory.resolve("leases")));
        NetworkConfig network =
                new NetworkConfig(NetworkConfig.DEFAULT.pluginPath(), directory, NAME, "10.77.0.0/24", false);
        ClientSettings settings = ClientSettings.builder().network(network).build();
        try (ClientFixture fixture = new ClientFixture(directory.resolve("client"), settings)) {
            compare(fixture, forms("raw_exec"));
        } finally {
            shell("rm -rf /run/cni/" + NAME);
        }
    }

    @Test
    @EnabledIfSystemProperty(
            named = "container.engine",
            matches = ".+",
            disabledReason = "skipped: no container engine")
    @Tag("extended")
    void containersHaveNomadsAddresses(@TempDir Path directory) throws Exception {
        engine(
                "-H 'Content-Type: application/json' -d '{\"Name\": \"" + NAME + "\", \"EnableIPv6\": true}'",
                "networks/create");
        try (ClientFixture fixture = new ClientFixture(directory, ENGINE)) {
            compare(fixture, forms("docker"));
        } finally {
            engine("-X DELETE", "networks/" + NAME);
        }
    }
}
