package dev.steppe.raft.storage.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/**
 * Reads a catalogue of translated messages in the format of GNU gettext (binary {@code .mo}): two tables of length and
 * offset, one for the English messages, sorted, and one for their translations. The entry of the empty message names
 * the character set.
 */
final class MessageCatalogue {
    private static final int MAGIC = 0x9504_12de;
    private static final int COUNT_OFFSET = 8;
    private static final int MESSAGES_OFFSET = 12;
    private static final int TRANSLATIONS_OFFSET = 16;
    private static final int ROW_BYTES = 8;
    private static final String CHARSET = "charset=";

    private MessageCatalogue() {}

    /** The translations of {@code messages} that the file has; none if it cannot be read. */
    static List<String> translations(Path file, Set<String> messages) {
        try {
            return translations(ByteBuffer.wrap(Files.readAllBytes(file)), messages);
        } catch (IOException | RuntimeException unreadable) {
            return List.of(); // A server does not stop because of a broken translation file.
        }
    }

    private static List<String> translations(ByteBuffer bytes, Set<String> messages) {
        bytes.order(ByteOrder.LITTLE_ENDIAN);
        if (bytes.getInt(0) != MAGIC) {
            bytes.order(ByteOrder.BIG_ENDIAN);
        }
        if (bytes.getInt(0) != MAGIC) {
            return List.of();
        }
        int translationsOffset = bytes.getInt(TRANSLATIONS_OFFSET);
        int header = rowOf("", bytes);
        Charset charset = header < 0
                ? StandardCharsets.UTF_8
                : charsetOf(text(bytes, translationsOffset + header * ROW_BYTES, StandardCharsets.US_ASCII));
        List<String> found = new ArrayList<>();
        for (String message : messages) {
            int row = rowOf(message, bytes);
            if (row >= 0) {
                found.add(text(bytes, translationsOffset + row * ROW_BYTES, charset));
            }
        }
        return Collections.unmodifiableList(found);
    }

    /** Row of a message in the sorted table; -1 if it has none. */
    private static int rowOf(String message, ByteBuffer bytes) {
        int messagesOffset = bytes.getInt(MESSAGES_OFFSET);
        int from = 0;
        int end = bytes.getInt(COUNT_OFFSET);
        while (from < end) {
            int middle = (from + end) >>> 1;
            int order = text(bytes, messagesOffset + middle * ROW_BYTES, StandardCharsets.US_ASCII)
                    .compareTo(message);
            if (order == 0) {
                return middle;
            }
            from = order < 0 ? middle + 1 : from;
            end = order < 0 ? end : middle;
        }
        return -1;
    }

    private static String text(ByteBuffer bytes, int rowOffset, Charset charset) {
        int lengthBytes = bytes.getInt(rowOffset);
        return charset.decode(bytes.slice(bytes.getInt(rowOffset + Integer.BYTES), lengthBytes))
                .toString();
    }

    private static Charset charsetOf(String header) {
        int begin = header.indexOf(CHARSET) + CHARSET.length();
        int end = header.indexOf('\n', begin);
        return begin < CHARSET.length() || end < 0
                ? StandardCharsets.UTF_8
                : Charset.forName(header.substring(begin, end).strip());
    }
}
