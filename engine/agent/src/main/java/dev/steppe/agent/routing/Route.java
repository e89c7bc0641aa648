package dev.steppe.agent.routing;

import static dev.steppe.agent.http.HttpStatus.OK;

import dev.steppe.agent.http.HttpServer;
import dev.steppe.agent.state.Found;
import dev.steppe.agent.state.RegionState;
import dev.steppe.agent.state.RegionState.Table;
import dev.steppe.model.acl.Capability;
import dev.steppe.remote.WorkerProtocol;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One method of one path, what it does, and what it answers. Requests are dispatched from these, and the OpenAPI
 * document is made of them.
 *
 * @param method {@code GET}, {@code PUT} (which stands for {@code POST} as well) or {@code DELETE}
 * @param path with parameters in braces, such as {@code /v1/job/{job}/plan}
 * @param summary one clause for the documentation
 * @param inputs the parameters of the query and the fields of the body that it reads; any other is rejected
 * @param result the class of the response: an array class for a list, {@code void.class} if it has no body
 * @param endpoint computes the response
 * @param rule the rights that a request needs; without a rule, every request is refused while ACLs are on
 */
public record Route(
        String method,
        String path,
        String summary,
        Inputs inputs,
        Class<?> result,
        Endpoint endpoint,
        @Nullable Rule rule) {
    /** Their method is PUT only because they have a body. */
    private static final Set<String> READS_WITH_BODY = Set.of(
            "/v1/search",
            "/v1/search/fuzzy",
            "/v1/jobs/parse",
            "/v1/validate/job",
            "/v1/job/{job}/plan",
            "/v1/operator/rebalance/plan",
            "/v1/rehearsal");

    /** A route that reads {@code parameters} of the query, and no body. */
    public Route(
            String method, String path, String summary, List<String> parameters, Class<?> result, Endpoint endpoint) {
        this(method, path, summary, Inputs.NONE.withParameters(parameters), result, endpoint, null);
    }

    /** How a route answers. */
    public sealed interface Endpoint {}

    /**
     * Reads a state; may wait for a change. Must be quick, except for the body.
     *
     * @param tables equal requests share a response until one of these changes; empty if they never do
     */
    public record Read(BiFunction<Call, RegionState, Found> read, Set<Table> tables) implements Endpoint {}

    /** Answers at once, about the server rather than the state. */
    public record Report(Function<Call, ?> report) implements Endpoint {}

    /** Answers at once, in another form than JSON or with another status than 200. */
    public record Whole(Function<Call, HttpServer.Response> response) implements Endpoint {}

    /** The same, when it is known. */
    public record Later(Function<Call, CompletionStage<HttpServer.Response>> response) implements Endpoint {}

    /** Reads what a client or the leader knows and the state does not have. */
    public record Fetch(Function<Call, CompletionStage<?>> fetch) implements Endpoint {}

    /** Changes something. */
    public record Write(Function<Call, CompletionStage<Written>> write) implements Endpoint {}

    /** Answers without an end. */
    public record Streaming(StreamStart start) implements Endpoint {}

    /** Has the bodies of several requests for {@code path}, each of which is served as if it had come alone. */
    public record Bulk(String path) implements Endpoint {}

    /** Belongs to Nomad's API and is not served; the summary names the missing feature. */
    public record Unserved() implements Endpoint {}

    /** Begins a stream. */
    @FunctionalInterface
    public interface StreamStart {
        void begin(Call call, HttpServer.Exchange exchange);
    }

    /**
     * Something was changed.
     *
     * @param status 200, unless the response says more by another one
     * @param index the log entry; 0 if the change is not in the log
     * @param body null = none
     * @param warnings what the sender may not expect
     */
    public record Written(int status, long index, @Nullable Object body, List<String> warnings) {
        public Written(int status, long index, @Nullable Object body) {
            this(status, index, body, List.of());
        }

        public Written(long index, @Nullable Object body) {
            this(OK, index, body);
        }

        public Written withWarnings(List<String> newWarnings) {
            return new Written(status, index, body, newWarnings);
        }
    }

    public static Route read(String path, String summary, Class<?> result, BiFunction<Call, RegionState, Found> read) {
        return new Route("GET", path, summary, List.of(), result, new Read(read, Set.of()));
    }

    public static Route report(String path, String summary, Class<?> result, Function<Call, ?> report) {
        return new Route("GET", path, summary, List.of(), result, new Report(report));
    }

    public static Route fetch(String path, String summary, Class<?> result, Function<Call, CompletionStage<?>> fetch) {
        return new Route("GET", path, summary, List.of(), result, new Fetch(fetch));
    }

    public static Route write(
            String method,
            String path,
            String summary,
            Class<?> result,
            Function<Call, CompletionStage<Written>> write) {
        return new Route(method, path, summary, List.of(), result, new Write(write));
    }

    /**
     * The same read, whose responses follow from the request and the state of its region alone: equal requests with
     * equal rights share a response while the state is the same.
     */
    public Route shared() {
        return sharing(EnumSet.allOf(Table.class));
    }

    /** The same for a read that depends on these tables only. */
    public Route sharedWhile(Table first, Table... others) {
        return sharing(EnumSet.of(first, others));
    }

    private Route sharing(Set<Table> tables) {
        return endpoint instanceof Read own
                ? new Route(method, path, summary, inputs, result, new Read(own.read(), tables), rule)
                : this;
    }

    /**
     * Whether a request may change something. The method alone does not tell. The call of a worker does not count: like
     * a client's heartbeat, it is frequent, and may be repeated.
     */
    public boolean isChange() {
        return method.equals("GET") ? endpoint instanceof Write : !READS_WITH_BODY.contains(path) && !isOfWorkers();
    }

    /** Whether it is the call of a worker, which checks its own body, and may wait for work. */
    public boolean isOfWorkers() {
        return path.equals(WorkerProtocol.PATH);
    }

    /** The same route for requests that {@code newRule} admits. */
    public Route needs(Rule newRule) {
        return new Route(method, path, summary, inputs, result, endpoint, newRule);
    }

    /** The same with {@link Rule#of(Capability)}. */
    public Route needs(Capability capability) {
        return needs(Rule.of(capability));
    }

    /** The same route with these parameters in its query. */
    public Route with(String... names) {
        return new Route(method, path, summary, inputs.withParameters(List.of(names)), result, endpoint, rule);
    }

    /** The same route with these fields in its body. */
    public Route reading(Field... fields) {
        return reading(List.of(fields));
    }

    public Route reading(List<Field> fields) {
        return new Route(method, path, summary, inputs.withFields(fields), result, endpoint, rule);
    }
}
