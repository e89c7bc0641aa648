package dev.steppe.model.config;

import dev.steppe.base.Internal;

/**
 * Changes to the results of apply since level 0. Replaying a log must produce the same state on every server and in
 * every build, so the state has a level: a rule applies from its level on, and below it apply behaves as before. The
 * leader raises the level once every server of the region runs a build that supports it.
 *
 * <p>To change a result of apply: add a constant with the next unreleased level, keep the old branch, and check
 * {@code state.follows(ApplyRule.X)}.
 *
 * <p>This enum grows: a later release may add rules, so a switch over it needs a {@code default}.
 */
public enum ApplyRule {
    /**
     * Devices of several models may satisfy one request, each model in its own row, and the order of requests does not
     * affect whether a node has enough devices. Before, one model had to satisfy each request, and a request could take
     * a device that only a later request could use.
     */
    EXACT_DEVICES(1),

    /**
     * During a canary deployment the stable version keeps the count of its own spec; before, it was limited to the
     * count of the new version. After promotion a deployment is complete when it has the count of the new version,
     * however many canaries there were.
     */
    SERVING_VERSION_KEEPS_ITS_COUNT(1),

    /**
     * A node that registers, reconnects or becomes eligible triggers an evaluation of a sysbatch job only while the job
     * is running or has not started. Before, it triggered one for every stored sysbatch job, so that a new node ran all
     * finished ones.
     */
    ENDED_RUNS_STAY_ENDED(1),

    /**
     * Version conditions accept versions as machines report them: {@code 4.18.0-305.el8.x86_64} is a build of 4.18.0,
     * not a prerelease, and may contain underscores. Before, such versions matched nothing or sorted before their
     * release. A pattern that would take too long on an unusually long text does not match it.
     */
    READS_VERSIONS_OF_MACHINES(1),

    /**
     * An allocation of a job that runs to completion is healthy once it is complete. Before, every terminal allocation
     * was unhealthy, so that a deployment ran finished work again.
     */
    COMPLETED_RUNS_ARE_HEALTHY(1),

    /**
     * An allocation that is updated in place keeps the health that its client reported, and counts as healthy in the
     * new deployment. Before, its client had to report it again.
     */
    HEALTH_STAYS_IN_PLACE(1),

    /**
     * A node that is set to draining has a drain, by which the leader empties it. Before, only its eligibility changed,
     * and commands that begin or finish a drain are refused.
     */
    DRAINS_EMPTY_NODES(1),

    /** The state has a key-value table, and node pools can be removed. Before, the commands for these are refused. */
    KEEPS_KEY_VALUES(1),

    /**
     * An allocation that is shutting down keeps its ports, cores, devices and volumes until its client reports its end,
     * or its node goes down. Before, they were free as soon as it was stopped.
     */
    HELD_UNTIL_ENDED(1),

    /**
     * In a rollout over regions, the groups of a region have to stay healthy until it is successful. A group that is no
     * longer complete has its progress deadline to recover, and meanwhile the region neither releases other regions nor
     * is released by them. Before, only the leader's health check of running regions counted.
     */
    HEALTH_COUNTS_UNTIL_SUCCESS(1),

    /**
     * In a rollout over regions, a job without deployments is successful in a region as soon as it starts there, and
     * its children are jobs of that region alone. Before, the rollouts of batch, periodic and parameterized jobs never
     * ended.
     */
    ROLLOUTS_WAIT_FOR_DEPLOYMENTS_ONLY(1),

    /**
     * A newly staged version hides the version that was staged before it, which is staged again if the new version is
     * withdrawn. Before, the new version replaced the earlier version, so that a refused submission ended the rollout
     * that was under way.
     */
    STAGED_VERSIONS_COVER(1),

    /**
     * A region registers the version of a rollout once, and never reuses its number. Before, a repeated request
     * registered the version again if it had failed or had been withdrawn meanwhile, and another rollout could reuse
     * the number.
     */
    ROLLOUTS_ARE_STAGED_ONCE(1),

    /**
     * An operator may also pause a region that waits for its turn, or for the other regions. Before, only a running
     * region could be paused.
     */
    WAITING_REGIONS_MAY_PAUSE(1),

