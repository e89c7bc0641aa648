package dev.steppe.agent.http;

import dev.steppe.access.Principal;
import dev.steppe.agent.http.HttpServer.Exchange;
import dev.steppe.agent.http.HttpServer.Response;
import dev.steppe.agent.http.HttpServer.Socket;
import dev.steppe.agent.http.HttpServer.SocketReceiver;
import dev.steppe.agent.http.HttpServer.Stream;
import dev.steppe.agent.http.HttpServer.Upload;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Passes every call to another exchange; the base of those that observe or restrict a response. */
public abstract class DelegatingExchange implements Exchange {
    private final Exchange exchange;

    protected DelegatingExchange(Exchange exchange) {
        this.exchange = exchange;
    }

    @Override
    public void respond(Response response) {
        exchange.respond(response);
    }

    @Override
    public Stream stream(String contentType, Map<String, String> headers) {
        return exchange.stream(contentType, headers);
    }

    @Override
    public CompletionStage<Socket> socket(SocketReceiver receiver) {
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
    public String certificateRegion() {
        return exchange.certificateRegion();
    }

    @Override
    public boolean isFromServer() {
        return exchange.isFromServer();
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
