package dev.steppe.jobspec;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.refusal.IdFormat;
import dev.steppe.model.time.Timeline;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Locale;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The identifiers of one region as the API shows them: texts in the form of a UUID. Immutable, any thread.
 *
 * <p>Inside a region, evaluations and deployments have numbers, and allocations a pair of numbers, so that neighbours
 * differ only in their last digits. People use the first eight digits of an identifier. A reversible permutation of 128
 * bits, keyed by the name of the region, therefore spreads the numbers over all digits. It needs no table, and gives
 * the same texts on every server and after every restart. An identifier of another region or of another kind of row is
 * recognized by its upper 16 bits, and belongs to nothing.
 *
 * <p>A region that is restored or begins anew repeats the numbers of evaluations and deployments, which come from log
 * indexes. Their identifiers therefore also contain the salt of the {@link dev.steppe.model.time.Epoch} that made them.
 *
 * <p>A node keeps its own id if that has the form of a UUID. Any other gets one that is computed from its name; to find
 * the node again, the nodes have to be searched.
 */
public final class PublicIds implements IdFormat {
    private static final int TEXT_LENGTH = 36;
    private static final String NAMED_ALLOCATION = "allocation ";
    private static final int ROUNDS = 4;
    private static final int KIND_SHIFT = 48;
    private static final long ALLOCATION = 0xA110;
    private static final long EVALUATION = 0xE7A1;
    private static final long DEPLOYMENT = 0xDE91;
    private static final long SERVER = 0x5E4E;
    private static final long GOLDEN = 0x9E3779B97F4A7C15L;

    private final long key;
    private final Timeline timeline;

    /** For allocations, nodes and servers; {@code RegionRows.ids} also knows evaluations and deployments. */
    public PublicIds(String region) {
        this(hash(region, GOLDEN), Timeline.NONE);
    }

    private PublicIds(long key, Timeline timeline) {
        this.key = key;
        this.timeline = timeline;
    }

    /** The identifiers of a state with this timeline. */
    public PublicIds with(Timeline newTimeline) {
        return new PublicIds(key, newTimeline);
    }

    /** 128 bits: the binary form of an identifier. */
    public record Bits(long high, long low) {}

    @Override
    public String text(@Nullable AllocationId id) {
        return id == null ? "" : text(bits(id));
    }

    /** The text of an evaluation; empty for 0, which stands for none. */
    @Override
    public String evaluationText(long id) {
        return id == 0 ? "" : text(ofNumber(EVALUATION, id));
    }

    /** The text of a deployment; empty for 0, which stands for none. */
    @Override
    public String deploymentText(long id) {
        return id == 0 ? "" : text(ofNumber(DEPLOYMENT, id));
    }

    /** The text of a server of the region. */
    public String serverText(int memberId) {
        return text(scramble(new Bits(SERVER << KIND_SHIFT, memberId)));
    }

    /** The text of a node. */
    @Override
    public String nodeText(String nodeId) {
        if (nodeId.isEmpty() || isUuid(nodeId)) {
            return nodeId;
        }
        long high = hash(nodeId, key);
        return text(new Bits(high, hash(nodeId, high)));
    }

    /** The text of the scaling policy of a group. It depends on names only, so all versions of a job share it. */
    public String scalingPolicyText(JobKey job, String group) {
        // A digest, as the author of one job must not be able to choose the identifier of another job's policy.
        String names = key + " " + job.namespace() + " " + job.id() + " " + group;
        return UUID.nameUUIDFromBytes(names.getBytes(StandardCharsets.UTF_8)).toString();
    }

    /**
     * The stored description of a deployment as the API shows it. The description of a failure names an allocation by
     * the engine's id, and is part of the replicated state, which does not know public ids.
     */
    public String description(String stored) {
        for (int at = stored.indexOf(NAMED_ALLOCATION); at >= 0; at = stored.indexOf(NAMED_ALLOCATION, at + 1)) {
            int start = at + NAMED_ALLOCATION.length();
            int end = start + TEXT_LENGTH;
            if (end <= stored.length() && isUuid(stored.substring(start, end))) {
                return stored.substring(0, start)
                        + text(AllocationId.parse(stored.substring(start, end)))
                        + stored.substring(end);
            }
        }
        return stored;
    }

