package dev.steppe.agent.config;

import dev.steppe.agent.config.SettingTable.Entry;
import dev.steppe.agent.config.SettingTable.Topic;
import java.util.List;

/** The part of the {@link SettingTable} with the settings of servers. */
final class ServerSettingTopics {
    private static final Topic SERVER = new Topic(
            "The server block",
            "",
            List.of(
                    new Entry("server.enabled", "Whether the agent is a server."),
                    new Entry("server.id", "This server's key in `server.members`, from 1 to 127."),
                    new Entry(
                            "server.members",
                            "this server",
                            "The addresses of the region's first 1, 3, 5 or 7 servers, by their ids."),
                    new Entry(
                            "server.bootstrap_expect",
                            "If it is not 0, it must equal the number of voting servers in `server.members`."),
                    new Entry(
                            "server.joins",
                            "The server joins a running region. `server.members` then names the region's servers"
                                    + " and this one."),
                    new Entry(
                            "server.non_voting_server",
                            "The server follows the log without a vote, as the proxy of a site. It implies"
                                    + " `server.joins`."),
                    new Entry(
                            "server.authoritative_region",
                            "The region whose ACLs, namespaces, quotas and node pools all others copy."),
                    new Entry(
                            "server.max_level",
                            "the newest of the build",
                            "Holds the region at this apply level during an upgrade, which keeps the way back."),
                    new Entry(
                            "server.num_schedulers",
                            "half the processors, 1 to 8",
                            "The most planners on the leader, from 1 to 64. One works alone without a backlog."),
                    new Entry(
                            "server.reservation.after",
                            "How long a job waits before capacity is reserved for it, up to `8760h`, or `never`."
                                    + " A setting that the region has stored wins."),
                    new Entry(
                            "server.reservation.by_priority",
                            "Whether a waiting job holds capacity against jobs of lower priority at once. A"
                                    + " setting that the region has stored wins."),
                    new Entry(
                            "server.time_limits.default",
                            "The `max_run_duration` of batch work that states none, up to `8760h`, or `off`. Limits"
                                    + " that the region has stored win."),
                    new Entry(
                            "server.time_limits.max",
                            "The highest `max_run_duration` of batch work, up to `8760h`, or `off`. Limits that the"
                                    + " region has stored win."),
                    new Entry(
                            "server.queue_policy.small_first",
                            "How long small, short jobs pass a waiting job, up to `8760h`, or `off`. A policy that"
                                    + " the region has stored wins."),
                    new Entry(
                            "server.queue_policy.share_half_life",
                            "After this time, past use counts half in a namespace's share; up to `8760h`, or"
                                    + " `off`. A policy that the region has stored wins."),
                    new Entry(
                            "server.enable_event_broker",
                            "With `false`, the server records no events and refuses event streams."),
                    new Entry(
                            "server.event_buffer_mb",
                            "1/16 of the heap, at most 256",
                            "The memory of the event stream in MiB, up to a quarter of the heap. Only a single"
                                    + " larger log entry exceeds it. An event takes about 50 to 250 bytes, plus"
                                    + " task states and the specifications that the state has dropped."),
                    new Entry(
                            "server.list_only_passing_services",
                            "Lists only those instances of a service whose checks pass."),
                    new Entry(
                            "server.warm_up",
                            "After its start, an idle server runs generated jobs in a separate region in memory, so"
                                    + " that its code is compiled before the first real job."),
                    new Entry(
                            "server.rollout_watcher",
                            "`multiregion`",
                            "The plugin that watches rollouts over regions."),
                    new Entry("server.rollout_watcher_config", "A map of options for that plugin."),
                    new Entry(
                            "server.variables_key_file",
                            "`variables.key` in `data_dir`",
                            "The keys that encrypt variables.")));

