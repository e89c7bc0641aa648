package dev.steppe.agent.serving;

import static dev.steppe.agent.http.HttpStatus.FORBIDDEN;

import dev.steppe.agent.http.HttpServer.Request;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.routes.IdentityRoutes;
import dev.steppe.agent.tls.ClientCertificates;
import dev.steppe.model.acl.Rights;
import java.util.Set;

/**
 * Decides whether a token stands in for the certificate that a caller has not shown. The rule of the route applies as
 * well. Any thread.
 */
record ClientCertificateCheck(ClientCertificates setting) {
    /** The body of the first carries the credential; the others are for verifiers, which have none. */
    private static final Set<String> OPEN_PATHS =
            Set.of("/v1/acl/token/onetime/exchange", IdentityRoutes.JWKS, IdentityRoutes.DISCOVERY);

    /** {@code rights} are those in the region that serves the request. */
    boolean admits(Request request, Rights rights) {
        if (!request.lacksCertificate()) {
            return true;
        }
        return rights.status() != Rights.Status.DISABLED
                && switch (setting) {
                    case OF_OPERATORS -> false;
                    case OF_CLUSTER, UNLESS_TOKEN ->
                        rights.status() == Rights.Status.VALID || OPEN_PATHS.contains(request.path());
                    case OPTIONAL -> true;
                };
    }

    void require(Request request, Rights rights) {
        if (!admits(request, rights)) {
            throw new RequestRefused(
                    FORBIDDEN, "Permission denied: send a valid token, or the certificate of an operator");
        }
    }
}
