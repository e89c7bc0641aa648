package dev.steppe.agent.metrics;

import dev.steppe.agent.api.JobProgress;
import dev.steppe.agent.object.ApiJob;
import dev.steppe.metrics.ServerMeter;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.QueueStatus;
import dev.steppe.raft.api.RaftStatus;
import dev.steppe.server.RegionGauges;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The metrics of a server under Nomad's names. Used by one thread, for one scrape. */
public final class NomadServerMetrics {
    /** Task groups with a summary, which is seven series. */
    static final int GROUPS_MAX = 1_000;

    private static final int PAGE_JOB_COUNT = 1_024;

    private final RegionGauges gauges;

    private record Summary(JobVersion job, JobProgress progress) {}

    /** Adds to {@code scrape}. */
    public NomadServerMetrics(Scrape scrape) {
        gauges = scrape.gauges();
    }

    /** Adds what every server reports. */
    public void addLog(RaftStatus status) {
        gauges.add("nomad_raft_lastIndex", Map.of(), (double) status.indexes().lastIndex());
        gauges.add(
                "nomad_raft_appliedIndex", Map.of(), (double) status.indexes().appliedIndex());
    }

    /** Adds the depths of the leader's queues. */
    public void addQueues(ServerMeter meter, QueueStatus queue) {
        addBacklog("nomad_nomad_broker_total_ready", meter, "evaluations");
        addBacklog("nomad_nomad_broker_total_unacked", meter, "leases");
        addBacklog("nomad_nomad_plan_queue_depth", meter, "plans");
        gauges.add(
                "nomad_nomad_blocked_evals_total_blocked",
                Map.of(),
                queue.jobs().size());
    }

    private void addBacklog(String name, ServerMeter meter, String queue) {
        gauges.add(
                name,
                Map.of(),
                Objects.requireNonNull(meter.backlogs().get(queue)).getAsInt());
    }

    /**
     * Counts all jobs by status, and adds the summaries of at most {@link #GROUPS_MAX} groups. Jobs that are not dead
     * come first, and among them the oldest, so that successive scrapes have the same series. Reads every job with its
     * allocations and evaluations.
     *
     * @param isReadable whether the jobs of a namespace may be named
     */
    public void addJobs(StateView view, Predicate<String> isReadable) {
        Map<String, Integer> jobCounts = new TreeMap<>(Map.of("pending", 0, "running", 0, "dead", 0));
        List<Summary> live = new ArrayList<>();
        List<Summary> dead = new ArrayList<>();
        int omittedCount = 0;
        for (int from = 0; from < view.jobCount(); from += PAGE_JOB_COUNT) {
            for (JobVersion job : view.jobsBetween(from, Math.min(view.jobCount(), from + PAGE_JOB_COUNT))) {
                JobProgress progress = JobProgress.of(view, job);
                jobCounts.merge(progress.status(), 1, Integer::sum);
                if (isReadable.test(job.key().namespace())) {
                    List<Summary> candidates = progress.status().equals("dead") ? dead : live;
                    if (candidates.size() < GROUPS_MAX) {
                        candidates.add(new Summary(job, progress));
                    } else {
                        omittedCount += progress.groups().size();
                    }
                }
            }
        }
        jobCounts.forEach((status, count) -> gauges.add("nomad_nomad_job_status_" + status, Map.of(), count));
        live.addAll(dead);
        gauges.add("steppe_metrics_omitted", Map.of("kind", "groups"), omittedCount + addSummaries(live));
    }

    /** Returns the number of groups beyond the limit. */
    private int addSummaries(List<Summary> summaries) {
        int groupCount = 0;
        for (Summary summary : summaries) {
            for (Map.Entry<String, JobProgress.Counts> group :
                    summary.progress().groups().entrySet()) {
                if (++groupCount <= GROUPS_MAX) {
                    addSummary(summary.job(), group.getKey(), group.getValue().summary());
                }
            }
        }
        return Math.max(0, groupCount - GROUPS_MAX);
    }

    private void addSummary(JobVersion job, String group, ApiJob.GroupCounts counts) {
        Map<String, String> labels =
                Map.of("namespace", job.key().namespace(), "job", job.key().id(), "task_group", group);
        gauges.add("nomad_nomad_job_summary_queued", labels, counts.queued());
        gauges.add("nomad_nomad_job_summary_starting", labels, counts.starting());
        gauges.add("nomad_nomad_job_summary_running", labels, counts.running());
        gauges.add("nomad_nomad_job_summary_complete", labels, counts.complete());
        gauges.add("nomad_nomad_job_summary_failed", labels, counts.failed());
        gauges.add("nomad_nomad_job_summary_lost", labels, counts.lost());
        gauges.add("nomad_nomad_job_summary_unknown", labels, counts.unknown());
    }
}
