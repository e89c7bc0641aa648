package dev.steppe.text.table;

import dev.steppe.base.OperatingFault;
import dev.steppe.text.ByteOrderMark;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;

/**
 * Decodes a text file, optionally compressed with gzip. The encoding is given by the byte order mark. Without one it is
 * UTF-8, or Windows-1252, which spreadsheets on Windows use, if the first non-ASCII byte is not valid UTF-8. The file
 * is read once, so it may be a pipe. Owned by one thread.
 */
final class TextFile extends Reader {
    /** The length of the part available before reading. */
    static final int HEAD_CHARS = 1 << 16;

    private static final int BUFFER_BYTES = 1 << 16;
    private static final int GZIP_MAGIC = 0x1F8B;
    private static final int ZIP_MAGIC = 0x504B; // Also of .xlsx and .ods.
    /** The mark of tar ends here; all others are at the beginning. */
    private static final int MARK_BYTES = 262;

    private static final Pattern OTHER_ARCHIVE =
            Pattern.compile("(?s)\\x1F\\x8B|.{256}\\x00ustar|BZh[1-9]1AY&SY|\\xFD7zXZ|\\(\\xB5/\\xFD|7z\\xBC\\xAF");
    private static final Charset OF_SPREADSHEETS = Charset.forName("windows-1252");

    private final InputStream in;
    private final CodingErrorAction onBadBytes;
    private final ByteBuffer bytes = ByteBuffer.allocate(BUFFER_BYTES).limit(0);
    private final CharBuffer chars = CharBuffer.allocate(HEAD_CHARS);
    private CharsetDecoder decoder;
    /** Whether only ASCII was read so far, so that the encoding is still unknown. */
    private boolean isOpen;

    private boolean isEnd;
    private @Nullable IOException damage;

    private TextFile(Path file, InputStream in, CodingErrorAction onBadBytes) throws IOException, OperatingFault {
        this.in = in;
        this.onBadBytes = onBadBytes;
        while (bytes.limit() < MARK_BYTES && !isEnd) {
            fill();
        }
        if (OTHER_ARCHIVE
                .matcher(new String(bytes.array(), 0, bytes.limit(), StandardCharsets.ISO_8859_1))
                .lookingAt()) {
            throw new OperatingFault(file + " is packed twice, or with tar, bzip2, xz, zstd or 7-Zip: unpack it first");
        }
        ByteOrderMark mark = ByteOrderMark.of(bytes.array(), bytes.limit());
        isOpen = mark == null;
        decoder = decoderOf(mark == null ? StandardCharsets.UTF_8 : mark.charset());
        bytes.position(mark == null ? 0 : mark.length());
        try {
            while (decode()) {
                fill();
            }
        } catch (IOException fault) {
            damage = fault; // Thrown when the reader gets there, since the reader knows the line.
        }
        chars.flip();
    }

    private CharsetDecoder decoderOf(Charset charset) {
        return charset.newDecoder().onMalformedInput(onBadBytes).onUnmappableCharacter(onBadBytes);
    }

    /** Opens the file and reads its beginning. If bad bytes are replaced, a file without a mark is taken for UTF-8. */
    static TextFile open(Path file, CodingErrorAction onBadBytes) throws IOException, OperatingFault {
        // Not a channel's stream, whose available() does not work for pipes.
        InputStream raw = new BufferedInputStream(new FileInputStream(file.toFile()), BUFFER_BYTES);
        try {
            raw.mark(2);
            int magic = raw.read() << Byte.SIZE | raw.read();
            raw.reset();
            if (magic == ZIP_MAGIC) {
                throw new OperatingFault(
                        file + " is a workbook or a zip archive: save its table as CSV, or unpack it first");
            }
            return new TextFile(file, magic == GZIP_MAGIC ? new GZIPInputStream(raw, BUFFER_BYTES) : raw, onBadBytes);
        } catch (EOFException | ZipException damage) {
            raw.close();
            throw new OperatingFault(file + " cannot be unpacked; fetch it anew", damage);
        } catch (IOException | OperatingFault fault) {
            raw.close();
            throw fault;
        }
    }

    /**
     * The first {@link #HEAD_CHARS} characters, or all if there are fewer; {@link #read} returns them again. Must be
     * called before reading.
     */
    String head() {
        return chars.toString();
    }

    /** The error that ended the head early; null if there was none. {@link #read} throws it after the head. */
    @Nullable
    IOException damage() {
        return damage;
    }

    @Override
    public int read(char[] target, int offset, int length) throws IOException {
        if (!chars.hasRemaining()) {
            if (damage != null) {
                throw damage;
            }
            chars.clear();
            while (decode() && chars.position() == 0) {
                fill();
            }
            chars.flip();
            if (!chars.hasRemaining()) {
                return -1;
            }
        }
        int count = Math.min(length, chars.remaining());
        chars.get(target, offset, count);
        return count;
    }

    /** Decodes the buffered bytes; false if the output is full or the input has ended. */
    private boolean decode() throws IOException {
        int from = chars.position();
        CoderResult result = decoder.decode(bytes, chars, isEnd);
        isOpen = isOpen && isAscii(chars.array(), from, chars.position());
        if (result.isError() && isOpen) {
            isOpen = false;
            decoder = decoderOf(OF_SPREADSHEETS);
            result = decoder.decode(bytes, chars, isEnd);
        }
        if (result.isError()) {
            result.throwException();
        }
        return result.isUnderflow() && !isEnd;
    }

    private static boolean isAscii(char[] text, int from, int to) {
        int all = 0;
        for (int i = from; i < to; i++) {
            all |= text[i];
        }
        return all < 0x80;
    }

    private void fill() throws IOException {
        bytes.compact();
        int count = in.read(bytes.array(), bytes.position(), bytes.remaining());
        isEnd = count < 0;
        bytes.position(bytes.position() + Math.max(0, count)).flip();
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