    /**
     * A region refuses to stage a version while it takes no jobs, or if it has no such node pool. Before, only jobs of
     * one region were refused.
     */
    REGIONS_REFUSE_VERSIONS(1),

    /**
     * In a rollout over regions, a group without a progress deadline has the stall time instead, so that a region in
     * which nothing can be placed fails. Before, it ran for ever.
     */
    ROLLOUTS_HAVE_DEADLINES(1),

    /**
     * The deployments of a rollout have the whole strategy of the job, the time of their last change of status, and the
     * regions that are no longer listed. Before, they only had the limit of regions at once and the failure policy.
     */
    ROLLOUTS_HAVE_STRATEGIES(1),

    /**
     * Scaling a job of several regions changes the count of its current version, and later versions keep it. Before, it
     * created a new version, which ended the rollout, and the next submission of the job undid it.
     */
    SCALING_KEEPS_VERSIONS(1),

    /** One entry may have the reports of several nodes. Before, each node had an entry of its own. */
    REPORTS_SHARE_ENTRIES(1),

    /** Operators may mark versions as stable. Before, the command is refused. */
    OPERATORS_MARK_VERSIONS(1),

    /** Whoever starts a child of a parameterized job may choose its name. Before, the command is refused. */
    DISPATCHES_HAVE_NAMES(1),

    /** A plan may conclude its evaluation. Before, an entry of its own does. */
    PLANS_CONCLUDE_EVALUATIONS(1),

    /** One entry may submit several jobs. Before, each has an entry of its own. */
    SUBMISSIONS_SHARE_ENTRIES(1),

    /**
     * A command may carry key-value rows that are written only if it is accepted, and a version that is derived from
     * another version keeps its source. Before, such rows had an entry of their own.
     */
    COMMANDS_COMMIT_TOGETHER(2),

    /**
     * A job passes one admission however it arrives, and a region may declare its namespaces, which apply then
     * enforces. Before, apply knew no namespaces, and a region that took no jobs still scaled, reverted and dispatched.
     */
    JOBS_PASS_ADMISSION(2),

    /**
     * Leaders begin epochs, and the state keeps the wall-clock times of its entries. Before, the command is refused.
     */
    KEEPS_TIMELINE(2),

    /**
     * A blocked evaluation records since when its job waits, and passes that on to the next one. Before, a job was as
     * old as its latest blocked evaluation.
     */
    WAITING_JOBS_KEEP_THEIR_AGE(2),

    /** The queue follows the stored settings for reservations and shares. Before, it has neither. */
    QUEUE_HAS_SETTINGS(2),

    /** A plan may not raise the usage of a namespace above its quota. Before, the rows of quotas have no effect. */
    QUOTAS_LIMIT_NAMESPACES(2),

    /** An operator may replace the state by a snapshot. Before, the commands for that are refused. */
    RESTORES_SNAPSHOTS(2),

    /**
     * Requests may set the priority of their evaluation or of a dispatched job, skip shutdown delays, and annotate the
     * end of a drain. Before, the commands for these are refused.
     */
    REQUESTS_HAVE_OPTIONS(2),

    /**
     * A job of several regions that is stopped and started again has the counts to which it was scaled in each region.
     * Before, it had those of its submission.
     */
    STOPPED_JOBS_KEEP_THEIR_SCALE(2),

    /**
     * A job may have the names and bounds that Nomad takes, such as a blank in the name of a group. Before, names had
     * only ASCII letters, digits and a few signs.
     */
    JOBS_HAVE_WIDE_BOUNDS(2),

    /**
     * A disconnected allocation that its client reports as pending runs again. Before, it was pending, which no planner
     * took for a reconnection.
     */
    PENDING_REPORTS_RECONNECT(2),
    /**
     * An allocation leaves the counts of its deployment when it is first stopped. Before, it was subtracted again if it
     * was lost afterwards, so that the deployment could not succeed.
     */
    STOPS_COUNT_ONCE(2),
    /**
     * Allocations that are shutting down on a node are lost when it is collected. Before, they stayed so, and were not
     * among the allocations of the node when it registered again.
     */
    COLLECTED_NODES_LOSE_SHUTDOWNS(2),

