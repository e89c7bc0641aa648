package dev.steppe.agent.object;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.steppe.keyvalue.VariableLock;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A variable. The response to an operation on its lock has no items unless it wrote them, and only it has the lock. */
@Schema("Variable")
public record ApiVariable(
        @JsonUnwrapped Stub stub,
        @Omitted @Nullable Map<String, String> items,
        @Omitted @Nullable Lock lock) {
    /** A variable without its items; times are Unix nanoseconds. */
    @Schema("VariableStub")
    public record Stub(
            String namespace, String path, long createIndex, long modifyIndex, long createTime, long modifyTime) {}

    /** A lock, as its holder sees it. */
    public record Lock(String id, @JsonProperty("TTL") String ttl, String lockDelay) {
        public static Lock of(VariableLock lock) {
            return new Lock(lock.id(), lock.ttlMs() + "ms", lock.delayMs() + "ms");
        }
    }
}
