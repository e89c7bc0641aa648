package dev.steppe.agent.routing;

import static java.util.Map.entry;

import java.util.List;
import java.util.Map;

/**
 * What the OpenAPI document, and so the reference of routes, says beyond the summary of each {@link Route}. Texts mark
 * code with backticks. The maps serve for look-ups only.
 */
public final class RouteNotes {
    /** Rules, formats and limits of a route, by its method and path. */
    public static final Map<String, String> DETAILS = Map.ofEntries(
            entry(
                    "PUT /v1/worker/exchange",
                    "Both bodies are those of the protocol of workers, whose page in the manual has their schema."
                            + " No token can use it for the node of a client."),
            entry(
                    "PUT /v1/rollout/{job}/retry",
                    "With `RolloutID`, this and the other verbs are refused unless that rollout is still"
                            + " the newest. `DeferredRegions` lists regions without which the rollout goes on, as"
                            + " for a submission."),
            entry(
                    "GET /v1/rollout/{job}",
                    "A region's `DueMs` is -1 unless a deadline counts. None counts for healthy canaries"
                            + " that await promotion, for an unreachable region, or for a stall while any region is"
                            + " running or paused. `Healthy` and `Desired` count this rollout's allocations, and"
                            + " `Serving` those of any version. A `deferred` or `dropped` region comes last."),
            entry(
                    "PUT /v1/jobs",
                    "`PreserveCounts` keeps counts within their `scaling` blocks, and loses no concurrent scaling."
                            + " `PreserveResources` keeps the resources of existing tasks. `EvalPriority` is from 1"
                            + " to 100. A job with a `multiregion` block may be submitted to any region; it cannot"
                            + " have `EvalPriority`, and `EvalID` is empty unless that region is among the first to"
                            + " start. With `\"CheckIndexes\": {\"tokyo\": 12, \"osaka\": 7}`, taken from each"
                            + " region's plan, the job is refused if it has since changed in one of these regions."
                            + " A job is much cheaper to read if it differs from one of 256 cached jobs of up to 32"
                            + " KiB only in `ID`, `Name` and `Meta`. `SubmittedWith` lists the IDs of awaited jobs that"
                            + " were just accepted: if one of them has begun a new run, this job runs again too."),
            entry(
                    "PUT /v1/jobs/bulk",
                    "Takes up to 1,000 bodies of `PUT /v1/jobs`, as a JSON list or one after another. The response"
                            + " lists `Status`, `Result` and `Error` for each job in their order, and has status"
                            + " 207 unless all were accepted. Each job is checked, authorized and audited as if it"
                            + " had come alone. A job is submitted after the jobs of the request that it awaits, and"
                            + " runs again if one of them does. If one of them is not accepted, the job is not"
                            + " submitted, and has status 424, or 503 if the region was busy. Other jobs are committed"
                            + " in any order, so send two versions of one job in two requests. A body that is no JSON"
                            + " submits nothing."),
            entry(
                    "GET /v1/job/{job}/progress",
                    "`Outcome` is `unfinished`, `succeeded`, `failed`, `drained`, `stopped` or `canceled`, and"
                            + " `Message` tells why it is no success. `Awaited` lists up to 100 dependencies that are"
                            + " not met. The outcome of a batch or sysbatch job that was purged or collected is still"
                            + " shown, with `Gone`."),
            entry(
                    "PUT /v1/job/{job}/resume",
                    "Takes any job of the pipeline. `Jobs` lists those that run again, and is empty if none has"
                            + " failed or was stopped or canceled. The token must be allowed to submit them."),
            entry(
                    "PUT /v1/job/{job}/hold",
                    "For a service or batch job of one region, without a deployment under way. What runs goes on."),
            entry(
                    "PUT /v1/jobs/parse",
                    "`JobHCL` may also be JSON. `Variables` has one or more variable files, each beginning on a new"
                            + " line; a later value wins. `VariableFlags` has values by name, as `-var` gives them,"
                            + " and `Environment` by names that begin with `NOMAD_VAR_`. `Files` has the texts of"
                            + " the files that the job reads or lists, by name; the agent's disk is never read."),
            entry(
                    "GET /v1/jobs/conditions",
                    "A child is listed only with `parent`, or if its parent is gone or does not match `search`."
                            + " `Counts` ignores `condition`. A page has 50 jobs by default, and at most 1,000."
                            + " `Reason`, `AllocationID` and `FaultTime` need `read-job`."),
            entry(
                    "GET /v1/jobs/attention",
                    "Lists the worst first: 50 jobs by default, and at most 1,000. A parent stands for its children."),
            entry(
                    "PUT /v1/job/{job}/plan",
                    "With `\"Explain\": true`, the response has `Unplaced`, as from `/v1/job/{job}/placement`."
                            + " For a job of several regions, each region's plan has a `CheckIndex`. While jobs wait,"
                            + " the leader answers; a server that cannot pass the request on warns that it knows no"
                            + " reservations."),
            entry("PUT /v1/job/{job}/revert", "Acts on all regions of the job."),
            entry("PUT /v1/job/{job}/dispatch", "The token is remembered until the child is collected."),
            entry("GET /v1/job/{job}/scale", "A group keeps its newest 20 scaling events."),
            entry(
                    "GET /v1/job/{job}/submission",
                    "A source file of up to 1,000,000 bytes is kept in each region of the job, also for scaled and"
                            + " reverted versions. Neither the file nor the values of its variables are encrypted."),
            entry(
                    "GET /v1/job/{job}/state",
                    "Returns the job's `Phase` and `Waits`. Each wait has a `Reason`, a `Description` for"
                            + " people, `TaskGroup`, `Allocations` and `Until`."),
            entry(
                    "GET /v1/job/{job}/placement",
                    "Plans a waiting job again, on the newest state. Returns its place in the queue and, in"
                            + " `Unplaced`, each group that finds no node. `Obstacles` groups the ready nodes by"
                            + " their reasons, and names the 20 that lack least to tokens that may read nodes."
                            + " `Remedy` is the smallest change that would place one more allocation: `Less`"
                            + " resources, `LessCores`, `LessDevices`, `LessAmounts`, `LessLimits`,"
                            + " `WithoutConstraints`, or several. The request reads every node for each group, so"
                            + " do not poll it for many jobs."),
            entry("GET /v1/job/{job}/queue", "Reads the whole queue, so do not poll it for many jobs."),
            entry("GET /v1/queue", "Reads the whole queue. The sums need the right to read nodes."),
            entry(
                    "GET /v1/scaling/policy/{id}",
                    "The ID follows from region, namespace, job and group. A blocking query wakes when the"
                            + " policy changes, not when its group is scaled."),
            entry("PUT /v1/deployment/promote/{id}", "An unknown group is refused."),
            entry(
                    "PUT /v1/rollout/{job}/hold",
                    "With a body such as `{\"Region\": \"tokyo\"}`, acts on that region only."),
            entry("PUT /v1/rollout/{job}/resume", "With `Region` in the body, acts on that region only."),
            entry(
                    "PUT /v1/rollout/{job}/release",
                    "With `Region` in the body, acts on that region only. Your monitoring can thus approve a"
                            + " canary region. `Wait` names the wait that ends: `approval` or `regions`."),
            entry("PUT /v1/rollout/{job}/abort", "With `Region` in the body, acts on that region only."),
            entry(
                    "GET /v1/rehearsal",
                    "`Available` is false in a program that embeds the agent without the simulator."),
            entry(
                    "PUT /v1/rehearsal",
                    "The job needs a `multiregion` block. A fault is written `{\"Kind\": \"fail\", \"Region\":"
                            + " \"bangalore\", \"At\": \"running\"}`; the other kinds are `cut` and `kill-leader`."
                            + " A rehearsal runs no task, and reads neither files nor the region's state. Its nodes"
                            + " are plain Linux machines in the default pool, so a job that needs devices, volumes"
                            + " or your nodes' meta never becomes healthy and is refused. A server runs one"
                            + " rehearsal at a time, on a thread of its own, and refuses another with 429. It"
                            + " accepts 8 regions of 50 nodes, 500 tasks in all, 16 faults, and one hour for each"
                            + " of the bake time, `min_healthy_time` and `progress_deadline`. It gives up after a"
                            + " simulated day, or 20 seconds of processor time."),
            entry(
                    "DELETE /v1/evaluations",
                    "An evaluation whose allocations still exist is refused; with a filter, it is skipped."),
            entry(
                    "GET /v1/allocation/{id}",
                    "Includes each task's state, restarts and latest ten events, also while the client is away."
                            + " Starts, restarts and ends appear at once, and other events within a second. Beyond"
                            + " 32 KiB for an allocation, the oldest events are dropped. A `lost` or `unknown`"
                            + " allocation keeps its last reported states. Simulated tasks have no events."),
            entry(
                    "PUT /v1/client/allocation/{id}/restart",
                    "`AllTasks` reruns prestart, main and poststart tasks in order, including tasks that have"
                            + " ended."),
            entry(
                    "GET /v1/client/allocation/{id}/snapshot",
                    "The tar has `alloc/data` and each task's `local/`. The status is 409 until the allocation"
                            + " has ended."),
            entry(
                    "PUT /v1/client/allocation/{id}/gc",
                    "The status is 409 while the allocation runs, or a replacement awaits its data."),
            entry(
                    "GET /v1/client/allocation/{id}/stats",
                    "Processor use is the average since the previous request, if that was within 15 seconds;"
                            + " otherwise the request samples for half a second. `CpuStats.Percent` is relative to"
                            + " one core, and `TotalTicks` is in MHz, like a job's `cpu`. `MemoryStats.Usage`"
                            + " counts towards the task's limit, and includes the file cache. `RSS` excludes the"
                            + " cache, and is 0 if the driver cannot measure it. Simulated tasks use exactly"
                            + " what is reserved."),
            entry(
                    "GET /v1/client/stats",
                    "Processor use is measured as for an allocation, and `CPUTicksConsumed` is in MHz."
                            + " `DiskStats` describes the file system of the client's directory. Simulated nodes use"
                            + " exactly what is reserved."),
            entry(
                    "GET /v1/client/fs/cat/{id}",
                    "Files of any size are streamed. Named pipes, sockets and devices are refused."),
            entry("GET /v1/client/fs/ls/{id}", "A response has at most 20,000 entries."),
            entry(
                    "GET /v1/client/fs/logs/{id}",
                    "Concatenates the rotated files, so `offset` counts from the oldest kept byte. With `follow`,"
                            + " the output continues across rotations and restarts until the allocation ends; a"
                            + " slow reader skips deleted output."),
            entry(
                    "PUT /v1/node/{id}/drain",
                    "When a drain is ended, `Meta` is added to the node's last drain, if any."),
            entry(
                    "GET /v1/fleet",
                    "Has the capacity of every node and what its allocations reserve: CPU, memory and GPUs. The"
                            + " response consists of columns, with one element for each node."),
            entry("GET /v1/services", "A `filter` applies to the instances."),
            entry(
                    "GET /v1/service/{name}",
                    "Instances are ordered by ID. A blocking query wakes only for this service. An instance's"
                            + " indexes are those at which the client first and last stored the tasks and services"
                            + " of its allocation."),
            entry(
                    "GET /v1/service/{name}/regions",
                    "Returns `Instances` and `Regions`. Waits 3 seconds for each region, and needs a global token"
                            + " for the others. A region that fails has the reason in its `Error`, and the status"
                            + " is still 200."),
            entry(
                    "PUT /v1/var/{variable}",
                    "A path has 1 to 128 letters, digits and `-_~/`; under `nomad`, only `nomad/jobs` is allowed."
                            + " The items have 64 KiB in all. Only the holder of a lock can write its variable. A"
                            + " lock ends on release, or when `TTL` (10 s to 24 h) and `LockDelay` have passed"
                            + " since its last renewal."),
            entry(
                    "PUT /v1/volume/host/create",
                    "Without a node, takes the node with the fewest volumes. The only plugin is `mkdir`,"
                            + " without parameters. A requested capacity only causes a warning."),
            entry(
                    "PUT /v1/volume/host/register",
                    "Unless the node enables `raw_exec`, the path must lie in a created volume; otherwise any job"
                            + " could read the whole machine. With ACLs, a namespace that cannot use `raw_exec` on"
                            + " the node needs a management token."),
            entry(
                    "DELETE /v1/volume/host/{id}",
                    "The client must be running; `force` removes the volume of a down node and leaves the"
                            + " directory."),
            entry(
                    "PUT /v1/namespace/{name}",
                    "`Capabilities` restrict the drivers and network modes of newly admitted jobs; running"
                            + " allocations continue. Rules about node pools are refused."),
            entry(
                    "PUT /v1/node/pool/{pool}",
                    "A `Reservation` overrides the region's. `null` removes the override, and omitting the"
                            + " field changes nothing. `After` or `ByPriority` is turned off if it is omitted, with a"
                            + " warning. `TimeLimits` override the region's in the same way, and an omitted time is"
                            + " `off`. `NodeIdentityTTL` only causes a warning."),
            entry(
                    "PUT /v1/operator/scheduler/configuration",
                    "A reservation is written `\"Reservation\": {\"After\": \"10m\", \"ByPriority\": true}`, and"
                            + " a policy `\"QueuePolicy\": {\"SmallFirst\": \"off\", \"ShareHalfLife\": \"24h\"}`."
                            + " Omitting either, or a time of the policy, changes nothing. A field that a reservation"
                            + " omits is turned off, with a warning. `\"TimeLimits\": {\"Default\": \"4h\", \"Max\":"
                            + " \"off\"}` are changed like the policy."),
            entry(
                    "PUT /v1/operator/autopilot/configuration",
                    "An added server votes after `ServerStabilizationTime`. Redundancy zones and upgrade"
                            + " migrations are refused."),
            entry(
                    "PUT /v1/operator/rebalance/plan",
                    "Takes `Goal`, `MaxMoves`, and `Measure` or `JobID`. The response is the body for `PUT"
                            + " /v1/operator/rebalance`."),
            entry(
                    "GET /v1/metrics",
                    "With ACLs, series that name a job or a node are left out unless the token may read it."));

