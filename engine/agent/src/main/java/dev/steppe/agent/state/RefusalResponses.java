package dev.steppe.agent.state;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;
import static dev.steppe.agent.http.HttpStatus.ERROR;
import static dev.steppe.agent.http.HttpStatus.FORBIDDEN;
import static dev.steppe.agent.http.HttpStatus.INSUFFICIENT_STORAGE;
import static dev.steppe.agent.http.HttpStatus.NOT_FOUND;
import static dev.steppe.agent.http.HttpStatus.UNAVAILABLE;

import dev.steppe.agent.http.RequestRefused;
import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.model.refusal.IdFormat;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.rollout.RolloutVerb;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The status and the words with which the API answers a refusal. Tools match on both, so they are those of Nomad
 * wherever Nomad refuses the same request. Any other refusal has its own message. Stateless, any thread.
 */
public final class RefusalResponses {
    public static final String NO_JOB = "job not found";

    /** What was refused, as far as the words depend on it. */
    public enum Operation {
        SCALE,
        REVERT,
        MARK_STABLE,
        TAG,
        DISPATCH,
        PROMOTE,
        PAUSE,
        RESUME,
        FAIL,
        UNBLOCK,
        SET_HEALTH,
        STEER_RUN,
        OTHER;

        static Operation of(GatewayMessage.Ask request) {
            if (request instanceof GatewayMessage.Steer steer) {
                return steer.verb() == RolloutVerb.FAIL ? FAIL : UNBLOCK;
            }
            return request instanceof GatewayMessage.Propose propose ? of(propose.command()) : OTHER;
        }

        private static Operation of(Command command) {
            if (command instanceof Command.PauseDeployment pause) {
                return pause.paused() ? PAUSE : RESUME;
            }
            if (command instanceof Command.RecordScalingEvent) {
                return SCALE;
            }
            if (command instanceof Command.HoldJob || command instanceof Command.ResumePipeline) {
                return STEER_RUN;
            }
            Command owner = command instanceof Command.WithKeyValues combined ? combined.command() : command;
            return BY_COMMAND.getOrDefault(owner.getClass(), OTHER);
        }
    }

    private static final Map<Class<?>, Operation> BY_COMMAND = Map.of(
            Command.ScaleGroup.class,
            Operation.SCALE,
            Command.RevertJob.class,
            Operation.REVERT,
            Command.MarkVersion.class,
            Operation.MARK_STABLE,
            Command.TagVersion.class,
            Operation.TAG,
            Command.Dispatch.class,
            Operation.DISPATCH,
            Command.PromoteDeployment.class,
            Operation.PROMOTE);

    private final Refusal refusal;
    private final Operation operation;
    private final IdFormat ids;
    private final String region;

    private RefusalResponses(Refusal refusal, Operation operation, IdFormat ids, String region) {
        this.refusal = refusal;
        this.operation = operation;
        this.ids = ids;
        this.region = region;
    }

    static RequestRefused of(Refusal refusal, Operation operation, IdFormat ids, String region) {
        RequestRefused response = new RefusalResponses(refusal, operation, ids, region).response();
        return switch (refusal.code()) {
            case JOB_NOT_FOUND ->
                new RequestRefused(response.status(), response.message(), RequestRefused.Kind.JOB_NOT_FOUND);
            case TASK_FINISHED ->
                new RequestRefused(response.status(), response.message(), RequestRefused.Kind.TASK_FINISHED);
            default -> response;
        };
    }

