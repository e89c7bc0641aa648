package dev.steppe.agent.api;

import dev.steppe.jobspec.PublicIds;
import dev.steppe.model.placement.AllocationId;
import java.util.HexFormat;
import java.util.Locale;

/**
 * The beginning of an identifier, as people type it. Dashes do not count. Comparing costs no text for each row, so that
 * a table can be searched. Immutable.
 */
public final class IdPrefix {
    private static final int DIGITS_MAX = 32;

    private final PublicIds ids;
    private final String digits;
    private final PublicIds.Bits wanted;
    private final PublicIds.Bits mask;

    private IdPrefix(PublicIds ids, String digits) {
        this.ids = ids;
        this.digits = digits;
        String padded = digits + "0".repeat(DIGITS_MAX - digits.length());
        wanted = new PublicIds.Bits(
                HexFormat.fromHexDigitsToLong(padded, 0, 16), HexFormat.fromHexDigitsToLong(padded, 16, DIGITS_MAX));
        int bits = 4 * digits.length();
        mask = new PublicIds.Bits(ones(Math.min(bits, 64)), ones(Math.max(0, bits - 64)));
    }

    /** The prefix {@code text}; throws IllegalArgumentException with the reason if no identifier can begin like it. */
    public static IdPrefix of(String text, PublicIds ids) {
        String digits = text.replace("-", "").toLowerCase(Locale.ROOT);
        if (digits.length() > DIGITS_MAX) {
            throw new IllegalArgumentException(
                    "an ID has at most " + DIGITS_MAX + " digits, this prefix has " + digits.length());
        }
        for (int i = 0; i < digits.length(); i++) {
            if (!HexFormat.isHexDigit(digits.charAt(i))) {
                throw new IllegalArgumentException("an ID consists of the digits 0 to 9 and a to f");
            }
        }
        return new IdPrefix(ids, digits);
    }

    private static long ones(int count) {
        return count == 0 ? 0 : -1L << (64 - count);
    }

    public int digitCount() {
        return digits.length();
    }

    public boolean matches(AllocationId id) {
        return matches(ids.bits(id));
    }

    public boolean matchesEvaluation(long id) {
        return matches(ids.evaluationBits(id));
    }

    public boolean matchesDeployment(long id) {
        return matches(ids.deploymentBits(id));
    }

    public boolean matchesNode(String nodeId) {
        return ids.nodeText(nodeId).replace("-", "").startsWith(digits);
    }

    private boolean matches(PublicIds.Bits bits) {
        return (bits.high() & mask.high()) == wanted.high() && (bits.low() & mask.low()) == wanted.low();
    }
}
