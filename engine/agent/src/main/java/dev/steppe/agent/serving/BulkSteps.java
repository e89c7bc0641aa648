package dev.steppe.agent.serving;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.steppe.agent.http.Content;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.routes.job.SubmissionRule;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.InputCheck;
import dev.steppe.agent.routing.Responses;
import dev.steppe.jobspec.JobReading;
import dev.steppe.jobspec.JobRequest;
import dev.steppe.jobspec.JobRequestReader;
import dev.steppe.model.job.JobKey;
import dev.steppe.server.JointSubmission.Step;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads what the order of a {@link BulkRequest} needs of its bodies, and tells a body which jobs were submitted with
 * it. That list is a field of the body, so that it travels with a job that is forwarded. Stateless.
 */
final class BulkSteps {
    private static final String SUBMITTED_WITH = "SubmittedWith";
    private static final String AFTER = "after";
    private static final int LOWER_CASE_BIT = 0x20;

    /** For a body without an ID. No job can await a blank one. */
    private static final String NO_ID = " ";

    private BulkSteps() {}

    /** A job of the request, and the region that will get it. */
    record RegionStep(String region, Step step) {}

    /**
     * False only if the job awaits none, so that plain jobs are not read twice. Each spelling of a dependency has a
     * name in which {@code after} follows a quote or an underscore, unless an escape hides that.
     */
    static boolean mayAwait(Content body) {
        byte[] bytes = body.bytes();
        for (int at = 0; at + AFTER.length() < bytes.length; at++) {
            boolean isFound = bytes[at] == '\\'
                    ? bytes[at + 1] == 'u'
                    : (bytes[at] == '"' || bytes[at] == '_') && hasAfterAt(bytes, at + 1);
            if (isFound) {
                return true;
            }
        }
        return false;
    }

    private static boolean hasAfterAt(byte[] bytes, int offset) {
        for (int i = 0; i < AFTER.length(); i++) {
            if ((bytes[offset + i] | LOWER_CASE_BIT) != AFTER.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    /** A step for each body, in their order. An invalid job awaits nothing, but keeps its dependents back. */
    static List<RegionStep> read(Call call, List<Content> bodies) {
        JobRequestReader reader = new JobRequestReader();
        return bodies.stream().map(body -> read(call, body, reader)).toList();
    }

    private static RegionStep read(Call call, Content body, JobRequestReader reader) {
        try {
            JobRequest request = reader.read(body.jobBody(), call.query().text("namespace"));
            return request.reading() instanceof JobReading.Accepted accepted
                    ? new RegionStep(
                            SubmissionRule.regionOf(
                                    call, request.region(), accepted.job().multiregion()),
                            Step.of(accepted.job()))
                    : ofInvalid(call, body);
        } catch (JobRequest.Malformed malformed) {
            return ofInvalid(call, body);
        }
    }

    private static RegionStep ofInvalid(Call call, Content body) {
        JsonNode outer = treeOf(body);
        JsonNode job = field(outer, "Job");
        JobKey key = new JobKey(
                firstOf(
                        call.query().text("namespace"),
                        text(outer, "Namespace"),
                        text(job, "Namespace"),
                        call.query().namespace()),
                firstOf(text(job, "ID"), text(job, "Name"), NO_ID));
        String region = firstOf(text(outer, "Region"), text(job, "Region"));
        return new RegionStep(SubmissionRule.regionOf(call, region, null), new Step(key, List.of()));
    }

    private static JsonNode treeOf(Content body) {
        try (JsonParser parser = InputCheck.JSON.createParser(body.bytes())) {
            return ApiJson.MAPPER.readTree(parser);
        } catch (IOException malformed) {
            return MissingNode.getInstance();
        }
    }

    private static JsonNode field(JsonNode object, String name) {
        return object.propertyStream()
                .filter(field -> field.getKey().equalsIgnoreCase(name))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(MissingNode.getInstance());
    }

    private static String text(JsonNode object, String name) {
        return field(object, name).asText("");
    }

    private static String firstOf(String... texts) {
        return Stream.of(texts).filter(text -> !text.isEmpty()).findFirst().orElse("");
    }

    /**
     * The body of a valid job, with {@code ids} added to its {@code SubmittedWith}. All other bytes stay. If that field
     * is no list, the body is unchanged, and the route refuses it.
     */
    static Content withTogetherIds(Content body, List<String> ids) {
        String items = new String(Responses.jsonBytes(ids, false), StandardCharsets.UTF_8);
        try (JsonParser parser = InputCheck.JSON.createParser(body.bytes())) {
            JsonToken value = valueOfList(parser);
            int at = (int) parser.currentTokenLocation().getByteOffset();
            if (value == null) {
                return spliced(body, 1, 1, "\"" + SUBMITTED_WITH + "\":" + items + ",");
            } else if (value == JsonToken.VALUE_NULL) {
                return spliced(body, at, at + "null".length(), items);
            } else if (value != JsonToken.START_ARRAY) {
                return body;
            }
            String open = items.substring(0, items.length() - 1);
            return spliced(body, at, at + 1, parser.nextToken() == JsonToken.END_ARRAY ? open : open + ",");
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible); // BulkBody has parsed it.
        }
    }

    /** Moves to the value of the list's field; null if the body has none. */
    private static @Nullable JsonToken valueOfList(JsonParser parser) throws IOException {
        parser.nextToken();
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            boolean isList = parser.currentName().equalsIgnoreCase(SUBMITTED_WITH);
            JsonToken value = parser.nextToken();
            if (isList) {
                return value;
            }
            parser.skipChildren();
        }
        return null;
    }

    private static Content spliced(Content body, int fromOffset, int toOffset, String text) {
        byte[] bytes = body.bytes();
        ByteArrayOutputStream out = new ByteArrayOutputStream(bytes.length + text.length());
        out.write(bytes, 0, fromOffset);
        out.writeBytes(text.getBytes(StandardCharsets.UTF_8));
        out.write(bytes, toOffset, bytes.length - toOffset);
        return Content.of(out.toByteArray());
    }
}