    /**
     * The values that the allocations of a plan share enter the state's hash once, and plain jobs and evaluations enter
     * it as columns. Before, each row is hashed as a whole record.
     */
    HASHES_SHAPES(2),

    /**
     * Every server refuses a plan whose verification throws an exception. Before, a server of an earlier release stops
     * there, so planners keep such plans out of the log.
     */
    REFUSES_UNVERIFIABLE_PLANS(2),

    /**
     * A server votes for nobody just after its start, so a leader may read under a lease. Before, a restarted server
     * could help to elect another leader within a lease that it had confirmed.
     */
    LEADERS_HOLD_LEASES(3),

    /** Servers may be marked as non-voting. Before, a leader would promote or remove them like any learner. */
    KEEPS_NON_VOTERS(2),

    /** One entry may start several children that have names. Before, each has an entry of its own. */
    DISPATCHES_SHARE_ENTRIES(2),

    /** A stop in all regions is recorded until each has confirmed it. Before, an agent tries each region once. */
    STOPS_GLOBALLY(2),

    /** Apply checks the rows of policies, roles and tokens, and indexes tokens. Before, such rows have no effect. */
    KEEPS_ACLS(2),

    /** An operator may remove a node at once. Before, only the garbage collector removes nodes. */
    OPERATORS_PURGE_NODES(2),

    /**
     * A group of one task needs no bridge of the node if its driver has one, and the reason for a missing network
     * quotes the node's advice. Before, the node needed the network in any case.
     */
    DRIVERS_PROVIDE_BRIDGES(2),

    /**
     * A failed allocation of a service is not collected while it counts for its group. Before, it was collected if a
     * younger allocation had its name, and the next evaluation replaced it against its reschedule policy.
     */
    COUNTED_FAILURES_STAY(2),

    /**
     * Only planners run the feasibility checks of embedders, and an update in place may name the registration of the
     * node that passed them. Before, apply ran them too, so that a replay depended on the class path.
     */
    RUNS_NO_PLUGINS(3),

    /**
     * The leader creates the evaluations that jobs lack, and the state records which jobs are older than this rule.
     * Before, an evaluation has no such trigger, the start of an allocation never evaluates its job, and the end of an
     * outdated allocation, or of an allocation that kept a system job from other nodes, is treated like any other end.
     * A stopped allocation may begin to shut down on a node that was removed and has registered again, where nothing
     * evaluates its loss.
     */
    LEADERS_SWEEP_JOBS(3),

    /**
     * The image of a state has equal groups once and the last change of each table, and an operator's snapshot may pass
     * through the log compressed. Before, the image repeats the groups for every job, and a compressed image is refused
     * as unreadable.
     */
    IMAGES_ARE_COMPACT(3),
    /**
     * Apply decides the writes that depend on stored values: variables and locks, preserved counts, scaling notes, and
     * rows that must exist. Before, a server reads the value and writes on condition that it is unchanged.
     */
    DECIDES_DEPENDENT_WRITES(3),
    /**
     * An allocation that is updated in place into a deployment stays healthy only if the new version judges health as
     * the old one did, and never stays unhealthy. Before, it kept any health, whatever the checks of the new version.
     */
    HEALTH_IS_EARNED_ANEW(3),
    /** The indexes of scaling policies are stored. Before, they follow only from the versions that are kept. */
    KEEPS_SCALING_INDEXES(3),
    /**
     * The version that began the run of a batch or sysbatch job is stored, and a forced reschedule includes the work
     * that a drain has stopped. Before, all versions are one run, and only failed allocations are marked.
     */
    BATCH_WORK_RUNS_AGAIN(3),
    /**
     * An eviction frees its node and its quota for the plan, also away from the node of its placement; a gang is
     * evicted whole; and a job that may preempt may take over from any allocation that is shutting down. Before, a
     * victim is on the node of its placement and frees only that.
     */
    EVICTIONS_FREE_AT_ONCE(3),
    /**
     * A gang may stop its allocations because it has lost one, and their replacements may count as reschedules. Before,
     * a plan has no such reason.
     */
    GANGS_RESTART_WHOLE(3),
    /** The last launch of a periodic job follows a clock that was set back. Before, its time only grows. */
    LAUNCHES_FOLLOW_THE_CLOCK(3),
    /**
     * Scaling a group of a stable version to 0 creates a stable version. Before, no deployment might mark it, so that a
     * rollback restored the earlier count.
     */
    EMPTIED_VERSIONS_STAY_STABLE(3),
    /**
     * An operator may force a launch beside a running child, revert a stopped job to its current version, and scale a
     * stopped job of one region. Before, these are refused.
     */
    JOB_COMMANDS_REFUSE_LESS(3),

