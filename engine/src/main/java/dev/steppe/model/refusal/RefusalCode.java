package dev.steppe.model.refusal;

import com.fasterxml.jackson.annotation.JsonCreator;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The reasons for a {@link Refusal}, each with its message. The names of codes and of their parameters are part of the
 * wire format; messages may be reworded. A new code names its apply level, because peers of a lower level cannot read
 * it.
 *
 * <p>This enum grows: a later release may add codes and categories, so a switch over either needs a {@code default}.
 */
public enum RefusalCode {
    /** The refusal of another build or of a plugin, which has no code that this build knows. */
    UNSPECIFIED(Category.WRONG_STATE, "{message}"),

    // Authorization
    COMMAND_FORBIDDEN(
            Category.FORBIDDEN,
            "a client may not propose {command}: only commands for its jobs, and reports about its nodes"),
    REQUEST_FORBIDDEN(Category.FORBIDDEN, "a client may not send {request}: only servers of the region may"),
    FORBIDDEN_TO_NODES(
            Category.FORBIDDEN,
            "a client may not send {request}: it speaks for its node only; use the HTTP API, with the certificate of"
                    + " an operator"),
    FORBIDDEN_TO_REGIONS(
            Category.FORBIDDEN, "a region may stage a job and move a rollout in another one, nothing else"),
    NODE_OF_OTHER_CLIENT(
            Category.FORBIDDEN,
            "node {node} belongs to client {owner}, and this is the certificate of client {client}: use that of client"
                    + " {owner}, or begin with an empty data directory"),
    ALLOCATION_OF_OTHER_CLIENT(
            Category.FORBIDDEN, "allocation {allocation} does not run on the machine of this client"),

    // Any request
    LEVEL_TOO_LOW(
            Category.WRONG_STATE,
            "this region cannot {action} yet: every server of the region must run this build first, without max_level"),
    TOO_MANY_ROWS(Category.INVALID_REQUEST, "{count} {rows} in one request; name at most {limit}"),
    NAME_TOO_LONG(Category.INVALID_REQUEST, "a {name} has {length} characters; it may have at most {limit}"),
    COMMAND_TOO_LARGE(
            Category.INVALID_REQUEST,
            "the command would take {bytes} bytes of the log; one may have at most {limit}: split it"),
    COMMAND_MALFORMED(Category.INVALID_REQUEST, "the command has no binary form: {reason}"),
    COMMAND_UNREADABLE(Category.INVALID_REQUEST, "the command cannot be read: {reason}"),
    TERM_OVER(Category.STALE_TERM, "{action} in term {term}, written in term {current}"),
    ENTRY_TOO_LARGE(Category.WRONG_STATE, "{count} {rows} in one entry, at most {limit}; {remedy}"),
    NOT_SUPPORTED(4, Category.INVALID_REQUEST, "this engine does not support the method: use a newer build of it"),
    /** Another request has changed what this one was based on. It may be sent again. */
    CHANGED_MEANWHILE(4, Category.INDEX_CONFLICT, "{reason}"),

    // Planning on request
    /** A scorer or a check of the embedder has thrown an exception. */
    PLANNING_FAILED(4, Category.WRONG_STATE, "{reason}"),
    /** Refuses a dry run where another request would be answered {@code Busy}. */
    ENGINE_BUSY(4, Category.WRONG_STATE, "{reason}"),
    /** Refuses a dry run because the engine was closed, or a fault has ended it. */
    ENGINE_ENDED(4, Category.WRONG_STATE, "{reason}"),
    DRY_RUN_OF_SEVERAL_REGIONS(
            4,
            Category.INVALID_REQUEST,
            "Multiregion names other regions, which are not asked: leave it out to see what this region would do"),
    REGION_NOT_IN_JOB(
            4, Category.INVALID_REQUEST, "region {region} is not among those of the job, {regions}: ask one of them"),

    // Snapshots
    SNAPSHOT_UPLOAD_REPLACED(Category.WRONG_STATE, "another restore has begun meanwhile; this one has changed nothing"),
    SNAPSHOT_UNREADABLE(Category.INVALID_REQUEST, "the state in the snapshot cannot be read: {reason}"),
    STATE_JUST_RESTORED(Category.STALE_TERM, "the region was restored from a snapshot meanwhile; try again"),

