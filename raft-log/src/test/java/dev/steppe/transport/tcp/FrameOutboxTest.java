package dev.steppe.transport.tcp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.transport.FrameDecoder;
import dev.steppe.transport.FrameLayout;
import dev.steppe.transport.FrameSink;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class FrameOutboxTest {
    private final LoopBuffers buffers = new LoopBuffers();
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final FrameOutbox outbox = new FrameOutbox(TcpConfig.Bounds.USUAL);

    @AfterEach
    void free() {
        channel.finishAndReleaseAll();
        buffers.free();
    }

    /** A heartbeat between the two parts of a frame would end the link. */
    @Test
    void isNotIdleWhileTheChannelHasHalfAFrame() {
        assertTrue(outbox.isIdle());
        gather(LoopBuffers.BATCH_BYTES);
        outbox.writeFull(channel);
        channel.flush();
        assertEquals(1, channel.outboundMessages().size());
        assertFalse(outbox.isIdle());
        outbox.writeGathered(channel);
        channel.flush();
        assertTrue(outbox.isIdle());
    }

    /** A failing write notifies the connection at once, which ends and drops what was gathered. */
    @Test
    void dropsNoFrameThatTheChannelHasBegun() {
        List<ByteBuf> written = new ArrayList<>();
        EmbeddedChannel failing = new EmbeddedChannel(new ChannelOutboundHandlerAdapter() {
            @Override
            public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
                written.add((ByteBuf) message);
                outbox.dropGathered();
            }
        });
        gather(3 * LoopBuffers.BATCH_BYTES);
        assertTrue(outbox.writeFull(failing));
        assertTrue(outbox.isIdle());
        assertEquals(1, written.size());
        assertEquals(2, written.get(0).refCnt(), "held by the loop and by the channel");
        written.get(0).release();
        failing.finishAndReleaseAll();
    }

    @Test
    void computesChecksumsAcrossBatchBoundaries() {
        // The rest of the first batch is shorter than a header, as long as one, and a little longer.
        for (int restBytes : new int[] {0, 1, 11, 12, 13, 500}) {
            int firstBytes = LoopBuffers.BATCH_BYTES - 2 * FrameLayout.HEADER_BYTES - restBytes;
            int[] lengths = {firstBytes, 1 + restBytes, 40_000, 1, LoopBuffers.BATCH_BYTES, 3};
            List<Integer> expected = new ArrayList<>();
            for (int length : lengths) {
                gather(length);
                outbox.writeFull(channel);
                expected.add(length);
            }
            UnsafeBuffer last = new UnsafeBuffer(new byte[20_000]);
            assertTrue(outbox.put(FrameLayout.DATA, last, 0, last.capacity()));
            expected.add(last.capacity());
            while (!outbox.isEmpty()) {
                outbox.gatherWaiting(buffers);
            }
            outbox.writeGathered(channel);
            assertEquals(expected, heard(), "with a rest of " + restBytes);
        }
    }

    private void gather(int length) {
        outbox.gather(new UnsafeBuffer(new byte[length]), 0, length, buffers);
    }

    /** Lengths of the frames written to the channel, each with a correct checksum. */
    private List<Integer> heard() {
        List<Integer> lengths = new ArrayList<>();
        FrameDecoder decoder = new FrameDecoder(new FrameSink() {
            @Override
            public int bodyMaxBytes() {
                return 1 << 20;
            }

            @Override
            public Verdict onFrame(byte kind, DirectBuffer buffer, int offset, int length) {
                lengths.add(length);
                return Verdict.TAKEN;
            }

            @Override
            public void onBadFrame(String message) {
                throw new AssertionError(message);
            }
        });
        channel.flush();
        ByteBuf next = channel.readOutbound();
        while (next != null) {
            decoder.take(next.nioBuffer());
            next.release();
            next = channel.readOutbound();
        }
        return lengths;
    }
}
