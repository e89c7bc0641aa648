package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.object.ApiJob;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.BulkSubmission;
import dev.steppe.base.OperatingFault;
import dev.steppe.cli.options.JobFileArgument;
import dev.steppe.cli.options.JobFileArgument.Submission;
import dev.steppe.console.Console;
import dev.steppe.model.job.Dependency;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.server.JointSubmission;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code steppe job run}: submits jobs and follows their deployments, in all their regions. */
@Command(name = "run", description = "Submits a job and waits until its deployment has ended.")
final class JobRunCommand extends ChangeCommand {
    @Mixin
    private JobFileArgument file = new JobFileArgument();

    @Parameters(
            index = "1..*",
            paramLabel = "MORE",
            converter = JobFileArgument.Name.class,
            description = "Further job files, in any order. All jobs are submitted together, each after those that it"
                    + " awaits, and then followed in turn. A job runs again if one that it awaits does."
                    + " Nothing is submitted if one of them is invalid.")
    private List<String> moreFiles = new ArrayList<>();

    @Option(
            names = {"--check-index", "-check-index"},
            paramLabel = "N",
            description = {
                "Submit only if the job has this modify index; 0 if it must be new.",
                "For several regions, what job plan printed."
            })
    private String checkIndex = "";

    @Option(
            names = {"--preserve-counts", "-preserve-counts"},
            description = "Keep the current count of each group, such as one that an autoscaler has set.")
    private boolean preservesCounts;

    @Option(
            names = {"--preserve-resources", "-preserve-resources"},
            description = "Keep the current resources of each task.")
    private boolean preservesResources;

    @Mixin
    private DeferOption deferred = new DeferOption();

    JobRunCommand() {}

    @Override
    int execute(AgentClient agent) throws OperatingFault, IOException, InterruptedException {
        if (!moreFiles.isEmpty()) {
            return runAll(agent);
        }
        Submission submission = file.read();
        file.attachSource(submission);
        if (!checkIndex.isEmpty()) {
            enforce(submission.body());
        }
        AgentClient own = JobDestination.of(agent, submission);
        return follow(own, submission, own.put("/v1/jobs", body(submission)));
    }

    private ObjectNode body(Submission submission) {
        if (preservesCounts) {
            submission.body().put("PreserveCounts", true);
        }
        if (preservesResources) {
            submission.body().put("PreserveResources", true);
        }
        deferred.addTo(submission.body());
        return submission.body();
    }

    private int follow(AgentClient own, Submission submission, JsonNode written)
            throws OperatingFault, InterruptedException {
        warn(written);
        // A job of several regions may have gone to one that was not asked.
        AgentClient followed = submission.regions().stream()
                .filter(region -> !deferred.contains(region))
                .findFirst()
                .map(own::inRegion)
                .orElse(own);
        return follow(followed, submission.job().key().id(), ApiJson.read(written, ApiJob.Changed.class));
    }

    /** An error outweighs allocations without a node. */
    private int runAll(AgentClient agent) throws OperatingFault, IOException, InterruptedException {
        if (!checkIndex.isEmpty()) {
            throw misused("--check-index belongs to one job: name one file");
        }
        List<String> names =
                Stream.concat(Stream.of(file.name()), moreFiles.stream()).toList();
        List<JobOfFile> jobs = readAll(names, agent);
        Map<String, BulkSubmission.Outcome> outcomes = sendAll(jobs, agent);
        int exitCode = 0;
        for (JobOfFile job : jobs) {
            String error = Objects.requireNonNull(outcomes.get(job.file())).error();
            if (!error.isEmpty()) {
                output().warn(job.file() + ": " + error);
                exitCode = Console.ERROR_EXIT_CODE;
            }
        }
        for (JobOfFile job : jobs) {
            BulkSubmission.Outcome outcome = Objects.requireNonNull(outcomes.get(job.file()));
            int own = outcome.error().isEmpty() ? follow(job.destination(), job.submission(), outcome.written()) : 0;
            exitCode = exitCode == Console.ERROR_EXIT_CODE || own == 0 ? exitCode : own;
        }
        return exitCode;
    }

    private record JobOfFile(String file, Submission submission, AgentClient destination) {
        String region() {
            return destination.region();
        }

        JointSubmission.Step step() {
            Job job = submission.job();
            return new JointSubmission.Step(
                    new JobKey(destination.namespace(), job.key().id()), Dependency.allOf(job));
        }
    }

    /** The jobs of each region travel together. Returns the outcomes by file. */
    private Map<String, BulkSubmission.Outcome> sendAll(List<JobOfFile> jobs, AgentClient agent)
            throws InterruptedException {
        Map<String, BulkSubmission.Outcome> outcomes = new HashMap<>(); // look-up only
        for (String region : jobs.stream().map(JobOfFile::region).distinct().toList()) {
            List<JobOfFile> part =
                    jobs.stream().filter(job -> job.region().equals(region)).toList();
            List<BulkSubmission.Outcome> sent = BulkSubmission.send(
                    agent.inRegion(region),
                    part.stream().map(JobOfFile::step).toList(),
                    part.stream().map(job -> body(job.submission())).toList());
            for (int i = 0; i < part.size(); i++) {
                outcomes.put(part.get(i).file(), sent.get(i));
            }
        }
        return outcomes;
    }

    /** The fault has the problems of all files; no job is submitted then. */
    private List<JobOfFile> readAll(List<String> names, AgentClient agent)
            throws OperatingFault, IOException, InterruptedException {
        List<JobOfFile> jobs = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        Map<List<String>, String> files = new HashMap<>(); // by region, namespace and id; look-up only
        for (String name : names) {
            try {
                Submission submission = file.read(name);
                AgentClient destination = JobDestination.of(agent, submission);
                String id = submission.job().key().id();
                String earlier = files.put(List.of(destination.region(), destination.namespace(), id), name);
                if (earlier != null) {
                    problems.add(earlier + " and " + name + " both have the job " + id + ": leave one out");
                }
                file.attachSource(submission);
                jobs.add(new JobOfFile(name, submission, destination));
            } catch (OperatingFault invalid) {
                problems.add(String.valueOf(invalid.getMessage()));
            }
        }
        if (!problems.isEmpty()) {
            throw new OperatingFault(String.join(System.lineSeparator(), problems));
        }
        return jobs;
    }

    /** Writes the check index into the body: a number, or {@code REGION:N} for each region. */
    private void enforce(ObjectNode body) {
        try {
            if (!checkIndex.contains(":")) {
                body.put("EnforceIndex", true).put("JobModifyIndex", Long.parseLong(checkIndex));
                return;
            }
            ObjectNode indexes = body.putObject("CheckIndexes");
            for (String part : checkIndex.split(",", -1)) {
                int colon = part.lastIndexOf(':');
                indexes.put(part.substring(0, Math.max(0, colon)), Long.parseLong(part.substring(colon + 1)));
            }
        } catch (NumberFormatException e) {
            throw misused("--check-index must be a number, or what job plan printed, such as tokyo:12,osaka:7: '"
                    + checkIndex + "'");
        }
    }

    @Override
    boolean defers(String region) {
        return deferred.contains(region);
    }
}