    /** The id of simulated node {@code number} of this region. */
    public String simulatedNode(int number) {
        return text(scramble(new Bits(0, number)));
    }

    public Bits bits(AllocationId id) {
        return scramble(new Bits(ALLOCATION << KIND_SHIFT | id.term(), id.sequence()));
    }

    public Bits evaluationBits(long id) {
        return ofNumber(EVALUATION, id);
    }

    public Bits deploymentBits(long id) {
        return ofNumber(DEPLOYMENT, id);
    }

    private Bits ofNumber(long kind, long id) {
        return scramble(new Bits(upperHalf(kind, id), id));
    }

    private long upperHalf(long kind, long id) {
        return kind << KIND_SHIFT | timeline.salt(Evaluation.indexOf(id)) >>> (Long.SIZE - KIND_SHIFT);
    }

    /** The allocation that {@code text} names in this region; null if it names none. */
    public @Nullable AllocationId allocation(String text) {
        Bits plain = plain(text, ALLOCATION);
        return plain == null ? null : new AllocationId(plain.high() & (1L << KIND_SHIFT) - 1, plain.low());
    }

    /** The number of the evaluation that {@code text} names in this region; 0 if it names none. */
    public long evaluation(String text) {
        return number(text, EVALUATION);
    }

    /** The number of the deployment that {@code text} names in this region; 0 if it names none. */
    public long deployment(String text) {
        return number(text, DEPLOYMENT);
    }

    private long number(String text, long kind) {
        Bits plain = plain(text, kind);
        return plain == null || plain.high() != upperHalf(kind, plain.low()) ? 0 : plain.low();
    }

    private @Nullable Bits plain(String text, long kind) {
        if (!isUuid(text)) {
            return null;
        }
        String digits = text.replace("-", "");
        Bits plain = unscramble(
                new Bits(HexFormat.fromHexDigitsToLong(digits, 0, 16), HexFormat.fromHexDigitsToLong(digits, 16, 32)));
        return plain.high() >>> KIND_SHIFT == kind ? plain : null;
    }

    /** Whether {@code text} has the form of a UUID, in small letters. */
    static boolean isUuid(String text) {
        if (text.length() != TEXT_LENGTH) {
            return false;
        }
        for (int i = 0; i < TEXT_LENGTH; i++) {
            boolean isDash = i == 8 || i == 13 || i == 18 || i == 23;
            char c = text.charAt(i);
            if (isDash ? c != '-' : Character.digit(c, 16) < 0 || c > 'f') {
                return false;
            }
        }
        return text.equals(text.toLowerCase(Locale.ROOT));
    }

    /** A Feistel network: each round replaces one half by a function of the other, which can be undone. */
    private Bits scramble(Bits plain) {
        long left = plain.high();
        long right = plain.low();
        for (int round = 1; round <= ROUNDS; round++) {
            long next = left ^ mix(right + key + round * GOLDEN);
            left = right;
            right = next;
        }
        return new Bits(right, left);
    }

    private Bits unscramble(Bits scrambled) {
        long right = scrambled.high();
        long left = scrambled.low();
        for (int round = ROUNDS; round >= 1; round--) {
            long before = right ^ mix(left + key + round * GOLDEN);
            right = left;
            left = before;
        }
        return new Bits(left, right);
    }

    private static long hash(String text, long seed) {
        long hash = seed;
        for (int i = 0; i < text.length(); i++) {
            hash = mix(hash ^ text.charAt(i));
        }
        return mix(hash + text.length());
    }

    /** Every bit of the result depends on every bit of {@code value}. */
    private static long mix(long value) {
        long mixed = (value ^ value >>> 30) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ mixed >>> 27) * 0x94D049BB133111EBL;
        return mixed ^ mixed >>> 31;
    }

    private static String text(Bits bits) {
        return new UUID(bits.high(), bits.low()).toString();
    }
}
