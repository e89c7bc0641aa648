package dev.steppe.transport.tcp;

import dev.steppe.transport.Greeting;
import java.util.concurrent.TimeUnit;

/**
 * The configuration of one lane. Both ends of a lane should agree on the frame limit and the heartbeat.
 *
 * @param lane name of the lane, 1 to 32 characters of {@code [a-z0-9-]}; sent in the handshake, and a peer with another
 *     lane is refused
 * @param plaintextLoopback allows plaintext on loopback addresses; without it a transport without TLS refuses every
 *     address. Ignored by a transport with TLS
 */
public record TcpConfig(String lane, boolean plaintextLoopback, Bounds bounds, Times times) {

    /** Rejects an invalid lane name. */
    public TcpConfig {
        if (!Greeting.isLaneName(lane)) {
            throw new IllegalArgumentException("lane must be 1 to 32 characters of [a-z0-9-]: " + lane);
        }
    }

    /**
     * The limits of links and of a transport.
     *
     * @param frameMaxBytes longest frame, without header; 1 KiB to 64 MiB
     * @param inFlightMaxBytes most bytes that wait in one link's outbox, headers included; one frame always fits. Up to
     *     256 KiB and one frame more may wait in the socket's own buffer
     * @param inFlightMaxCount most frames that wait in one link's outbox, rounded up to a power of two
     * @param acceptedMaxCount most accepted links at a time; more are refused in the handshake
     * @param acceptedPerAddressMaxCount most connections at a time from one remote address, links and handshakes; more
     *     are closed at once
     * @param handshakeMaxCount most accepted connections at a time in the handshake; a new one replaces the oldest
     */
    public record Bounds(
            int frameMaxBytes,
            int inFlightMaxBytes,
            int inFlightMaxCount,
            int acceptedMaxCount,
            int acceptedPerAddressMaxCount,
            int handshakeMaxCount) {

        private static final int FRAME_LEAST_MAX_BYTES = 1 << 10;
        private static final int FRAME_MOST_MAX_BYTES = 64 << 20;

        /**
         * Frames up to 8 MiB, 16 MiB or 1024 frames waiting, 256 accepted links, 100 from one address, 256 handshakes.
         */
        public static final Bounds USUAL = new Bounds(8 << 20, 16 << 20, 1_024, 256, 100);

        /** Rejects limits out of range. */
        public Bounds {
            if (frameMaxBytes < FRAME_LEAST_MAX_BYTES || frameMaxBytes > FRAME_MOST_MAX_BYTES) {
                throw new IllegalArgumentException("longest frame must be 1 KiB to 64 MiB: " + frameMaxBytes);
            }
            if (inFlightMaxBytes < 1 || inFlightMaxCount < 2) {
                throw new IllegalArgumentException(
                        "bounds in flight must be positive: " + inFlightMaxBytes + ", " + inFlightMaxCount);
            }
            if (acceptedMaxCount < 1 || acceptedPerAddressMaxCount < 1 || handshakeMaxCount < 1) {
                throw new IllegalArgumentException("bounds of accepted connections must be positive: "
                        + acceptedMaxCount + ", " + acceptedPerAddressMaxCount + ", " + handshakeMaxCount);
            }
        }

        /** Creates limits that allow as many unfinished handshakes as links. */
        public Bounds(
                int frameMaxBytes,
                int inFlightMaxBytes,
                int inFlightMaxCount,
                int acceptedMaxCount,
                int acceptedPerAddressMaxCount) {
            this(
                    frameMaxBytes,
                    inFlightMaxBytes,
                    inFlightMaxCount,
                    acceptedMaxCount,
                    acceptedPerAddressMaxCount,
                    acceptedMaxCount);
        }

        /** Returns a copy of these limits with another limit of unfinished handshakes. */
        public Bounds withHandshakes(int mostCount) {
            return new Bounds(
                    frameMaxBytes,
                    inFlightMaxBytes,
                    inFlightMaxCount,
                    acceptedMaxCount,
                    acceptedPerAddressMaxCount,
                    mostCount);
        }
    }

    /**
     * Deadlines and intervals.
     *
     * @param handshakeMaxNs from the first packet to the link, TLS included
     * @param firstFrameMaxNs from the moment at which frames can be sent to the peer's first frame
     * @param heartbeatNs interval at which an idle link sends a heartbeat; it ends after twice this time without a byte
     *     from the peer
     * @param redialMinNs limit of the first back-off, which then doubles; the delay is drawn uniformly below the limit
     * @param redialMaxNs greatest limit of the back-off
     */
    public record Times(
            long handshakeMaxNs, long firstFrameMaxNs, long heartbeatNs, long redialMinNs, long redialMaxNs) {

        /** Handshake within 5 s, its first frame within 2 s, heartbeat 1 s, back-off 50 ms to 2 s. */
        public static final Times USUAL = new Times(
                TimeUnit.SECONDS.toNanos(5),
                TimeUnit.SECONDS.toNanos(2),
                TimeUnit.SECONDS.toNanos(1),
                TimeUnit.MILLISECONDS.toNanos(50),
                TimeUnit.SECONDS.toNanos(2));

        /** Rejects times that are inconsistent. */
        public Times {
            if (handshakeMaxNs < 1 || firstFrameMaxNs < 1 || heartbeatNs < 1) {
                throw new IllegalArgumentException(
                        "times must be positive: " + handshakeMaxNs + ", " + firstFrameMaxNs + ", " + heartbeatNs);
            }
            if (redialMinNs < 1 || redialMaxNs < redialMinNs) {
                throw new IllegalArgumentException("back-off must be positive, and its greatest bound no less: "
                        + redialMinNs + ", " + redialMaxNs);
            }
        }
    }

    /** {@link Bounds#USUAL} and {@link Times#USUAL}; no plaintext. */
    public static TcpConfig defaults(String lane) {
        return new TcpConfig(lane, false, Bounds.USUAL, Times.USUAL);
    }

    /**
     * Returns a copy of this configuration with plaintext allowed on loopback addresses: for tests and demos on one
     * machine.
     */
    public TcpConfig withPlaintextLoopback() {
        return new TcpConfig(lane, true, bounds, times);
    }

    /** Returns a copy of this configuration with other limits. */
    public TcpConfig withBounds(Bounds others) {
        return new TcpConfig(lane, plaintextLoopback, others, times);
    }

    /** Returns a copy of this configuration with other times. */
    public TcpConfig withTimes(Times others) {
        return new TcpConfig(lane, plaintextLoopback, bounds, others);
    }
}
