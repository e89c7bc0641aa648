package dev.steppe.transport.tls;

import dev.steppe.base.Internal;
import dev.steppe.base.OperatingFault;
import dev.steppe.transport.PeerName;
import javax.net.ssl.KeyManager;
import org.agrona.concurrent.EpochClock;

/**
 * The TLS material of one party, shared by all its transports, which can be renewed while links are up. After
 * {@link #reload} new handshakes use the new material, and every transport checks the chains of its open links again
 * within one tick of its event loop: a link whose peer is refused by the new material ends.
 *
 * <p>{@link #current} may be called by any thread; {@link #reload} by one at a time, and it reads files.
 */
public final class TlsCredentials {
    private final EpochClock wallClock;
    private volatile TlsConfig config;
    private volatile TlsMaterial current;

    private TlsCredentials(TlsConfig config, EpochClock wallClock, TlsMaterial first) {
        this.config = config;
        this.wallClock = wallClock;
        this.current = first;
    }

    /**
     * Reads the files. Fails when one cannot be read, does not match the others, or contains a certificate that a peer
     * would refuse.
     *
     * @param wallClock for the validity of certificates, and nothing else
     */
    public static TlsCredentials open(TlsConfig config, EpochClock wallClock) throws OperatingFault {
        return new TlsCredentials(config, wallClock, TlsMaterial.read(config, wallClock));
    }

    /**
     * Reads the files again. Fails, and keeps the present material, for the reasons of {@link #open} and when the new
     * certificate names another holder.
     */
    public synchronized void reload() throws OperatingFault {
        reload(config);
    }

    /** Like {@link #reload()}, but reads other files, which later reloads read too. */
    public synchronized void reload(TlsConfig files) throws OperatingFault {
        TlsMaterial fresh = TlsMaterial.read(files, wallClock);
        PeerName before = current.ownName();
        if (!fresh.ownName().equals(before)) {
            throw new OperatingFault("the new certificate names "
                    + fresh.ownName().uri() + ", and until now it was " + before.uri() + ".");
        }
        config = files;
        current = fresh;
    }

    /** The files of the newest material. */
    public TlsConfig config() {
        return config;
    }

    /** The newest material; another object after each reload. */
    public TlsMaterial current() {
        return current;
    }

    /** Shows the certificate of the newest material in each handshake. */
    @Internal
    public KeyManager currentKey() {
        return new OwnKey(() -> current.ownKey());
    }

    /** Wall-clock milliseconds since 1970, for the validity of certificates. */
    public long nowMs() {
        return wallClock.time();
    }
}
