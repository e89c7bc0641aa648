package dev.steppe.agent.routes.job;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.api.JobCompletion;
import dev.steppe.agent.api.JobWriter;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.object.ApiJob;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Field;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Route.Written;
import dev.steppe.agent.routing.Rule;
import dev.steppe.hcl.Functions;
import dev.steppe.jobfile.JobFileReader;
import dev.steppe.jobfile.JobFileReading;
import dev.steppe.jobfile.JobVariables;
import dev.steppe.jobspec.JobDocumentReader;
import dev.steppe.jobspec.JobReading;
import dev.steppe.model.acl.Capability;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The route that turns a job file in HCL into JSON, for clients that cannot. The file reads only files that the request
 * has.
 */
public final class ParseRoute {
    public static final String PATH = "/v1/jobs/parse";

    private static final String ENVIRONMENT_PREFIX = "NOMAD_VAR_";
    private static final List<String> PORT_LISTS = List.of("ReservedPorts", "DynamicPorts");
    private static final ObjectReader EXACT_NUMBERS =
            ApiJson.MAPPER.reader(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);

    private ParseRoute() {}

    public static Route route() {
        return Route.write("PUT", PATH, "turns a job file in HCL into a job in JSON", ApiJob.class, ParseRoute::parse)
                .needs(Rule.of(Capability.PARSE_JOB).or(Rule.of(Capability.REGISTER_JOB)))
                .reading(
                        Field.text("JobHCL"),
                        Field.text("Variables"),
                        Field.object("VariableFlags"),
                        Field.object("Environment"),
                        Field.object("Files"),
                        Field.flag("Canonicalize"));
    }

    private static JobVariables variables(JsonNode body) {
        SortedMap<String, String> environment = Call.texts(body, "Environment");
        for (String name : environment.keySet()) {
            if (!name.startsWith(ENVIRONMENT_PREFIX)) {
                throw new RequestRefused(
                        BAD_REQUEST, "Environment." + name + " sets no variable: begin it with " + ENVIRONMENT_PREFIX);
            }
        }
        return new JobVariables(
                environment,
                List.of(),
                Call.texts(body, "VariableFlags"),
                body.path("Variables").asText(""));
    }

    private static CompletionStage<Written> parse(Call call) {
        JsonNode body = call.json();
        if (!body.path("JobHCL").isTextual()) {
            throw new RequestRefused(BAD_REQUEST, "JobHCL must be the text of a job file");
        }
        JobFileReading reading = JobFileReader.read(
                "JobHCL",
                body.path("JobHCL").asText().getBytes(StandardCharsets.UTF_8),
                variables(body),
                Functions.withGivenFiles(Call.texts(body, "Files")));
        if (!(reading instanceof JobFileReading.Accepted accepted)) {
            throw new RequestRefused(BAD_REQUEST, String.join("\n", ((JobFileReading.Refused) reading).messages()));
        }
        try {
            ObjectNode written =
                    (ObjectNode) EXACT_NUMBERS.readTree(accepted.document()).path("Job");
            JsonNode job = body.path("Canonicalize").asBoolean()
                    ? JobCompletion.PARSED.of(canonical(accepted, written))
                    : JobCompletion.LITERAL.of(written);
            return CompletableFuture.completedFuture(new Written(0, job));
        } catch (IOException e) {
            throw new IllegalStateException("a document that was written cannot be read", e);
        }
    }

    /**
     * The job with its defaults. Ports in the resources of a task stay there, without what they imply: only so is the
     * result the same submission as the file, also for a job that an earlier release has stored.
     */
    private static ObjectNode canonical(JobFileReading.Accepted file, ObjectNode written) {
        byte[] document = file.document().getBytes(StandardCharsets.UTF_8);
        if (!(JobDocumentReader.read(document) instanceof JobReading.Accepted read)
                || read.literalGroups().isEmpty()) {
            return JobWriter.impliedSpecification(file.job());
        }
        ObjectNode job = JobWriter.impliedSpecification(file.job().withGroups(read.literalGroups()));
        for (int i = 0; i < job.path("TaskGroups").size(); i++) {
            returnPorts(
                    (ObjectNode) job.path("TaskGroups").path(i),
                    field(field(written, "TaskGroups").path(i), "Tasks"));
        }
        return job;
    }

    /** Moves the ports that {@code writtenTasks} have from the network of {@code group} back to its tasks. */
    private static void returnPorts(ObjectNode group, JsonNode writtenTasks) {
        Set<String> labels = new HashSet<>();
        for (int i = 0; i < writtenTasks.size(); i++) {
            JsonNode networks = field(field(writtenTasks.path(i), "Resources"), "Networks");
            if (networks.isArray()) {
                ((ObjectNode) group.path("Tasks").path(i).path("Resources")).set("Networks", networks);
            }
            for (JsonNode network : networks) {
                PORT_LISTS.forEach(list -> field(network, list)
                        .forEach(port -> labels.add(field(port, "Label").asText())));
            }
        }
        JsonNode shared = group.path("Networks").path(0);
        for (String list : PORT_LISTS) {
            if (shared.path(list) instanceof ArrayNode ports) {
                ports.removeIf(port -> labels.contains(port.path("Label").asText()));
            }
        }
        if (group.path("Networks").size() == 1
                && shared.valueStream()
                        .allMatch(value -> value.isEmpty() && value.asText().isEmpty())) {
            group.putArray("Networks");
        }
    }

    /** A file in JSON may write a name in any letter case. */
    private static JsonNode field(JsonNode block, String name) {
        return block.has(name)
                ? block.path(name)
                : block.propertyStream()
                        .filter(field -> field.getKey().equalsIgnoreCase(name))
                        .map(Map.Entry::getValue)
                        .findFirst()
                        .orElse(MissingNode.getInstance());
    }
}