    /** The meaning of each parameter of a query. */
    static final Map<String, String> PARAMETERS = Map.ofEntries(
            entry("action", "The name of the job's action."),
            entry("active", "`true` lists only deployments that have not ended. It costs far less than a filter."),
            entry("address", "The address of a server."),
            entry("all", "`true` includes the rows of earlier jobs with the same ID."),
            entry("allocID", "The allocation in which the action runs."),
            entry(
                    "cas",
                    "Writes only if the object's index is this number; for a variable, 0 means that it must be"
                            + " new."),
            entry(
                    "choose",
                    "`N|KEY` selects N of the instances that pass the filter. Rendezvous hashing lets a key"
                            + " keep its instances."),
            entry("command", "The command and its arguments, as a JSON list. An action takes none."),
            entry(
                    "condition",
                    "Selects the jobs that are `failed`, `degraded`, `waiting`, `running`, `complete` or `stopped`."),
            entry("diff_tag", "Compares each version with the version that has this tag."),
            entry("diff_version", "Compares each version with this version."),
            entry("diffs", "`true` adds the differences between versions."),
            entry("enable", "`true` begins a drain without a `DrainSpec`."),
            entry("eval_priority", "The priority of the resulting evaluation, from 1 to 100."),
            entry("filter", "Lists only the objects for which this go-bexpr expression is true."),
            entry("follow", "Whether the response continues with what is written later."),
            entry("force", "Overrides the check that the route's description names."),
            entry("format", "`json` or `prometheus`."),
            entry("full", "Refused if `true`: rotate the key of the variables with its own route."),
            entry(
                    "global",
                    "For a stop, `true` stops the job in all its regions. For tokens, it lists only the global"
                            + " ones."),
            entry("group", "The task group."),
            entry("id", "The ID of a server."),
            entry("idempotency_token", "A repeated dispatch with the same text returns the first child."),
            entry(
                    "index",
                    "A blocking query waits until its result has changed after this log entry. An event stream"
                            + " begins at this entry."),
            entry("job", "Selects the rows of this job."),
            entry("limit", "The most bytes of a file, or the most jobs of a list; in the queue, for each node pool."),
            entry(
                    "local",
                    "`true` keeps the server from querying the archives of other servers, or the members of"
                            + " other regions."),
            entry("lock-acquire", "Takes the variable's lock."),
            entry("lock-release", "Releases the variable's lock."),
            entry("lock-renew", "Renews the variable's lock."),
            entry("log_include_location", "`true` adds the origin of each line of the log."),
            entry("log_json", "`true` sends each line of the log as JSON."),
            entry("log_level", "The lowest log level that is sent."),
            entry("member", "The number of the new server, which is its `server.id`."),
            entry("meta", "`true` adds each job's `Meta`."),
            entry("multiregion", "`true` lists only the deployments of rollouts. It costs far less than a filter."),
            entry("name", "The name of the volume."),
            entry(
                    "namespace",
                    "The namespace; `default` if absent. For lists, `*` stands for all that the token may read."),
            entry("next_token", "Continues a list where the header `X-Nomad-NextToken` of the previous page says."),
            entry(
                    "no_shutdown_delay",
                    "`true` skips the `shutdown_delay` of groups and tasks, even a delay that has begun."),
            entry("node", "The region, or `server-ID.REGION`, that is removed."),
            entry("node_id", "Selects one node. A server forwards a request for a client to that node."),
            entry("node_pool", "Selects one node pool."),
            entry(
                    "nodes_index",
                    "The `NodesIndex` of an earlier response. Names, statuses and capacities are then omitted"
                            + " until a node changes."),
            entry("offset", "The first byte, counted from `origin`."),
            entry("origin", "`start`, or `end` to count `offset` backwards."),
            entry("os", "`true` adds each node's operating system."),
            entry("parent", "Lists the launches of this job, newest first. It needs a single namespace."),
            entry("path", "A path in the allocation's directory, or the directory of a volume."),
            entry("per_page", "The most rows of a page."),
            entry("plain", "`true` sends the bytes themselves, instead of frames of JSON."),
            entry("plugin_id", "Selects the volumes of this plugin."),
            entry("prefix", "Lists only the objects whose ID, name or path begins with this text."),
            entry("prune", "Makes no difference: a member that leaves is always removed from the list."),
            entry("publish_time", "When the new key begins to sign, in Unix nanoseconds."),
            entry("purge", "`true` also removes the job."),
            entry("region", "The region that serves the request. Any server reaches any region."),
            entry("related", "`true` adds the related evaluations."),
            entry("reschedule", "`true` replaces the stopped allocation even in a batch job."),
            entry("resources", "`true` adds the resources of each row."),
            entry("reverse", "`true` reverses the order of a list."),
            entry(
                    "scope",
                    "`all`; `process`, which omits everything that needs a pass over the rows; or `stages`,"
                            + " which has finer histograms."),
            entry("search", "Lists only the jobs whose ID contains this text, in any letter case."),
            entry("server_id", "Forwards the request to the server with this name, or to the `leader`."),
            entry("stale", "Lets the server respond from its own state, without asking the leader."),
            entry("status", "Selects the evaluations with this status."),
            entry("task", "The name of the task."),
            entry("task_states", "`false` omits the states of tasks."),
            entry("topic", "`NAME` or `NAME:KEY` selects events; may be repeated."),
            entry("tty", "`true` gives the command a terminal."),
            entry(
                    "type",
                    "For logs, `stdout` or `stderr`. For health, `server` or `client`. For volumes, `host` or"
                            + " `csi`; for plugins, `csi`. For jobs and scaling policies, their type."),
            entry("version", "The version of the job."),
            entry("wait", "How long a blocking query waits, at most 5 minutes."));

