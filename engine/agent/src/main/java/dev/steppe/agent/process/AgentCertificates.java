package dev.steppe.agent.process;

import dev.steppe.agent.config.AgentConfig;
import dev.steppe.agent.tls.CertificateWatch;
import dev.steppe.base.OperatingFault;
import dev.steppe.transport.PeerName;
import dev.steppe.transport.PeerRole;
import dev.steppe.transport.tls.TlsConfig;
import dev.steppe.transport.tls.TlsCredentials;
import java.util.List;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/**
 * The TLS material of an agent, whose names fit its roles.
 *
 * @param ofAgent for the server's links, the API and the forwarder; null without TLS
 * @param ofClient for the client's links; the same unless the client has a certificate of its own
 */
record AgentCertificates(
        @Nullable TlsCredentials ofAgent, @Nullable TlsCredentials ofClient, CertificateWatch watch) {
    /** Reads the files, and changes nothing. */
    static AgentCertificates open(AgentConfig config, EpochClock wallClock) throws OperatingFault {
        TlsConfig.Pem files = config.tls();
        if (files == null) {
            return new AgentCertificates(null, null, CertificateWatch.NONE);
        }
        TlsCredentials ofAgent = TlsCredentials.open(files, wallClock);
        String cluster = ofAgent.current().ownName().cluster();
        AgentConfig.Server server = config.server();
        if (server != null) {
            require(ofAgent, files, new PeerName(cluster, config.region(), PeerRole.SERVER, server.id()));
        }
        AgentConfig.Client client = config.client();
        TlsConfig.Pem own = client == null ? null : client.tls();
        TlsCredentials ofClient = own == null
                ? ofAgent
                : TlsCredentials.open(
                        new TlsConfig.Pem(files.authorities(), own.chain(), own.key(), files.revocations()), wallClock);
        if (client != null) {
            long number = Math.max(1, ofClient.current().ownName().memberId());
            require(
                    ofClient,
                    own == null ? files : own,
                    new PeerName(cluster, config.region(), PeerRole.CLIENT, number));
        }
        List<TlsCredentials> all = own == null ? List.of(ofAgent) : List.of(ofAgent, ofClient);
        return new AgentCertificates(ofAgent, ofClient, new CertificateWatch(all, wallClock::time));
    }

    private static void require(TlsCredentials credentials, TlsConfig.Pem files, PeerName needed)
            throws OperatingFault {
        PeerName name = credentials.current().ownName();
        PeerName anyServer = new PeerName(needed.cluster(), needed.region(), PeerRole.SERVER, 0);
        if (!name.equals(needed) && !(needed.role() == PeerRole.SERVER && name.equals(anyServer))) {
            throw new OperatingFault("the certificate in " + files.chain() + " names " + name.uri()
                    + ", and this agent needs one like " + needed.uri()
                    + ": name another cert_file, or correct region and server.id");
        }
    }
}
