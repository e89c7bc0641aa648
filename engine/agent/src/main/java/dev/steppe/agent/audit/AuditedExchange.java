package dev.steppe.agent.audit;

import static dev.steppe.agent.http.HttpStatus.OK;
import static dev.steppe.agent.http.HttpStatus.SWITCHING_PROTOCOLS;

import dev.steppe.access.Principal;
import dev.steppe.agent.http.Content;
import dev.steppe.agent.http.HttpServer.Exchange;
import dev.steppe.agent.http.HttpServer.Response;
import dev.steppe.agent.http.HttpServer.Socket;
import dev.steppe.agent.http.HttpServer.SocketReceiver;
import dev.steppe.agent.http.HttpServer.Stream;
import dev.steppe.agent.http.HttpServer.Upload;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/** Reports, once, the body and the status with which the response to a request begins. Any thread. */
final class AuditedExchange implements Exchange {
    private final Exchange exchange;
    private final ObjIntConsumer<Content> onResponse;
    private final AtomicBoolean isReported = new AtomicBoolean();

    AuditedExchange(Exchange exchange, ObjIntConsumer<Content> onResponse) {
        this.exchange = exchange;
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
        exchange.respond(response);
    }

    @Override
    public Stream stream(String contentType, Map<String, String> headers) {
        report(Content.NONE, OK);
        return exchange.stream(contentType, headers);
    }

    @Override
    public CompletionStage<Socket> socket(SocketReceiver receiver) {
        if (exchange.isUpgrade()) {
            report(Content.NONE, SWITCHING_PROTOCOLS);
        }
        return exchange.socket(receiver);
    }

    @Override
    public @Nullable Upload upload() {
        return exchange.upload();
    }

    @Override
    public @Nullable Principal client() {
        return exchange.client();
    }

    @Override
    public String remoteAddress() {
        return exchange.remoteAddress();
    }

    @Override
    public String certificateSubject() {
        return exchange.certificateSubject();
    }

    @Override
    public boolean isUpgrade() {
        return exchange.isUpgrade();
    }

    @Override
    public void onClosed(Runnable closed) {
        exchange.onClosed(closed);
    }
}