    private static final Topic REGIONS = new Topic(
            "Other regions",
            "",
            List.of(
                    new Entry(
                            "server.server_join.retry_join",
                            "Servers of other regions to join. The servers of the own region belong in"
                                    + " `server.members`."),
                    new Entry("server.server_join.start_join", "The same as `retry_join`."),
                    new Entry(
                            "server.server_join.retry_interval",
                            "growing to 15 s; 30 s with `retry_max`",
                            "The pause between two attempts to join, up to `24h`."),
                    new Entry(
                            "server.server_join.retry_max",
                            "The most attempts after the first; 0 means no limit. The server runs on after the"
                                    + " last attempt."),
                    new Entry("server.retry_join", "The older form of `server.server_join.retry_join`."),
                    new Entry("server.start_join", "The older form of `server.server_join.start_join`."),
                    new Entry("server.retry_interval", "The older form of `server.server_join.retry_interval`."),
                    new Entry("server.retry_max", "The older form of `server.server_join.retry_max`."),
                    new Entry(
                            "other_region.NAME.members",
                            "required",
                            "The servers of the region NAME, by their ids. An agent ignores the block of its own"
                                    + " region, so all regions may share a file."),
                    new Entry("other_region.NAME.http", "An address of that region's HTTP API.")));

    private static final Topic RETENTION = new Topic(
            "Retention and heartbeats",
            "The leader's values apply, so give all servers the same. `/v1/agent/self` shows them, and `agent"
                    + " --dev` takes these settings too. A threshold may be 0; the other times are at least 100 ms."
                    + " An invalid time or rate in a file fails `config validate`, while an agent warns and uses"
                    + " the default.",
            List.of(
                    new Entry("server.job_gc_interval", "The time between two garbage collections of all tables."),
                    new Entry("server.job_gc_threshold", "How long ended jobs are kept."),
                    new Entry("server.eval_gc_threshold", "How long ended evaluations and allocations are kept."),
                    new Entry(
                            "server.batch_eval_gc_threshold",
                            "How long ended evaluations and allocations are kept while their batch or sysbatch"
                                    + " job exists."),
                    new Entry("server.deployment_gc_threshold", "How long ended deployments are kept."),
                    new Entry("server.node_gc_threshold", "How long nodes that are down are kept."),
                    new Entry(
                            "server.outcome_gc_threshold",
                            "How long the outcome of a batch job outlives the end of its run, and how long a pipeline"
                                    + " can be resumed."),
                    new Entry("server.acl_token_gc_threshold", "How long expired tokens are kept."),
                    new Entry(
                            "server.archive_max_mb",
                            "This server's disk space for collected allocations, up to 16384 MiB; 0 turns the"
                                    + " archive off."),
                    new Entry("server.min_heartbeat_ttl", "The shortest interval of a node's heartbeats."),
                    new Entry(
                            "server.max_heartbeats_per_second",
                            "The interval of heartbeats is at least the number of nodes divided by this rate."),
                    new Entry("server.heartbeat_grace", "How late a heartbeat may be."),
                    new Entry(
                            "server.failover_heartbeat_ttl",
                            "How long a new leader waits for a node's first heartbeat; at least two intervals"
                                    + " plus the grace.")));

    private static final Topic IDENTITIES = new Topic(
            "Workload identities",
            "",
            List.of(
                    new Entry(
                            "server.oidc_issuer",
                            "The URL under which others reach the API. It becomes the claim `iss` of identities,"
                                    + " and enables OpenID discovery."),
                    new Entry("server.root_key_rotation_threshold", "How long a key signs identities."),
                    new Entry("server.root_key_gc_threshold", "How long a replaced key stays at least."),
                    new Entry(
                            "server.root_key_gc_interval",
                            "How often the leader checks whether to rotate or remove a key."),
                    new Entry(
                            "vault.default_identity.aud",
                            "`[\"vault.io\"]`",
                            "On servers: the audience of the identity with which a task logs in to Vault, unless"
                                    + " it has an `identity` named `vault_default`."),
                    new Entry(
                            "vault.default_identity.ttl",
                            "The lifetime of that identity: at least `2s`, or 0 for no end."),
                    new Entry(
                            "vault.default_identity.extra_claims",
                            "A map of further claims. In its values, `$${job.id}` stands for the job's id. There"
                                    + " are also `job.region`, `job.namespace`, `job.node_pool`, `group.name`,"
                                    + " `task.name`, `alloc.id`, `node.id`, `node.datacenter`, `node.pool` and"
                                    + " `node.class`."),
                    new Entry(
                            "vault.default_identity.env",
                            "`true` only causes a warning: a task gets this token from an `identity` named"
                                    + " `vault_default`."),
                    new Entry("vault.default_identity.file", "The same as `vault.default_identity.env`.")));

    static final List<Topic> ALL = List.of(SERVER, REGIONS, RETENTION, IDENTITIES);

    private ServerSettingTopics() {}
}
