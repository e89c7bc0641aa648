package dev.steppe.jobspec;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Update;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

final class JobDocumentWriterTest {
    @Property(tries = 200, edgeCases = EdgeCasesMode.NONE)
    void writesWhatReadsAsTheSameJob(@ForAll long seed) throws OperatingFault {
        Job job = new RandomJobs(seed).job();
        assertEquals(job, read(JobDocumentWriter.write(job)));
    }

    @Test
    void writesTheExamplesBack() throws IOException, OperatingFault {
        for (String name : List.of("/examples/multiregion.json", "/examples/service.json")) {
            try (InputStream file = JobDocumentWriterTest.class.getResourceAsStream(name)) {
                assertNotNull(file, name);
                Job job = read(file.readAllBytes());
                byte[] written = JobDocumentWriter.write(job);
                assertEquals(job, read(written));
                assertArrayEquals(written, JobDocumentWriter.write(read(written)));
            }
        }
    }

    @Test
    void writesKeptFieldsWhereTheyStood() throws OperatingFault {
        String written = new String(JobDocumentWriter.write(read(bytes("""
                {"ID": "j", "Region": "tokyo", "Update": {"Fresh": 1}, "TaskGroups": [{"Name": "g",
                  "RestartPolicy": {"Attempts": 1.0, "RenderTemplates": true},
                  "Networks": [{"Mode": "bridge", "Hostname": "h"}, {"Mode": "host"}],
                  "Update": {"Fresh": 2}, "EphemeralDisk": {"SizeMB": 20, "Wipe": true},
                  "Tasks": [{"Name": "t", "Config": {"z": 1, "a": []}, "Resources": {"CPU": 5, "IOPS": 3}}]}]}
                """))), StandardCharsets.UTF_8);
        for (String part : List.of(
                "\"Region\":\"tokyo\",\"Update\":{\"Fresh\":1}}",
                "\"RestartPolicy\":{\"Attempts\":1.0,\"RenderTemplates\":true}",
                "\"DynamicPorts\":[],\"Hostname\":\"h\"},{\"Mode\":\"host\"}]",
                "\"Stagger\":30000000000,\"Fresh\":2}",
                "\"Migrate\":false,\"Wipe\":true}",
                "\"Devices\":[],\"IOPS\":3},\"Config\":{\"a\":[],\"z\":1}")) {
            assertTrue(written.contains(part), part + " in " + written);
        }
    }

    @Test
    void omitsStopOnClientAfterWhereNomadRefusesIt() throws OperatingFault {
        for (String type : List.of("service", "batch", "system", "sysbatch")) {
            Job job = read(bytes("{\"ID\": \"j\", \"Type\": \"" + type
                    + "\", \"TaskGroups\": [{\"Name\": \"g\", \"Tasks\": [{\"Name\": \"t\"}]}]}"));
            String written = new String(JobDocumentWriter.write(job), StandardCharsets.UTF_8);
            assertEquals(!type.startsWith("sys"), written.contains("StopOnClientAfter"), written);
        }
    }

    @Test
    void saysNothingTwice() throws OperatingFault {
        Job job = withOpaque("{\"ID\":\"other\",\"UI\":1}");
        assertEquals("{\"UI\":1}", read(JobDocumentWriter.write(job)).opaque().text());
    }

    @Test
    void rejectsInvalidKeptFields() {
        for (String opaque : List.of("[]", "{", "\u0001")) {
            assertThrows(OperatingFault.class, () -> JobDocumentWriter.write(withOpaque(opaque)), opaque);
        }
    }

    private static Job withOpaque(String opaque) {
        Task task = Task.of("t", "", 1, 10);
        TaskGroup group = TaskGroup.of("g", 1, task).withUpdate(Update.DEFAULT).withDiskMb(10);
        return Job.of("j", group).withOpaque(Opaque.of(opaque));
    }

    private static Job read(byte[] document) {
        JobReading reading = JobDocumentReader.read(document);
        return assertInstanceOf(JobReading.Accepted.class, reading, reading::toString)
                .job();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