    static final List<Topic> TOPICS = List.of(
            new Topic("Jobs", List.of("job", "jobs", "validate", "queue", "scaling")),
            new Topic(
                    "Deployments and rollouts", List.of("deployment", "deployments", "rollout", "stops", "rehearsal")),
            new Topic("Evaluations and allocations", List.of("evaluation", "evaluations", "allocation", "allocations")),
            new Topic("Nodes", List.of("node", "nodes", "fleet", "worker")),
            new Topic("Clients and tasks", List.of("client")),
            new Topic("Services", List.of("service", "services")),
            new Topic("Variables", List.of("var", "vars")),
            new Topic("Volumes", List.of("volume", "volumes", "plugins")),
            new Topic("Namespaces and quotas", List.of("namespace", "namespaces", "quota", "quotas", "quota-usages")),
            new Topic("Search and events", List.of("search", "event")),
            new Topic("ACLs and identities", List.of("acl", ".well-known")),
            new Topic("Agents", List.of("agent", "metrics", "regions", "status", "openapi.json")),
            new Topic("Operators", List.of("operator", "system")));

    /** The routes whose path has one of {@code subjects} as its first segment after the version. */
    record Topic(String name, List<String> subjects) {
        boolean has(Route route) {
            return subjects.contains(route.path().replace("/v1/", "/").split("/", -1)[1]);
        }
    }

    private RouteNotes() {}
}
