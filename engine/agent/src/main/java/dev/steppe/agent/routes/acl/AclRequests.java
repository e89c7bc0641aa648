package dev.steppe.agent.routes.acl;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;
import static dev.steppe.agent.http.HttpStatus.CONFLICT;

import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.routing.Call;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.keyvalue.KeyValueTable;
import dev.steppe.keyvalue.KeyValueTable.Row;
import dev.steppe.model.acl.Rights;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

/** What the routes of policies, roles and tokens share. */
public final class AclRequests {
    static final String[] LISTING = {"prefix", "filter", "per_page", "next_token", "reverse"};

    private AclRequests() {}

    /** With ACLs off, the rule of a route admits every request. */
    static void requireEnabled(Call call) {
        if (call.rights().status() == Rights.Status.DISABLED) {
            throw new RequestRefused(BAD_REQUEST, "ACL support disabled"); // Tools match on these words.
        }
    }

    /** The rights of the request; refuses the request if ACLs are off. */
    static Rights rights(Call call) {
        requireEnabled(call);
        return call.rights();
    }

    /** Refuses the request unless {@code violation} is empty. */
    static void check(String violation) {
        if (!violation.isEmpty()) {
            throw new RequestRefused(BAD_REQUEST, violation);
        }
    }

    /** The same in the words of Nomad, which numbers the objects of a request. */
    static void check(String kind, String violation) {
        check(
                violation.isEmpty()
                        ? ""
                        : kind + " 0 invalid: "
                                + RequestRefused.of(BAD_REQUEST, List.of(violation))
                                        .getMessage());
    }

    /** Commits the writes that {@code change} derives from a state with everything that was committed before. */
    public static CompletionStage<Commit> write(Call call, Function<StateView, List<Write>> change) {
        return call.region().newestState().thenCompose(state -> {
            List<Write> writes = change.apply(state.view());
            return call.region().write(writes.toArray(Write[]::new)).thenApply(attempt -> {
                if (!attempt.isWritten()) {
                    throw changedMeanwhile();
                }
                return new Commit(attempt.index(), writes, state.view());
            });
        });
    }

    /** The writes of entry {@code index}, and the state from which they were derived. */
    public record Commit(long index, List<Write> writes, StateView before) {
        /** A row as the entry has stored it. Its key is a random ID, which no later row gets again. */
        <V> Row<String, V> row(KeyValueTable<String, V> table, String key) {
            Write put = writes.stream()
                    .filter(write -> write.key().equals(table.storedKey(key)))
                    .findFirst()
                    .orElseThrow();
            KeyValue replaced = table.stored(before, key);
            return new Row<>(
                    key, table.values().decode(put.value()), replaced == null ? index : replaced.createIndex(), index);
        }
    }

    private static RequestRefused changedMeanwhile() {
        return new RequestRefused(CONFLICT, "another request has changed the same object meanwhile: try again");
    }

    /** The rows whose keys begin with {@code prefix}, in order. */
    static <V> Stream<Row<String, V>> rows(KeyValueTable<String, V> table, StateView view, String prefix) {
        return table.keys(view).stream()
                .filter(key -> key.startsWith(prefix))
                .map(key -> Objects.requireNonNull(table.get(view, key)));
    }
}