    /**
     * The latest evaluation that an operator requested for a system job is not collected, as planners replace crashed
     * allocations only after such a request. Before, that evaluation was collected.
     */
    REQUESTS_OF_SYSTEM_JOBS_STAY(3),
    /**
     * The authoritative region records the objects that it withdraws, and other regions report the progress of their
     * replication.
     */
    RECORDS_WITHDRAWALS(3),
    /** Allocations hold named amounts of their nodes and of the region's limits. Before, such meta has no effect. */
    AMOUNTS_HAVE_NAMES(3),
    /** A job may be held, or await other jobs. Before, such meta has no effect. */
    JOBS_HAVE_GATES(3),
    /** Allocations may be adopted and moved to a chosen node, and reports may have messages. */
    ADOPTS_AND_MOVES(3),
    /**
     * The deployment of a rollout stores when it got each status, and a hold counts as a status. Before, it stores only
     * the time of the last status, which a hold does not change.
     */
    ROLLOUTS_KEEP_HISTORY(3),
    /**
     * A node that registers with less capacity than it had evicts the allocations that no longer fit. Before, the node
     * stays overcommitted.
     */
    SHRUNK_NODES_EVICT(3),
    /**
     * Only a change of what the tasks of a group do repeats its finished work, and a new version of a sysbatch job
     * retries the work that has not succeeded. Before, any change but that of priority, counts and scaling bounds began
     * a new run of all groups.
     */
    ONLY_CHANGED_WORK_REPEATS(4),
    /**
     * The losses of an allocation name are counted if its group bounds them, and a sysbatch job replaces a lost
     * allocation on a ready node. Before, such a bound has no effect, and lost sysbatch work is left undone.
     */
    LOSSES_ARE_BOUNDED(4),
    /**
     * An allocation that is moved, or stopped on request, stores that reason. Before, the stored reason is that its
     * node is drained.
     */
    MIGRATIONS_NAME_THEIR_CAUSE(4),

    /** A worker may open a session, in which it claims allocations before it starts them. */
    WORKERS_HAVE_SESSIONS(4),
    /** An amount may be declared, and stays known when its last node leaves. Before, a present node must have it. */
    AMOUNTS_STAY_KNOWN(4),
    /**
     * Adopted work may have succeeded, and an adopted job may name an earlier one of its entry as a dependency. Before,
     * it must run, and the dependency must be stored.
     */
    ADOPTS_FINISHED_WORK(4),
    /**
     * A worker may report that an allocation has timed out, was interrupted or is lost, and a later stop does not
     * change an outcome. Before, such a report has only the effect of its client status.
     */
    ALLOCATIONS_HAVE_OUTCOMES(4),
    /**
     * The settings that the meta of a dispatch spells are checked like those of a submission. Before, they are not
     * checked.
     */
    DISPATCHED_SETTINGS_ARE_CHECKED(4),
    /** The leader has allocations stopped that run beyond their time limits. Before, the command is refused. */
    SERVERS_ENFORCE_TIME_LIMITS(4),
    /**
     * A job has not succeeded if a group was scaled to 0 before its work was done, or if it runs on every node and any
     * node, or every node, has not done the work. Before, only the failures of its current version count.
     */
    UNDONE_WORK_IS_NO_SUCCESS(4),
    /**
     * A new allocation holds of each named amount and limit what the largest phase of its tasks needs. Before, it holds
     * the sum of all tasks.
     */
    AMOUNTS_FOLLOW_PHASES(4),
    /**
     * A change of scored disk, member loss or dependencies, or of how an amount is spelled, is an update in place.
     * Before, it replaces the allocations like any change of meta.
     */
    SETTINGS_CHANGE_IN_PLACE(4),
    /**
     * A node whose size a client detects evicts only for a loss that was configured or confirmed, and an update in
     * place there does not check again for the drivers, devices and networks that the allocation uses, nor for the
     * attributes of Consul and drivers that it was placed by. Before, every part that a probe missed counted as lost.
     */
    UNCONFIRMED_LOSSES_EVICT_NOTHING(4),
    /**
     * The entry that ends a run stores its outcome, and releases or cancels its dependents; each dependency has rows of
     * its own, and their list may exceed 64 KiB. Before, outcomes are derived, a gate lists what it awaits, and a later
     * entry settles it.
     */
    RUNS_HAVE_OUTCOMES(4),
    /**
     * Task states are a compact column of the allocations, and a report may carry them. Before, they are JSON in the
     * key-value table, where the states of earlier levels stay until they are replaced or collected.
     */
    TASK_STATES_ARE_A_COLUMN(4),
    /** The queue follows the stored {@link QueuePolicy}. Before, that row has no effect. */
    QUEUE_HAS_A_POLICY(4),
    /**
     * A job that may preempt may evict the holders of a limit of the region on any node, and need not count those that
     * are shutting down; new allocations start only when the limit has room for them. Before, nothing is evicted for a
     * limit, and only a successor inherits a part of it.
     */
    EVICTS_FOR_LIMITS(4),
    /** Each claim of a volume enters the state's hash by itself. Before, a volume is hashed with all its claims. */
    HASHES_CLAIMS(4),

