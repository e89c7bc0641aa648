package dev.steppe.agent.metrics;

import dev.steppe.agent.api.JobProgress;
import dev.steppe.agent.object.ApiJob;
import dev.steppe.agent.state.StatusCounts;
import dev.steppe.metrics.ServerMeter;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.QueueStatus;
import dev.steppe.raft.api.RaftStatus;
import dev.steppe.server.RegionGauges;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** The metrics of a server under Nomad's names. Used by one thread, for one scrape. */
public final class NomadServerMetrics {
    /** Task groups with a summary, which is seven series. */
    public static final int GROUPS_MAX = 1_000;

    private final RegionGauges gauges;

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
     * Adds the numbers of jobs by status, and the summaries of at most {@link #GROUPS_MAX} groups. Those are of the
     * oldest jobs, so that successive scrapes have the same series.
     */
    public void addJobs(StatusCounts.Reading counts) {
        new TreeMap<>(counts.jobs())
                .forEach((status, count) -> gauges.add("nomad_nomad_job_status_" + status, Map.of(), count));
        int omittedCount = counts.groupCount();
        int shownCount = 0;
        for (JobKey key : counts.firstJobs()) {
            JobVersion job = Objects.requireNonNull(counts.view().job(key));
            for (Map.Entry<String, JobProgress.Counts> group :
                    JobProgress.of(counts.view(), job).groups().entrySet()) {
                if (shownCount++ < GROUPS_MAX) {
                    addSummary(job, group.getKey(), group.getValue().summary());
                    omittedCount -= job.spec().group(group.getKey()).isPresent() ? 1 : 0;
                }
            }
        }
        gauges.add("steppe_metrics_omitted", Map.of("kind", "groups"), omittedCount);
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
