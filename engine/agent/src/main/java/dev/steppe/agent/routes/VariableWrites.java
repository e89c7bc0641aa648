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
import dev.steppe.agent.state.RegionState;
import dev.steppe.agent.variable.VariableCipher;
import dev.steppe.agent.variable.VariablePath;
import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.fsm.Namespaces;
import dev.steppe.keyvalue.KeyValueTable;
import dev.steppe.keyvalue.NamespacedName;
import dev.steppe.keyvalue.VariableLock;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.state.StateView;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One change of a variable or its lock, as a compare-and-set against the local state. It is retried on the newer state
 * if another write came first. No refusal quotes the items of a variable.
 */
final class VariableWrites {
    private static final int ITEMS_MAX_BYTES = 65_536;
    private static final int ATTEMPTS_MAX = 16;

    private final Call call;
    private final VariablePath path;
    private final Kind kind;
    /** The items as they are encrypted; empty to leave them as they are. */
    private final byte[] items;

    private final JsonNode lockRequest;
    /** The index that the client has seen; -1 = any. */
    private final long wantedIndex;

    private final LongSupplier wallClock;

    /** What is wanted. */
    private enum Kind {
        PUT,
        DELETE,
        ACQUIRE,
        RENEW,
        RELEASE
    }

    /**
     * The state on top of which a change is made.
     *
     * @param isNewest whether it has everything that was committed before the request
     * @param isOnTime whether its time, that of the log, is now
     */
    private record KnownState(RegionState state, boolean isNewest, boolean isOnTime) {}

    private VariableWrites(Call call, VariablePath path, Kind kind, JsonNode body, LongSupplier wallClock) {
        this.call = call;
        this.path = path;
        this.kind = kind;
        this.wallClock = wallClock;
        items = kind == Kind.PUT || kind == Kind.ACQUIRE ? items(path, body, kind == Kind.ACQUIRE) : new byte[0];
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
        Kind kind = query.has("lock-acquire")
                ? Kind.ACQUIRE
                : query.has("lock-renew") ? Kind.RENEW : query.has("lock-release") ? Kind.RELEASE : Kind.PUT;
        call.region()
                .checkUndeclared(view -> Namespaces.check(view, Write.put(path.key(), Opaque.NONE, Command.ANY_INDEX)));
        return new VariableWrites(call, path, kind, call.secretJson(), wallClock).begin();
    }

    static CompletionStage<Written> remove(Call call, VariablePath path, LongSupplier wallClock) {
        return new VariableWrites(call, path, Kind.DELETE, JsonNodeFactory.instance.objectNode(), wallClock).begin();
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
        return write(new KnownState(call.region().feed().state(), false, false), ATTEMPTS_MAX);
    }

    private CompletionStage<Written> write(KnownState base, int attempts) {
        StateView view = base.state().view();
        KeyValue row = view.keyValue(path.key());
        KeyValueTable.Row<NamespacedName, VariableLock> lockRow = VariableLock.TABLE.get(view, path.name());
        VariableLock lock = lockRow == null ? null : lockRow.value();
        boolean isHolder =
                lock != null && lock.id().equals(lockRequest.path("ID").asText());
        boolean isExpected = wantedIndex < 0 || wantedIndex == (row == null ? 0 : row.modifyIndex());
        boolean isOfLock = kind != Kind.PUT && kind != Kind.DELETE;
        if (!base.isOnTime() && (isOfLock || (lock != null && !isHolder))) {
            return afterNewEntry()
                    .thenComposeAsync(
                            newest -> write(newest, attempts), call.region().workers());
        }
        if (!base.isNewest() && !isExpected) {
            return call.region()
                    .newestState()
                    .thenComposeAsync(
                            newest -> write(new KnownState(newest, true, false), attempts),
                            call.region().workers());
        }
        boolean isLocked = lock != null && !lock.hasEnded(view.logTimeMs());
        boolean needsLock = kind == Kind.RENEW || kind == Kind.RELEASE;
        boolean isPermitted = isLocked ? isHolder : !needsLock;
        if (!isExpected || !isPermitted) {
            return CompletableFuture.completedFuture(conflict(view, row));
        }
        if (attempts == 0) {
            throw new RequestRefused(UNAVAILABLE, "others write this variable all the time: try again");
        }
        VariableLock next = nextLock(isLocked ? lock : null, view.logTimeMs());
        Write change = change(row);
        return call.region()
                .write(change, lockChange(lockRow, next))
                .thenComposeAsync(
                        result -> result.isWritten()
                                ? CompletableFuture.completedFuture(written(change, row, next, result.index()))
                                : write(new KnownState(result.state(), true, true), attempts - 1),
                        call.region().workers());
    }

