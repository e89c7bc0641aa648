package dev.steppe.model.refusal;

import java.util.ArrayList;
import java.util.List;

/**
 * The reasons for a {@link Refusal}, each with its message. The names of codes and of their parameters are part of the
 * wire format; messages may be reworded, and later builds add codes.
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
    NODE_OF_NO_CLIENT(
            Category.FORBIDDEN,
            "node {node} does not name client {client} in {attribute}: a client speaks for its node only"),
    ALLOCATION_OF_OTHER_CLIENT(
            Category.FORBIDDEN, "allocation {allocation} does not run on the machine of this client"),

    // Any request
    LEVEL_TOO_LOW(
            Category.WRONG_STATE,
            "this region cannot {action} yet: every server of the region must run this build first"),
    TOO_MANY_ROWS(Category.INVALID_REQUEST, "{count} {rows} in one request; name at most {limit}"),
    NAME_TOO_LONG(Category.INVALID_REQUEST, "a {name} has {length} characters; it may have at most {limit}"),
    COMMAND_TOO_LARGE(
            Category.INVALID_REQUEST,
            "the command would take {bytes} bytes of the log; one may have at most {limit}: split it"),
    COMMAND_MALFORMED(Category.INVALID_REQUEST, "the command has no binary form: {reason}"),
    COMMAND_UNREADABLE(Category.INVALID_REQUEST, "the command cannot be read: {reason}"),

    // Jobs
    JOB_INVALID(Category.INVALID_JOB, "{violation}"),

    // Nodes and allocations
    NODE_INVALID(Category.INVALID_NODE, "{violation}"),
    DRAIN_INVALID(Category.INVALID_NODE, "{violation}"),
    NODE_UNKNOWN(Category.NOT_FOUND, "node {node} does not exist; nothing was changed"),
    NODES_UNKNOWN(Category.NOT_FOUND, "node {node} and {others} more do not exist; nothing was changed"),
    NODE_NOT_REGISTERED(Category.NOT_FOUND, "node {node} is not registered; register it again"),
    NODES_NOT_REGISTERED(Category.NOT_FOUND, "node {node} and {others} more are not registered; register them again"),
    ALLOCATION_UNKNOWN(Category.NOT_FOUND, "allocation {allocation} does not exist; nothing was changed"),
    ALLOCATIONS_UNKNOWN(
            Category.NOT_FOUND, "allocation {allocation} and {others} more do not exist; nothing was changed"),

    // Key-values
    KEY_INVALID(Category.INVALID_REQUEST, "{violation}");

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

    RefusalCode(Category category, String template) {
        this.category = category;
        this.template = template;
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
