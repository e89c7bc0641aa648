package dev.steppe.agent.routes;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;
import static dev.steppe.agent.http.HttpStatus.CONFLICT;
import static dev.steppe.agent.http.HttpStatus.NO_CONTENT;
import static dev.steppe.agent.http.HttpStatus.UNAVAILABLE;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.steppe.agent.http.Query;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.object.ApiVariable;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Responses;
import dev.steppe.agent.routing.Route.Written;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.state.RegionState;
import dev.steppe.agent.variable.VariableCipher;
import dev.steppe.agent.variable.VariablePath;
import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command;
import dev.steppe.command.Command.ChangeVariable;
import dev.steppe.command.Command.ChangeVariable.Operation;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.command.EntryEffect;
import dev.steppe.fsm.Namespaces;
import dev.steppe.keyvalue.VariableLock;
import dev.steppe.keyvalue.VariableRules;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.state.StateView;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One change of a variable or its lock, which apply decides in one entry. Below level 3 it is a compare-and-set against
 * the local state, and retried if another write came first. No refusal quotes the items of a variable.
 */
final class VariableWrites {
    private static final int ITEMS_MAX_BYTES = 65_536;
    private static final int ATTEMPTS_MAX = 16;

    private final Call call;
    private final VariablePath path;
    private final Operation operation;
    /** The items as they are encrypted; empty to leave them as they are. */
    private final byte[] items;

    private final JsonNode lockRequest;
    /** The index that the client has seen; -1 = any. */
    private final long wantedIndex;

    private final LongSupplier wallClock;

    /**
     * The state on top of which a change is made.
     *
     * @param isNewest whether it has everything that was committed before the request
     * @param isOnTime whether its time, that of the log, is now
     */
    private record KnownState(RegionState state, boolean isNewest, boolean isOnTime) {}

    private VariableWrites(Call call, VariablePath path, Operation operation, JsonNode body, LongSupplier wallClock) {
        this.call = call;
        this.path = path;
        this.wallClock = wallClock;
        items = operation == Operation.PUT || operation == Operation.ACQUIRE
                ? items(path, body, operation == Operation.ACQUIRE)
                : new byte[0];
        this.operation = operation == Operation.ACQUIRE && items.length > 0 ? Operation.ACQUIRE_AND_PUT : operation;
        lockRequest = body.path("Lock");
        wantedIndex = call.query().has("cas") ? call.query().number("cas", 0, "Invalid cas") : -1;
    }

    static CompletionStage<Written> put(Call call, VariablePath path, LongSupplier wallClock) {
        Query query = call.query();
        if (Stream.of("lock-acquire", "lock-renew", "lock-release")
                        .filter(query::has)
                        .count()
                > 1) {
            throw new RequestRefused(
                    BAD_REQUEST, "a request has one operation on a lock: acquire, renew or release it");
        }
        Operation operation = query.has("lock-acquire")
                ? Operation.ACQUIRE
                : query.has("lock-renew")
                        ? Operation.RENEW
                        : query.has("lock-release") ? Operation.RELEASE : Operation.PUT;
        call.region()
                .checkUndeclared(view -> Namespaces.check(view, Write.put(path.key(), Opaque.NONE, Command.ANY_INDEX)));
        return new VariableWrites(call, path, operation, call.secretJson(), wallClock).begin();
    }

    static CompletionStage<Written> remove(Call call, VariablePath path, LongSupplier wallClock) {
        return new VariableWrites(call, path, Operation.DELETE, JsonNodeFactory.instance.objectNode(), wallClock)
                .begin();
    }

    /** A JSON object, ordered by name. A lock may be all that a variable has. */
    private static byte[] items(VariablePath path, JsonNode body, boolean isLocked) {
        String named = body.path("Path").asText("");
        if (!named.isEmpty() && !named.equals(path.path())) {
            throw new RequestRefused(BAD_REQUEST, "the body has the path \"" + named + "\", the request another one");
        }
        TreeMap<String, String> items = new TreeMap<>();
        long sizeBytes = 0;
        for (var item : body.path("Items").properties()) {
            if (item.getKey().isEmpty() || !item.getValue().isTextual()) {
                throw new RequestRefused(BAD_REQUEST, "every item needs a name, and a text as its value");
            }
            items.put(item.getKey(), item.getValue().textValue());
            sizeBytes += item.getKey().getBytes(StandardCharsets.UTF_8).length
                    + item.getValue().textValue().getBytes(StandardCharsets.UTF_8).length;
        }
        if (items.isEmpty() && isLocked) {
            return new byte[0];
        }
        if (items.isEmpty()) {
            throw new RequestRefused(BAD_REQUEST, "variable " + path.path() + " has no items: add some, or purge it");
        }
        if (sizeBytes > ITEMS_MAX_BYTES) {
            throw new RequestRefused(
                    BAD_REQUEST,
                    "the items of variable " + path.path() + " have " + sizeBytes + " bytes; " + ITEMS_MAX_BYTES
                            + " are possible: split it");
        }
        return bytes(items);
    }

    private static byte[] bytes(Map<String, String> items) {
        return Responses.jsonBytes(items, false);
    }

