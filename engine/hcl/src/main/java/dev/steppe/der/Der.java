package dev.steppe.der;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** Writes values in DER, the encoding of certificates and keys. */
public final class Der {
    public static final int BOOLEAN = 0x01;
    public static final int INTEGER = 0x02;
    public static final int BITS = 0x03;
    public static final int BYTES = 0x04;
    private static final int OBJECT_ID = 0x06;
    private static final int UTC_TIME = 0x17;
    private static final int GENERAL_TIME = 0x18;
    private static final int SEQUENCE = 0x30;
    /** From this year on, times have another type. */
    private static final int GENERAL_TIME_YEAR = 2050;

    private Der() {}

    /** A value whose content has fewer than 65,536 bytes. */
    public static byte[] value(int tag, byte[] content) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        int length = content.length;
        if (length >= 0x100) {
            out.write(0x82);
            out.write(length >> 8);
        } else if (length >= 0x80) {
            out.write(0x81);
        }
        out.write(length);
        out.writeBytes(content);
        return out.toByteArray();
    }

    public static byte[] sequence(byte[]... items) {
        return value(SEQUENCE, joined(items));
    }

    public static byte[] joined(byte[]... items) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (byte[] item : items) {
            out.writeBytes(item);
        }
        return out.toByteArray();
    }

    /** An object identifier such as {@code 2.5.29.17}. */
    public static byte[] objectId(String dotted) {
        String[] numbers = dotted.split("\\.", -1);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(40 * Integer.parseInt(numbers[0]) + Integer.parseInt(numbers[1]));
        for (int i = 2; i < numbers.length; i++) {
            int number = Integer.parseInt(numbers[i]);
            for (int shift = 28; shift > 0; shift -= 7) {
                if (number >>> shift != 0) {
                    out.write(0x80 | ((number >>> shift) & 0x7F));
                }
            }
            out.write(number & 0x7F);
        }
        return value(OBJECT_ID, out.toByteArray());
    }

    public static byte[] time(Instant instant) {
        OffsetDateTime utc = instant.atOffset(ZoneOffset.UTC);
        boolean isShort = utc.getYear() < GENERAL_TIME_YEAR;
        String form = isShort ? "yyMMddHHmmss'Z'" : "yyyyMMddHHmmss'Z'";
        String text = DateTimeFormatter.ofPattern(form, Locale.ROOT).format(utc);
        return value(isShort ? UTC_TIME : GENERAL_TIME, text.getBytes(StandardCharsets.US_ASCII));
    }
}
