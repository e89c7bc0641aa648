package dev.steppe.agent.routes;

import dev.steppe.agent.audit.AuditLog;
import dev.steppe.agent.config.AclConfig;
import dev.steppe.agent.config.IdentityConfig;
import dev.steppe.agent.config.UiConfig;
import dev.steppe.agent.tls.CertificateWatch;
import dev.steppe.agent.tls.ClientCertificates;
import dev.steppe.model.job.StrategyFields;
import dev.steppe.transport.tls.TlsCredentials;
import org.jspecify.annotations.Nullable;

/**
 * How the API is reached.
 *
 * @param tls null for plaintext on loopback addresses
 * @param certificates all certificates of the agent, whose ends the API tells
 * @param connectionsMax connections at a time; more are refused
 * @param connectionsPerAddressMax the same from one address
 * @param audit null if there is no audit log; its owner closes it after the API
 * @param strategyDefaults those of this server's rollout watcher, so that a plan shows what would be stored
 */
public record ApiOptions(
        @Nullable TlsCredentials tls,
        CertificateWatch certificates,
        int connectionsMax,
        int connectionsPerAddressMax,
        AclConfig acl,
        ClientCertificates clientCertificates,
        @Nullable AuditLog audit,
        UiConfig ui,
        StrategyFields strategyDefaults,
        IdentityConfig identities) {
    /** Plaintext, with 20,000 connections, half of them from one address. */
    public static final ApiOptions DEFAULT = plaintext(AclConfig.DEFAULT);

    /** The same with ACLs enabled. */
    public static final ApiOptions WITH_ACLS = plaintext(AclConfig.ENABLED);

    private static ApiOptions plaintext(AclConfig acl) {
        return new ApiOptions(
                null,
                CertificateWatch.NONE,
                20_000,
                10_000,
                acl,
                ClientCertificates.OF_OPERATORS,
                null,
                UiConfig.DEFAULT,
                StrategyFields.NONE,
                IdentityConfig.DEFAULT);
    }
}
