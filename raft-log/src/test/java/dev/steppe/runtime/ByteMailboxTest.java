package dev.steppe.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.concurrent.ControlledMessageHandler.Action;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("portable")
class ByteMailboxTest {
    private static final int CAPACITY_BYTES = 4096;

    @Test
    void refusesAMessageWhenFull() {
        ByteMailbox mailbox = new ByteMailbox(CAPACITY_BYTES, null);
        UnsafeBuffer message = new UnsafeBuffer(new byte[mailbox.messageMaxBytes()]);
        int takenCount = 0;
        while (mailbox.offer(1, message, 0, message.capacity())) {
            takenCount++;
        }
        assertTrue(takenCount >= 7, "taken " + takenCount);
        assertTrue(mailbox.waitingBytes() > takenCount * message.capacity());
        assertEquals(takenCount, mailbox.drain((type, buffer, offset, length) -> {}, 100));
        assertTrue(mailbox.offer(1, message, 0, message.capacity()));
    }

    @Test
    void neverHidesAMessageBehindThePaddingAtTheWrap() {
        ByteMailbox mailbox = new ByteMailbox(CAPACITY_BYTES, null);
        UnsafeBuffer message = new UnsafeBuffer(new byte[512]);
        // 492 bytes and the header make records of 504: eight fit, and the ninth meets 64 bytes of padding.
        for (int i = 0; i < 1_000; i++) {
            message.putInt(0, i);
            assertTrue(mailbox.offer(1, message, 0, 492));
            int expected = i;
            assertEquals(
                    1,
                    mailbox.drain((type, buffer, offset, length) -> assertEquals(expected, buffer.getInt(offset)), 10),
                    "message " + i);
        }
    }

    @Test
    void carriesTypeAndBytesUnchanged() {
        ByteMailbox mailbox = new ByteMailbox(CAPACITY_BYTES, null);
        byte[] bytes = {9, 8, 7, 6, 5};
        assertTrue(mailbox.offer(42, new UnsafeBuffer(bytes), 1, 3));
        List<String> seen = new ArrayList<>();
        mailbox.drain(
                (type, buffer, offset, length) -> seen.add(type + ":" + length + ":" + buffer.getByte(offset)
                        + buffer.getByte(offset + 1) + buffer.getByte(offset + 2)),
                1);
        assertEquals(List.of("42:3:876"), seen);
    }

    @Test
    @Tag("system")
    void keepsTheOrderOfEachOfSeveralSenders() throws Exception {
        exchange(new ByteMailbox(CAPACITY_BYTES, null), 2, 30_000);
    }

    /** Every mailbox grows once, while all threads send. */
    @Test
    @Tag("system")
    void keepsTheOrderOfEachSenderWhileItGrows() throws Exception {
        for (int i = 0; i < 100; i++) {
            exchange(new ByteMailbox(CAPACITY_BYTES, 256 << 10, null), 3, 200);
        }
    }

    @Test
    void growsOnceItIsFullOrReceivesALongMessage() {
        UnsafeBuffer message = new UnsafeBuffer(new byte[8_000]);
        ByteMailbox filled = new ByteMailbox(1_024, 64 << 10, null);
        ByteMailbox stretched = new ByteMailbox(1_024, 64 << 10, null);
        assertEquals(128, filled.presentMaxBytes());
        assertEquals(8_192, filled.messageMaxBytes());
        int count = 0;
        while (filled.offer(1, message, 0, 100)) {
            message.putInt(0, ++count);
        }
        assertTrue(count > (64 << 10) / 120, count + " messages");
        int[] next = {0};
        int drainedCount = 0;
        while (drainedCount < count) {
            drainedCount +=
                    filled.drain((type, buffer, offset, length) -> assertEquals(next[0]++, buffer.getInt(offset)), 50);
        }
        assertEquals(8_192, filled.presentMaxBytes());
        assertTrue(stretched.offer(1, message, 0, message.capacity()));
        assertEquals(8_192, stretched.presentMaxBytes());
        assertFalse(stretched.grow());
    }

