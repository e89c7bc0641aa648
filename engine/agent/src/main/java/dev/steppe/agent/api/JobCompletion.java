package dev.steppe.agent.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.jobspec.JobBlocks;
import dev.steppe.jobspec.JobBlocks.BlockType;
import dev.steppe.jobspec.JobBlocks.Kind;
import dev.steppe.jobspec.JobBlocks.Part;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Adds the absent fields to the document of a job, since Nomad sends all of them and typed clients require them. Each
 * gets a value that means the same as its absence, so the result can be submitted again. Thread-safe.
 */
public enum JobCompletion {
    /** A stored job: fields get their defaults from {@link JobBlocks}, or else zeros. */
    STORED,
    /** A job that no server has yet, likewise. It also has zeros in the fields that a server sets. */
    PARSED,
    /** The same without defaults: all absent fields are null. */
    LITERAL;

    /** By kind of block: fields that a job file cannot write, and those that Nomad shows with another zero. */
    private static final JsonNode OTHER_ZEROS = ApiJson.literal("""
            'job': {'ConsulNamespace': '', 'VaultNamespace': '', 'NomadTokenID': '', 'DispatchIdempotencyToken': '',
                    'Payload': null, 'Update': {}},
            'group': {'ShutdownDelay': null, 'MaxClientDisconnect': null, 'StopAfterClientDisconnect': null},
            'disconnect': {'StopOnClientAfter': null},
            'network': {'CIDR': '', 'IP': '', 'MBits': null, 'ReservedPorts': null, 'DynamicPorts': null},
            'task': {'Config': {}, 'LogConfig': {}, 'Identity': null},
            'logs': {'Enabled': null},
            'task_scaling': {'ID': '', 'Target': null, 'CreateIndex': 0, 'ModifyIndex': 0}
            """);

    private static final JsonNode OF_SERVERS = ApiJson.literal("""
            'job': {'Status': '', 'StatusDescription': '', 'Stop': false, 'Stable': false, 'Version': 0,
                    'VersionTag': null, 'SubmitTime': 0, 'CreateIndex': 0, 'ModifyIndex': 0, 'JobModifyIndex': 0},
            'scaling': {'ID': '', 'Namespace': '', 'Target': null, 'CreateIndex': 0, 'ModifyIndex': 0},
            'task_scaling': {'Namespace': ''}
            """);

    /** Blocks that only a job file has, and Steppe's own attributes that are no declared settings. */
    private static final Set<String> NOT_NOMADS = Set.of(
            "job.task",
            "job.vault",
            "group.vault",
            "group.max_run_duration",
            "network.port",
            "device.thousandths",
            "strategy.on_stall",
            "strategy.on_unreachable",
            "strategy.bake",
            "strategy.approval",
            "strategy.commit");

    /** The values of absent fields, by kind of block. */
    @SuppressWarnings("ImmutableEnumChecker") // A cache of values that never change.
    private final Map<String, ObjectNode> absent = new ConcurrentHashMap<>();

    /** Completes {@code job} in place, and returns it. */
    public ObjectNode of(ObjectNode job) {
        complete(job, JobBlocks.JOB);
        return job;
    }

    private void complete(JsonNode value, BlockType type) {
        if (value.isArray()) {
            value.forEach(item -> complete(item, type));
        } else if (value instanceof ObjectNode block) {
            Set<String> present = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
            block.fieldNames().forEachRemaining(present::add);
            absent.computeIfAbsent(type.name(), _ -> absentFields(type)).forEachEntry((name, zero) -> {
                if (!present.contains(name)) {
                    block.set(name, this == LITERAL ? NullNode.getInstance() : zero.deepCopy());
                }
            });
            block.forEachEntry((name, field) -> {
                Part part = field.isContainerNode() ? type.ofField(name) : null;
                if (part != null && part.kind() == Kind.KEYED) {
                    field.forEach(inner -> complete(inner, part.innerType()));
                } else if (part != null && part.kind().isBlock()) {
                    complete(field, part.innerType());
                }
            });
        }
    }

    private ObjectNode absentFields(BlockType type) {
        ObjectNode fields = ApiJson.MAPPER.createObjectNode();
        for (Part part : type.parts().values()) {
            if (!part.isSetting() && !NOT_NOMADS.contains(type.name() + "." + part.name())) {
                fields.set(part.jsonField(), absentValue(part));
            }
        }
        OTHER_ZEROS.path(type.name()).forEachEntry(fields::set);
        if (this != STORED) {
            OF_SERVERS.path(type.name()).forEachEntry(fields::set);
        }
        return fields;
    }

    private static JsonNode absentValue(Part part) {
        if (part.defaultValue().equals(Part.NO_DEFAULT)) {
            return NullNode.getInstance();
        } else if (!part.defaultValue().isEmpty()) {
            return ApiJson.literal("'default': " + part.defaultValue()).path("default");
        }
        return switch (part.kind()) {
            case TEXT -> TextNode.valueOf("");
            case WHOLE, DURATION -> IntNode.valueOf(0);
            case FLAG -> BooleanNode.FALSE;
            default -> NullNode.getInstance();
        };
    }
}
