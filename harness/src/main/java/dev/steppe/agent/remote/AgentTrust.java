package dev.steppe.agent.remote;

import io.netty.util.NetUtil;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/** Expects a chosen name in an agent's certificate. The JDK's HTTP client would insist on the address's host. */
final class AgentTrust extends X509ExtendedTrustManager {
    private static final Integer SAN_DNS = 2;
    private static final Integer SAN_ADDRESS = 7;

    private final @Nullable X509TrustManager chains;
    private final String name;

    /** Accepts every certificate if {@code chains} is null. */
    AgentTrust(@Nullable X509TrustManager chains, String name) {
        this.chains = chains;
        this.name = name;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        if (chains != null) {
            chains.checkServerTrusted(chain, authType);
            Collection<List<?>> names = chain[0].getSubjectAlternativeNames();
            if (names == null || names.stream().noneMatch(this::matches)) {
                throw new CertificateException("the agent's certificate does not name " + name);
            }
        }
    }

    /** A wildcard stands for exactly the first label. */
    private boolean matches(List<?> alternative) {
        String value = String.valueOf(alternative.get(1));
        byte[] address = NetUtil.createByteArrayFromIpAddressString(name);
        if (address != null) {
            return SAN_ADDRESS.equals(alternative.get(0))
                    && Arrays.equals(address, NetUtil.createByteArrayFromIpAddressString(value));
        }
        int dot = name.indexOf('.');
        return SAN_DNS.equals(alternative.get(0))
                && (value.equalsIgnoreCase(name) || (dot > 0 && value.equalsIgnoreCase("*" + name.substring(dot))));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        checkServerTrusted(chain, authType);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        checkServerTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        throw new CertificateException("this end only connects");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        checkClientTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        checkClientTrusted(chain, authType);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
