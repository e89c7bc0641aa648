package dev.steppe.jobspec;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The body of a request with a job, split in one pass into the job's template and everything else. The template is the
 * object {@code Job} without the values of {@code ID}, {@code Name} and {@code Meta}. The pass only follows strings and
 * brackets: the template is valid if it equals one that was parsed before, and the envelope is always parsed. A body
 * with comments or escaped names, or with a long job, is not split. Immutable.
 */
public final class JobBody {
    /** Longer jobs are rarely one of many. */
    private static final int JOB_MAX_BYTES = 32 << 10;

    private static final List<String> OWN_FIELDS = List.of("id", "name", "meta");

    private final byte[] whole;
    private final byte[] envelope;

    /** Start and end of each piece of the template, in turn; empty if the body is not split. */
    private final int[] pieces;

    private JobBody(byte[] whole, byte[] envelope, int[] pieces) {
        this.whole = whole;
        this.envelope = envelope;
        this.pieces = pieces;
    }

    /** Splits {@code body}, which is not copied and must not change. */
    public static JobBody of(byte[] body) {
        Splitter splitter = new Splitter(body);
        return body.length <= JobRequest.BODY_MAX_BYTES && splitter.split()
                ? new JobBody(body, splitter.envelope.toByteArray(), Arrays.copyOf(splitter.cuts, splitter.cutCount))
                : new JobBody(body, body, new int[0]);
    }

    byte[] whole() {
        return whole;
    }

    /** The body, in whose job all fields but {@code ID}, {@code Name} and {@code Meta} may be missing. Not a copy. */
    public byte[] envelope() {
        return envelope;
    }

    boolean hasTemplate() {
        return pieces.length > 0;
    }

    int templateHash() {
        CRC32C checksum = new CRC32C();
        for (int i = 0; i < pieces.length; i += 2) {
            checksum.update(whole, pieces[i], pieces[i + 1] - pieces[i]);
        }
        return (int) checksum.getValue();
    }

    /** A copy of the pieces of the template. */
    byte[][] template() {
        byte[][] template = new byte[pieces.length / 2][];
        Arrays.setAll(template, i -> Arrays.copyOfRange(whole, pieces[2 * i], pieces[2 * i + 1]));
        return template;
    }

    boolean hasTemplate(byte[][] template) {
        boolean isEqual = 2 * template.length == pieces.length;
        for (int i = 0; isEqual && i < template.length; i++) {
            isEqual = Arrays.equals(template[i], 0, template[i].length, whole, pieces[2 * i], pieces[2 * i + 1]);
        }
        return isEqual;
    }

    /** Each method returns -1 or false if the body cannot be split. */
    private static final class Splitter {
        private final byte[] body;
        private final ByteArrayOutputStream envelope = new ByteArrayOutputStream(256);
        private final int[] cuts = new int[2 + 2 * OWN_FIELDS.size()];
        private int cutCount;

        private Splitter(byte[] body) {
            this.body = body;
        }

        private boolean split() {
            int at = skipBlanks(0);
            if (!isAt(at, '{')) {
                return false;
            }
            do {
                int nameFrom = skipBlanks(at + 1);
                int nameTo = endOfName(nameFrom);
                if (nameTo < 0) {
                    return false;
                }
                at = endOfField(isNamed(nameFrom, nameTo, "job") ? job(nameTo) : nameTo);
            } while (isAt(at, ','));
            if (at < 0 || cutCount == 0) {
                return false;
            }
            envelope.write(body, cuts[cutCount - 1], body.length - cuts[cutCount - 1]);
            return true;
        }

        /** Cuts up the job that follows its name, and returns its end. */
        private int job(int afterName) {
            int colon = skipBlanks(afterName);
            int jobFrom = skipBlanks(colon + 1);
            if (cutCount > 0 || !isAt(colon, ':') || !isAt(jobFrom, '{')) {
                return -1;
            }
            cuts[cutCount++] = jobFrom;
            envelope.write(body, 0, jobFrom + 1);
            int at = jobFrom;
            do {
                at = fieldOfJob(skipBlanks(at + 1));
            } while (isAt(at, ','));
            if (!isAt(at, '}') || at - jobFrom > JOB_MAX_BYTES) {
                return -1;
            }
            envelope.write('}');
            cuts[cutCount++] = at + 1;
            return at + 1;
        }

        /** Moves the field to the envelope if each job has its own, and returns its end. */
        private int fieldOfJob(int nameFrom) {
            int nameTo = endOfName(nameFrom);
            int end = endOfField(nameTo);
            if (end < 0 || !isOwn(nameFrom, nameTo)) {
                return end;
            }
            if (cutCount + 2 >= cuts.length) {
                return -1;
            }
            if (cutCount > 1) {
                envelope.write(',');
            }
            envelope.write(body, nameFrom, end - nameFrom);
            cuts[cutCount++] = nameTo;
            cuts[cutCount++] = end;
            return end;
        }

        private boolean isOwn(int nameFrom, int nameTo) {
            for (int i = 0; i < OWN_FIELDS.size(); i++) {
                if (isNamed(nameFrom, nameTo, OWN_FIELDS.get(i))) {
                    return true;
                }
            }
            return false;
        }

        /** Whether the quoted name is {@code lowerCase} in any case. */
        private boolean isNamed(int from, int to, String lowerCase) {
            boolean isEqual = to - from == lowerCase.length() + 2;
            for (int i = 0; isEqual && i < lowerCase.length(); i++) {
                isEqual = Character.toLowerCase(body[from + 1 + i]) == lowerCase.charAt(i);
            }
            return isEqual;
        }

        /** The offset behind a quoted name of plain ASCII: any other might be another spelling of a known one. */
        private int endOfName(int from) {
            if (!isAt(from, '"')) {
                return -1;
            }
            for (int at = from + 1; at < body.length && body[at] > 0 && body[at] != '\\'; at++) {
                if (body[at] == '"') {
                    return at + 1;
                }
            }
            return -1;
        }

        /** The offset of the comma or bracket that ends the field in which {@code from} lies. */
        private int endOfField(int from) {
            int depth = 0;
            for (int at = from; at >= 0 && at < body.length; at++) {
                byte next = body[at];
                if (next == '"') {
                    at = closingQuote(at);
                } else if (next == '{' || next == '[') {
                    depth++;
                } else if (depth == 0 && (next == ',' || next == '}' || next == ']')) {
                    return at;
                } else if (next == '}' || next == ']') {
                    depth--;
                } else if (next == '/' || next == '#') {
                    return -1;
                }
            }
            return -1;
        }

        private int closingQuote(int openingQuote) {
            int at = openingQuote + 1;
            while (at < body.length && body[at] != '"') {
                at += body[at] == '\\' ? 2 : 1;
            }
            return at;
        }

        private int skipBlanks(int from) {
            int at = from;
            while (at < body.length && body[at] >= 0 && body[at] <= ' ') {
                at++;
            }
            return at;
        }

        private boolean isAt(int offset, char wanted) {
            return offset >= 0 && offset < body.length && body[offset] == wanted;
        }
    }
}
