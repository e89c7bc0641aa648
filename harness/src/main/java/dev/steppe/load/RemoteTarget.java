package dev.steppe.load;

import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.OperatorTls;
import dev.steppe.base.OperatingFault;
import dev.steppe.transport.tls.TlsConfig;
import org.jspecify.annotations.Nullable;

/**
 * A running region, and the credentials for it.
 *
 * @param address of the HTTP API of any agent
 * @param region empty = the agent's
 * @param namespace of the jobs
 * @param token secret of an ACL token; empty = none
 * @param nodeTls the certificate of a client, for the link of the simulated nodes; null without TLS
 */
public record RemoteTarget(
        String address,
        String region,
        String namespace,
        String token,
        OperatorTls tls,
        @Nullable TlsConfig nodeTls) {
    /** Whether the API is reached through TLS. */
    public boolean isSecured() {
        return address.startsWith("https:");
    }

    /** A client of the region, in no namespace. */
    AgentClient client() throws OperatingFault {
        return AgentClient.of(address, region, "", tls).withToken(token);
    }

    /** A client of the server at {@code hostAndPort}. */
    AgentClient clientOf(String hostAndPort) throws OperatingFault {
        return AgentClient.of((isSecured() ? "https://" : "http://") + hostAndPort, "", "", tls)
                .withToken(token);
    }

    /** Leaves out the token. */
    @Override
    public String toString() {
        return address;
    }
}
