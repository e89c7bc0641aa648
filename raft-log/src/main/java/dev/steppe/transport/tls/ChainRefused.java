package dev.steppe.transport.tls;

import dev.steppe.base.Internal;
import java.security.cert.CertificateException;

/** Passes a refusal through the platform's handshake, which only supports exceptions. */
@Internal
public final class ChainRefused extends CertificateException {
    private static final long serialVersionUID = 1L;

    private final transient CertificateVerdict.Refused verdict;

    ChainRefused(CertificateVerdict.Refused verdict) {
        super(verdict.sentence());
        this.verdict = verdict;
    }

    /** The verdict on the chain. */
    public CertificateVerdict.Refused verdict() {
        return verdict;
    }
}
