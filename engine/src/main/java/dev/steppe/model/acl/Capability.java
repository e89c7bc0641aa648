package dev.steppe.model.acl;

import dev.steppe.base.Api;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What a policy can grant. Nomad's capabilities for features that Steppe lacks are accepted, and allow nothing. */
@Api
public enum Capability {
    LIST_JOBS(Scope.NAMESPACE, "list-jobs"),
    PARSE_JOB(Scope.NAMESPACE, "parse-job"),
    READ_JOB(Scope.NAMESPACE, "read-job"),
    CSI_LIST_VOLUME(Scope.NAMESPACE, "csi-list-volume"),
    CSI_READ_VOLUME(Scope.NAMESPACE, "csi-read-volume"),
    READ_JOB_SCALING(Scope.NAMESPACE, "read-job-scaling"),
    LIST_SCALING_POLICIES(Scope.NAMESPACE, "list-scaling-policies"),
    READ_SCALING_POLICY(Scope.NAMESPACE, "read-scaling-policy"),
    HOST_VOLUME_READ(Scope.NAMESPACE, "host-volume-read"),
    SCALE_JOB(Scope.NAMESPACE, "scale-job"),
    SUBMIT_JOB(Scope.NAMESPACE, "submit-job"),
    DISPATCH_JOB(Scope.NAMESPACE, "dispatch-job"),
    READ_LOGS(Scope.NAMESPACE, "read-logs"),
    READ_FS(Scope.NAMESPACE, "read-fs"),
    ALLOC_EXEC(Scope.NAMESPACE, "alloc-exec"),
    ALLOC_LIFECYCLE(Scope.NAMESPACE, "alloc-lifecycle"),
    CSI_MOUNT_VOLUME(Scope.NAMESPACE, "csi-mount-volume"),
    CSI_WRITE_VOLUME(Scope.NAMESPACE, "csi-write-volume"),
    SUBMIT_RECOMMENDATION(Scope.NAMESPACE, "submit-recommendation"),
    HOST_VOLUME_CREATE(Scope.NAMESPACE, "host-volume-create"),
    HOST_VOLUME_REGISTER(Scope.NAMESPACE, "host-volume-register"),
    HOST_VOLUME_DELETE(Scope.NAMESPACE, "host-volume-delete"),
    HOST_VOLUME_WRITE(Scope.NAMESPACE, "host-volume-write"),
    ALLOC_NODE_EXEC(Scope.NAMESPACE, "alloc-node-exec"),
    CSI_REGISTER_PLUGIN(Scope.NAMESPACE, "csi-register-plugin"),
    SENTINEL_OVERRIDE(Scope.NAMESPACE, "sentinel-override"),

    // The parts of submit-job
    REGISTER_JOB(Scope.NAMESPACE, "register-job"),
    REVERT_JOB(Scope.NAMESPACE, "revert-job"),
    DEREGISTER_JOB(Scope.NAMESPACE, "deregister-job"),
    PURGE_JOB(Scope.NAMESPACE, "purge-job"),
    EVALUATE_JOB(Scope.NAMESPACE, "evaluate-job"),
    PLAN_JOB(Scope.NAMESPACE, "plan-job"),
    TAG_JOB_VERSION(Scope.NAMESPACE, "tag-job-version"),
    STABLE_JOB(Scope.NAMESPACE, "stable-job"),
    FAIL_DEPLOYMENT(Scope.NAMESPACE, "fail-deployment"),
    PAUSE_DEPLOYMENT(Scope.NAMESPACE, "pause-deployment"),
    PROMOTE_DEPLOYMENT(Scope.NAMESPACE, "promote-deployment"),
    UNBLOCK_DEPLOYMENT(Scope.NAMESPACE, "unblock-deployment"),
    CANCEL_DEPLOYMENT(Scope.NAMESPACE, "cancel-deployment"),
    SET_ALLOC_HEALTH_DEPLOYMENT(Scope.NAMESPACE, "set-alloc-health-deployment"),
    GC_ALLOCATION(Scope.NAMESPACE, "gc-allocation"),
    PAUSE_ALLOCATION(Scope.NAMESPACE, "pause-allocation"),
    FORCE_PERIODIC_JOB(Scope.NAMESPACE, "force-periodic-job"),
    DELETE_SERVICE_REGISTRATION(Scope.NAMESPACE, "delete-service-registration"),