    // Jobs
    JOB_INVALID(Category.INVALID_JOB, "{violation}"),
    JOBS_REJECTED(Category.WRONG_STATE, "the region takes no jobs; set RejectJobRegistration to false to let it"),
    JOB_POOL_MISSING(
            Category.INVALID_JOB, "node pool {pool} does not exist here; create it, or name another one in job {job}"),
    JOB_NAMESPACE_MISSING(Category.INVALID_JOB, "job \"{job}\" is in nonexistent namespace \"{namespace}\""),
    DRIVER_NOT_ALLOWED(
            Category.INVALID_JOB,
            "task \"{task}\" uses driver \"{driver}\", which namespace \"{namespace}\" does not allow"),
    NETWORK_MODE_NOT_ALLOWED(
            Category.INVALID_JOB,
            "group \"{group}\" has network mode \"{mode}\", which namespace \"{namespace}\" does not allow"),
    SCALING_EVENT_UNREADABLE(Category.INVALID_REQUEST, "the scaling event cannot be read; nothing was changed"),
    CHILD_NAME_INVALID(Category.INVALID_JOB, "the name of a child must have 1 to {limit} characters, and has {length}"),
    JOB_NOT_PARAMETERIZED(Category.WRONG_STATE, "job {job} is not parameterized"),
    PARENT_STOPPED(Category.WRONG_STATE, "job {job} is stopped; submit it again to start children"),
    JOB_NOT_PERIODIC(Category.WRONG_STATE, "job {job} is not there, or not periodic"),
    GROUP_NOT_FOUND(Category.NOT_FOUND, "job {job} has no group {group} to scale"),
    SCALING_DURING_DEPLOYMENT(
            Category.WRONG_STATE, "deployment {deployment} of job {job} is {status}; scale when it is over"),
    VERSION_IS_CURRENT(Category.WRONG_STATE, "version {version} of job {job} is the current one"),
    REVERT_NEEDS_ROLLOUT(
            Category.INVALID_JOB, "job {job} runs in several regions; submit the earlier spec as a rollout"),
    VERSION_NOT_FOUND(Category.NOT_FOUND, "version {version} of job {job} is not kept"),
    PRIORITY_INVALID(Category.INVALID_REQUEST, "a priority must be between {min} and {max}, not {priority}"),
    TAG_TOO_LONG(Category.INVALID_JOB, "a tag has at most {limit} characters, this one {length}"),
    TAG_IN_USE(Category.WRONG_STATE, "version {version} of job {job} has the tag {tag}; remove it first"),
    PARENT_NOT_EVALUATED(
            Category.WRONG_STATE, "{kind} job {job} runs only through its children; evaluate one of them instead"),
    JOB_NEEDS_ROLLOUT(
            Category.INVALID_JOB,
            "Multiregion names {count} regions; a job of several regions is staged by a rollout, not"
                    + " submitted to one region"),
    JOB_NOT_FOUND(Category.NOT_FOUND, "job {job} does not exist"),
    JOB_TYPE_CHANGED(
            Category.INVALID_JOB,
            "Type is {type}, but the existing job has {before}; the kind of an existing job"
                    + " cannot change: purge job {job} first"),
    JOB_BECAME_PERIODIC(
            Category.INVALID_JOB,
            "Periodic is set in only one of the old and new job; the kind of an existing job"
                    + " cannot change: purge job {job} first"),
    JOB_NO_LONGER_PERIODIC(
            Category.INVALID_JOB,
            "Periodic is set in only one of the old and new job; the kind of an existing job"
                    + " cannot change: purge job {job} first"),
    JOB_BECAME_PARAMETERIZED(
            Category.INVALID_JOB,
            "ParameterizedJob is set in only one of the old and new job; the kind of an existing job"
                    + " cannot change: purge job {job} first"),
    JOB_NO_LONGER_PARAMETERIZED(
            Category.INVALID_JOB,
            "ParameterizedJob is set in only one of the old and new job; the kind of an existing job"
                    + " cannot change: purge job {job} first"),
    INDEX_OF_SEVERAL_REGIONS(
            Category.INVALID_REQUEST,
            "job {job} is of several regions, each with an index of its own: submit it without"),
    INDEX_NEGATIVE(
            Category.INVALID_REQUEST,
            "ifIndex is {index}; give the jobModifyIndex of the version that you have read, or 0"),
    JOB_INDEX_CONFLICT(
            Category.INDEX_CONFLICT,
            "job {job} was read at check index {given}, and is now at {current}; read it again"),
    PAYLOAD_TOO_LARGE(Category.INVALID_JOB, "Payload has {bytes} bytes, at most {limit}"),
    PAYLOAD_MISSING(Category.INVALID_JOB, "Payload is missing; job {job} requires one"),
    PAYLOAD_FORBIDDEN(Category.INVALID_JOB, "Payload has {bytes} bytes; job {job} takes none"),
    META_MISSING(Category.INVALID_JOB, "Meta.{key} is missing; job {job} requires it"),
    META_FORBIDDEN(Category.INVALID_JOB, "Meta.{key} is not among those that job {job} takes"),
    COUNT_NEGATIVE(Category.INVALID_JOB, "Count of group {group} is {count}; it cannot be negative"),
    COUNT_OF_SYSTEM_JOB(
            Category.INVALID_JOB, "Count of group {group} is {count}; a {type} job runs once on every node"),
    COUNT_OUT_OF_POLICY(
            Category.INVALID_JOB, "Count of group {group} is {count}; its scaling block allows {min} to {max}"),

