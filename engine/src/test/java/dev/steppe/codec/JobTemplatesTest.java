package dev.steppe.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.command.Submission;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.ImpossibleConditions;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobRules;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.ValidJobs;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;

final class JobTemplatesTest {
    private final CommandCodec codec = new CommandCodec();
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();

    @Test
    void sharesWhatJobsOfOneTemplateHaveInCommon() throws MalformedBytes {
        Job first = read(job("render-1", 500));
        Job second = read(job("render-2", 500));
        assertEquals(job("render-2", 500), second);
        assertSame(first.groups(), second.groups());
        assertTrue(second.isLike(first));
    }

    @Test
    void sharesTheTemplateOfJobsWithTheirOwnMeta() throws MalformedBytes {
        Job first = read(job("render-1", 500));
        for (Map<String, String> meta : List.of(Map.of("frame", "1"), Map.of("frame", "22", "b", ""), first.meta())) {
            read(job("other", 500).withPlace(List.of("dc2", "dc3"), new TreeMap<>(meta)));
            Job job = job("render-2", 500).withPlace(first.datacenters(), new TreeMap<>(meta));
            Job second = read(job);
            assertEquals(job, second);
            assertTrue(second.hasTemplateOf(first));
            assertEquals(meta.isEmpty(), second.isLike(first));
        }
    }

    @Test
    void aJobGetsNoDependencyOfItsTemplate() throws MalformedBytes {
        Job first = read(job("render-1", 500).afterSuccessOf("fetch"));
        Job second = read(job("render-2", 500));
        assertTrue(second.hasTemplateOf(first));
        assertEquals(job("render-2", 500), second);
        assertEquals(
                List.of("fetch"),
                read(job("render-3", 500).afterSuccessOf("fetch"))
                        .coordination()
                        .afterSuccess());
    }

    @Test
    void sharesTheEqualValuesOfJobsThatDiffer() throws MalformedBytes {
        Job first = read(job("render-1", 500));
        Job second = read(job("render-2", 600));

        assertEquals(job("render-2", 600), second);
        assertSame(first.datacenters(), second.datacenters());
        assertSame(first.groups().get(0).name(), second.groups().get(0).name());
        assertSame(first.groups().get(0).policies(), second.groups().get(0).policies());
    }

    @Test
    void checksTheOwnFieldsOfAJobWhoseTemplateIsValid() {
        ValidJobs valid = new ValidJobs();
        Job first = job("a", 500);
        assertEquals(List.of(), JobRules.check(first, ImpossibleConditions.NONE, valid));
        for (Job job : List.of(
                first.instance(first.key(), "b", new TreeMap<>(Map.of("", "no key"))),
                first.instance(first.key(), "line\nbreak", first.meta()),
                first.withOpaque(Opaque.of(new byte[1 << 20])),
                first.withLineage(new Lineage(new Lineage.Periodic(true, List.of(), false, "UTC"), null, "", false)))) {
            assertTrue(job.hasTemplateOf(first));
            assertEquals(1, JobRules.check(job).size());
            assertEquals(JobRules.check(job), JobRules.check(job, ImpossibleConditions.NONE, valid));
        }
    }

    @Test
    void findsTheMetaBehindConstraintsOfAnySpelling() throws MalformedBytes {
        Job plain = job("a", 500)
                .withConstraints(List.of(new Constraint("${a}", "=", "1"), new Constraint("${b}", "is", "2")));
        Job first = read(plain);
        Job second = read(plain.instance(JobKey.of("b"), "b", new TreeMap<>(Map.of("frame", "1"))));
        assertEquals(Map.of("frame", "1"), second.meta());
        assertTrue(second.hasTemplateOf(first));
    }

    @Test
    void keepsHundredsOfSmallTemplatesForAConnectionButNotMoreBytes() throws MalformedBytes {
        JobCodec connection = new JobCodec();
        Job first = read(connection, job("a", 1));
        for (int cpuMhz = 2; cpuMhz <= 200; cpuMhz++) {
            read(connection, job("a", cpuMhz));
        }
        assertTrue(read(connection, job("b", 1)).hasTemplateOf(first));
        for (int cpuMhz = 1; cpuMhz <= 30; cpuMhz++) {
            read(connection, job("a", cpuMhz).withOpaque(Opaque.of(new byte[3_000])));
        }
        assertFalse(read(connection, job("b", 1)).hasTemplateOf(first));
    }

    private Job read(JobCodec connection, Job job) throws MalformedBytes {
        return connection.decode(buffer, 0, connection.encode(job, buffer, 0));
    }

    @Test
    void readsManyTemplates() throws MalformedBytes {
        for (int round = 0; round < 2; round++) {
            for (int cpuMhz = 1; cpuMhz <= 3_000; cpuMhz++) {
                Job job = job("job-" + cpuMhz + "-" + round, cpuMhz);
                assertEquals(job, read(job));
            }
        }
        assertNotSame(read(job("a", 1)).groups(), read(job("a", 2)).groups());
    }

    @Test
    void hashesTheJobThatItReadLikeAnyOther() throws MalformedBytes {
        Job earlier = read(job("a", 500));
        Job latest = read(job("b", 500));
        JobCodec plain = new JobCodec();
        assertEquals(plain.specHash(latest), codec.specHash(latest));
        assertEquals(plain.specHash(earlier), codec.specHash(earlier));
    }

    @Test
    void hashesAJobOfAKnownTemplateByItsWholeForm() {
        JobCodec jobs = new JobCodec();
        Job first = job("a", 500);
        for (Job job : List.of(first, first.named(JobKey.of("longer-id"), "other"), first.withPriority(77), first)) {
            int lengthBytes = jobs.encode(job, buffer, 0);
            assertEquals(new JobCodec().specHash(job, buffer, 0, lengthBytes), jobs.specHash(job));
        }
    }

    @Test
    void hashesTheJobsOfOneEntryLikeAnyOther() throws MalformedBytes {
        List<Submission> all = Stream.of("a", "b", "c")
                .map(id -> new Submission(job(id, 100 + id.charAt(0) % 2), Command.ANY_INDEX, 0))
                .toList();
        int lengthBytes = codec.encode(new Command.Submit(all), buffer, 5);
        List<Submission> read = ((Command.Submit) codec.decode(buffer, 5, lengthBytes)).items();
        assertEquals(all, read);
        JobCodec plain = new JobCodec();
        for (int i : new int[] {0, 2, 1, 2}) {
            assertEquals(
                    plain.specHash(all.get(i).job()), codec.specHash(read.get(i).job()));
        }
    }

    private Job read(Job job) throws MalformedBytes {
        int lengthBytes = codec.encode(new Command.Submit(job, Command.ANY_INDEX, 0), buffer, 5);
        return ((Command.Submit) codec.decode(buffer, 5, lengthBytes))
                .items()
                .get(0)
                .job();
    }

    private static Job job(String id, int cpuMhz) {
        Job job = Job.batch(id, TaskGroup.of("work", 1, Task.of("run", "exec", cpuMhz, 64)));
        return job.named(new JobKey("media", id), id);
    }
}