    /** An entry that changes nothing brings the time of the log up to date. */
    private CompletionStage<KnownState> afterNewEntry() {
        return call.region()
                .write(Write.check(path.key(), Command.ANY_INDEX))
                .thenApply(result -> new KnownState(result.state(), true, true));
    }

    private @Nullable VariableLock nextLock(@Nullable VariableLock held, long nowMs) {
        return switch (kind) {
            case ACQUIRE -> held == null ? LockJson.read(lockRequest, nowMs) : held.renewed(nowMs);
            case RENEW -> held == null ? null : held.renewed(nowMs);
            case PUT -> held;
            case RELEASE, DELETE -> null;
        };
    }

    private Write lockChange(
            KeyValueTable.@Nullable Row<NamespacedName, VariableLock> before, @Nullable VariableLock next) {
        long index = before == null ? 0 : before.modifyIndex();
        if (Objects.equals(next, before == null ? null : before.value())) {
            return VariableLock.TABLE.check(path.name(), index);
        }
        return next == null
                ? VariableLock.TABLE.delete(path.name(), index)
                : VariableLock.TABLE.put(path.name(), next, index);
    }

    /** The write of the variable itself; a lock needs one that exists. */
    private Write change(@Nullable KeyValue row) {
        String key = path.key();
        long index = row == null ? 0 : row.modifyIndex();
        if (kind == Kind.DELETE) {
            return Write.delete(key, index);
        }
        if (kind != Kind.PUT && row != null && items.length == 0) {
            return Write.check(key, index);
        }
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
            byte[] encrypted = cipher.encrypt(key, new VariableCipher.Times(createdMs, nowMs), content);
            return Write.put(key, Opaque.of(encrypted), index);
        } catch (OperatingFault fault) {
            throw VariableRoutes.refusal(fault);
        }
    }

    /** {@code before}: the value that was replaced, or stays. */
    private Written written(Write change, @Nullable KeyValue before, @Nullable VariableLock lock, long index) {
        ApiVariable.Lock shown = lock == null || kind == Kind.PUT ? null : ApiVariable.Lock.of(lock);
        return switch (change.kind()) {
            case PUT -> {
                KeyValue row =
                        new KeyValue(path.key(), change.value(), before == null ? index : before.createIndex(), index);
                yield new Written(index, VariableRoutes.whole(call.region(), row, shown));
            }
            case CHECK ->
                new Written(index, new ApiVariable(VariableRoutes.stub(Objects.requireNonNull(before)), null, shown));
            default -> new Written(NO_CONTENT, index, null);
        };
    }

    /** The current value, without items if there is none or the sender may not read it. */
    private Written conflict(StateView view, @Nullable KeyValue row) {
        ApiVariable current = row == null
                ? new ApiVariable(new ApiVariable.Stub(path.namespace(), path.path(), 0, 0, 0, 0), Map.of(), null)
                : call.rights().allowsVariable(Capability.VARIABLE_READ, path.namespace(), path.path())
                        ? VariableRoutes.whole(call.region(), row, null)
                        : new ApiVariable(VariableRoutes.stub(row), null, null);
        return new Written(CONFLICT, Math.max(1, view.index()), current);
    }
}