    private RequestRefused response() {
        return switch (refusal.code()) {
            // Jobs
            case JOB_NOT_FOUND -> jobNotFound();
            case JOB_INDEX_CONFLICT -> indexConflict();
            case JOB_TYPE_CHANGED -> kindChanged("job from type \"{before}\" to \"{type}\"");
            case JOB_BECAME_PERIODIC -> kindChanged("non-periodic job to being periodic");
            case JOB_NO_LONGER_PERIODIC -> kindChanged("periodic job to being non-periodic");
            case JOB_BECAME_PARAMETERIZED -> kindChanged("non-parameterized job to being parameterized");
            case JOB_NO_LONGER_PARAMETERIZED -> kindChanged("parameterized job to being non-parameterized");
            case PARENT_NOT_EVALUATED -> words(ERROR, "can't evaluate {kind} job; evaluate one of its children");

            // Versions
            case VERSION_IS_CURRENT -> words(ERROR, "can't revert to current version");
            case VERSION_NOT_FOUND ->
                words(
                        ERROR,
                        operation == Operation.TAG
                                ? "job \"{job.id}\" version {version} not found"
                                : "job \"{job.id}\" in namespace \"{job.namespace}\" at version {version} not found");
            case TAG_IN_USE -> words(ERROR, "tag \"{tag}\" already exists on a different version of job \"{job.id}\"");

            // Scaling
            case GROUP_NOT_FOUND ->
                words(BAD_REQUEST, "task group \"{group}\" specified for scaling does not exist in job");
            case COUNT_NEGATIVE -> words(BAD_REQUEST, "scaling action count can't be negative");
            case COUNT_OF_SYSTEM_JOB ->
                words(BAD_REQUEST, "jobs of type \"{type}\" can only be scaled between 0 and 1");
            case COUNT_OUT_OF_POLICY ->
                words(
                        BAD_REQUEST,
                        number("count") > number("max")
                                ? "group count was greater than scaling policy maximum: {count} > {max}"
                                : "group count was less than scaling policy minimum: {count} < {min}");
            case SCALING_DURING_DEPLOYMENT -> explained(BAD_REQUEST, "job scaling blocked due to active deployment");

            // Children
            case JOB_NOT_PARAMETERIZED -> words(ERROR, "Specified job \"{job.id}\" is not a parameterized job");
            case PARENT_STOPPED -> words(ERROR, "Specified job \"{job.id}\" is stopped");
            case JOB_NOT_PERIODIC -> words(ERROR, "can't force launch non-periodic job");
            case PAYLOAD_MISSING -> words(ERROR, "Payload is not provided but required by parameterized job");
            case PAYLOAD_FORBIDDEN -> words(ERROR, "Payload provided but forbidden by parameterized job");
            case PAYLOAD_TOO_LARGE -> words(ERROR, "Payload exceeds maximum size; {bytes} > {limit}");
            case META_MISSING -> words(ERROR, "Dispatch did not provide required meta keys: [{key}]");
            case META_FORBIDDEN -> words(ERROR, "Dispatch request included unpermitted metadata keys: [{key}]");

            // Deployments and evaluations
            case DEPLOYMENT_NOT_FOUND -> words(ERROR, "deployment not found");
            case DEPLOYMENT_TERMINAL, NO_OPEN_DEPLOYMENT -> terminalDeployment();
            case CANARIES_NOT_HEALTHY ->
                listed("Task group \"{group}\" has {healthy}/{desired} healthy allocations{others}");
            case PLANNING_NOT_PAUSED ->
                explained(ERROR, "eval broker is enabled; eval broker must be paused to delete evals");
            case EVALUATION_NOT_FOUND -> words(ERROR, "eval not found");
            case EVALUATION_IN_USE -> explained(ERROR, "eval {evaluation} is not safe to delete");

            // Nodes and allocations
            case NODE_NOT_FOUND, NODE_UNKNOWN -> words(ERROR, "node not found");
            case ALLOCATION_UNKNOWN -> words(NOT_FOUND, "allocation not found");
            default -> admissionResponse();
        };
    }

