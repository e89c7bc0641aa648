package dev.steppe.codec;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.model.reason.ReasonCounts;
import dev.steppe.model.reason.ReleasedSpelling;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Codecs of reasons ({@code engine/docs/internals/apply-levels.md#new-reasons}). From level 5 on a reason is the
 * negated number of its {@linkplain CodedReason#words() words}, and then the words. For lower levels it is a text in
 * its {@link ReleasedSpelling}, which begins with a length, so a reader can distinguish the forms without knowing the
 * level. An absent reason is the empty text at every level.
 */
final class ReasonCodecs {
    private ReasonCodecs() {}

    /** A reason that is not hashed. */
    static ValueCodec<CodedReason> reason(ReleasedSpelling spelling) {
        return ValueCodec.of(
                (reason, out) -> {
                    if (hasCodes(out) && !reason.isNone()) {
                        putWords(reason.at(out.level()), out);
                    } else {
                        out.text(spelling.spell(reason.at(out.level())));
                    }
                },
                in -> isCoded(in) ? takeWords(in) : spelling.parse(in.text()));
    }

    /** A reason of which a released record holds only the spelling. The hash uses that spelling at every level. */
    static ValueCodec<String> spelled(ReleasedSpelling spelling) {
        return ValueCodec.of(
                (text, out) -> {
                    CodedReason reason = text.isEmpty() || out.isHash() || !hasCodes(out) ? null : spelling.parse(text);
                    if (reason == null || reason.code() == ReasonCode.TEXT) {
                        out.text(text);
                    } else {
                        putWords(reason, out);
                    }
                },
                in -> isCoded(in) ? spelling.spell(takeWords(in)) : in.text());
    }

    /** Counts by reason. The hash uses the released spellings if all reasons have one, so no level changes it. */
    static ValueCodec<SortedMap<String, Integer>> counts(ReleasedSpelling spelling) {
        ValueCodec<SortedMap<String, Integer>> byText = BasicCodecs.NUMBER.byName();
        return ValueCodec.of(
                (map, out) -> {
                    ReasonCounts all = ReasonCounts.parse(spelling, map);
                    ReasonCounts counts = out.isHash() ? all : all.at(out.level());
                    if (counts.isEmpty() || (out.isHash() ? counts.isSpelled() : !hasCodes(out))) {
                        byText.put(counts, out);
                    } else {
                        putCounts(counts.byReason(), out);
                    }
                },
                in -> isCoded(in) ? ReasonCounts.of(spelling, takeCounts(in)) : byText.take(in));
    }

    private static boolean hasCodes(ValueWriter out) {
        return ApplyRule.REASONS_ARE_CODES.holdsAt(out.level());
    }

    /** Whether the next number is negative. Does not move the position. */
    private static boolean isCoded(WireReader in) throws MalformedBytes {
        int startOffset = in.offset();
        boolean isCoded = in.var() < 0;
        in.moveTo(startOffset);
        return isCoded;
    }

    private static void putCounts(SortedMap<CodedReason, Integer> counts, ValueWriter out) {
        out.var(-counts.size());
        counts.forEach((reason, count) -> {
            putWords(reason, out);
            out.var(count);
        });
    }

    private static SortedMap<CodedReason, Integer> takeCounts(WireReader in) throws MalformedBytes {
        SortedMap<CodedReason, Integer> counts = new TreeMap<>();
        for (long left = in.var(); left < 0; left++) {
            CodedReason reason = takeWords(in);
            if (!counts.isEmpty() && counts.lastKey().compareTo(reason) >= 0) {
                throw new MalformedBytes("reasons out of order before byte " + in.offset());
            }
            counts.put(reason, in.number());
        }
        return counts;
    }

    private static void putWords(CodedReason reason, ValueWriter out) {
        List<String> words = reason.words();
        out.var(-words.size());
        words.forEach(out::text);
    }

    private static CodedReason takeWords(WireReader in) throws MalformedBytes {
        List<String> words = new ArrayList<>();
        for (long left = in.var(); left < 0; left++) {
            words.add(in.text());
        }
        try {
            return CodedReason.ofWords(words);
        } catch (IllegalArgumentException e) {
            throw MalformedBytes.unsupported(e.getMessage() + " before byte " + in.offset());
        }
    }
}
