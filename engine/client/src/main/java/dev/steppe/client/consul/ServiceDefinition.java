package dev.steppe.client.consul;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.client.provider.ResolvedCheck;
import dev.steppe.client.provider.ServiceInstance;
import dev.steppe.client.provider.ServiceInstance.CheckState;
import dev.steppe.client.provider.ServiceInstance.Health;
import dev.steppe.jobspec.ConsulOptions;
import dev.steppe.jobspec.GroupSettings.Check;
import dev.steppe.jobspec.GroupSettings.Request;
import dev.steppe.jobspec.Jackson;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A service as Consul's agent takes it. Consul runs its checks, so that they go on while the client is down. It cannot
 * run a script in a task: such a check expires unless the client passes on its results.
 */
final class ServiceDefinition {
    /** The key of the meta that names the program behind a service. */
    static final String SOURCE_KEY = "external-source";

    static final String SOURCE = "steppe";

    /** Added to a check's interval: its result may be late, or the client may restart. */
    private static final long TTL_GRACE_MS = 30_000;

    private static final int DIGEST_CHARS = 12;
    private static final int PORT_DIGITS = 5;

    private final String id;
    private final ServiceInstance instance;
    private final boolean isOldAgent;
    /** Without the statuses of the checks. */
    private final ObjectNode fields;

    /**
     * The definition of an instance.
     *
     * @param prefix see {@link #prefix(String, String)}
     * @param isOldAgent whether Consul cannot be told the name in a server's certificate
     */
    ServiceDefinition(String prefix, ServiceInstance instance, boolean isOldAgent) {
        this.instance = instance;
        this.isOldAgent = isOldAgent;
        id = prefix + plain(instance.name()) + "-" + digest(instance.id());
        fields = Jackson.MAPPER
                .createObjectNode()
                .put("ID", id)
                .put("Name", instance.name())
                .put("Address", instance.address())
                .put("Port", instance.port());
        instance.tags().forEach(fields.putArray("Tags")::add);
        instance.meta().forEach(fields.putObject("Meta").put(SOURCE_KEY, SOURCE)::put);
        addOptions(instance.consul());
        ArrayNode checks = fields.putArray("Checks");
        for (CheckState check : instance.checks()) {
            ObjectNode definition = check(check.resolved());
            List<String> notes = instance.consul().checkNotes();
            definition.put("Notes", checks.size() < notes.size() ? notes.get(checks.size()) : "");
            // Consul keeps the status of a check whose ID it knows, which must not outlast a change of the check.
            checks.add(definition.put("CheckID", id + ":" + checks.size() + "-" + digest(definition.toString())));
        }
    }

    /**
     * Begins the ID of every service of a node, and of no other. Nomad removes unknown services with its own prefix.
     */
    static String prefix(String nodeId) {
        return "_steppe-" + digest(nodeId) + "-";
    }

    /** Begins the ID of every service of an allocation. */
    static String prefix(String nodeId, String allocationId) {
        return prefix(nodeId) + allocationId + "-";
    }

    /** Begins the ID of every service that stands for an agent itself. */
    static String prefixOfAgent(String identity) {
        return "_steppe-agent-" + digest(identity) + "-";
    }

