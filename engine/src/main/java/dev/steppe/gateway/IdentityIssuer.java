package dev.steppe.gateway;

import dev.steppe.base.Internal;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.SignIdentity;
import dev.steppe.model.acl.Rights;
import java.util.concurrent.CompletionStage;

/**
 * Signs and verifies workload identities: the program in which the server runs has the keys. Called on the leader
 * agent, so no method may wait or compute; any thread may complete the stages.
 */
@Internal
public interface IdentityIssuer {
    /** Completes with the token or a refusal. The sender owns the allocation's node; nothing else was checked. */
    CompletionStage<Answer> sign(SignIdentity request);

    /** Completes with {@link Rights#UNKNOWN} if the token is not valid for the API. */
    CompletionStage<Rights> verify(String jwt);
}
