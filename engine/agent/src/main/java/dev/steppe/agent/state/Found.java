package dev.steppe.agent.state;

import static dev.steppe.agent.http.HttpStatus.NOT_FOUND;
import static dev.steppe.agent.http.HttpStatus.OK;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.catalog.CatalogService;
import dev.steppe.agent.catalog.ServiceKey;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.state.RegionState.Table;
import dev.steppe.model.job.JobKey;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a read found, in one state. The body is computed only if it is sent: a blocking query needs the index alone.
 *
 * @param status 200, or 404 if the object does not exist; the body is then a message
 * @param index the last change of what was read, from 1
 * @param interest what must change before the result can
 * @param remote null unless other agents may know more
 */
public record Found(
        int status,
        long index,
        Interest interest,
        Supplier<Body> body,
        @Nullable Remote remote) {

    /** A result; {@code nextToken} is where the next page of a list begins, empty if there is none. */
    public record Body(Object json, String nextToken) {}

    /** Queries other agents once the result is to be sent. */
    @FunctionalInterface
    public interface Remote {
        /** The result with what they know. Completes soon, with {@code own} if none responds, and never fails. */
        CompletionStage<Found> complete(Found own);
    }

    private Found(int status, long index, Interest interest, Supplier<Body> body) {
        this(status, index, interest, body, null);
    }

    /** What a result depends on. */
    public sealed interface Interest {}

    /** Whole tables: a list. */
    record Tables(Set<Table> tables) implements Interest {}

    /** Any row of one job. */
    record OfJob(JobKey job) implements Interest {}

    /** A node and its allocations. */
    record OfNode(String nodeId) implements Interest {}

    /** The value under one key of the key-value table. */
    record OfKey(String key) implements Interest {}

    /** Any scaling policy. */
    record OfScalingPolicies() implements Interest {}

    /** The instances of one service. */
    record OfService(ServiceKey service) implements Interest {}

    /** A list over these tables. */
    public static Found list(RegionState state, Supplier<Body> body, Table first, Table... others) {
        return ofTables(state, new Scan(body), EnumSet.of(first, others));
    }

    private static Found ofTables(RegionState state, Supplier<Body> body, Set<Table> tables) {
        return new Found(OK, state.changes().of(tables), new Tables(tables), body);
    }

    private record Scan(Supplier<Body> body) implements Supplier<Body> {
        @Override
        public Body get() {
            return body.get();
        }
    }

    /** Whether computing the body may read a whole table. */
    public boolean isScan() {
        return body instanceof Scan;
    }

    /** An object that depends on these tables. */
    public static Found of(RegionState state, Supplier<?> body, Table first, Table... others) {
        return ofTables(state, () -> new Body(body.get(), ""), EnumSet.of(first, others));
    }

    /** An object that belongs to a job, and changed last at {@code index}. */
    public static Found ofJob(JobKey job, long index, Supplier<?> body) {
        return new Found(OK, Math.max(1, index), new OfJob(job), () -> new Body(body.get(), ""));
    }

    /** The same for a page of a list. */
    public static Found pageOfJob(JobKey job, long index, Supplier<Body> body) {
        return new Found(OK, Math.max(1, index), new OfJob(job), body);
    }

    /** An object that belongs to a node, and changed last at {@code index}. */
    public static Found ofNode(String nodeId, long index, Supplier<?> body) {
        return new Found(OK, Math.max(1, index), new OfNode(nodeId), () -> new Body(body.get(), ""));
    }

    /** An object that is stored under a key, and changed last at {@code index}. */
    public static Found ofKey(String key, long index, Supplier<?> body) {
        return new Found(OK, Math.max(1, index), new OfKey(key), () -> new Body(body.get(), ""));
    }

    /** Scaling policies, which changed last at {@code index}. */
    public static Found ofScalingPolicies(long index, Supplier<Body> body) {
        return new Found(OK, Math.max(1, index), new OfScalingPolicies(), body);
    }

    /** Instances of {@code service}. */
    public static Found ofService(CatalogService service, Supplier<Body> body) {
        return new Found(OK, service.index(), new OfService(service.key()), body);
    }

    /** Nothing; it may appear in {@code table}. */
    public static Found nothing(RegionState state, Table table, String message) {
        Set<Table> tables = EnumSet.of(table);
        return new Found(NOT_FOUND, state.changes().of(tables), new Tables(tables), () -> new Body(message, ""));
    }

    /** The same, of which other agents may know more. */
    public Found with(Remote newRemote) {
        return new Found(status, index, interest, body, newRemote);
    }

    /** The same with the result that another server has found. */
    public Found withBody(Body other) {
        return new Found(OK, index, interest, () -> other);
    }

    /** The same with this value for the field {@code name}. */
    public Found with(String name, JsonNode value) {
        return new Found(status, index, interest, () -> {
            Body own = body.get();
            return ApiJson.tree(own.json()) instanceof ObjectNode object
                    ? new Body(object.set(name, value), own.nextToken())
                    : own;
        });
    }

    /** The same, changed no earlier than {@code minIndex}. */
    public Found notBefore(long minIndex) {
        return index >= minIndex ? this : new Found(status, minIndex, interest, body, remote);
    }

    public boolean isMissing() {
        return status == NOT_FOUND;
    }
}
