package dev.steppe.agent.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.jobspec.JobDocumentReader;
import dev.steppe.jobspec.JobReading;
import dev.steppe.jobspec.PublicIds;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.state.StateStore;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class JobFieldsTest {
    @ParameterizedTest
    @ValueSource(strings = {"", """
        "Name": "n", "Namespace": "team", "Type": "batch", "Priority": 7, "AllAtOnce": true, "NodePool": "gpu",
        "Datacenters": ["b", "a"], "Meta": {"k": "v"}, "Periodic": {"Spec": "@daily"},"""})
    void writesEachFieldAsTheWholeJobHasIt(String fields) {
        String document = """
                {"ID": "j", %s "TaskGroups": [{"Name": "g", "Tasks": [{"Name": "t", "Driver": "exec"}]}]}
                """.formatted(fields);
        Job job = ((JobReading.Accepted) JobDocumentReader.read(document.getBytes(StandardCharsets.UTF_8))).job();
        JobVersion row = new JobVersion(job, 3, 3, 0, true, false, 9, new JobVersion.Indexes(1, 2, 2, 0));
        StateStore store = new StateStore();
        store.tx().putJob(row);
        store.commit(2, 2);
        JobWriter writer = new JobWriter(new RegionRows("east", store.view(), new PublicIds("east"), new EntryTimes()));

        writer.job(row).properties().forEach(field -> {
            JsonNode written =
                    new JobFields(writer, Set.of(field.getKey())).apply(row).get(field.getKey());
            assertEquals(field.getValue().toString(), String.valueOf(written), field.getKey());
        });
        assertFalse(new JobFields(writer, Set.of("Status", "Meta")).apply(row).has("TaskGroups"));
    }
}
