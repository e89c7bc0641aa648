package dev.steppe.server;

import static dev.steppe.command.Command.ANY_INDEX;

import dev.steppe.api.EngineAnswer;
import dev.steppe.claim.QueueSettings;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.keyvalue.KeyValueTable;
import dev.steppe.keyvalue.KnownAmounts;
import dev.steppe.keyvalue.Quota;
import dev.steppe.keyvalue.TimeLimitSettings;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.config.QueuePolicy;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.config.TimeLimitPolicy;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.model.refusal.RefusalCode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Writes the settings of an embedder that are stored as key-value rows: those of the queue, time limits, quotas and the
 * names of amounts. {@link dev.steppe.api.Engine} describes each method. Thread-safe.
 */
record RegionSettings(LeaderClient leader, EngineSender sender) {
    CompletableFuture<EngineAnswer> declareAmount(String name) {
        return writeAmount(KnownAmounts.declare(name));
    }

    CompletableFuture<EngineAnswer> deleteAmount(String name) {
        return writeAmount(KnownAmounts.delete(name));
    }

    private CompletableFuture<EngineAnswer> writeAmount(Command command) {
        return proposeUnder(ApplyRule.AMOUNTS_STAY_KNOWN, "declare or delete amounts", command);
    }

    CompletableFuture<EngineAnswer> setReservation(ReservationConfig config) {
        return writeQueue(QueueSettings.OF_REGION.put("", config, ANY_INDEX));
    }

    CompletableFuture<EngineAnswer> setReservation(String nodePool, @Nullable ReservationConfig config) {
        return writeWithPool(nodePool, putOrDelete(QueueSettings.OF_POOLS, nodePool, config));
    }

    CompletableFuture<EngineAnswer> setWeight(String namespace, int weight) {
        return writeQueue(putOrDelete(
                QueueSettings.WEIGHTS, namespace, weight == 0 ? null : QueueSettings.checkedWeight(weight)));
    }

    private CompletableFuture<EngineAnswer> writeQueue(Write row) {
        return proposeUnder(ApplyRule.QUEUE_HAS_SETTINGS, "reserve nodes or weigh namespaces", commandOf(row));
    }

    CompletableFuture<EngineAnswer> setQueuePolicy(QueuePolicy policy) {
        Write row = QueueSettings.POLICY.put("", policy, ANY_INDEX);
        return proposeUnder(ApplyRule.QUEUE_HAS_A_POLICY, "have a queue policy", commandOf(row));
    }

    CompletableFuture<EngineAnswer> setTimeLimits(TimeLimitPolicy policy) {
        return sender.propose(commandOf(TimeLimitSettings.OF_REGION.put("", policy, ANY_INDEX)));
    }

    CompletableFuture<EngineAnswer> setTimeLimits(String nodePool, @Nullable TimeLimitPolicy policy) {
        return writeWithPool(nodePool, putOrDelete(TimeLimitSettings.OF_POOLS, nodePool, policy));
    }

    /** Stores a setting of a node pool together with the pool, which owns the setting. */
    private CompletableFuture<EngineAnswer> writeWithPool(String nodePool, Write row) {
        return leader.onceCurrent(view -> sender.propose(
                new Command.WithKeyValues(new Command.PutNodePool(view.pool(nodePool)), commandOf(row))));
    }

    /** Removes a node pool together with its settings. */
    CompletableFuture<EngineAnswer> deleteNodePool(String name) {
        Command.DropNodePool drop = new Command.DropNodePool(name);
        Write reservation = QueueSettings.OF_POOLS.delete(name, ANY_INDEX);
        Write timeLimits = TimeLimitSettings.OF_POOLS.delete(name, ANY_INDEX);
        return leader.onceCurrent(view -> {
            WriteKeyValues settings = new WriteKeyValues(
                    view.follows(ApplyRule.POOLS_LIMIT_TIME) ? List.of(reservation, timeLimits) : List.of(reservation));
            return sender.propose(
                    view.follows(ApplyRule.QUEUE_HAS_SETTINGS) ? new Command.WithKeyValues(drop, settings) : drop);
        });
    }

    CompletableFuture<EngineAnswer> putQuota(String name, QuotaLimit limit) {
        Quota quota = Quota.of(limit);
        return writeQuota(Quota.TABLE.put(Quota.checkedName(name), quota, ANY_INDEX));
    }

    CompletableFuture<EngineAnswer> deleteQuota(String name) {
        return writeQuota(Quota.TABLE.delete(name, ANY_INDEX));
    }

    CompletableFuture<EngineAnswer> assignQuota(String namespace, @Nullable String quota) {
        return writeQuota(putOrDelete(Quota.ASSIGNMENTS, namespace, quota));
    }

    private CompletableFuture<EngineAnswer> writeQuota(Write row) {
        return proposeUnder(ApplyRule.QUOTAS_LIMIT_NAMESPACES, "enforce quotas", commandOf(row));
    }

    /**
     * Proposes the command if the region follows the rule, since the leader of an older build would store the row
     * without effect. {@code ability} is what the refusal says that the region cannot do yet.
     */
    private CompletableFuture<EngineAnswer> proposeUnder(ApplyRule rule, String ability, Command command) {
        return leader.onceCurrent(view -> view.follows(rule)
                ? sender.propose(command)
                : EngineSender.refused(RefusalCode.LEVEL_TOO_LOW, ability));
    }

    private static <T> Write putOrDelete(KeyValueTable<String, T> table, String key, @Nullable T value) {
        return value == null ? table.delete(key, ANY_INDEX) : table.put(key, value, ANY_INDEX);
    }

    private static WriteKeyValues commandOf(Write row) {
        return new WriteKeyValues(List.of(row));
    }
}
