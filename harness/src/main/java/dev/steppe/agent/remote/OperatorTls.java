package dev.steppe.agent.remote;

import dev.steppe.base.OperatingFault;
import dev.steppe.transport.tls.CertifiedKey;
import dev.steppe.transport.tls.PemFile;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * How an operator reaches agents over TLS, with files in the forms that agents read. An empty name stands for none:
 * then the authorities of the JVM are trusted, no certificate is shown, and the agent's must name the address's host.
 *
 * @param authorities whom to trust
 * @param certificate of the operator
 * @param key of the certificate
 * @param authorityDirectory whose files stand in for {@code authorities}
 * @param serverName what the agent's certificate must name
 * @param skipsVerification whether any certificate of an agent is accepted
 */
public record OperatorTls(
        String authorities,
        String certificate,
        String key,
        String authorityDirectory,
        String serverName,
        boolean skipsVerification) {
    /** No files. */
    public static final OperatorTls NONE = new OperatorTls("", "", "");

    /** With these files alone. */
    public OperatorTls(String authorities, String certificate, String key) {
        this(authorities, certificate, key, "", "", false);
    }

    OperatorTls withDefaultServerName(String name) {
        return serverName.isEmpty()
                ? new OperatorTls(authorities, certificate, key, authorityDirectory, name, skipsVerification)
                : this;
    }

    void secure(HttpClient.Builder http) throws OperatingFault {
        if (certificate.isEmpty() != key.isEmpty()) {
            throw new OperatingFault("a certificate needs its key: give both --client-cert and --client-key");
        }
        KeyManager[] keys = certificate.isEmpty()
                ? new KeyManager[0]
                : new KeyManager[] {
                    CertifiedKey.read(Path.of(certificate), Path.of(key)).keyManager()
                };
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys, new TrustManager[] {trust()}, null);
            http.sslContext(context);
            if (!serverName.isEmpty() && NetUtil.createByteArrayFromIpAddressString(serverName) == null) {
                SSLParameters parameters = context.getDefaultSSLParameters();
                parameters.setServerNames(List.of(hostName()));
                http.sslParameters(parameters);
            }
        } catch (GeneralSecurityException | IOException e) {
            throw new OperatingFault("the authorities cannot be used (" + e.getMessage() + "): check --ca-cert", e);
        }
    }

    private SNIHostName hostName() throws OperatingFault {
        try {
            return new SNIHostName(serverName);
        } catch (IllegalArgumentException e) {
            throw new OperatingFault(
                    "--tls-server-name " + serverName + " is no name of a host: write it like server.global.nomad", e);
        }
    }

    private TrustManager trust() throws OperatingFault, GeneralSecurityException, IOException {
        if (skipsVerification) {
            return new AgentTrust(null, "");
        }
        KeyStore store = null;
        if (!authorities.isEmpty() || !authorityDirectory.isEmpty()) {
            store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            for (X509Certificate authority : authorities.isEmpty()
                    ? certificatesIn(Path.of(authorityDirectory))
                    : PemFile.read(Path.of(authorities)).certificates()) {
                store.setCertificateEntry(Integer.toString(store.size()), authority);
            }
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(store);
        X509TrustManager chains = (X509TrustManager) factory.getTrustManagers()[0];
        return serverName.isEmpty() ? chains : new AgentTrust(chains, serverName);
    }

    private static List<X509Certificate> certificatesIn(Path directory) throws OperatingFault {
        List<X509Certificate> found = new ArrayList<>();
        try (Stream<Path> files = Files.walk(directory.toRealPath())) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                PemFile content = PemFile.read(file);
                if (content.hasCertificates()) {
                    found.addAll(content.certificates());
                }
            }
        } catch (IOException | UncheckedIOException e) {
            throw new OperatingFault(directory + " is no directory that can be read: check --ca-path", e);
        }
        if (found.isEmpty()) {
            throw new OperatingFault(directory + " has no file with a certificate: check --ca-path");
        }
        return found;
    }
}