    // Nodes and allocations
    NODE_INVALID(Category.INVALID_NODE, "{violation}"),
    DRAIN_INVALID(Category.INVALID_NODE, "{violation}"),
    NODE_UNKNOWN(Category.NOT_FOUND, "node {node} does not exist; nothing was changed"),
    NODES_UNKNOWN(Category.NOT_FOUND, "node {node} and {others} more do not exist; nothing was changed"),
    NODE_ID_IN_USE(
            Category.WRONG_STATE,
            "node {name} has the same id and another machine or data directory: delete the file client/node-id here to"
                    + " join as a new node; a node that has moved is accepted under its name once it is down"),
    NODE_NOT_REGISTERED(Category.NOT_FOUND, "node {node} is not registered; register it again"),
    NODES_NOT_REGISTERED(Category.NOT_FOUND, "node {node} and {others} more are not registered; register them again"),
    SPEC_NOT_FOUND(
            Category.NOT_FOUND,
            "allocation {allocation} or its version of the job does not exist any more: request the assignments of the"
                    + " node again"),
    TOO_MANY_ASSIGNMENTS(
            Category.INVALID_REQUEST,
            "more than {limit} allocations are live on these {count} nodes: name fewer nodes at once"),
    ALLOCATION_NOT_FOUND(Category.NOT_FOUND, "allocation {allocation} does not exist"),
    ALLOCATION_TERMINAL(Category.WRONG_STATE, "allocation {allocation} has ended"),
    ALLOCATION_UNKNOWN(Category.NOT_FOUND, "allocation {allocation} does not exist; nothing was changed"),
    ALLOCATIONS_UNKNOWN(
            Category.NOT_FOUND, "allocation {allocation} and {others} more do not exist; nothing was changed"),
    TOO_MANY_NODES_CHANGE(
            Category.WRONG_STATE, "{nodes} nodes of {jobs} jobs change at once; name fewer nodes in one entry"),
    NODE_NOT_FOUND(Category.NOT_FOUND, "node {node} does not exist"),
    NODE_HAS_ALLOCATIONS(
            Category.WRONG_STATE, "node {node} has live allocations; drain it first, or wait until it is down"),
    NODE_HAS_VOLUME(Category.WRONG_STATE, "node {node} has volume {volume}; delete the volume first"),

