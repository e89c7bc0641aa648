package dev.steppe.connect;

import dev.steppe.base.OperatingFault;
import dev.steppe.transport.tls.CertifiedKey;
import dev.steppe.transport.tls.PemFile;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.TrustOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * The TLS files for another system, in the same forms as those of the cluster. Every method reads them.
 *
 * @param authority the trusted certificates; null = those of {@code authorities}
 * @param authorities a directory of such files; null = the certificates that the JDK trusts
 * @param certificate of this end, with {@code key}; null = none
 */
public record ClientTls(
        @Nullable Path authority,
        @Nullable Path authorities,
        @Nullable Path certificate,
        @Nullable Path key) {
    /** No files. */
    public static final ClientTls NONE = new ClientTls(null, null, null, null);

    /** The bytes of all files, which show a change at little cost. */
    public List<Buffer> contents() throws OperatingFault {
        List<Path> files = new ArrayList<>(authorityFiles());
        if (certificate != null && key != null) {
            files.addAll(List.of(certificate, key));
        }
        List<Buffer> contents = new ArrayList<>();
        for (Path file : files) {
            try {
                contents.add(Buffer.buffer(Files.readAllBytes(file)));
            } catch (IOException fault) {
                throw new OperatingFault(file + " cannot be read: check its name, owner and mode", fault);
            }
        }
        return contents;
    }

    /** Gives {@code options} the authorities and the key, and returns them. */
    public HttpClientOptions secure(HttpClientOptions options) throws OperatingFault {
        if (authority != null || authorities != null) {
            options.setTrustOptions(TrustOptions.wrap(trust()));
        }
        if (certificate != null && key != null) {
            options.setKeyCertOptions(
                    KeyCertOptions.wrap(CertifiedKey.read(certificate, key).keyManager()));
        }
        return options;
    }

    /** Fails if a file is unusable. */
    public void check() throws OperatingFault {
        var _ = secure(new HttpClientOptions());
    }

    private TrustManagerFactory trust() throws OperatingFault {
        List<X509Certificate> trusted = new ArrayList<>();
        for (Path file : authorityFiles()) {
            PemFile content = PemFile.read(file);
            if (authority != null || content.hasCertificates()) {
                trusted.addAll(content.certificates());
            }
        }
        if (trusted.isEmpty()) {
            throw new OperatingFault(authorities + " has no certificate: name a directory with files in PEM");
        }
        try {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            for (X509Certificate entry : trusted) {
                store.setCertificateEntry(Integer.toString(store.size()), entry);
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(store);
            return factory;
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("every JDK has PKCS12 and PKIX", e);
        }
    }

    private List<Path> authorityFiles() throws OperatingFault {
        if (authority != null || authorities == null) {
            return Stream.ofNullable(authority).toList();
        }
        try (Stream<Path> files = Files.walk(authorities.toRealPath())) {
            return files.filter(Files::isRegularFile).sorted().toList();
        } catch (IOException | UncheckedIOException fault) {
            throw new OperatingFault(authorities + " is no directory that can be read: check its name and mode", fault);
        }
    }
}
