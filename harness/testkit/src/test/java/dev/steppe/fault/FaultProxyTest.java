package dev.steppe.fault;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.steppe.fault.FaultProxy.End;
import dev.steppe.fault.FaultProxy.Impairment;
import dev.steppe.fault.FaultProxy.Impairments;
import dev.steppe.runtime.ManualClock;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class FaultProxyTest {
    private ServerSocket server;
    private FaultProxy proxy;

    @BeforeEach
    void open() throws IOException {
        server = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        proxy = new FaultProxy("127.0.0.1:" + server.getLocalPort());
    }

    @AfterEach
    void close() throws IOException {
        proxy.close();
        server.close();
    }

    private Socket dial() throws IOException {
        String address = proxy.address();
        int port = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
        return new Socket(InetAddress.getLoopbackAddress(), port);
    }

    private static byte[] bytes(int count) {
        byte[] bytes = new byte[count];
        for (int i = 0; i < count; i++) {
            bytes[i] = (byte) (i * 7);
        }
        return bytes;
    }

    @Test
    void passesDataAndCloseUnchangedByDefault() throws IOException {
        byte[] sent = bytes(1 << 20);
        try (Socket first = dial();
                Socket second = server.accept()) {
            Thread sender = new Thread(() -> {
                try {
                    first.getOutputStream().write(sent);
                    first.shutdownOutput();
                } catch (IOException e) {
                    throw new AssertionError(e);
                }
            });
            sender.start();
            assertArrayEquals(sent, second.getInputStream().readAllBytes());
        }
        assertEquals(1, proxy.acceptedCount());
    }

    @Test
    void flipsOneBitAtGivenInterval() throws IOException {
        proxy.plan(ordinal -> new Impairments(new Impairment(0, 0, 100, -1, End.CLOSE), Impairment.NONE));
        byte[] sent = bytes(100_000);
        try (Socket first = dial();
                Socket second = server.accept()) {
            first.getOutputStream().write(sent);
            byte[] heard = second.getInputStream().readNBytes(sent.length);
            int turnedCount = 0;
            for (int i = 0; i < sent.length; i++) {
                int turned = Integer.bitCount((sent[i] ^ heard[i]) & 0xFF);
                assertEquals(i % 100 == 99 ? 1 : 0, turned, "byte " + i);
                turnedCount += turned;
            }
            assertEquals(1_000, turnedCount);
        }
    }

    @Test
    void dropsDataAfterGivenByteAndKeepsConnection() throws IOException {
        proxy.plan(ordinal -> new Impairments(Impairment.endAfter(10, End.BLACK_HOLE), Impairment.NONE));
        try (Socket first = dial();
                Socket second = server.accept()) {
            first.getOutputStream().write(bytes(25));
            assertArrayEquals(bytes(10), second.getInputStream().readNBytes(10));
            second.setSoTimeout(50);
            InputStream in = second.getInputStream();
            assertThrows(SocketTimeoutException.class, in::read);
            second.getOutputStream().write(5);
            assertEquals(5, first.getInputStream().read(), "the other direction is free");
            proxy.heal();
            first.getOutputStream().write(9);
            second.setSoTimeout(30_000);
            assertEquals(9, in.read(), "what was swallowed stays so, what comes later passes");
        }
    }

    @Test
    void impairsOneDirectionOfOpenConnection() throws IOException {
        try (Socket first = dial();
                Socket second = server.accept()) {
            first.getOutputStream().write(bytes(100));
            InputStream in = second.getInputStream();
            assertArrayEquals(bytes(100), in.readNBytes(100));
            proxy.impose(new Impairments(Impairment.endAfter(0, End.BLACK_HOLE), Impairment.NONE));
            first.getOutputStream().write(bytes(25));
            Eventually.value(proxy::swallowedBytes, bytes -> bytes >= 25);
            second.getOutputStream().write(5);
            assertEquals(5, first.getInputStream().read(), "the other direction is free");
            proxy.impose(new Impairments(new Impairment(0, 0, 10, -1, End.CLOSE), Impairment.NONE));
            first.getOutputStream().write(new byte[20]);
            byte[] heard = in.readNBytes(20);
            assertEquals(1, Integer.bitCount(heard[9] & 0xFF));
            assertEquals(1, Integer.bitCount(heard[19] & 0xFF));
            assertEquals(2, proxy.flippedBitCount());
        }
    }

    @Test
    void resetsAtTheGivenByte() throws IOException {
        proxy.plan(ordinal -> new Impairments(Impairment.endAfter(3, End.RESET), Impairment.NONE));
        try (Socket first = dial();
                Socket second = server.accept()) {
            first.getOutputStream().write(bytes(3));
            InputStream in = first.getInputStream();
            assertThrows(SocketException.class, in::read);
            assertThrows(SocketException.class, () -> second.getInputStream().readAllBytes());
        }
    }

    @Test
    void delaysAndThrottlesData() throws IOException {
        ManualClock clock = new ManualClock(0);
        proxy.close();
        proxy = new FaultProxy("127.0.0.1:" + server.getLocalPort(), clock);
        proxy.plan(ordinal -> new Impairments(new Impairment(20_000_000, 100_000, 0, -1, End.CLOSE), Impairment.NONE));
        byte[] sent = bytes(3_000);
        try (Socket first = dial();
                Socket second = server.accept()) {
            first.getOutputStream().write(sent);
            Eventually.value(proxy::heldBytes, bytes -> bytes >= sent.length);
            second.setSoTimeout(50);
            InputStream in = second.getInputStream();
            assertThrows(SocketTimeoutException.class, in::read, "no time has passed for the proxy");
            second.setSoTimeout(30_000);
            clock.advanceNs(20_000_000);
            byte[] heard = new byte[3_000];
            System.arraycopy(in.readNBytes(1_000), 0, heard, 0, 1_000);
            second.setSoTimeout(50);
            assertThrows(SocketTimeoutException.class, in::read, "10 ms are 1,000 bytes");
            second.setSoTimeout(30_000);
            for (int part = 1; part < 3; part++) {
                clock.advanceNs(10_000_000);
                System.arraycopy(in.readNBytes(1_000), 0, heard, part * 1_000, 1_000);
            }
            assertArrayEquals(sent, heard);
        }
    }
}