    /** An all-at-once job may have 10,000 allocations. Before, 4,096. */
    GANGS_MAY_BE_LARGE(4),
    /** A plan keeps a gang on one value of the attribute that it requires. Before, such meta has no effect. */
    GANGS_HAVE_TOPOLOGY(4),

    /**
     * A move has phases, stops nothing without a successor, and ends when that is healthy; drains, moves and updates
     * share the budget of a job. Before, a move is a mark to migrate, and each of the three has its own count.
     */
    MOVES_SECURE_SUCCESSORS(4),

    /** The stops of several jobs may share an entry. Before, each has its own. */
    STOPS_SHARE_ENTRIES(4),
    /**
     * An evaluation that is older than its job's current version passes on the priority and type of that version.
     * Before, it passes on its own priority and type, and so an old follow-up undoes an edit of the priority while the
     * job waits.
     */
    SUCCESSORS_FOLLOW_EDITS(4),
    /**
     * An allocation that ends after its node has returned evaluates its job, also if no planner has accepted it again
     * by then. Before, the canceled timeout of the disconnection counts as its follow-up.
     */
    RETURNED_ENDS_ARE_EVALUATED(4),
    /**
     * Three more reports evaluate their job: a report that an outdated allocation with a predecessor is healthy, any
     * report on a system allocation that an operator has stopped, and the end of a system allocation on a closed node
     * during a deployment. Before, only the sweep finds what these reports change.
     */
    DECISIVE_REPORTS_ARE_EVALUATED(4),
    /**
     * Pausing the deployment of a waiting gang evaluates the job, since the rest of the gang may fit without the new
     * version's allocations. Before, only resuming does.
     */
    PAUSED_GANGS_ARE_EVALUATED(4),
    /**
     * The message of a report is an optional field of its allocation. Before, it is a key-value row, which stays until
     * it is replaced or collected.
     */
    ALLOCATIONS_HAVE_FIELDS(5),
    /**
     * An entry takes a bounded number of steps along dependencies, and later entries finish a release, a cancellation
     * or a resumption. Before, one entry does all of it.
     */
    ENTRIES_ARE_BOUNDED(5),
    /**
     * A region rolls a failed version back although a later version is staged; the staged version then gets a higher
     * number in that region. The region also rolls back if the failed version has the stable spec, but allocations of a
     * third version remain. Before, it rolls back in neither case.
     */
    WAITING_REGIONS_ROLL_BACK(5),
    /**
     * If the rollout of a version has deferred the region that sends a global stop, only their times decide whether the
     * version is newer than the stop. Before, no region was deferred.
     */
    DEFERRED_REGIONS_STOP_BY_TIME(5),
    /**
     * If a version was given up in a rollout, its missing allocations are placed in the stable version. Before, they
     * stay missing.
     */
    HALTED_VERSIONS_KEEP_THEIR_COUNT(5),
    /**
     * A region records that another region has failed, cannot be reached, has a version of its own, has begun a newer
     * version, or has not confirmed an abort. Before, only the rollout's status shows that.
     */
    BLOCKED_REGIONS_RECORD_FAILURES(5),
    /** A policy may name the nodes for which a worker speaks. Before, a label in its block of nodes is refused. */
    POLICIES_NAME_WORKERS(5),
    /**
     * In a job of several regions, a rollback goes on after its deployment has failed, an abandoned version is rolled
     * back without {@code auto_revert}, and a version whose deployment succeeded at count 0 is deployed again when it
     * is scaled. Before, the region stays on these versions.
     */
    REGIONS_RETURN_TO_WHAT_SERVED(5),
    /**
     * A stopped allocation with {@code stop_on_client_after} is awaited on a down node until that time has passed.
     * Before, it is lost with its node, and its successor starts beside it.
     */
    SILENT_SHUTDOWNS_ARE_AWAITED(5),
    /**
     * A plan that loses or migrates a batch allocation is refused if the allocation has succeeded or failed meanwhile.
     * Before, the plan stops it, and its work is done again.
     */
    ENDS_ARE_NOT_LOST(5),
    /**
     * A failed allocation is not stopped if the placement that reschedules it is refused. Before, it is stopped, and
     * its replacement counts as a new allocation, with all its attempts left.
     */
    REFUSED_RETRIES_KEEP_THEIR_COUNT(5),
    /** Moves and outcomes store their reasons as codes with arguments. Before, they stored English sentences. */
    REASONS_ARE_CODES(5),
    /**
     * The leader decides which jobs are admitted, which reports evaluate their job, which rows are collected and what a
     * detected node has lost, and apply checks only what can race. Before, apply decides these.
     */
    LEADERS_DECIDE(5),
    /**
     * A plan stops a serving replica only if its group can still spare it, the leader advances moves from phase to
     * phase, and a drain moves services. Before, apply decides about moves, and drains and updates each have their own
     * count.
     */
    REPLICAS_SHARE_ONE_BUDGET(5),
    /**
     * A worker closes its session, and every member grants a lease by the interval alone. Before, a session ends only
     * with the next one, and leases grow with the fleet.
     */
    SESSIONS_CLOSE(5),
    /**
     * Batch work that has timed out, or failed after a day, counts all its earlier attempts, and keeps them through a
     * loss, a move or a preemption. Before, it counts only the attempts within the interval of its policy, and may
     * start again for ever.
     */
    LONG_WORK_COUNTS_ALL_ATTEMPTS(5),
    /**
     * A plan may stop the members of any gang that has waited for an hour, as a gang in a deadlock does. Before, only a
     * gang that restarts as a whole has that reason, and the members of another are stopped as not needed.
     */
    GANGS_YIELD(5),
    /** The region and its node pools may have a default and a highest time limit. Before, neither can be stored. */
    POOLS_LIMIT_TIME(5),
    /**
     * The victims of a plan do not count for its job's {@code distinct_hosts} and {@code distinct_property}. Before,
     * each counts as minus one, so a job with distinct hosts is refused on the other nodes of a gang that it evicts.
     */
    VICTIMS_ARE_NO_SIBLINGS(5);

    /** The newest level that this build supports; its leader raises the region to it. */
    public static final int NEWEST_LEVEL = 5;

    private final int sinceLevel;

    ApplyRule(int sinceLevel) {
        this.sinceLevel = sinceLevel;
    }

    /** Whether apply follows this rule in a state of {@code level}. */
    public boolean holdsAt(int level) {
        return level >= sinceLevel;
    }

    /** Refuses a {@code maxLevel} of a configuration that is not a level of this build. */
    @Internal
    public static void checkMaxLevel(int maxLevel) {
        if (maxLevel < 0 || maxLevel > NEWEST_LEVEL) {
            throw new IllegalArgumentException("maxLevel must be 0.." + NEWEST_LEVEL + ": " + maxLevel);
        }
    }
}
