package dev.steppe.agent.serving;

import dev.steppe.agent.http.HttpServer;
import dev.steppe.agent.http.HttpServer.Exchange;
import dev.steppe.agent.http.HttpServer.Request;
import dev.steppe.agent.http.HttpServer.Response;
import dev.steppe.agent.http.HttpStatus;
import dev.steppe.agent.http.Provenance;
import dev.steppe.agent.http.VertxHttpServer;
import dev.steppe.agent.routing.Responses;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.tls.ClientCertificates;

/**
 * Admits the requests that arrive on the sockets of tasks: each needs a valid token, also where ACLs are off. An
 * admitted request goes on like one from the network that shows no certificate. Any thread.
 *
 * @param isSecured whether the agent has TLS
 * @param certificates what callers over TLS must show
 */
record TaskRequests(
        Region region, TokenCheck tokens, boolean isSecured, ClientCertificates certificates, HttpServer.Handler next)
        implements HttpServer.Handler {
    private static final int UNAUTHORIZED = 401;

    @Override
    public void onRequest(Request request, Exchange exchange) {
        tokens.authenticate(region, request.secret()).whenComplete((isValid, fault) -> {
            if (fault != null) {
                exchange.respond(Responses.refusal(fault));
            } else if (!isValid) {
                exchange.respond(Response.text(UNAUTHORIZED, "Unauthorized"));
            } else if (isSecured && certificates == ClientCertificates.OF_OPERATORS) {
                // Without ACLs, every task would have the rights that certificates reserve for operators.
                exchange.respond(Response.text(
                        HttpStatus.FORBIDDEN,
                        "with TLS, tasks may use the API only under ACLs: set acl.enabled = true"));
            } else {
                next.onRequest(local(request), exchange);
            }
        });
    }

    /** Tools write any host into a request on a socket. No browser and no other agent reaches one. */
    private Request local(Request sent) {
        return new Request(
                sent.method(),
                sent.path(),
                sent.query(),
                null,
                VertxHttpServer.HOST,
                Provenance.DIRECT,
                sent.secret(),
                sent.body(),
                isSecured);
    }
}
