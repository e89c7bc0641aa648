package dev.steppe.agent.object;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
        JsonNode task = ApiJson.tree(ApiTaskState.ofClient(tasks)).path("t");
        assertEquals(1, task.path("Newer").asInt());
        assertEquals(2, task.at("/Events/0/Too").asInt());
        assertEquals("true", task.at("/Events/0/FailsTask").toString());
    }

    @Test
    void eventsHaveTheirTypedFieldsAndZerosInTheOthers() {
        JsonNode tasks = ApiJson.literal("""
                't': {'Events': [{'Type': 'Killing', 'DisplayMessage': 'Sent', 'Details': {'kill_timeout': '1m5s'}},
                                 {'Type': 'Failed Artifact Download', 'DisplayMessage': 'gone'}]}
                """);
        JsonNode events = ApiJson.tree(ApiTaskState.ofClient(tasks)).at("/t/Events");
        assertEquals("[65000000000, 0]", events.findValues("KillTimeout").toString());
        assertEquals(List.of("", "gone"), events.findValuesAsText("DownloadError"));
        assertEquals(List.of("", ""), events.findValuesAsText("KillReason"));
        assertEquals(List.of("", ""), events.findValuesAsText("VaultError"));
    }

    @Test
    void constantFieldsAreWrittenDescribedAndSeenByFilters() {
        var changed = new ApiJob.Changed("e", 1, 2, "", 3);
        var outer = new ApiJob.Dispatched(changed, "child", 4);
        assertEquals("false", ApiJson.tree(outer).path("KnownLeader").toString());
        assertEquals(
                "0",
                ApiJson.tree(outer, Set.of("LastContact")).path("LastContact").toString());
        ApiSchemas schemas = new ApiSchemas();
        schemas.of(ApiJob.Dispatched.class);
        assertEquals(
                "string",
                schemas.named().at("/JobDispatched/properties/NextToken/type").asText());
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
