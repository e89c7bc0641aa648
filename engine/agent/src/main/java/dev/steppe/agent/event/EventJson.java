package dev.steppe.agent.event;

import dev.steppe.agent.object.ApiEvaluation;
import dev.steppe.agent.object.ApiEvent;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Writes events byte for byte as the API's mapper does. Evaluations and removals are small and frequent, so the
 * mapper's reflection would be most of their cost; their fields are written here. The mapper gets every other event,
 * and each value that is not plain. Used by one thread.
 */
final class EventJson {
    private final Function<Object, byte[]> mapper;

    /** {@code mapper} encodes an object of the API on one line. */
    EventJson(Function<Object, byte[]> mapper) {
        this.mapper = mapper;
    }

    byte[] of(ApiEvent event) {
        Object row = event.payload().get(event.topic());
        if (!(row instanceof Map<?, ?> || (row instanceof ApiEvaluation evaluation && isPlain(evaluation)))) {
            return mapper.apply(event);
        }
        StringBuilder out = new StringBuilder(1_024);
        text(out.append("{\"Topic\":"), event.topic());
        text(out.append(",\"Type\":"), event.type());
        text(out.append(",\"Key\":"), event.key());
        text(out.append(",\"Namespace\":"), event.namespace());
        texts(out.append(",\"FilterKeys\":"), event.filterKeys());
        out.append(",\"Index\":").append(event.index());
        object(out.append(",\"Payload\":"), event.payload());
        return out.append('}').toString().getBytes(StandardCharsets.UTF_8);
    }

    private static boolean isPlain(ApiEvaluation row) {
        return row.failedTgAllocs() == null
                && row.quotaLimitReached() == null
                && row.classEligibility() == null
                && row.relatedEvals() == null;
    }

    private void evaluation(StringBuilder out, ApiEvaluation row) {
        ApiEvaluation.Stub stub = row.stub();
        text(out.append("{\"ID\":"), stub.id());
        text(out.append(",\"Namespace\":"), stub.namespace());
        out.append(",\"Priority\":").append(stub.priority());
        text(out.append(",\"Type\":"), stub.type());
        text(out.append(",\"TriggeredBy\":"), stub.triggeredBy());
        text(out.append(",\"JobID\":"), stub.jobId());
        text(out.append(",\"NodeID\":"), stub.nodeId());
        text(out.append(",\"DeploymentID\":"), stub.deploymentId());
        text(out.append(",\"Status\":"), stub.status());
        text(out.append(",\"StatusDescription\":"), stub.statusDescription());
        value(out.append(",\"WaitUntil\":"), stub.waitUntil());
        text(out.append(",\"NextEval\":"), stub.nextEval());
        text(out.append(",\"PreviousEval\":"), stub.previousEval());
        text(out.append(",\"BlockedEval\":"), stub.blockedEval());
        out.append(",\"CreateIndex\":").append(stub.createIndex());
        out.append(",\"ModifyIndex\":").append(stub.modifyIndex());
        out.append(",\"CreateTime\":").append(stub.createTime());
        out.append(",\"ModifyTime\":").append(stub.modifyTime());
        if (row.jobModifyIndex() != null) {
            value(out.append(",\"JobModifyIndex\":"), row.jobModifyIndex());
        }
        out.append(",\"SnapshotIndex\":").append(row.snapshotIndex());
        value(out.append(",\"QueuedAllocations\":"), row.queuedAllocations());
        out.append(",\"EscapedComputedClass\":").append(row.escapedComputedClass());
        out.append(",\"PlanAnnotations\":null}");
    }

    private void value(StringBuilder out, @Nullable Object value) {
        if (value instanceof String text) {
            text(out, text);
        } else if (value == null || value instanceof Long || value instanceof Integer || value instanceof Boolean) {
            out.append(value);
        } else if (value instanceof ApiEvaluation row) {
            evaluation(out, row);
        } else if (value instanceof Map<?, ?> fields) {
            object(out, fields);
        } else {
            mapped(out, value);
        }
    }

    private void object(StringBuilder out, Map<?, ?> fields) {
        String separator = "";
        out.append('{');
        for (Map.Entry<?, ?> field : fields.entrySet()) {
            text(out.append(separator), (String) field.getKey());
            value(out.append(':'), field.getValue());
            separator = ",";
        }
        out.append('}');
    }

    private void texts(StringBuilder out, List<String> texts) {
        out.append('[');
        for (int i = 0; i < texts.size(); i++) {
            text(i == 0 ? out : out.append(','), texts.get(i));
        }
        out.append(']');
    }

    private void text(StringBuilder out, String text) {
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            if (next < ' ' || next > '~' || next == '"' || next == '\\') {
                mapped(out, text);
                return;
            }
        }
        out.append('"').append(text).append('"');
    }

    private void mapped(StringBuilder out, Object value) {
        out.append(new String(mapper.apply(value), StandardCharsets.UTF_8));
    }
}