    // Evaluations
    PLANNING_NOT_PAUSED(
            Category.WRONG_STATE,
            "evaluations can be deleted only while planning is paused: set PauseEvalBroker first"),
    TOO_MANY_EVALUATIONS(
            Category.INVALID_REQUEST, "{count} evaluations are too many for one request: name at most {limit}"),
    EVALUATION_NOT_FOUND(Category.NOT_FOUND, "evaluation {evaluation} does not exist"),
    EVALUATION_IN_USE(
            Category.WRONG_STATE,
            "evaluation {evaluation} placed allocations that still exist: it is deleted with them, by the garbage"
                    + " collection"),

    // Deployments and rollouts
    NO_OPEN_DEPLOYMENT(Category.WRONG_STATE, "job {job} has no open deployment in region {region}"),
    VERB_NOT_FOR_OPERATORS(
            Category.INVALID_REQUEST,
            "an operator may fail an open deployment, or unblock one of a rollout, not {verb}"),
    /** The reason is that of the rollout watcher, which is a plugin, or of the region that it names. */
    ROLLOUT_REFUSED(Category.WRONG_STATE, "{reason}"),
    WATCHER_TAKES_NO_COMMANDS(
            Category.WRONG_STATE,
            "the rollout watcher of this region takes no commands for all regions: ask each region"),
    JOB_NOT_DEPLOYING(
            Category.WRONG_STATE,
            "job {job} has no open deployment: submit a new version, or wait until the job is settled"),
    ROLLOUT_NOT_MOVED(Category.WRONG_STATE, "the rollout cannot be moved: {reason}"),
    ROLLOUT_NOT_FOUND(Category.NOT_FOUND, "rollout {rollout} of job {job} is not here"),
    STAGED_JOB_OF_ONE_REGION(
            Category.INVALID_JOB, "Multiregion is missing; a job of one region is submitted, not staged"),
    ROLLOUT_STAGED_BEFORE(Category.WRONG_STATE, "rollout {rollout} was registered here before, and is {status}"),
    VERSION_TOO_LOW(Category.VERSION_TOO_LOW, "version {version} of job {job} is not above {highest}, which is here"),
    DEPLOYMENT_NOT_PROMOTED(Category.WRONG_STATE, "deployment {deployment} is not promoted: {reason}"),
    /** Names the first group that lacks healthy canaries; {@code others} is empty, or names the further groups. */
    CANARIES_NOT_HEALTHY(
            Category.WRONG_STATE,
            "deployment {deployment} is not promoted: group {group} has {healthy}/{desired} healthy canaries{others}"),
    DEPLOYMENT_IN_OTHER_STATUS(Category.WRONG_STATE, "deployment {deployment} is {status}, not {expected}"),
    DEPLOYMENT_NOT_FOUND(Category.NOT_FOUND, "deployment {deployment} does not exist"),
    DEPLOYMENT_TERMINAL(Category.WRONG_STATE, "deployment {deployment} is {status} already"),
    ROLLOUT_NUMBERS_INVALID(
            Category.INVALID_JOB,
            "version {version}, max_parallel {parallel}, stall after {stall} ms: none may be negative, the"
                    + " version at most {limit}"),

    // Federation
    REGION_NAME_TAKEN(
            Category.WRONG_STATE,
            "two clusters are called {region}, one at {known} and one at {second}: rename one of them. If the first"
                    + " is lost, run server join for its restored copy, or else server force-leave {region}"),
    REGION_LEFT(Category.WRONG_STATE, "region {region} has left the federation: admit it again with server join"),
    REGION_NOT_JOINED(
            Category.WRONG_STATE,
            "region {region} is not federated with {other}: run server join, or give each an other_region block for"
                    + " the other"),
    FEDERATION_NEEDS_GLOBAL_TOKEN(
            Category.FORBIDDEN, "Permission denied: joining or removing a region needs a global token"),
    REGION_UNKNOWN(Category.NOT_FOUND, "region {region} is not in the federation: server members lists the regions"),
    REGION_IS_OWN(Category.INVALID_REQUEST, "region {region} cannot remove itself: send this to another region"),
    REGION_NOT_FEDERATING(Category.WRONG_STATE, "region {region} is configured with a fixed set of other regions"),
    REGION_TOO_OLD_TO_JOIN(
            Category.WRONG_STATE,
            "region {region} has servers of an older build: upgrade all of them, or use other_region blocks"),
    REGION_WITHOUT_ADDRESS(
            Category.WRONG_STATE,
            "a server of region {region} gives its address as {address}, which others cannot reach: set advertise.rpc"),
    JOIN_OF_OWN_REGION(
            Category.INVALID_REQUEST,
            "the server at {address} is of a region called {region}, like this one: regions need different names, and"
                    + " a server is added to its region with operator raft add-peer"),
    JOIN_FAILED(Category.WRONG_STATE, "{address} was not joined: {reason}"),