    VARIABLE_LIST(Scope.VARIABLES, "list"),
    VARIABLE_READ(Scope.VARIABLES, "read"),
    VARIABLE_WRITE(Scope.VARIABLES, "write"),
    VARIABLE_DESTROY(Scope.VARIABLES, "destroy"),
    NODE_POOL_DELETE(Scope.NODE_POOL, "delete"),
    NODE_POOL_READ(Scope.NODE_POOL, "read"),
    NODE_POOL_WRITE(Scope.NODE_POOL, "write"),
    MOUNT_READONLY(Scope.HOST_VOLUME, "mount-readonly"),
    MOUNT_READWRITE(Scope.HOST_VOLUME, "mount-readwrite"),
    SNAPSHOT_SAVE(Scope.OPERATOR, "snapshot-save"),
    LICENSE_READ(Scope.OPERATOR, "license-read"),
    KEYRING_ROTATE(Scope.OPERATOR, "keyring-rotate"),
    KEYRING_READ(Scope.OPERATOR, "keyring-read"),
    KEYRING_DELETE(Scope.OPERATOR, "keyring-delete"),
    SENTINEL_READ(Scope.SENTINEL, "sentinel-read"),
    SENTINEL_SUBMIT(Scope.SENTINEL, "sentinel-submit"),
    SENTINEL_DELETE(Scope.SENTINEL, "sentinel-delete"),

    // Granted only by the level of a block
    NODE_READ(Scope.NODE, ""),
    NODE_WRITE(Scope.NODE, ""),
    AGENT_READ(Scope.AGENT, ""),
    AGENT_WRITE(Scope.AGENT, ""),
    OPERATOR_READ(Scope.OPERATOR, ""),
    OPERATOR_WRITE(Scope.OPERATOR, ""),
    QUOTA_READ(Scope.QUOTA, ""),
    QUOTA_WRITE(Scope.QUOTA, ""),
    PLUGIN_LIST(Scope.PLUGIN, ""),
    PLUGIN_READ(Scope.PLUGIN, ""),
    PLUGIN_WRITE(Scope.PLUGIN, "");

    /** A kind of block in a policy. */
    public enum Scope {
        NAMESPACE,
        /** A {@code path} in the {@code variables} of a namespace. */
        VARIABLES,
        NODE_POOL,
        HOST_VOLUME,
        NODE,
        AGENT,
        OPERATOR,
        QUOTA,
        PLUGIN,
        SENTINEL;

        /** The name of the block, such as {@code node_pool}. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** Whether a block names the objects that it is about. */
        public boolean hasLabel() {
            return this == NAMESPACE || this == VARIABLES || this == NODE_POOL || this == HOST_VOLUME;
        }
    }

    private final Scope scope;
    private final String word;

    Capability(Scope scope, String word) {
        this.scope = scope;
        this.word = word;
    }

    /** The block that grants the capability. */
    public Scope scope() {
        return scope;
    }

    /** The name of the capability as a policy lists it; empty if only a level grants it. */
    public String word() {
        return word;
    }

    /** The capability with this name; null if blocks of {@code scope} have no such capability. */
    static @Nullable Capability of(Scope scope, String word) {
        for (Capability capability : values()) {
            if (capability.scope == scope && !word.isEmpty() && capability.word.equals(word)) {
                return capability;
            }
        }
        return null;
    }

    /** What {@code policy = LEVEL} grants in a block; null if the block has no such level. */
    static @Nullable Set<Capability> ofLevel(Scope scope, String level) {
        if (scope == Scope.NAMESPACE) {
            return ofNamespaceLevel(level);
        }
        return switch (scope.word() + " " + level) {
            case "node_pool read" -> EnumSet.of(NODE_POOL_READ);
            case "node_pool write" -> EnumSet.of(NODE_POOL_DELETE, NODE_POOL_READ, NODE_POOL_WRITE);
            case "host_volume read" -> EnumSet.of(MOUNT_READONLY);
            case "host_volume write" -> EnumSet.of(MOUNT_READONLY, MOUNT_READWRITE);
            case "node read" -> EnumSet.of(NODE_READ);
            case "node write" -> EnumSet.of(NODE_READ, NODE_WRITE);
            case "agent read" -> EnumSet.of(AGENT_READ);
            case "agent write" -> EnumSet.of(AGENT_READ, AGENT_WRITE);
            case "operator read" -> EnumSet.of(OPERATOR_READ, LICENSE_READ, KEYRING_READ);
            case "operator write" ->
                EnumSet.of(
                        OPERATOR_READ,
                        OPERATOR_WRITE,
                        SNAPSHOT_SAVE,
                        LICENSE_READ,
                        KEYRING_ROTATE,
                        KEYRING_READ,
                        KEYRING_DELETE);
            case "quota read" -> EnumSet.of(QUOTA_READ);
            case "quota write" -> EnumSet.of(QUOTA_READ, QUOTA_WRITE);
            case "plugin list" -> EnumSet.of(PLUGIN_LIST);
            case "plugin read" -> EnumSet.of(PLUGIN_LIST, PLUGIN_READ);
            case "plugin write" -> EnumSet.of(PLUGIN_LIST, PLUGIN_READ, PLUGIN_WRITE);
            case "sentinel read" -> EnumSet.of(SENTINEL_READ);
            case "sentinel write" -> EnumSet.of(SENTINEL_READ, SENTINEL_SUBMIT, SENTINEL_DELETE);
            default -> null;
        };
    }