    private CompletionStage<Written> begin() {
        RegionState state = call.region().feed().state();
        if (!call.region().decidesDependentWrites()) {
            return compareAndSet(new KnownState(state, false, false), ATTEMPTS_MAX);
        }
        return call.region().propose(change(state.view())).thenApply(done -> {
            EntryEffect effect = Objects.requireNonNull(done.effect());
            KeyValue row = effect.row(path.key());
            return effect.isConflict()
                    ? conflict(done.index(), row)
                    : written(done.index(), row, effect.row(VariableLock.TABLE.storedKey(path.name())));
        });
    }

    private CompletionStage<Written> compareAndSet(KnownState base, int attempts) {
        Region region = call.region();
        StateView view = base.state().view();
        KeyValue row = view.keyValue(path.key());
        KeyValue lock = VariableLock.TABLE.stored(view, path.name());
        List<Write> writes = VariableRules.writes(change(view), path.name(), view, view.logTimeMs());
        boolean isOfLock = operation != Operation.PUT && operation != Operation.DELETE;
        if (!base.isOnTime() && (isOfLock || (lock != null && writes.isEmpty()))) {
            return afterNewEntry().thenComposeAsync(newest -> compareAndSet(newest, attempts), region.workers());
        }
        if (writes.isEmpty()) {
            return base.isNewest()
                    ? CompletableFuture.completedFuture(conflict(Math.max(1, view.index()), row))
                    : region.newestState()
                            .thenComposeAsync(
                                    newest -> compareAndSet(new KnownState(newest, true, false), attempts),
                                    region.workers());
        }
        if (attempts == 0) {
            throw new RequestRefused(UNAVAILABLE, "others write this variable all the time: try again");
        }
        return region.write(writes.toArray(Write[]::new)).thenCompose(result -> {
            long index = result.index();
            return result.isWritten()
                    ? CompletableFuture.completedFuture(
                            written(index, after(writes.get(0), row, index), after(writes.get(1), lock, index)))
                    : compareAndSet(new KnownState(result.state(), true, true), attempts - 1);
        });
    }

    private static @Nullable KeyValue after(Write write, @Nullable KeyValue before, long index) {
        return switch (write.kind()) {
            case PUT -> new KeyValue(write.key(), write.value(), before == null ? index : before.createIndex(), index);
            case CHECK -> before;
            case DELETE -> null;
        };
    }

    /** An entry that changes nothing brings the time of the log up to date. */
    private CompletionStage<KnownState> afterNewEntry() {
        return call.region()
                .write(Write.check(path.key(), Command.ANY_INDEX))
                .thenApply(result -> new KnownState(result.state(), true, true));
    }

    private ChangeVariable change(StateView view) {
        boolean acquires = operation == Operation.ACQUIRE || operation == Operation.ACQUIRE_AND_PUT;
        Opaque newLock = acquires
                ? VariableLock.TABLE.values().encode(LockJson.read(lockRequest, view.logTimeMs()))
                : Opaque.NONE;
        Opaque value = acquires || operation == Operation.PUT ? encrypted(view.keyValue(path.key())) : Opaque.NONE;
        return new ChangeVariable(
                path.key(),
                operation,
                value,
                wantedIndex,
                lockRequest.path("ID").asText(),
                newLock);
    }

    private Opaque encrypted(@Nullable KeyValue row) {
        VariableCipher cipher = call.region().access().variables();
        long nowMs = wallClock.getAsLong();
        try {
            if (call.region()
                    .access()
                    .view()
                    .keyValues(VariablePath.TABLE, "", 1)
                    .isEmpty()) {
                cipher.prepare();
            }
            long createdMs = row == null ? nowMs : VariableRoutes.times(row).createdMs();
            byte[] content = items.length == 0 ? bytes(Map.of()) : items;
            return Opaque.of(cipher.encrypt(path.key(), new VariableCipher.Times(createdMs, nowMs), content));
        } catch (OperatingFault fault) {
            throw VariableRoutes.refusal(fault);
        }
    }

    /** The response with the rows as entry {@code index} has left them; with items only if it has written them. */
    private Written written(long index, @Nullable KeyValue row, @Nullable KeyValue lock) {
        if (row == null) {
            return new Written(NO_CONTENT, index, null);
        }
        ApiVariable.Lock shown = lock == null || operation == Operation.PUT
                ? null
                : ApiVariable.Lock.of(VariableLock.TABLE.decode(lock));
        return new Written(
                index,
                row.modifyIndex() == index
                        ? VariableRoutes.whole(call.region(), row, shown)
                        : new ApiVariable(VariableRoutes.stub(row), null, shown));
    }

    /** The current value, without items if there is none or the sender may not read it. */
    private Written conflict(long index, @Nullable KeyValue row) {
        ApiVariable current = row == null
                ? new ApiVariable(new ApiVariable.Stub(path.namespace(), path.path(), 0, 0, 0, 0), Map.of(), null)
                : call.rights().allowsVariable(Capability.VARIABLE_READ, path.namespace(), path.path())
                        ? VariableRoutes.whole(call.region(), row, null)
                        : new ApiVariable(VariableRoutes.stub(row), null, null);
        return new Written(CONFLICT, index, current);
    }
}