    // Namespaces
    NAMESPACE_NOT_FOUND(Category.NOT_FOUND, "namespace \"{namespace}\" does not exist"),
    NAMESPACE_BUILT_IN(Category.WRONG_STATE, "namespace \"{namespace}\" always exists and cannot be deleted"),
    NAMESPACE_IN_USE(Category.WRONG_STATE, "namespace \"{namespace}\" has {content}; remove them first"),
    NAMESPACE_UNREADABLE(
            Category.WRONG_STATE, "the stored rules of namespace \"{namespace}\" cannot be read; write it again"),
    VARIABLE_NAMESPACE_MISSING(Category.INVALID_REQUEST, "variable {path} is in nonexistent namespace \"{namespace}\""),
    VOLUME_NAMESPACE_MISSING(Category.INVALID_REQUEST, "Namespace \"{namespace}\" does not exist; create it first"),

    // Node pools and volumes
    POOL_NOT_WRITABLE(
            Category.WRONG_STATE,
            "node pool '{pool}' cannot be written: it is built in, or has no name; choose another name"),
    POOL_BUILT_IN(Category.WRONG_STATE, "node pool {pool} is built in and cannot be removed"),
    POOL_HAS_NODES(Category.WRONG_STATE, "node pool {pool} has node {node}; move its nodes to another pool first"),
    POOL_HAS_JOBS(Category.WRONG_STATE, "node pool {pool} is used by job {job}; stop the job first"),
    POOL_HAS_JOBS_AND_NODES(
            Category.WRONG_STATE,
            "node pool {pool} is used by job {job} and has node {node}; stop the job and move the nodes first"),
    POOL_NOT_FOUND(Category.NOT_FOUND, "node pool {pool} does not exist"),
    VOLUME_WITHOUT_ID(Category.WRONG_STATE, "a volume needs a namespace and an id"),
    VOLUME_KIND_CHANGED(Category.WRONG_STATE, "volume {volume} is a {kind} volume and cannot become another kind"),
    VOLUME_NOT_FOUND(Category.NOT_FOUND, "volume {volume} does not exist"),
    VOLUME_IN_USE(Category.WRONG_STATE, "volume {volume} is used by allocation {allocation}; stop its job first"),

