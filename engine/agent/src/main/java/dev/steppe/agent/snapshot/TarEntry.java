package dev.steppe.agent.snapshot;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The header of a plain file with a short name in a ustar archive. */
record TarEntry(String name, long sizeBytes) {
    static final int BLOCK_BYTES = 512;

    private static final int MODE = 100;
    private static final int SIZE = 124;
    private static final int SIZE_DIGITS = 11;
    private static final int TIME = 136;
    private static final int CHECKSUM = 148;
    private static final int CHECKSUM_DIGITS = 6;
    private static final int TYPE = 156;
    private static final int MAGIC = 257;

    /** The next header; null at the end of the archive. */
    static @Nullable TarEntry read(DataInputStream in) throws IOException {
        byte[] block = new byte[BLOCK_BYTES];
        in.readFully(block);
        if (Arrays.equals(block, new byte[BLOCK_BYTES])) {
            return null;
        }
        if (octal(block, CHECKSUM, CHECKSUM_DIGITS) != checksum(block)) {
            throw new IOException("it is no tar archive");
        }
        int nameBytes = 0;
        while (nameBytes < MODE && block[nameBytes] != 0) {
            nameBytes++;
        }
        return new TarEntry(
                new String(block, 0, nameBytes, StandardCharsets.US_ASCII), octal(block, SIZE, SIZE_DIGITS));
    }

    /** Writes the header of a file for its owner only, with the Unix time {@code modifiedMs}. */
    void write(OutputStream out, long modifiedMs) throws IOException {
        byte[] block = new byte[BLOCK_BYTES];
        put(block, 0, name);
        put(block, MODE, String.join("\0", "0000600", "0000000", "0000000"));
        put(block, SIZE, String.format(Locale.ROOT, "%011o", sizeBytes));
        put(block, TIME, String.format(Locale.ROOT, "%011o", Math.max(0, modifiedMs / 1_000)));
        put(block, TYPE, "0");
        put(block, MAGIC, String.join("\0", "ustar", "00"));
        put(block, CHECKSUM, String.format(Locale.ROOT, "%06o\0 ", checksum(block)));
        out.write(block);
    }

    /** Zeros between the content and the next header. */
    int paddingBytes() {
        return Math.floorMod(-sizeBytes, BLOCK_BYTES);
    }

    /** The sum of all bytes, with blanks in place of the checksum. */
    private static long checksum(byte[] block) {
        long sum = 0;
        for (int i = 0; i < BLOCK_BYTES; i++) {
            sum += i >= CHECKSUM && i < TYPE ? ' ' : block[i] & 0xff;
        }
        return sum;
    }

    private static long octal(byte[] block, int offset, int digitCount) throws IOException {
        long value = 0;
        for (int i = offset; i < offset + digitCount; i++) {
            if (block[i] < '0' || block[i] > '7') {
                throw new IOException("it is no tar archive");
            }
            value = 8 * value + block[i] - '0';
        }
        return value;
    }

    private static void put(byte[] block, int offset, String text) {
        System.arraycopy(text.getBytes(StandardCharsets.US_ASCII), 0, block, offset, text.length());
    }
}
