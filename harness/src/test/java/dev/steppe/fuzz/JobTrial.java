package dev.steppe.fuzz;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.jobspec.DocumentProblem;
import dev.steppe.jobspec.JobDocumentReader;
import dev.steppe.jobspec.JobDocumentWriter;
import dev.steppe.jobspec.JobReading;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Resources;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Blockage;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.place.PlaceDocument;
import dev.steppe.place.PlaceResult;
import dev.steppe.place.WorldPlanning;
import dev.steppe.place.world.World;
import dev.steppe.place.world.WorldReader;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.TreeMap;

/**
 * Takes a job document from bytes to a plan on a small fleet. Separate from its test, whose class JUnit loads before
 * Jazzer can instrument the classes that it refers to.
 */
final class JobTrial {
    private static final int PROBLEMS_MAX = 100;
    private static final World FLEET = fleet();

    private static World fleet() {
        try (InputStream document = JobTrial.class.getResourceAsStream("fleet.json")) {
            return WorldReader.read(document.readAllBytes());
        } catch (IOException | WorldReader.Refused e) {
            throw new IllegalStateException(e);
        }
    }

    private JobTrial() {}

    /** A rejection must name the invalid member; an accepted job is written, read again and planned. */
    static void of(byte[] bytes) throws Exception {
        JobReading reading = JobDocumentReader.read(bytes);
        if (reading instanceof JobReading.Refused refused) {
            hasReasons(refused.problems());
        } else if (reading instanceof JobReading.Accepted accepted) {
            Job job = accepted.job();
            assertEquals(reading, JobDocumentReader.read(JobDocumentWriter.write(job)), "written and read again");
            if (job.multiregion() == null) {
                isPlanned(job);
            }
        }
    }

    private static void hasReasons(List<DocumentProblem> problems) {
        assertFalse(problems.isEmpty());
        assertTrue(problems.size() <= PROBLEMS_MAX);
        for (DocumentProblem problem : problems) {
            String subject = problem.field().isEmpty() ? "The document" : problem.field();
            assertTrue(problem.message().startsWith(subject + " "), problem::message);
            assertTrue(problem.message().length() > subject.length() + " (line 1, column 1)".length());
        }
    }

    private static void isPlanned(Job job) throws OperatingFault {
        World world = with(job);
        PlaceResult result = WorldPlanning.result(world, true);
        assertTrue(new PlaceDocument(world, result).text().length() > 0);
        TreeMap<String, Resources> free = new TreeMap<>();
        world.nodes().forEach(node -> free.put(node.node().id(), node.node().capacity()));
        for (PlaceResult.Placement placement : result.placements()) {
            Allocation row = placement.row();
            Resources left = free.get(row.nodeId());
            Resources taken = job.group(row.slot().group()).orElseThrow().resources();
            Resources rest = new Resources(
                    left.cpuMhz() - taken.cpuMhz(), left.memoryMb() - taken.memoryMb(), left.diskMb() - taken.diskMb());
            assertTrue(rest.cpuMhz() >= 0 && rest.memoryMb() >= 0 && rest.diskMb() >= 0, "overdrawn " + row);
            free.put(row.nodeId(), rest);
        }
        int queued =
                result.queued().values().stream().mapToInt(Integer::intValue).sum();
        if (!job.type().isOnEveryNode() && !job.lineage().isParent()) {
            assertEquals(job.totalCount(), result.placements().size() + queued, "placed or waiting");
        }
        assertTrue(queued == 0 || !result.isComplete(), "who waits is told why");
    }

    /** The fleet with this job, just registered. */
    private static World with(Job job) {
        JobVersion.Indexes indexes = new JobVersion.Indexes(1, 1, 1, 0);
        Evaluation evaluation = new Evaluation(
                1,
                job.key(),
                job.priority(),
                Evaluation.Trigger.JOB_REGISTER,
                Evaluation.Status.PENDING,
                0,
                0,
                0,
                List.of(),
                1,
                1,
                job.type(),
                "",
                Blockage.NONE);
        return new World(
                FLEET.nowMs(),
                FLEET.snapshotIndex(),
                FLEET.config(),
                FLEET.pools(),
                FLEET.volumes(),
                FLEET.nodes(),
                List.of(new JobVersion(job, 0, 0, 0, false, false, 0, indexes)),
                List.of(),
                List.of(),
                evaluation,
                FLEET.ids());
    }
}
