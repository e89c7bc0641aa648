package dev.steppe.agent.routing;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;
import static dev.steppe.agent.http.HttpStatus.FORBIDDEN;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.steppe.agent.http.Content;
import dev.steppe.agent.http.Query;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.object.ReadMeta;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.state.Regions;
import dev.steppe.jobspec.Jackson;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.acl.Rights;
import dev.steppe.model.job.JobKey;
import dev.steppe.state.StateView;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * One request at its route.
 *
 * @param region the region that it concerns
 * @param regions all regions that can be reached
 * @param path the values of the parameters in the path
 * @param inputs what the route has declared
 * @param options see {@link InputCheck.Passed}
 */
public record Call(
        Region region,
        Regions regions,
        Map<String, String> path,
        Query query,
        Content body,
        Inputs inputs,
        JsonNode options,
        Caller caller) {

    /** What the sender may do. */
    public Rights rights() {
        return caller.rights();
    }

    /** What the sender may do now in {@code other}, a region of this process. */
    public Rights rightsIn(Region other) {
        return caller.resolver().rights(other, caller.secret());
    }

    /** The same request with the rights that its token has now. */
    public Call withCurrentRights() {
        return new Call(region, regions, path, query, body, inputs, options, caller.with(rightsIn(region)));
    }

    /**
     * Refuses the request unless the rule of its route admits it. Without a rule, not even a management token passes.
     */
    public void authorize(StateView view) {
        Rule rule = caller.rule();
        require(
                rule == null
                        ? rights().status() == Rights.Status.DISABLED
                        : rights().isManagement() || rule.allows(this, view));
    }

    /** Refuses the request for lack of rights unless {@code isAllowed}. */
    public static void require(boolean isAllowed) {
        if (!isAllowed) {
            throw denied();
        }
    }

    /** The refusal of a request for lack of rights. */
    public static RequestRefused denied() {
        return new RequestRefused(FORBIDDEN, "Permission denied");
    }

    /** Selects the namespaces that the query names and in which the sender has the capability. For one thread. */
    public Predicate<String> namespaces(Capability capability) {
        String named = query.namespace();
        if (!named.equals("*")) {
            return rights().allows(capability, named) ? named::equals : namespace -> false;
        }
        if (rights().isManagement()) {
            return namespace -> true;
        }
        Map<String, Boolean> decided = new HashMap<>(); // look-up only
        Function<String, Boolean> decide = namespace -> rights().allows(capability, namespace);
        return namespace -> decided.computeIfAbsent(namespace, decide);
    }

    /** The value of a parameter in the path. */
    public String path(String name) {
        return path.getOrDefault(name, "");
    }

    /** The job that the path names, in the namespace of the request. */
    public JobKey job() {
        return new JobKey(query.namespace(), path("job"));
    }

    /** The body, which must be a JSON object. */
    public JsonNode json() {
        JsonNode node = parsed();
        if (!node.isObject()) {
            throw new RequestRefused(BAD_REQUEST, "the body must be a JSON object");
        }
        return node;
    }

    /** The body; a missing node if there is none, or a form, which some clients send where no body is defined. */
    public JsonNode optionalJson() {
        byte[] bytes = body.bytes();
        int first = 0;
        while (first < bytes.length && bytes[first] <= ' ') {
            first++;
        }
        return first < bytes.length && bytes[first] == '{' ? parsed() : MissingNode.getInstance();
    }

    /** The same as {@link #json}, but a refusal quotes nothing of the body. */
    public JsonNode secretJson() {
        JsonNode node;
        try {
            node = inputs.respell(parsed(body.bytes()));
        } catch (IOException malformed) {
            node = null;
        }
        if (node == null || !node.isObject()) {
            throw new RequestRefused(BAD_REQUEST, "the body must be a JSON object");
        }
        return node;
    }

    private JsonNode parsed() {
        try {
            return inputs.respell(parsed(body.bytes()));
        } catch (JsonProcessingException e) {
            throw new RequestRefused(BAD_REQUEST, "the body is no JSON: " + e.getOriginalMessage());
        } catch (IOException e) {
            throw new IllegalStateException("reading from memory failed", e);
        }
    }

    /** The object {@code name} of {@code body}, whose values must be plain; empty if it is absent. */
    public static SortedMap<String, String> texts(JsonNode body, String name) {
        SortedMap<String, String> texts = new TreeMap<>();
        for (Map.Entry<String, JsonNode> entry : body.path(name).properties()) {
            if (entry.getValue().isContainerNode()) {
                throw new RequestRefused(BAD_REQUEST, name + "." + entry.getKey() + " must be a text");
            }
            texts.put(entry.getKey(), entry.getValue().asText(""));
        }
        return texts;
    }

    /** Parses JSON; a missing node if there are no bytes. */
    public static JsonNode parsed(byte[] bytes) throws IOException {
        JsonNode node = Jackson.MAPPER.readTree(bytes);
        return node == null ? MissingNode.getInstance() : node;
    }

    /** What the body of the response to this read says about its state. */
    public ReadMeta readMeta(long index) {
        return new ReadMeta(index, region().barrier().knowsLeader());
    }
}
