package dev.steppe.transport.tls;

import java.nio.file.Path;
import java.util.Optional;

/** The locations of the TLS material. Contains paths only, never the contents of the files. */
public sealed interface TlsConfig {
    /** Certificate revocation lists in PEM or DER, each signed by an authority; none if empty. */
    Optional<Path> revocations();

    /** Returns a copy of this configuration with revocation lists. */
    TlsConfig withRevocations(Path lists);

    /**
     * PEM files.
     *
     * @param authorities the cluster's authorities; a peer's chain must end at one of them
     * @param chain this party's certificate and the chain to an authority, in any order
     * @param key this party's private key, not encrypted; only owner and group may have permission to read the file.
     *     PKCS #1 and SEC 1 need {@code org.bouncycastle:bcprov-jdk18on} on the class path, PKCS #8 does not
     */
    record Pem(Path authorities, Path chain, Path key, Optional<Path> revocations) implements TlsConfig {
        /** Creates a configuration without revocation lists. */
        public Pem(Path authorities, Path chain, Path key) {
            this(authorities, chain, key, Optional.empty());
        }

        @Override
        public TlsConfig withRevocations(Path lists) {
            return new Pem(authorities, chain, key, Optional.of(lists));
        }
    }

    /**
     * PKCS #12 key stores.
     *
     * @param trustStore its trusted certificates are the cluster's authorities
     * @param keyStore its only entry with a key is this party's key and chain
     * @param password a file whose first line opens both stores and the key; only owner and group may have permission
     *     to read it
     */
    record KeyStores(Path trustStore, Path keyStore, Path password, Optional<Path> revocations) implements TlsConfig {
        /** Creates a configuration without revocation lists. */
        public KeyStores(Path trustStore, Path keyStore, Path password) {
            this(trustStore, keyStore, password, Optional.empty());
        }

        @Override
        public TlsConfig withRevocations(Path lists) {
            return new KeyStores(trustStore, keyStore, password, Optional.of(lists));
        }
    }
}