    private static String digest(String text) {
        String digits =
                UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).toString();
        return digits.substring(digits.length() - DIGEST_CHARS);
    }

    /** An ID is a part of paths. */
    private static String plain(String name) {
        StringBuilder text = new StringBuilder();
        name.chars().forEach(c -> text.append(c < 128 && Character.isLetterOrDigit(c) ? (char) c : '-'));
        return text.toString();
    }

    private void addOptions(ConsulOptions options) {
        fields.put("EnableTagOverride", options.allowsTagOverride());
        fields.putObject("Weights").put("Passing", options.passingWeight()).put("Warning", options.warningWeight());
        options.taggedAddresses().forEach((tag, written) -> {
            int colon = written.lastIndexOf(':');
            String digits = written.substring(colon + 1);
            // A bare IPv6 address has several colons and no port.
            boolean hasPort = colon > 0
                    && (written.indexOf(':') == colon || written.charAt(colon - 1) == ']')
                    && !digits.isEmpty()
                    && digits.length() <= PORT_DIGITS
                    && digits.chars().allMatch(c -> c >= '0' && c <= '9');
            String host = hasPort ? written.substring(0, colon) : written;
            fields.withObjectProperty("TaggedAddresses")
                    .putObject(tag)
                    .put("Address", host.replace("[", "").replace("]", ""))
                    .put("Port", hasPort ? Integer.parseInt(digits) : instance.port());
        });
    }

    private ObjectNode check(ResolvedCheck resolved) {
        Check check = resolved.check();
        ObjectNode definition = Jackson.MAPPER.createObjectNode().put("Name", check.name());
        if (isPassedOn(resolved)) {
            return definition.put("TTL", check.intervalMs() + TTL_GRACE_MS + "ms");
        }
        definition.put("Interval", check.intervalMs() + "ms").put("Timeout", check.timeoutMs() + "ms");
        if (check.passesNeeded() > 1 || check.failuresNeeded() > 1) {
            definition
                    .put("SuccessBeforePassing", check.passesNeeded())
                    .put("FailuresBeforeCritical", check.failuresNeeded());
        }
        String endpoint = resolved.endpoint();
        if (check.kind().equals("tcp")) {
            return definition.put("TCP", endpoint);
        }
        Request request = check.request();
        definition.put("TLSSkipVerify", request.isTrusting());
        if (!request.serverName().isEmpty()) {
            definition.put("TLSServerName", request.serverName());
        }
        if (check.kind().equals("grpc")) {
            return definition
                    .put("GRPC", request.path().isEmpty() ? endpoint : endpoint + "/" + request.path())
                    .put("GRPCUseTLS", request.protocol().equals("https"));
        }
        ObjectNode headers = definition.putObject("Header");
        request.headers().forEach((name, values) -> values.forEach(headers.putArray(name)::add));
        if (!request.body().isEmpty()) {
            definition.put("Body", request.body());
        }
        return definition.put("HTTP", resolved.url()).put("Method", request.method());
    }

    /** Whether the client runs the check for Consul. Without a port there is only the client's failure to show. */
    private boolean isPassedOn(ResolvedCheck resolved) {
        return resolved.isScript()
                || resolved.port() <= 0
                || (isOldAgent && !resolved.check().request().serverName().isEmpty());
    }

    String id() {
        return id;
    }

    /** Whether the two differ at most in the results of their checks. */
    boolean isLike(ServiceDefinition other) {
        return fields.equals(other.fields);
    }

    /** The body of its registration. A check that is new to Consul begins with the client's latest result. */
    JsonNode registration() {
        ObjectNode body = fields.deepCopy();
        for (int i = 0; i < instance.checks().size(); i++) {
            ((ObjectNode) body.path("Checks").path(i))
                    .put("Status", status(instance.checks().get(i).health()));
        }
        return body;
    }

    private static String status(Health health) {
        return switch (health) {
            case PASSING -> "passing";
            case WARNING -> "warning";
            case PENDING, CRITICAL -> "critical";
        };
    }

    /** The result of a check that the client runs for Consul. */
    record Result(String checkId, String status, String output, long intervalMs) {}

    List<Result> results() {
        return IntStream.range(0, instance.checks().size())
                .filter(i -> isPassedOn(instance.checks().get(i).resolved()))
                .mapToObj(i -> {
                    CheckState state = instance.checks().get(i);
                    return new Result(
                            checkId(fields.path("Checks").path(i)),
                            status(state.health()),
                            state.output(),
                            state.resolved().check().intervalMs());
                })
                .toList();
    }

    private static String checkId(JsonNode check) {
        return check.path("CheckID").asText();
    }

    /** Whether an agent with these services and checks, both by their IDs, still has it as it was registered. */
    boolean isIn(JsonNode services, JsonNode checks) {
        JsonNode listed = services.path(id);
        return listed.path("Service").equals(fields.path("Name"))
                && Stream.of("Address", "Port", "Meta")
                        .allMatch(name -> listed.path(name).equals(fields.path(name)))
                && (instance.consul().allowsTagOverride() || tags(listed).equals(tags(fields)))
                && fields.path("Checks").valueStream().allMatch(check -> checks.has(checkId(check)));
    }

    private static Set<String> tags(JsonNode service) {
        return service.path("Tags").valueStream().map(JsonNode::asText).collect(Collectors.toSet());
    }
}
