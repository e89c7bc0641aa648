package dev.steppe.agent.routes.job;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.object.ApiJob;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Field;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Route.Written;
import dev.steppe.agent.routing.Rule;
import dev.steppe.base.OperatingFault;
import dev.steppe.hcl.Functions;
import dev.steppe.jobfile.JobFileReader;
import dev.steppe.jobfile.JobFileReading;
import dev.steppe.jobfile.JobVariables;
import dev.steppe.jobspec.JobDocumentWriter;
import dev.steppe.model.acl.Capability;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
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
            JsonNode job = body.path("Canonicalize").asBoolean()
                    ? EXACT_NUMBERS.readTree(JobDocumentWriter.write(accepted.job()))
                    : EXACT_NUMBERS.readTree(accepted.document()).path("Job");
            return CompletableFuture.completedFuture(new Written(0, job));
        } catch (IOException | OperatingFault e) {
            throw new IllegalStateException("a document that was written cannot be read", e);
        }
    }
}
