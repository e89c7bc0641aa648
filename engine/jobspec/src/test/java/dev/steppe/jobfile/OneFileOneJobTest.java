package dev.steppe.jobfile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.codec.JobCodec;
import dev.steppe.hcl.Functions;
import dev.steppe.hcl.GoldenCases;
import dev.steppe.hcl.GoldenCases.Case;
import dev.steppe.jobspec.GroupSettings;
import dev.steppe.jobspec.GroupSettingsReader;
import dev.steppe.jobspec.JobDocumentWriter;
import dev.steppe.jobspec.JobReading;
import dev.steppe.jobspec.JobRequest;
import dev.steppe.jobspec.StoredSpelling;
import dev.steppe.jobspec.TaskVault;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.reconcile.SpecDifference;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/**
 * A file is the same job whoever sends it. {@code jobs.txt} has what Nomad's command sends for each file, and
 * {@code stored-45d43702.txt} the bytes that this release stored for either command.
 */
final class OneFileOneJobTest {
    private static List<Case> files() throws Exception {
        return GoldenCases.read(JobFileTest.class, "jobs.txt").cases();
    }

    private static Case file(String title) throws Exception {
        return files().stream()
                .filter(file -> file.title().equals(title))
                .findFirst()
                .orElseThrow();
    }

    private static JobFileReading read(String file) {
        return JobFileReader.read(
                "job", file.getBytes(StandardCharsets.UTF_8), JobVariables.NONE, Functions.withoutFiles());
    }

    private static Job received(String body) throws Exception {
        JobRequest request = JobRequest.read(body.getBytes(StandardCharsets.UTF_8), "");
        assertEquals(List.of(), request.problems());
        return ((JobReading.Accepted) request.reading()).job();
    }

    private static Job sentBySteppe(String file) throws Exception {
        return received(
                assertInstanceOf(JobFileReading.Accepted.class, read(file)).document());
    }

    /** What a server makes of the file while it has {@code stored}. */
    private static Job submitted(String file, Job stored) throws Exception {
        String body =
                assertInstanceOf(JobFileReading.Accepted.class, read(file)).document();
        JobReading.Accepted reading = (JobReading.Accepted)
                JobRequest.read(body.getBytes(StandardCharsets.UTF_8), "").reading();
        return StoredSpelling.of(reading.job(), stored, reading.literalGroups());
    }

    private static Job sentAsJson(String job) throws Exception {
        return received("{\"Job\":" + job + "}");
    }

    @Test
    void bothCommandsSendTheSameJobAndSoDoesItsInspection() throws Exception {
        List<Case> valid = files().stream()
                .filter(file -> read(file.input()) instanceof JobFileReading.Accepted)
                .toList();
        for (Case file : valid) {
            Job job = sentBySteppe(file.input());
            assertEquals(job, sentAsJson(file.expected()), file.title());
            assertEquals(
                    job, sentAsJson(new String(JobDocumentWriter.write(job), StandardCharsets.UTF_8)), file.title());
        }
        assertTrue(valid.size() >= 25, "valid files: " + valid.size());
    }

    @Test
    void equalsWhatTheEarlierReleaseStored() throws Exception {
        List<Case> versions =
                GoldenCases.read(JobFileTest.class, "stored-45d43702.txt").cases();
        assertEquals(4, versions.size());
        for (Case version : versions) {
            byte[] bytes = Base64.getDecoder().decode(version.expected().strip());
            Job stored = new JobCodec().decode(new UnsafeBuffer(bytes), 0, bytes.length);
            Job job = withoutConstraintForVault(submitted(file(version.title()).input(), stored));
            assertEquals(stored, job, version.title() + ", " + version.input());
        }
    }

    /** That release started no task with a {@code vault} block, so such a job may become a new version. */
    private static Job withoutConstraintForVault(Job job) {
        return job.withGroups(job.groups().stream()
                .map(group -> group.withTasks(group.tasks().stream()
                        .map(task -> task.withConstraints(task.constraints().stream()
                                .filter(constraint -> !constraint.toString().contains(TaskVault.ATTRIBUTE))
                                .toList()))
                        .toList()))
                .toList());
    }

    @Test
    void changeInPlaceRestartsNoTaskOfTheEarlierRelease() throws Exception {
        Case version = GoldenCases.read(JobFileTest.class, "stored-45d43702.txt")
                .cases()
                .get(2);
        byte[] bytes = Base64.getDecoder().decode(version.expected().strip());
        Job stored = new JobCodec().decode(new UnsafeBuffer(bytes), 0, bytes.length);
        String file = file(version.title()).input();

        Job inPlace = submitted(file.replace("max_files = 3", "max_files = 4"), stored);
        assertNotEquals(stored, inPlace);
        assertFalse(SpecDifference.isDestructive(stored, inPlace, "web", "server", rule -> true));
        Job replaced = submitted(file.replace("A=1", "A=2"), stored);
        assertTrue(SpecDifference.isDestructive(stored, replaced, "web", "server", rule -> true));
    }

    @Test
    void defaultsAndNotationsMakeNoOtherJob() throws Exception {
        Job stored = sentBySteppe("""
                job "j" {
                  task "t" {
                    driver = "exec"
                    config { weight = 1.5 }
                    template { destination = "local/a" }
                    restart { delay = "2s" }
                  }
                }
                """);
        Job job = sentAsJson("""
                {"ID": "j", "TaskGroups": [{"Name": "t", "Consul": {"Cluster": "default"}, "Tasks": [{"Name": "t",
                  "driver": "exec", "config": {"weight": 15e-1}, "RestartPolicy": {"delay": "2s"},
                  "LogConfig": {"MaxFiles": "10"}, "Templates": [{"LeftDelim": "{{", "destpath": "local/a"}]}]}]}
                """);
        assertEquals(stored, StoredSpelling.of(job, stored));
    }

    @Test
    void zeroIsAValue() throws Exception {
        Job job = sentAsJson(file("zeros in every block").expected());
        TaskGroup group = job.groups().get(0);
        List<String> problems = new ArrayList<>();
        GroupSettings settings = GroupSettingsReader.read(job.type(), group, problems);
        GroupSettings.Task task = settings.tasks().get("t");
        assertEquals(List.of(), problems);
        assertEquals(0, group.update().maxParallel());
        assertEquals(new GroupSettings.Restart(0, 1_800_000, 0, false), task.restart());
        assertEquals(0, task.templates().get(0).change().splayMaxMs());
        assertEquals(
                new GroupSettings.CheckRestart(3, 0, false),
                settings.services().get(0).checks().get(0).restart());
        assertEquals("[, 0, 1.5, false]", String.valueOf(task.config().get("args")));
    }
}
