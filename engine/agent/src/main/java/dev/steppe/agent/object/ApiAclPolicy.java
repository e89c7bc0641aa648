package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.keyvalue.KeyValueTable;
import dev.steppe.keyvalue.KeyValueTable.Row;
import dev.steppe.model.acl.AclPolicy;
import dev.steppe.model.acl.AclRule;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.acl.Capability.Scope;
import dev.steppe.model.acl.JobAcl;
import dev.steppe.model.acl.Secrets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An ACL policy with its rules, as written and as understood. */
@Schema("ACLPolicy")
public record ApiAclPolicy(
        @JsonUnwrapped Stub stub,
        String rules,
        @JsonProperty("RulesJSON") Rules parsed) {
    /** A policy in a list. */
    @Schema("ACLPolicyListStub")
    public record Stub(
            String name,
            String description,
            String hash,

            @JsonProperty("JobACL") @JsonPropertyDescription("null unless it is attached to tasks") @Nullable
            Tasks jobAcl,

            long createIndex,
            long modifyIndex) {
        public static Stub of(Row<String, AclPolicy> row) {
            return new Stub(
                    row.key(),
                    row.value().description(),
                    hashOf(AclTables.POLICIES, row),
                    Tasks.of(row.value().jobAcl()),
                    row.createIndex(),
                    row.modifyIndex());
        }
    }

    /** The tasks whose workload identities have a policy; an empty name stands for all. */
    @Schema("JobACL")
    public record Tasks(
            String namespace, @JsonProperty("JobID") String jobId, String group, String task) {
        static @Nullable Tasks of(JobAcl tasks) {
            return tasks.equals(JobAcl.NONE)
                    ? null
                    : new Tasks(tasks.namespace(), tasks.jobId(), tasks.group(), tasks.task());
        }
    }

    /** The blocks of a policy by kind; null where it has none. */
    @ConstantFields("'ExtraKeysHCL': null")
    public record Rules(
            @Nullable List<Block> namespaces,
            @Nullable List<Block> nodePools,
            @Nullable List<Block> hostVolumes,
            @Nullable Block node,
            @Nullable Block agent,
            @Nullable Block operator,
            @Nullable Block quota,
            @Nullable Block plugin,
            @Nullable Block sentinel,
            @Omitted @Nullable List<Block> workers,
            String raw) {}

    /** One block, with its level expanded into capabilities. */
    @Schema("ACLPolicyBlock")
    public record Block(
            @Omitted @Nullable String name,
            String policy,
            @Nullable List<String> capabilities,
            @Nullable Variables variables) {}

    /** The variables of a namespace. */
    public record Variables(List<Path> paths) {}

    /** The variables that match {@code pathSpec}. */
    public record Path(String pathSpec, List<String> capabilities) {}

    public static ApiAclPolicy of(Row<String, AclPolicy> row) {
        AclPolicy policy = row.value();
        Rules parsed = new Rules(
                blocks(policy, Scope.NAMESPACE),
                blocks(policy, Scope.NODE_POOL),
                blocks(policy, Scope.HOST_VOLUME),
                block(policy, Scope.NODE),
                block(policy, Scope.AGENT),
                block(policy, Scope.OPERATOR),
                block(policy, Scope.QUOTA),
                block(policy, Scope.PLUGIN),
                block(policy, Scope.SENTINEL),
                orNull(policy.rules().stream()
                        .filter(AclRule::namesWorkers)
                        .map(rule -> new Block(rule.label(), rule.level(), null, null))
                        .toList()),
                policy.source());
        return new ApiAclPolicy(Stub.of(row), policy.source(), parsed);
    }

    /** SHA-256 of the stored value in Base64, which is equal in all regions that have the same copy. */
    static <V> String hashOf(KeyValueTable<String, V> table, Row<String, V> row) {
        return Base64.getEncoder()
                .encodeToString(HexFormat.of()
                        .parseHex(
                                Secrets.hash(table.values().encode(row.value()).text())));
    }

    static <T> @Nullable List<T> orNull(List<T> values) {
        return values.isEmpty() ? null : values;
    }

    private static @Nullable Block block(AclPolicy policy, Scope scope) {
        List<Block> blocks = blocks(policy, scope);
        return blocks == null ? null : blocks.get(0);
    }

    private static @Nullable List<Block> blocks(AclPolicy policy, Scope scope) {
        return orNull(policy.rules().stream()
                .filter(rule -> rule.scope() == scope && !rule.namesWorkers())
                .map(rule -> new Block(
                        scope.hasLabel() ? rule.label() : null,
                        rule.level(),
                        orNull(capabilities(rule)),
                        scope == Scope.NAMESPACE ? variables(policy, rule.label()) : null))
                .toList());
    }

    private static @Nullable Variables variables(AclPolicy policy, String namespace) {
        List<Path> paths = policy.rules().stream()
                .filter(rule -> rule.scope() == Scope.VARIABLES && rule.label().equals(namespace))
                .map(rule -> new Path(rule.path(), capabilities(rule)))
                .toList();
        return paths.isEmpty() ? null : new Variables(paths);
    }

    private static List<String> capabilities(AclRule rule) {
        return rule.denies()
                ? List.of(AclRule.DENY)
                : rule.granted().stream()
                        .map(Capability::word)
                        .filter(word -> !word.isEmpty())
                        .toList();
    }
}
