package dev.steppe.agent.audit;

import static dev.steppe.agent.http.HttpStatus.OK;
import static dev.steppe.agent.http.HttpStatus.SWITCHING_PROTOCOLS;

import dev.steppe.agent.http.Content;
import dev.steppe.agent.http.DelegatingExchange;
import dev.steppe.agent.http.HttpServer.Exchange;
import dev.steppe.agent.http.HttpServer.Response;
import dev.steppe.agent.http.HttpServer.Socket;
import dev.steppe.agent.http.HttpServer.SocketReceiver;
import dev.steppe.agent.http.HttpServer.Stream;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.ObjIntConsumer;

/** Reports, once, the body and the status with which the response to a request begins. Any thread. */
final class AuditedExchange extends DelegatingExchange {
    private final ObjIntConsumer<Content> onResponse;
    private final AtomicBoolean isReported = new AtomicBoolean();

    AuditedExchange(Exchange exchange, ObjIntConsumer<Content> onResponse) {
        super(exchange);
        this.onResponse = onResponse;
    }

    private void report(Content body, int status) {
        if (isReported.compareAndSet(false, true)) {
            onResponse.accept(body, status);
        }
    }

    @Override
    public void respond(Response response) {
        report(response.body(), response.status());
        super.respond(response);
    }

    @Override
    public Stream stream(String contentType, Map<String, String> headers) {
        report(Content.NONE, OK);
        return super.stream(contentType, headers);
    }

    @Override
    public CompletionStage<Socket> socket(SocketReceiver receiver) {
        if (isUpgrade()) {
            report(Content.NONE, SWITCHING_PROTOCOLS);
        }
        return super.socket(receiver);
    }
}
