package dev.steppe.agent.object;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class ApiJsonTest {
    public record Inner(String jobId, long memoryMb) {}

    public record Outer(
            @JsonUnwrapped Inner flat,
            @JsonProperty("CPU") int cpu,
            @Nullable String next,
            @Omitted @Nullable Long index,
            Map<String, List<Inner>> groups,
            Inner nested) {
        public boolean isIdle() {
            return cpu == 0;
        }
    }

    @Test
    void writesComponentsInTheirOrderAndReadsThemBack() {
        Inner inner = new Inner("a", 1);
        Outer outer = new Outer(inner, 2, null, null, Map.of("g", List.of(inner)), inner);
        JsonNode json = ApiJson.tree(outer);
        assertEquals(
                "{'JobID':'a','MemoryMB':1,'CPU':2,'Next':null,'Groups':{'g':[{'JobID':'a','MemoryMB':1}]},"
                        + "'Nested':{'JobID':'a','MemoryMB':1}}",
                json.toString().replace('"', '\''));
        assertEquals(outer, ApiJson.read(json, Outer.class));
    }

    @Test
    void readsAbsentAndNullFieldsAsZeroAndIgnoresUnknownFields() throws IOException {
        JsonNode json = ApiJson.MAPPER.readTree("{\"JobID\": null, \"Groups\": null, \"Newer\": [1]}");
        Inner zero = new Inner("", 0);
        assertEquals(new Outer(zero, 0, null, null, Map.of(), zero), ApiJson.read(json, Outer.class));
    }

    @Test
    void taskStatesKeepTheFieldsThatANewerClientHasStored() throws IOException {
        String stored = "{'t':{'State':'dead','Newer':1,'Events':[{'Type':'Killed','Details':{'fails_task':''},'Too':2";
        JsonNode tasks = ApiJson.MAPPER.readTree((stored + "}]}}").replace('\'', '"'));
        assertEquals(
                stored + ",'FailsTask':true}]}}",
                ApiJson.tree(ApiTaskState.ofClient(tasks)).toString().replace('"', '\''));
    }

    @Test
    void schemasHaveTheirDeclaredKeywordsAndShapes() {
        ApiSchemas schemas = new ApiSchemas();
        List.of(ApiVolume.class, ApiQueue.class, ApiRollout.class, LogFrame.class)
                .forEach(schemas::of);
        JsonNode named = schemas.named();
        assertEquals("csi", named.at("/Volume/properties/Type/enum/1").asText());
        assertEquals("byte", named.at("/LogFrame/properties/Data/format").asText());
        assertEquals("true", named.at("/WaitingJob/nullable").asText());
        assertEquals(
                "#/components/schemas/TaskState",
                named.at("/AllocationStub/properties/TaskStates/additionalProperties/$ref")
                        .asText());
        assertEquals(
                "[\"Namespace\",\"JobID\",\"ID\",\"JobVersion\",\"Problem\"]",
                named.at("/Rollout/required").toString());
    }

    @Test
    void schemaDistinguishesNullFromOmitted() {
        JsonNode schema = new ApiSchemas().of(Outer.class);
        assertEquals(
                "{\"type\":\"string\",\"nullable\":true}",
                schema.at("/properties/Next").toString());
        assertEquals("{\"type\":\"integer\"}", schema.at("/properties/Index").toString());
        assertEquals(
                "[\"JobID\",\"MemoryMB\",\"CPU\",\"Groups\",\"Nested\"]",
                schema.path("required").toString());
    }
}
