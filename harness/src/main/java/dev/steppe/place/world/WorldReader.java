package dev.steppe.place.world;

import dev.steppe.codec.JobCodec;
import dev.steppe.jobspec.DocumentProblem;
import dev.steppe.jobspec.JobDocumentReader;
import dev.steppe.jobspec.Json;
import dev.steppe.jobspec.JsonText;
import dev.steppe.jobspec.ObjectReader;
import dev.steppe.jobspec.Problems;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Blockage;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Evaluation.Status;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.rollout.Deployment;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Reads a world file; see {@code engine/docs/measure/place.md#the-world-file}. Unknown fields are ignored. Jobs are not
 * validated as submissions, since a world may contain jobs that an older server accepted;
 * {@link World#submissionRefusal} validates the job of the evaluation.
 */
public final class WorldReader {
    /** Maximum length of a document. */
    static final int WORLD_MAX_BYTES = 1 << 28;

    /** Index of rows without one: the first entry of a log. */
    static final long FIRST_INDEX = 1;

    private static final int COUNT_MAX = 1_000_000;
    private static final int PRIORITY_DEFAULT = 50;

    private final ObjectReader world;
    private final WorldIds ids = new WorldIds();
    private final DocumentRows documentRows = new DocumentRows();

    private WorldReader(ObjectReader world) {
        this.world = world;
    }

    /** Why a document was rejected, in a message with the position. */
    public static final class Refused extends Exception {
        private static final long serialVersionUID = 1L;

        Refused(DocumentProblem problem) {
            super(problem.message());
        }
    }

    /** The world in {@code document} (UTF-8, at most 256 MiB). */
    public static World read(byte[] document) throws Refused {
        Json root;
        try {
            root = JsonText.parse(document, WORLD_MAX_BYTES);
        } catch (JsonText.Refused e) {
            throw new Refused(e.problem());
        }
        if (!(root instanceof Json.Obj object)) {
            throw new Refused(DocumentProblem.at("", root.place(), "is " + root.kind() + "; it must be an object"));
        }
        Problems problems = Problems.forgiving();
        World world = new WorldReader(new ObjectReader(object, "", problems)).world();
        if (!problems.isEmpty()) {
            throw new Refused(problems.found().get(0));
        }
        return world;
    }

    private World world() {
        if (!world.has("Now")) {
            world.problem("Now", "is missing; say what time it is, such as 2026-01-31T12:00:00Z");
        }
        long nowMs = world.momentMs("Now");
        List<JobVersion> jobs = jobs();
        List<NodeReading> nodes = new Fleet(world, documentRows).read(drivers(jobs));
        List<ObjectReader> deploymentDocuments = world.objects("Deployments");
        List<ObjectReader> allocationDocuments = world.objects("Allocations");
        refuseDoubles(deploymentDocuments);
        refuseDoubles(allocationDocuments);
        Evaluation evaluation = evaluation(world.part("Evaluation"), deploymentDocuments);
        List<Allocation> allocations = new AllocationReader(documentRows, ids).read(allocationDocuments);
        List<Deployment> deployments = new DeploymentReader(documentRows, ids).read(deploymentDocuments);
        return new World(
                nowMs,
                Math.max(world.index("SnapshotIndex", 0), highestIndex(jobs, allocations, deployments)),
                SettingsReader.config(world),
                SettingsReader.pools(world),
                SettingsReader.volumes(world, ids, allocations),
                nodes,
                jobs,
                allocations,
                deployments,
                evaluation,
                ids);
    }

    private List<JobVersion> jobs() {
        List<JobVersion> jobs = new ArrayList<>();
        Set<String> seen = new HashSet<>(); // Looked up, never iterated.
        JobCodec codec = new JobCodec();
        for (ObjectReader document : world.objects("Jobs")) {
            Job spec = JobDocumentReader.job(document);
            if (spec != null && isSound(document, spec)) {
                JobVersion row = version(document, spec, codec.specHash(spec));
                if (seen.add(row.key() + " " + row.indexes().createIndex() + " " + row.version())) {
                    jobs.add(row);
                    documentRows.add(row);
                } else if (!jobs.contains(row)) {
                    document.problem(
                            "Version",
                            "is " + row.version() + " for the second time in one incarnation, and says something else;"
                                    + " remove one");
                }
            }
        }
        return jobs;
    }

    /** Fields without a value get defaults that differ by version, as if each version had been submitted on its own. */
    private static JobVersion version(ObjectReader document, Job spec, long specHash) {
        long version = document.index("Version", 0);
        long createIndex = Math.max(FIRST_INDEX, document.index("CreateIndex", FIRST_INDEX));
        long jobModifyIndex = document.index("JobModifyIndex", createIndex + version);
        return new JobVersion(
                spec,
                version,
                version,
                specHash,
                document.flag("Stable", false),
                document.flag("Stop", false),
                document.momentMs("SubmitTime"),
                new JobVersion.Indexes(
                        createIndex, document.index("ModifyIndex", jobModifyIndex), jobModifyIndex, FIRST_INDEX),
                document.part("VersionTag").text("Name", ""));
    }

    /**
     * Whether the invariants hold that computations on a job rely on: unique names, and amounts that do not overflow.
     */
    private static boolean isSound(ObjectReader document, Job job) {
        Set<String> names = new HashSet<>(); // Looked up, never iterated.
        for (TaskGroup group : job.groups()) {
            if (group.count() > COUNT_MAX) {
                document.problem(
                        "TaskGroups", "ask for more than " + COUNT_MAX + " allocations of a group; ask for less");
                return false;
            }
            long cpuMhz = 0;
            long memoryMb = 0;
            for (Task task : group.tasks()) {
                cpuMhz += task.cpuMhz();
                memoryMb += (long) task.memoryMb() + task.needs().secretsMb();
            }
            if (cpuMhz > Integer.MAX_VALUE || memoryMb > Integer.MAX_VALUE) {
                document.problem("TaskGroups", "ask for more CPU or memory than can be counted; ask for less");
                return false;
            }
            if (!names.add(group.name())) {
                document.problem("TaskGroups", "has two groups of one name; names must differ");
                return false;
            }
        }
        return true;
    }

    /** The drivers that the jobs request, in order. */
    private static SortedSet<String> drivers(List<JobVersion> jobs) {
        TreeSet<String> drivers = new TreeSet<>();
        for (JobVersion row : jobs) {
            row.spec().groups().forEach(group -> group.tasks().forEach(task -> drivers.add(task.driver())));
        }
        return drivers;
    }

    private void refuseDoubles(List<ObjectReader> documents) {
        Set<String> seen = new HashSet<>(); // Looked up, never iterated.
        for (ObjectReader document : documents) {
            String id = document.text("ID", "");
            if (!id.isEmpty() && !seen.add(id)) {
                document.problem("ID", "is " + JsonText.printable(id) + " for the second time; ids must differ");
            }
        }
    }

    private Evaluation evaluation(ObjectReader document, List<ObjectReader> deployments) {
        if (!world.has("Evaluation")) {
            world.problem("Evaluation", "is missing; say which question to answer");
        }
        JobKey key = documentRows.key(document.text("Namespace", ""), document.text("JobID", ""));
        if (!document.has("JobID")) {
            document.problem("JobID", "is missing; say which job is meant");
        }
        JobVersion current = documentRows.current(key);
        // Deployment ids follow their age, whichever row refers to them first.
        new DeploymentReader(documentRows, ids).order(deployments);
        String id = document.text("ID", "");
        return new Evaluation(
                ids.evaluation(id.isEmpty() ? "?" : id),
                key,
                document.count(
                        "Priority",
                        current == null ? PRIORITY_DEFAULT : current.spec().priority()),
                trigger(document.keyword("TriggeredBy", Trigger.JOB_REGISTER.text())),
                document.word("Status", Status.class, Status.PENDING),
                document.momentMs("WaitUntil"),
                ids.deployment(document.text("DeploymentID", "")),
                0,
                List.of(),
                document.index("CreateIndex", FIRST_INDEX),
                document.index("ModifyIndex", FIRST_INDEX),
                document.word(
                        "Type",
                        JobType.class,
                        current == null ? JobType.SERVICE : current.spec().type()),
                document.text("NodeID", ""),
                Blockage.NONE);
    }

    private static Trigger trigger(String text) {
        for (Trigger trigger : Trigger.values()) {
            if (trigger.text().equals(text)) {
                return trigger;
            }
        }
        return Trigger.SCHEDULED;
    }

    private static long highestIndex(
            List<JobVersion> jobs, List<Allocation> allocations, List<Deployment> deployments) {
        long highest = FIRST_INDEX;
        for (JobVersion row : jobs) {
            JobVersion.Indexes indexes = row.indexes();
            highest = Math.max(highest, Math.max(indexes.modifyIndex(), indexes.jobModifyIndex()));
        }
        for (Allocation row : allocations) {
            highest = Math.max(highest, row.modifyIndex());
        }
        for (Deployment row : deployments) {
            highest = Math.max(highest, row.modifyIndex());
        }
        return highest;
    }
}