    private static void exchange(ByteMailbox mailbox, int senderCount, int messageCount) throws Exception {
        List<Thread> senders = new ArrayList<>();
        for (int sender = 0; sender < senderCount; sender++) {
            int id = sender;
            Thread thread = new Thread(() -> send(mailbox, id, messageCount));
            senders.add(thread);
            thread.start();
        }
        int[] next = new int[senderCount];
        int receivedCount = 0;
        while (receivedCount < senderCount * messageCount) {
            receivedCount += mailbox.drain(
                    (type, buffer, offset, length) -> {
                        assertEquals(next[type - 1]++, buffer.getInt(offset));
                        for (int i = 4; i < length; i++) {
                            assertEquals((byte) type, buffer.getByte(offset + i));
                        }
                    },
                    16);
        }
        for (Thread sender : senders) {
            sender.join();
        }
        assertFalse(mailbox.drain((type, buffer, offset, length) -> {}, 1) > 0);
    }

    private static void send(ByteMailbox mailbox, int id, int messageCount) {
        UnsafeBuffer message = new UnsafeBuffer(new byte[260]);
        IdleStrategy idle = IdleChoice.BACK_OFF.create();
        message.setMemory(0, 260, (byte) (id + 1));
        for (int i = 0; i < messageCount; i++) {
            message.putInt(0, i);
            int length = 4 + i % 256;
            while (!mailbox.offer(id + 1, message, 0, length)) {
                idle.idle();
            }
        }
    }

    @Test
    void raisesItsSignalForEveryKindOfOffer() {
        AtomicInteger responseCount = new AtomicInteger();
        WakeupSignal signal = new WakeupSignal();
        signal.onRaised(responseCount::incrementAndGet);
        ByteMailbox box = new ByteMailbox(4096, signal);
        UnsafeBuffer message = new UnsafeBuffer(new byte[8]);
        box.offer(1, message, 0, 8);
        signal.clear();
        box.offer(1, 2, 3, message, 0, 8);
        assertEquals(2, responseCount.get());
    }

    @Test
    void keepsLongMessagesInTheirPlaceAmongTheOthers() {
        ByteMailbox mailbox = new ByteMailbox(CAPACITY_BYTES, null);
        UnsafeBuffer message = new UnsafeBuffer(new byte[100_000]);
        List<String> expected = new ArrayList<>();
        for (int i = 1; i <= 20; i++) {
            int length = i % 3 == 0 ? 5_000 * i : 8;
            message.putInt(length - 4, i);
            assertTrue(mailbox.offer(i, message, 0, length));
            expected.add(i + ":" + length + ":" + i);
        }
        List<String> seen = new ArrayList<>();
        mailbox.drain(
                (type, buffer, offset, length) ->
                        seen.add(type + ":" + length + ":" + buffer.getInt(offset + length - 4)),
                10);
        mailbox.drainWhile(
                (type, buffer, offset, length) -> {
                    seen.add(type + ":" + length + ":" + buffer.getInt(offset + length - 4));
                    return Action.CONTINUE;
                },
                10);
        assertEquals(expected, seen);
    }

    @Test
    void keepsALongMessageThatItsReaderCannotTakeYet() {
        ByteMailbox mailbox = new ByteMailbox(CAPACITY_BYTES, null);
        UnsafeBuffer message = new UnsafeBuffer(new byte[5_000]);
        assertTrue(mailbox.offer(3, message, 0, 5_000));
        assertEquals(0, mailbox.drainWhile((type, buffer, offset, length) -> Action.ABORT, 10));
        List<Integer> lengths = new ArrayList<>();
        assertEquals(1, mailbox.drain((type, buffer, offset, length) -> lengths.add(length), 10));
        assertEquals(List.of(5_000), lengths);
    }

    @Test
    void boundsTheBytesAndTheNumberOfLongMessages() {
        ByteMailbox mailbox = new ByteMailbox(CAPACITY_BYTES, null);
        UnsafeBuffer message = new UnsafeBuffer(new byte[ByteMailbox.LONG_MAX_BYTES / 2]);
        assertTrue(mailbox.offer(1, message, 0, message.capacity()));
        assertTrue(mailbox.offer(1, message, 0, message.capacity()));
        assertFalse(mailbox.hasSpaceForLong(1_000));
        assertFalse(mailbox.offer(1, message, 0, 1_000));
        assertEquals(2, mailbox.drain((type, buffer, offset, length) -> {}, 10));
        int takenCount = 0;
        while (mailbox.hasSpaceForLong(1_000)) {
            assertTrue(mailbox.offer(1, message, 0, 1_000));
            takenCount++;
        }
        assertFalse(mailbox.offer(1, message, 0, 1_000));
        assertEquals(takenCount, mailbox.drain((type, buffer, offset, length) -> {}, 1_000));
        assertTrue(mailbox.hasSpaceForLong(ByteMailbox.LONG_MAX_BYTES));
    }
}