    // Servers and links
    MEMBER_EXISTS(
            Category.WRONG_STATE,
            "member {member} is already in the group, at {address}: give the new server an id that was never used"),
    MEMBER_NOT_FOUND(Category.NOT_FOUND, "member {member} is not in the group, which has {group}"),
    MEMBER_IS_NO_VOTER(Category.WRONG_STATE, "member {member} cannot lead, as it is no voter: the group has {group}"),
    MEMBER_IS_NON_VOTING(
            Category.WRONG_STATE,
            "member {member} is a non-voting server: restart it without that setting before you promote it"),
    MEMBER_IS_ONLY_VOTER(
            Category.WRONG_STATE, "member {member} is the only voter: add another server and promote it first"),
    MEMBER_WITHOUT_PORT(
            Category.INVALID_REQUEST, "member {member} has no port: give the port on which it listens for Raft"),
    MEMBER_INVALID(Category.INVALID_REQUEST, "member {member} cannot be added: {violation}"),
    REFUSED_BY_LOG(Category.WRONG_STATE, "{reason}"),
    TASK_WAITS(5, Category.INDEX_CONFLICT, "job {job} is a task that waits already; cancel it, or use another id"),
    TASK_FINISHED(5, Category.WRONG_STATE, "job {job} is a task that has succeeded or failed, so it cannot be stopped"),
    JOB_HOLDS_TASKS(
            5, Category.WRONG_STATE, "job {job} holds waiting tasks, and cannot be changed; stop it to cancel them"),
    TIME_LIMIT_TOO_HIGH(
            5,
            Category.INVALID_JOB,
            "group \"{group}\" of job \"{job}\" may run {limit}, but node pool \"{pool}\" allows at most {max}: submit"
                    + " the job with a max_run_duration within that"),
    /** The request may be sent again once there is space. */
    DISK_FULL(5, Category.WRONG_STATE, "the disk of server {member} is full: free space in its data directory"),
    /** The request may be sent again once a majority of the servers writes. */
    LOG_STALLED(
            5,
            Category.WRONG_STATE,
            "no majority of the servers stores the entries of server {member}: check whether their disks are full, and"
                    + " their network"),
    ENGINE_IS_ALONE(
            Category.WRONG_STATE,
            "this engine is alone and has no address for others: open it with EngineConfig.builder().cluster(…)"),
    NO_LANES(
            Category.WRONG_STATE,
            "this server does not lead and has no address for requests of other servers: set the lanes of"
                    + " its ServerConfig"),
    PEER_TOO_OLD(Category.WRONG_STATE, "server {member} is of an older build that {limitation}"),
    LEADER_TOO_OLD(
            Category.WRONG_STATE,
            "server {member} leads, and its older build takes no requests from other servers: upgrade it"),
    REQUEST_TOO_LARGE(
            Category.INVALID_REQUEST, "the ask has {bytes} bytes, and a frame takes {limit}: ask for less at once"),
    RESPONSE_TOO_LARGE(
            Category.INVALID_REQUEST, "the answer has {bytes} bytes, and a frame takes {limit}: request less at once"),

    // Quotas
    QUOTA_NOT_FOUND(Category.NOT_FOUND, "quota \"{quota}\" does not exist"),
    QUOTA_IN_USE(
            Category.WRONG_STATE,
            "quota \"{quota}\" is used by these namespaces: {namespaces}; give them another quota or none first"),
    NAMESPACE_QUOTA_MISSING(Category.INVALID_REQUEST, "namespace \"{namespace}\" using non-existent quota \"{quota}\""),

    // ACLs
    PERMISSION_DENIED(Category.FORBIDDEN, "Permission denied"),
    GLOBAL_TOKEN_REQUIRED(Category.FORBIDDEN, "Permission denied: a job of several regions needs a global token"),
    DENIED_BY_REGION(Category.FORBIDDEN, "Permission denied in region {region}: {reason}"),
    ACL_INVALID(Category.INVALID_REQUEST, "{violation}"),
    TOKEN_NOT_FOUND(4, Category.NOT_FOUND, "cannot find token {accessor}"),
    REGION_NOT_AUTHORITATIVE(
            Category.INVALID_REQUEST,
            "{kind} \"{name}\" is written in the authoritative region: send the request to {region}"),

    // Key-values
    KEY_INVALID(Category.INVALID_REQUEST, "{violation}"),

    // Memory
    STATE_FULL(
            3,
            Category.WRONG_STATE,
            "the state of this region takes {size} MiB of its budget of {budget} MiB, which leaves no room for this"
                    + " request: purge jobs, delete variables, or give the servers a larger heap (-Xmx),"
                    + " beginning with server {member}"),

