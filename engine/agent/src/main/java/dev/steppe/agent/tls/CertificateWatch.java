package dev.steppe.agent.tls;

import dev.steppe.agent.health.Problem;
import dev.steppe.base.OperatingFault;
import dev.steppe.transport.tls.CertifiedKey;
import dev.steppe.transport.tls.TlsConfig;
import dev.steppe.transport.tls.TlsCredentials;
import dev.steppe.transport.tls.TlsMaterial;
import java.nio.file.Path;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Reloads the TLS material of an agent, and knows what is wrong with the material in use. Any thread. */
public final class CertificateWatch {
    /** Without certificates. */
    public static final CertificateWatch NONE = new CertificateWatch(List.of(), () -> 0);

    private static final long SOON_MAX_MS = TimeUnit.DAYS.toMillis(30);
    /** A peer that still fails tries again well within this time. */
    private static final long PEER_MEMORY_MS = 30_000;
    /** A link also ends when a certificate expires that has been replaced, but then the next one succeeds. */
    private static final long LASTING_MIN_MS = 2_000;

    private static final int PEERS_MAX = 32;

    private final List<TlsCredentials> credentials;
    private final LongSupplier wallClock;
    /** By host, the oldest first. Guarded by itself. */
    private final Map<String, PeerFailure> peers = new LinkedHashMap<>();

    private volatile String reloadFault = "";

    private record PeerFailure(String reason, long firstMs, long lastMs) {
        boolean isPresent(long nowMs) {
            return nowMs - lastMs <= PEER_MEMORY_MS;
        }
    }

    /**
     * The validity of something in a file.
     *
     * @param what such as {@code the certificate}
     * @param startMs Unix milliseconds, as {@code endMs}
     */
    public record Term(Path file, String what, long startMs, long endMs) {
        private static Term of(Path file, String what, X509Certificate certificate) {
            return new Term(
                    file,
                    what,
                    certificate.getNotBefore().toInstant().toEpochMilli(),
                    certificate.getNotAfter().toInstant().toEpochMilli());
        }

        /** The last third of its time, and at most 30 days. */
        boolean endsSoon(long nowMs) {
            return nowMs >= endMs - Math.min(SOON_MAX_MS, (endMs - startMs) / 3);
        }
    }

    /** Watches {@code credentials}, which are read from PEM files; {@code wallClock} in Unix milliseconds. */
    public CertificateWatch(List<TlsCredentials> credentials, LongSupplier wallClock) {
        this.credentials = List.copyOf(credentials);
        this.wallClock = wallClock;
    }

    /** The revocation lists in force. */
    public Optional<Path> revocations() {
        return credentials.stream().findFirst().flatMap(first -> first.config().revocations());
    }

    /** Reads the files again, with these revocation lists. Material whose files are unusable stays as it is. */
    public synchronized void reload(Optional<Path> revocations) throws OperatingFault {
        List<String> faults = new ArrayList<>();
        for (TlsCredentials identity : credentials) {
            TlsConfig.Pem files = (TlsConfig.Pem) identity.config();
            try {
                identity.reload(new TlsConfig.Pem(files.authorities(), files.chain(), files.key(), revocations));
            } catch (OperatingFault fault) {
                faults.add(String.valueOf(fault.getMessage()));
            }
        }
        reloadFault = String.join("; ", faults.stream().distinct().toList());
        if (!faults.isEmpty()) {
            throw new OperatingFault(reloadFault);
        }
    }

    /** A request to the agent at {@code address} has failed for TLS. */
    public void onRequestFailure(String address, String reason) {
        onFailure(address, reason, LASTING_MIN_MS);
    }

    /** A link to or from {@code address} has failed for TLS, which is a problem if it goes on. */
    public void onLinkFailure(String address, String reason) {
        onFailure(address, reason, 0);
    }

    private void onFailure(String address, String reason, long ageMs) {
        long nowMs = wallClock.getAsLong();
        int colon = address.lastIndexOf(':'); // A caller has another port at each attempt.
        String host = colon < 0 ? address : address.substring(0, colon);
        synchronized (peers) {
            PeerFailure former = peers.remove(host);
            // The first reason stays, since each new message is logged.
            peers.put(
                    host,
                    former != null && former.isPresent(nowMs)
                            ? new PeerFailure(former.reason(), Math.min(former.firstMs(), nowMs - ageMs), nowMs)
                            : new PeerFailure(reason, nowMs - ageMs, nowMs));
            if (peers.size() > PEERS_MAX) {
                peers.remove(peers.keySet().iterator().next());
            }
        }
    }

    /** For each file, the validity that ends first. */
    public List<Term> terms() {
        Map<Path, Term> first = new LinkedHashMap<>();
        allTerms().stream()
                .sorted(Comparator.comparingLong(Term::endMs))
                .forEach(term -> first.putIfAbsent(term.file(), term));
        return List.copyOf(first.values());
    }

    private List<Term> allTerms() {
        List<Term> terms = new ArrayList<>();
        for (TlsCredentials identity : credentials) {
            TlsConfig.Pem files = (TlsConfig.Pem) identity.config();
            TlsMaterial material = identity.current();
            CertifiedKey own = material.ownKey();
            terms.add(Term.of(files.chain(), "the certificate", own.certificate()));
            own.chain().stream().skip(1).forEach(issuer -> terms.add(ofAuthority(files.chain(), issuer)));
            material.authorities().forEach(authority -> terms.add(ofAuthority(files.authorities(), authority)));
            for (X509CRL list : material.revocations()) {
                if (list.getNextUpdate() != null && files.revocations().isPresent()) {
                    terms.add(new Term(
                            files.revocations().get(),
                            "the revocation list of " + list.getIssuerX500Principal(),
                            list.getThisUpdate().toInstant().toEpochMilli(),
                            list.getNextUpdate().toInstant().toEpochMilli()));
                }
            }
        }
        return terms.stream().distinct().toList();
    }

    private static Term ofAuthority(Path file, X509Certificate authority) {
        return Term.of(file, "the authority " + authority.getSubjectX500Principal(), authority);
    }

    /**
     * What ends soon or has ended, a failed reload, and the peers that fail. Only the end of this agent's own path is a
     * failure: an overdue list still counts, and a stranger must not be able to take an agent out of service.
     */
    public List<Problem> problems() {
        long nowMs = wallClock.getAsLong();
        List<Problem> problems = new ArrayList<>();
        for (Term term : allTerms()) {
            boolean hasEnded = nowMs >= term.endMs();
            boolean endsOwnPath =
                    credentials.stream().anyMatch(identity -> identity.current().ownNotAfterMs() == term.endMs());
            if (term.endsSoon(nowMs)) {
                problems.add(new Problem(
                        hasEnded && endsOwnPath ? Problem.Severity.FAILURE : Problem.Severity.WARNING,
                        term.what() + " in " + term.file() + (hasEnded ? " has ended on " : " ends on ")
                                + Instant.ofEpochMilli(term.endMs())
                                + ": replace the file, and send SIGHUP to the agent"));
            }
        }
        String fault = reloadFault;
        if (!fault.isEmpty()) {
            problems.add(Problem.warning("the last reload failed, so the former certificates are in use: " + fault));
        }
        synchronized (peers) {
            peers.forEach((host, failure) -> {
                if (failure.isPresent(nowMs) && failure.lastMs() - failure.firstMs() >= LASTING_MIN_MS) {
                    problems.add(Problem.warning("TLS with " + host + " fails, so compare the certificates, ca_file and"
                            + " crl_file of both ends: " + failure.reason()));
                }
            });
        }
        return problems;
    }
}
