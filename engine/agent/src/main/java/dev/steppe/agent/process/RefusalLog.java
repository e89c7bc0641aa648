package dev.steppe.agent.process;

import dev.steppe.agent.log.Repetition;
import dev.steppe.agent.tls.CertificateWatch;
import dev.steppe.transport.LinkAudit;

/**
 * Writes refused connections into the log of the process. Those beyond a limit may be many: only the first is named.
 */
final class RefusalLog implements LinkAudit {
    private final Repetition floods = new Repetition(System::nanoTime);
    private final CertificateWatch certificates;

    /** Also tells {@code certificates} of the peers that fail for TLS. */
    RefusalLog(CertificateWatch certificates) {
        this.certificates = certificates;
    }

    @Override
    public void onRefusal(Refusal refusal) {
        if (refusal.cause() == Cause.FLOOD) {
            if (floods.begins()) {
                System.getLogger("dev.steppe")
                        .log(
                                System.Logger.Level.WARNING,
                                "{0} Further refusals of this kind are not logged while they go on; the limits are"
                                        + " limits.rpc_max_conns and limits.rpc_max_conns_per_client",
                                refusal.line());
            }
            return;
        }
        if (refusal.cause() == Cause.TLS || refusal.cause() == Cause.CERTIFICATE || refusal.cause() == Cause.NAME) {
            certificates.onLinkFailure(refusal.address(), refusal.sentence());
        }
        System.getLogger("dev.steppe").log(System.Logger.Level.WARNING, refusal.line());
    }
}