    // Named amounts, dependencies and moves
    AMOUNT_UNKNOWN(
            3,
            Category.INVALID_JOB,
            "group {group} of job {job} needs the amount \"{name}\", which no node has; correct the name, or declare"
                    + " it with Engine.declareAmount or steppe operator amount {name}"),
    AMOUNT_IN_USE(4, Category.WRONG_STATE, "node {node} has the amount \"{name}\"; remove it from all nodes first"),
    LIMIT_UNKNOWN(
            3,
            Category.INVALID_JOB,
            "group {group} of job {job} needs the limit \"{name}\", which does not exist; correct the name, or set the"
                    + " limit first"),
    LIMIT_IN_USE(3, Category.WRONG_STATE, "allocations hold {held} of the limit \"{name}\"; stop their jobs first"),
    DEPENDENCY_UNKNOWN(
            3, Category.INVALID_JOB, "job {job} awaits job {other}, which does not exist; submit that job first"),
    DEPENDENCY_NEVER_ENDS(
            3,
            Category.INVALID_JOB,
            "job {job} awaits job {other}, which does not run to an end; name a batch job or one of its children"),
    DEPENDENCY_CYCLE(
            3, Category.INVALID_JOB, "these jobs would await each other in a cycle: {jobs}; remove a dependency"),
    DEPENDENCY_REFUSED(
            4,
            Category.INVALID_JOB,
            "job {job} was not submitted, because it awaits job {other}, which was refused; see the refusal of"
                    + " that job, and then submit all of them again"),
    NOT_RESUMABLE(4, Category.WRONG_STATE, "job {job} cannot be resumed: {reason}"),
    STEP_GONE(
            4,
            Category.WRONG_STATE,
            "job {job} has not succeeded, and was purged or collected; submit it again, and then resume the pipeline"),
    JOB_NOT_HOLDABLE(3, Category.WRONG_STATE, "job {job} cannot be held: {reason}"),
    SESSION_NOT_OPEN(4, Category.WRONG_STATE, "session {session} of node {node} is not open"),
    NOT_ADOPTABLE(3, Category.WRONG_STATE, "{violation}"),
    MOVES_WAITING(3, Category.WRONG_STATE, "{count} earlier moves are still waiting; wait for them, or cancel them"),
    NOT_MOVABLE(3, Category.WRONG_STATE, "{name} cannot be moved: {reason}"),
    NOT_RETRYABLE(3, Category.WRONG_STATE, "allocation {allocation} cannot be retried: {reason}"),
    REPORT_OF_OTHER_NODE(
            3,
            Category.INVALID_REQUEST,
            "allocation {allocation} is on node {owner}, not on {node}; nothing was reported");

    /** What a caller can do about a refusal whose code it does not know. */
    public enum Category {
        /** The caller may not do this. */
        FORBIDDEN,
        /** The request breaks a rule, whatever the state. */
        INVALID_REQUEST,
        /** The job breaks a rule. */
        INVALID_JOB,
        /** The node breaks a rule. */
        INVALID_NODE,
        /** The check index does not match the current one. */
        INDEX_CONFLICT,
        /** The region has a version at or above the given one. */
        VERSION_TOO_LOW,
        /** The request names something that does not exist. */
        NOT_FOUND,
        /** Not possible in the current state. */
        WRONG_STATE,
        /** The proposer's term is over. */
        STALE_TERM
    }

    private final Category category;
    private final String template;
    private final int sinceLevel;

    /** A code of level 2, the first that has codes. */
    RefusalCode(Category category, String template) {
        this(2, category, template);
    }

    RefusalCode(int sinceLevel, Category category, String template) {
        this.sinceLevel = sinceLevel;
        this.category = category;
        this.template = template;
    }

    /** The JSON of a later release may have a code that this one lacks. */
    @JsonCreator
    static RefusalCode named(String name) {
        return Stream.of(values())
                .filter(code -> code.name().equals(name))
                .findFirst()
                .orElse(UNSPECIFIED);
    }

    /** Whether builds of this apply level can read the code. */
    public boolean isKnownAt(int level) {
        return level >= sinceLevel;
    }

    public Category category() {
        return category;
    }

    /** The names of the arguments, in the order of the message. */
    public List<String> parameters() {
        List<String> parameters = new ArrayList<>();
        for (int open = template.indexOf('{'); open >= 0; open = template.indexOf('{', open + 1)) {
            String parameter = template.substring(open + 1, template.indexOf('}', open));
            if (!parameters.contains(parameter)) {
                parameters.add(parameter);
            }
        }
        return parameters;
    }

    String template() {
        return template;
    }
}
