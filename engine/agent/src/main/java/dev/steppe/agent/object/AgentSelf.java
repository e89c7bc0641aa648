package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.steppe.model.retention.Retention;
import dev.steppe.raft.api.RaftStatus;
import dev.steppe.server.ServerTuning;
import dev.steppe.text.DurationText;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * An agent's view of itself.
 *
 * @param member null unless the agent is a server of the region
 */
@Schema("Self")
public record AgentSelf(
        @JsonProperty("config") Config config,
        @JsonProperty("member") @Nullable Member member,
        @JsonProperty("stats") Stats stats) {
    /** The part of the configuration that tools read. */
    public record Config(
            String region,
            String datacenter,
            String nodeName,
            Version version,
            @JsonProperty("ACL") Feature acl,
            @JsonProperty("UI") Ui ui,
            Server server,
            Feature client) {}

    /** The version of Nomad's API that the agent serves. */
    public record Version(String version) {}

    /** A part of the agent that can be switched off. */
    public record Feature(boolean enabled) {}

    /** The web interface. */
    public record Ui(
            boolean enabled, @JsonProperty("ShowCLIHints") boolean showsHints) {}

    /** The server of the agent. */
    public record Server(
            boolean enabled,
            int numSchedulers,
            @JsonUnwrapped Expiry expiry) {}

    /** The retention and the heartbeats that apply while the server leads, and the limit of its archive. */
    public record Expiry(
            @JsonProperty("JobGCInterval") String collectionInterval,
            @JsonProperty("JobGCThreshold") String jobThreshold,
            @JsonProperty("EvalGCThreshold") String evaluationThreshold,
            @JsonProperty("BatchEvalGCThreshold") String batchThreshold,
            @JsonProperty("DeploymentGCThreshold") String deploymentThreshold,
            @JsonProperty("NodeGCThreshold") String nodeThreshold,
            @JsonProperty("OutcomeGCThreshold") String outcomeThreshold,
            @JsonProperty("ACLTokenGCThreshold") String tokenThreshold,
            @JsonProperty("MinHeartbeatTTL") long ttlMinNs,
            double maxHeartbeatsPerSecond,
            @JsonProperty("HeartbeatGrace") long graceNs,
            @JsonProperty("FailoverHeartbeatTTL") long failoverTtlNs,
            long archiveMaxMb) {
        /** The empty settings of an agent without a server. */
        public static final Expiry NONE = new Expiry("", "", "", "", "", "", "", "", 0, 0, 0, 0, 0);

        /** As in Nomad, 0 stands for a setting of heartbeats that is not set. */
        public static Expiry of(Retention retention, ServerTuning tuning) {
            ServerTuning.Heartbeats heartbeats =
                    Objects.requireNonNullElse(tuning.heartbeats(), new ServerTuning.Heartbeats(0, 0, 0, 0));
            return new Expiry(
                    DurationText.ofMillis(retention.intervalMs()),
                    DurationText.ofMillis(retention.jobMs()),
                    DurationText.ofMillis(retention.evaluationMs()),
                    DurationText.ofMillis(retention.batchMs()),
                    DurationText.ofMillis(retention.deploymentMs()),
                    DurationText.ofMillis(retention.nodeMs()),
                    DurationText.ofMillis(retention.outcomeMs()),
                    DurationText.ofMillis(tuning.expiredTokenMs()),
                    TimeUnit.MILLISECONDS.toNanos(heartbeats.ttlMinMs()),
                    heartbeats.perSecondMax(),
                    TimeUnit.MILLISECONDS.toNanos(heartbeats.graceMs()),
                    TimeUnit.MILLISECONDS.toNanos(heartbeats.failoverTtlMs()),
                    tuning.archiveMaxBytes() >> 20);
        }
    }

    /** Counters and states; as in Nomad, all values are strings. Only a server has a role and a log. */
    public record Stats(
            @JsonProperty("nomad") @Omitted @Nullable ServerStats server,
            @JsonProperty("client") @Omitted @Nullable ClientStats client,
            @JsonProperty("raft") @Omitted @Nullable RaftStats raft) {}

    /** The role of the server. */
    public record ServerStats(
            @JsonProperty("server") String server,
            @JsonProperty("leader") String leader,
            @JsonProperty("known_regions") String regionCount) {}

    /** The node of the agent. */
    public record ClientStats(@JsonProperty("node_id") String nodeId) {}

    /** The log of the server; {@code writeFault} is the reason why it accepts no writes. */
    public record RaftStats(
            @JsonProperty("state") String state,
            @JsonProperty("term") String term,
            @JsonProperty("last_log_index") String lastIndex,
            @JsonProperty("commit_index") String commitIndex,
            @JsonProperty("applied_index") String appliedIndex,
            @JsonProperty("write_fault") @Omitted @Nullable String writeFault) {
        public static RaftStats of(RaftStatus status, String writeFault) {
            return new RaftStats(
                    status.role().name(),
                    Long.toString(status.term()),
                    Long.toString(status.indexes().lastIndex()),
                    Long.toString(status.indexes().commitIndex()),
                    Long.toString(status.indexes().appliedIndex()),
                    writeFault.isEmpty() ? null : writeFault);
        }
    }

    /** The planners of the server. */
    @Schema("Planners")
    public record Planners(
            @JsonProperty("server_id") String serverId,
            @JsonProperty("schedulers") List<Planner> planners) {}

    /** A planner; its workload status is empty unless it is paused. */
    public record Planner(
            @JsonProperty("id") String id,
            @JsonProperty("enabled_schedulers") List<String> jobTypes,
            @JsonProperty("started") String started,
            @JsonProperty("status") String status,

            @JsonProperty("workload_status") String workloadStatus) {}

    /** The number of planners, and the types of jobs that they plan. */
    @Schema("PlannerSettings")
    public record PlannerSettings(
            @JsonProperty("server_id") String serverId,
            @JsonProperty("num_schedulers") int plannerCount,
            @JsonProperty("enabled_schedulers") List<String> jobTypes) {}
}
