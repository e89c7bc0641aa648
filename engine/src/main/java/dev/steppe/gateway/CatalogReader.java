package dev.steppe.gateway;

import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Refused;
import dev.steppe.gateway.GatewayMessage.WatchServices;
import java.util.function.Consumer;

/** Reads services for the templates of clients. The program in which the server runs derives the catalog. */
@FunctionalInterface
public interface CatalogReader {
    /** The reader for programs without a catalog: refuses every request. */
    CatalogReader NONE = (request, index, onResponse) ->
            onResponse.accept(new Refused(request.requestId(), "this server has no catalog of services"));

    /**
     * Called on the leader agent, so it must not wait.
     *
     * @param index of an entry that the response must contain
     * @param onResponse is called once, by any thread
     */
    void watch(WatchServices request, long index, Consumer<Answer> onResponse);
}
