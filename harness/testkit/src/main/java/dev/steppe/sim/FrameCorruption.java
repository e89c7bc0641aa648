package dev.steppe.sim;

import dev.steppe.check.InvariantViolated;
import dev.steppe.fault.CoverageMark;
import dev.steppe.runtime.SeededEntropy;
import dev.steppe.transport.FrameDecoder;
import dev.steppe.transport.FrameLayout;
import dev.steppe.transport.FrameSink;
import dev.steppe.transport.PeerIdentity;
import dev.steppe.transport.memory.FrameFault;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Flips up to three bits of a frame in its wire format; see {@code raft-log/FAULTS.md}, Network. The production
 * receiver must detect it by the checksum before the frame is decoded, and the connection ends.
 */
final class FrameCorruption {
    private static final int SHARE_PERMILLE = 10;
    private static final int FLIPS_MAX = 3;
    private static final int WIRE_MAX_BYTES = 256 << 10;

    private final RaftWorld world;
    /** Null until first used; a separate stream, so that all other runs are unaffected. */
    private @Nullable SeededEntropy entropy;

    /** The receiving end of a connection. */
    private static final class Receiver implements FrameSink {
        private boolean isRefused;
        private boolean isTaken;

        @Override
        public int bodyMaxBytes() {
            return WIRE_MAX_BYTES;
        }

        @Override
        public Verdict onFrame(byte kind, DirectBuffer buffer, int offset, int length) {
            isTaken = true;
            return Verdict.TAKEN;
        }

        @Override
        public void onBadFrame(String message) {
            isRefused = true;
        }
    }

    FrameCorruption(RaftWorld world) {
        this.world = world;
    }

    /** Starts flipping bits. */
    void begin() {
        if (entropy == null) {
            entropy = world.random.split().entropy();
        }
    }

    /** Stops flipping bits. */
    void end() {
        entropy = null;
    }

    /** What happens to an arriving frame. */
    FrameFault judge(PeerIdentity from, PeerIdentity to, DirectBuffer buffer, int offset, int length) {
        SeededEntropy random = entropy;
        if (random == null || random.nextBelow(1_000) >= SHARE_PERMILLE) {
            return FrameFault.DELIVER;
        }
        byte[] body = new byte[length];
        buffer.getBytes(offset, body);
        byte[] frame = FrameLayout.frame(FrameLayout.DATA, body);
        byte[] flipped = frame.clone();
        for (long i = random.nextBelow(FLIPS_MAX); i >= 0; i--) {
            int bit = (int) random.nextBelow(frame.length * (long) Byte.SIZE);
            flipped[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
        }
        if (Arrays.equals(frame, flipped)) {
            return FrameFault.DELIVER; // The same bit was flipped twice.
        }
        receive(flipped, frame);
        world.coverage.met(CoverageMark.FRAME_FLIPPED);
        world.events.at(world.nowNs(), () -> world.network.sever(from, to));
        return FrameFault.DROP;
    }

    /**
     * A corrupted length may cover later data as well; whatever follows, the result must not be accepted as a frame.
     */
    private static void receive(byte[] flipped, byte[] next) {
        Receiver receiver = new Receiver();
        FrameDecoder decoder = new FrameDecoder(receiver);
        decoder.take(ByteBuffer.wrap(flipped));
        int wantedBytes = WIRE_MAX_BYTES;
        for (int fedBytes = 0; !receiver.isRefused && fedBytes <= wantedBytes; fedBytes += next.length) {
            decoder.take(ByteBuffer.wrap(next.clone()));
        }
        if (receiver.isTaken || !receiver.isRefused) {
            throw new InvariantViolated("N5", "a frame of " + flipped.length + " bytes was taken with flipped bits");
        }
    }
}
