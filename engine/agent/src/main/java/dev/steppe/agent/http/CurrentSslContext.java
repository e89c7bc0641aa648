package dev.steppe.agent.http;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.util.NetUtil;
import io.vertx.core.net.SSLEngineOptions;
import io.vertx.core.spi.tls.SslContextFactory;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSessionContext;
import org.jspecify.annotations.Nullable;

/**
 * Gives each new connection an engine of the newest material. Vert.x would cache its contexts by their options, and so
 * keep old keys and authorities after a reload. Any thread.
 */
final class CurrentSslContext extends SslContext {
    private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};

    private final Supplier<SSLContext> current;
    private final boolean isClient;
    private final Consumer<SSLEngine> setUp;

    CurrentSslContext(Supplier<SSLContext> current, boolean isClient, Consumer<SSLEngine> setUp) {
        this.current = current;
        this.isClient = isClient;
        this.setUp = setUp;
    }

    /** Makes a server or a client of Vert.x use this context, whatever its other options say. */
    SSLEngineOptions asOptions() {
        return new SSLEngineOptions() {
            @Override
            public SSLEngineOptions copy() {
                return this;
            }

            @Override
            public SslContextFactory sslContextFactory() {
                return () -> CurrentSslContext.this;
            }
        };
    }

    /** An engine without host and port resumes no session, which would carry the certificates of an earlier time. */
    @Override
    public SSLEngine newEngine(ByteBufAllocator allocator) {
        SSLEngine engine = current.get().createSSLEngine();
        engine.setUseClientMode(isClient);
        engine.setEnabledProtocols(PROTOCOLS);
        setUp.accept(engine);
        return engine;
    }

    /** Names the host, since a load balancer before the agent may route by it. */
    @Override
    public SSLEngine newEngine(ByteBufAllocator allocator, @Nullable String host, int port) {
        SSLEngine engine = newEngine(allocator);
        if (isClient && host != null && host.indexOf('.') > 0 && !NetUtil.isValidIpV4Address(host)) {
            try {
                SSLParameters parameters = engine.getSSLParameters();
                parameters.setServerNames(List.of(new SNIHostName(host)));
                engine.setSSLParameters(parameters);
            } catch (IllegalArgumentException noNameForTls) {
                return engine;
            }
        }
        return engine;
    }

    @Override
    public boolean isClient() {
        return isClient;
    }

    @Override
    public List<String> cipherSuites() {
        return List.of(current.get().getDefaultSSLParameters().getCipherSuites());
    }

    @Override
    @SuppressWarnings("deprecation") // Netty's abstract method returns a deprecated type.
    public io.netty.handler.ssl.ApplicationProtocolNegotiator applicationProtocolNegotiator() {
        return List::of;
    }

    @Override
    public SSLSessionContext sessionContext() {
        return isClient
                ? current.get().getClientSessionContext()
                : current.get().getServerSessionContext();
    }
}
