package dev.steppe.transport.tcp;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import org.jspecify.annotations.Nullable;

/**
 * The reusable buffers of one event loop: one for reading from sockets, consumed before the next read; some for
 * outgoing batches, each free again when the socket has accepted it; and some in which TLS encrypts and decrypts its
 * records. So sending a frame allocates nothing. A buffer that is still referenced elsewhere is left alone, and a
 * pooled buffer is used instead.
 *
 * <p>Owned by the event loop, which creates the buffers when it first needs them. They are freed with the loop.
 */
final class LoopBuffers extends DefaultMaxMessagesRecvByteBufAllocator {
    /**
     * Size of an outgoing batch, and of the data in one TLS record. The platform reserves 17 bytes of a record's 16
     * KiB: one byte more would cost a second record, which costs as much again. With exactly this size the cipher has
     * whole blocks, and 5 % less garbage than with a partial one.
     */
    static final int BATCH_BYTES = (16 << 10) - 17;

    /**
     * The allocator for everything that the reusable buffers do not cover. The platform's other pool allocates new
     * chunks all the time.
     */
    private static final ByteBufAllocator POOL = PooledByteBufAllocator.DEFAULT;

    /** Allocates the reusable buffers, without leak detection. */
    private static final ByteBufAllocator MAKER = new UnpooledByteBufAllocator(true, true);

    /**
     * Enough batches for messages of eight records to two followers, and as many again while the socket sends the
     * first.
     */
    private static final int BATCH_COUNT = 32;

    /**
     * A few heap buffers are enough: TLS decrypts or encrypts one record after another; the encrypted ones are copied
     * for the socket at once.
     */
    private static final int HEAP_COUNT = 4;

    /** The size of an encrypted record with its header, in the buffer size that the platform requires. */
    private static final int RECORD_BYTES = 17 << 10;

    private static final int RECEIVE_BYTES = 128 << 10;

    private final Pool batches = new Pool(BATCH_COUNT, BATCH_BYTES, true);
    private final Pool sealed = new Pool(BATCH_COUNT, RECORD_BYTES, true);
    private final Pool opened = new Pool(HEAP_COUNT, RECORD_BYTES, false);
    private final Pool arrived = new Pool(1, RECEIVE_BYTES + RECORD_BYTES, false);
    private final ByteBufAllocator allocator = new Allocator();
    private ByteBuf receive = Unpooled.EMPTY_BUFFER;

    /** The allocator of the channels of this loop; on the loop only. */
    ByteBufAllocator allocator() {
        return allocator;
    }

    /** An empty buffer of {@link #BATCH_BYTES}; the caller releases it. */
    ByteBuf takeBatch() {
        ByteBuf batch = batches.take();
        return batch == null ? POOL.directBuffer(BATCH_BYTES, BATCH_BYTES) : batch;
    }

    /** An empty heap buffer for bytes from a socket that begin with a partial record. The caller releases it. */
    ByteBuf takeSpace(int leastBytes) {
        ByteBuf space = leastBytes <= RECEIVE_BYTES + RECORD_BYTES ? arrived.take() : null;
        return space == null ? Unpooled.buffer(leastBytes) : space;
    }

    @Override
    @SuppressWarnings("deprecation") // Netty creates its own handles in the same way.
    public Handle newHandle() {
        return new ReceiveHandle();
    }

    /** Frees all buffers without references; the loop has ended, and with it every channel. Idempotent. */
    void free() {
        batches.free();
        sealed.free();
        opened.free();
        arrived.free();
        receive.release();
        receive = Unpooled.EMPTY_BUFFER;
    }

    /** Buffers of one length, created when first needed. The first free one is used next: it is still in the cache. */
    private static final class Pool {
        private final @Nullable ByteBuf[] buffers;
        private final int capacityBytes;
        private final boolean isDirect;

        Pool(int count, int capacityBytes, boolean isDirect) {
            buffers = new ByteBuf[count];
            this.capacityBytes = capacityBytes;
            this.isDirect = isDirect;
        }

        /** An empty buffer without references, which the caller releases; null if there is none. */
        @Nullable
        ByteBuf take() {
            for (int slot = 0; slot < buffers.length; slot++) {
                ByteBuf buffer = buffers[slot];
                if (buffer == null) {
                    buffer = isDirect ? MAKER.directBuffer(capacityBytes) : MAKER.heapBuffer(capacityBytes);
                    buffers[slot] = buffer;
                }
                if (buffer.refCnt() == 1) {
                    return buffer.clear().retain();
                }
            }
            return null;
        }

        void free() {
            for (int slot = 0; slot < buffers.length; slot++) {
                ByteBuf buffer = buffers[slot];
                buffers[slot] = null;
                if (buffer != null) {
                    buffer.release();
                }
            }
        }
    }

    /**
     * Returns a record buffer for every request up to the length of a record. TLS requests one with each record; the
     * pool would create a view for each, and track some of them for leak detection.
     */
    private final class Allocator extends AbstractByteBufAllocator {
        Allocator() {
            super(false);
        }

        @Override
        protected ByteBuf newHeapBuffer(int initialBytes, int maxBytes) {
            ByteBuf own = initialBytes <= RECORD_BYTES ? opened.take() : null;
            return own == null ? POOL.heapBuffer(initialBytes, maxBytes) : own;
        }

        @Override
        protected ByteBuf newDirectBuffer(int initialBytes, int maxBytes) {
            ByteBuf own = initialBytes <= RECORD_BYTES ? sealed.take() : null;
            return own == null ? POOL.directBuffer(initialBytes, maxBytes) : own;
        }

        @Override
        public boolean isDirectBufferPooled() {
            return true;
        }
    }

    private final class ReceiveHandle extends MaxMessageHandle {
        @Override
        public int guess() {
            return RECEIVE_BYTES;
        }

        @Override
        public ByteBuf allocate(ByteBufAllocator pool) {
            if (receive.capacity() == 0) {
                receive = MAKER.directBuffer(RECEIVE_BYTES);
            }
            return receive.refCnt() == 1 ? receive.clear().retain() : POOL.directBuffer(RECEIVE_BYTES);
        }
    }
}
