package dev.steppe.agent.tls;

import dev.steppe.agent.health.Problem;
import dev.steppe.base.OperatingFault;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Knows when the certificates in some files end. Any thread. */
public final class CertificateWatch {
    /** Without certificates. */
    public static final CertificateWatch NONE = new CertificateWatch(List.of(), () -> 0);

    private static final long SOON_MAX_MS = TimeUnit.DAYS.toMillis(30);

    private final List<Path> files;
    private final LongSupplier wallClock;
    private volatile List<Term> terms = List.of();

    private CertificateWatch(List<Path> files, LongSupplier wallClock) {
        this.files = List.copyOf(files);
        this.wallClock = wallClock;
    }

    /**
     * The validity of the certificate in a file that ends first.
     *
     * @param startMs Unix milliseconds, as {@code endMs}
     */
    public record Term(Path file, long startMs, long endMs) {
        /** The last third of its time, and at most 30 days. */
        boolean endsSoon(long nowMs) {
            return nowMs >= endMs - Math.min(SOON_MAX_MS, (endMs - startMs) / 3);
        }
    }

    /** Reads {@code files}; {@code wallClock} in Unix milliseconds. */
    public static CertificateWatch of(List<Path> files, LongSupplier wallClock) throws OperatingFault {
        CertificateWatch watch = new CertificateWatch(files, wallClock);
        watch.read();
        return watch;
    }

    /** Reads the files again. */
    public void read() throws OperatingFault {
        List<Term> read = new ArrayList<>();
        for (Path file : files) {
            read.add(term(file));
        }
        terms = List.copyOf(read);
    }

    private static Term term(Path file) throws OperatingFault {
        Term first = new Term(file, 0, Long.MAX_VALUE);
        try (InputStream in = Files.newInputStream(file)) {
            for (Certificate certificate :
                    CertificateFactory.getInstance("X.509").generateCertificates(in)) {
                if (certificate instanceof X509Certificate own
                        && own.getNotAfter().toInstant().toEpochMilli() < first.endMs()) {
                    first = new Term(
                            file,
                            own.getNotBefore().toInstant().toEpochMilli(),
                            own.getNotAfter().toInstant().toEpochMilli());
                }
            }
            return first;
        } catch (IOException | CertificateException fault) {
            throw new OperatingFault("the certificates in " + file + " cannot be read: " + fault.getMessage(), fault);
        }
    }

    /** The validity of each file. */
    public List<Term> terms() {
        return terms;
    }

    /** The time now, in Unix milliseconds. */
    public long nowMs() {
        return wallClock.getAsLong();
    }

    /** A warning for each certificate that ends soon, and a failure for each that has ended. */
    public List<Problem> problems() {
        long nowMs = nowMs();
        return terms.stream()
                .filter(term -> term.endsSoon(nowMs))
                .map(term -> new Problem(
                        nowMs >= term.endMs() ? Problem.Severity.FAILURE : Problem.Severity.WARNING,
                        "the certificate in " + term.file()
                                + (nowMs >= term.endMs() ? " has ended on " : " ends on ")
                                + Instant.ofEpochMilli(term.endMs())
                                + ": replace the file, and send SIGHUP to the agent"))
                .toList();
    }
}