    /** For what a region admits, and for the namespaces and node pools that decide it. */
    private RequestRefused admissionResponse() {
        return switch (refusal.code()) {
            // Jobs
            case JOB_NAMESPACE_MISSING -> listed("job \"{job}\" is in nonexistent namespace \"{namespace}\"");
            case JOB_POOL_MISSING -> listed("job \"{job}\" is in nonexistent node pool \"{pool}\"");
            case DRIVER_NOT_ALLOWED ->
                listed("used task driver \"{driver}\" is not allowed in namespace \"{namespace}\" (task \"{task}\")");
            case NETWORK_MODE_NOT_ALLOWED ->
                listed("used group network mode \"{mode}\" is not allowed in namespace \"{namespace}\""
                        + " (group \"{group}\")");

            // Namespaces
            case NAMESPACE_NOT_FOUND -> words(ERROR, "namespace not found");
            case NAMESPACE_BUILT_IN -> words(ERROR, "can not delete default namespace");
            case NAMESPACE_IN_USE -> inUse("namespace \"{namespace}\" has {content}");
            case VARIABLE_NAMESPACE_MISSING, VOLUME_NAMESPACE_MISSING ->
                new RequestRefused(BAD_REQUEST, refusal.message(ids));

            // Memory and disks
            case STATE_FULL, DISK_FULL -> new RequestRefused(INSUFFICIENT_STORAGE, refusal.message(ids));
            case LOG_STALLED -> new RequestRefused(UNAVAILABLE, refusal.message(ids));
            // ACLs
            case ACL_INVALID -> new RequestRefused(BAD_REQUEST, refusal.message(ids));

            // Quotas
            case NAMESPACE_QUOTA_MISSING ->
                words(ERROR, "namespace \"{namespace}\" using non-existent quota \"{quota}\"");

            // Node pools
            case POOL_NOT_FOUND -> words(ERROR, "node pool {pool} not found");
            case POOL_BUILT_IN -> words(ERROR, "deleting node pool \"{pool}\" is not allowed");
            case POOL_NOT_WRITABLE -> words(BAD_REQUEST, "modifying node pool \"{pool}\" is not allowed");
            case POOL_HAS_JOBS -> inUse("node pool \"{pool}\" has non-terminal jobs");
            case POOL_HAS_JOBS_AND_NODES ->
                inUse("node pool \"{pool}\" has non-terminal jobs", "node pool \"{pool}\" has nodes");
            case POOL_HAS_NODES -> inUse("node pool \"{pool}\" has nodes");
            default -> own();
        };
    }

    private RequestRefused kindChanged(String change) {
        return words(ERROR, "cannot update " + change + "; purge job {job} first");
    }

    private RequestRefused jobNotFound() {
        return switch (operation) {
            case SCALE -> words(NOT_FOUND, "job \"{job.id}\" not found");
            case REVERT -> words(ERROR, "job \"{job.id}\" not found");
            case DISPATCH -> words(ERROR, "parameterized job not found");
            case STEER_RUN -> words(NOT_FOUND, NO_JOB);
            default -> words(ERROR, NO_JOB);
        };
    }

    /** The nomad command takes the rest of the line as the reason, so nothing may follow. */
    private RequestRefused indexConflict() {
        String reason = number("given") == 0
                ? "job already exists"
                : number("current") == 0
                        ? "job does not exist"
                        : "job exists with conflicting job modify index: {current}";
        return words(ERROR, "Enforcing job modify index {given}: " + reason);
    }

    private RequestRefused terminalDeployment() {
        return switch (operation) {
            case PROMOTE -> words(ERROR, "can't promote terminal deployment");
            case PAUSE -> words(ERROR, "can't pause terminal deployment");
            case RESUME -> words(ERROR, "can't resume terminal deployment");
            case FAIL -> words(ERROR, "can't fail terminal deployment");
            case UNBLOCK -> words(ERROR, "can't unblock terminal deployment");
            case SET_HEALTH -> words(ERROR, "can't set health of allocations for a terminal deployment");
            default -> own();
        };
    }

    private long number(String parameter) {
        return Long.parseLong(refusal.argument(parameter));
    }

    private RequestRefused words(int status, String template) {
        return new RequestRefused(status, refusal.fill(template, ids));
    }

    /** Nomad's words, and then the message, which also says what to do. */
    private RequestRefused explained(int status, String template) {
        return new RequestRefused(status, refusal.fill(template, ids) + ": " + refusal.message(ids));
    }

    /** In the form of a list of errors. */
    private RequestRefused listed(String template) {
        return RequestRefused.of(ERROR, List.of(refusal.fill(template, ids)));
    }

    private RequestRefused inUse(String... templates) {
        return RequestRefused.of(
                ERROR,
                Stream.of(templates)
                        .map(template -> refusal.fill(template, ids) + " in regions: [" + region + "]")
                        .toList());
    }

    private RequestRefused own() {
        boolean isForbidden = refusal.code().category() == RefusalCode.Category.FORBIDDEN;
        return new RequestRefused(isForbidden ? FORBIDDEN : ERROR, refusal.message(ids));
    }
}