    private static @Nullable Set<Capability> ofNamespaceLevel(String level) {
        return switch (level) {
            case "read" ->
                EnumSet.of(
                        LIST_JOBS,
                        PARSE_JOB,
                        READ_JOB,
                        CSI_LIST_VOLUME,
                        CSI_READ_VOLUME,
                        READ_JOB_SCALING,
                        LIST_SCALING_POLICIES,
                        READ_SCALING_POLICY,
                        HOST_VOLUME_READ);
            case "write" ->
                EnumSet.of(
                        LIST_JOBS,
                        PARSE_JOB,
                        READ_JOB,
                        CSI_LIST_VOLUME,
                        CSI_READ_VOLUME,
                        READ_JOB_SCALING,
                        LIST_SCALING_POLICIES,
                        READ_SCALING_POLICY,
                        HOST_VOLUME_READ,
                        SCALE_JOB,
                        SUBMIT_JOB,
                        DISPATCH_JOB,
                        READ_LOGS,
                        READ_FS,
                        ALLOC_EXEC,
                        ALLOC_LIFECYCLE,
                        CSI_MOUNT_VOLUME,
                        CSI_WRITE_VOLUME,
                        SUBMIT_RECOMMENDATION,
                        HOST_VOLUME_CREATE);
            case "scale" ->
                EnumSet.of(
                        LIST_SCALING_POLICIES,
                        READ_SCALING_POLICY,
                        READ_JOB_SCALING,
                        SCALE_JOB,
                        READ_JOB,
                        SUBMIT_RECOMMENDATION);
            default -> null;
        };
    }

    /** The capabilities that come with this one, and that a policy shows when it is read. */
    Set<Capability> included() {
        return switch (this) {
            case HOST_VOLUME_WRITE ->
                EnumSet.of(HOST_VOLUME_REGISTER, HOST_VOLUME_CREATE, HOST_VOLUME_DELETE, HOST_VOLUME_READ);
            case HOST_VOLUME_REGISTER -> EnumSet.of(HOST_VOLUME_CREATE, HOST_VOLUME_READ);
            case HOST_VOLUME_CREATE -> EnumSet.of(HOST_VOLUME_READ);
            case VARIABLE_READ -> EnumSet.of(VARIABLE_LIST);
            default -> EnumSet.noneOf(Capability.class);
        };
    }

    /** The narrower capabilities whose requests this one allows as well. */
    Set<Capability> parts() {
        return switch (this) {
            case SUBMIT_JOB ->
                EnumSet.of(
                        REGISTER_JOB,
                        REVERT_JOB,
                        DEREGISTER_JOB,
                        PURGE_JOB,
                        EVALUATE_JOB,
                        PLAN_JOB,
                        TAG_JOB_VERSION,
                        STABLE_JOB,
                        FAIL_DEPLOYMENT,
                        PAUSE_DEPLOYMENT,
                        PROMOTE_DEPLOYMENT,
                        UNBLOCK_DEPLOYMENT,
                        CANCEL_DEPLOYMENT,
                        SET_ALLOC_HEALTH_DEPLOYMENT,
                        GC_ALLOCATION,
                        PAUSE_ALLOCATION,
                        FORCE_PERIODIC_JOB,
                        DELETE_SERVICE_REGISTRATION);
            case DISPATCH_JOB -> EnumSet.of(FORCE_PERIODIC_JOB);
            case MOUNT_READWRITE -> EnumSet.of(MOUNT_READONLY);
            default -> EnumSet.noneOf(Capability.class);
        };
    }
}
