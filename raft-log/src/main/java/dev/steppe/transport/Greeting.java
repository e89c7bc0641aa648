package dev.steppe.transport;

import dev.steppe.base.Internal;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.OptionalLong;
import org.agrona.DirectBuffer;

/**
 * What each side sends in the handshake, and its layout, little-endian:
 *
 * <pre>
 *   0  4  magic "STEP"
 *   4  4  version of this layout; always 0 in the first greeting
 *   8  8  cluster id
 *  16  8  member id
 *  24  8  directory id, 0 for a peer without a data directory
 *  32  8  incarnation
 *  40  8  own nonce of this connection
 *  48  8  the other side's nonce; in the first greeting the {@link BuildVersions} of the sender
 *  56  1  role: 0 server, 1 client
 *  57  1  length of the region
 *  58  1  length of the lane
 *  59  …  region, lane, in ASCII; in version 0 the end
 *   …  8  from version 1 on: the {@link BuildVersions} of the sender
 *   …  …  the {@link Endpoint} of the sender, which may be missing; what follows is ignored
 * </pre>
 *
 * The nonces tie the three greetings to this connection, so that a recorded one cannot be replayed on another. Every
 * build must decode a first greeting, whose layout therefore never changes; the replies use the highest version that
 * both sides support.
 *
 * @param identity of the sender
 * @param lane the lane that the sender expects
 * @param nonce drawn for this connection by the sender
 * @param echo the nonce that the sender received
 * @param version of the layout
 * @param buildVersions what the sender supports; {@link BuildVersions#OLDEST} in a greeting of version 0, which does
 *     not contain it
 * @param endpoint the address and frame limit of the sender; {@link Endpoint#SILENT} in a greeting of version 0
 */
@Internal
public record Greeting(
        PeerIdentity identity,
        String lane,
        long nonce,
        long echo,
        int version,
        BuildVersions buildVersions,
        Endpoint endpoint) {
    private static final int MAGIC = 0x5045_5453;
    private static final int LANE_MAX_COUNT = 32;

    private static final int VERSION_OFFSET = 4;
    private static final int CLUSTER_OFFSET = 8;
    private static final int MEMBER_OFFSET = 16;
    private static final int DIRECTORY_OFFSET = 24;
    private static final int INCARNATION_OFFSET = 32;
    private static final int NONCE_OFFSET = 40;
    private static final int ECHO_OFFSET = 48;
    private static final int ROLE_OFFSET = 56;
    private static final int REGION_LENGTH_OFFSET = 57;
    private static final int LANE_LENGTH_OFFSET = 58;
    private static final int NAMES_OFFSET = 59;
    private static final int BUILD_BYTES = 8;

    /** A greeting without an endpoint. */
    public Greeting(
            PeerIdentity identity, String lane, long nonce, long echo, int version, BuildVersions buildVersions) {
        this(identity, lane, nonce, echo, version, buildVersions, Endpoint.SILENT);
    }

    /** A greeting of version 0. */
    public Greeting(PeerIdentity identity, String lane, long nonce, long echo) {
        this(identity, lane, nonce, echo, 0, BuildVersions.OLDEST);
    }

    /** The dialler's first greeting; peers that support version 0 only ignore the field of the other side's nonce. */
    static Greeting first(PeerIdentity identity, String lane, long nonce, BuildVersions build) {
        return new Greeting(identity, lane, nonce, build.packed());
    }

    /** What the sender of a first greeting supports; empty if the field is not valid. */
    Optional<BuildVersions> firstBuild() {
        return BuildVersions.isPacked(echo) ? Optional.of(BuildVersions.unpack(echo)) : Optional.empty();
    }

    /** Whether {@code name} is a valid lane name: 1 to 32 characters of {@code [a-z0-9-]}. */
    public static boolean isLaneName(String name) {
        return name.length() <= LANE_MAX_COUNT && PeerIdentity.isRegionName(name);
    }

    /** Encodes the greeting in the layout above. */
    public byte[] encode() {
        byte[] region = identity.region().getBytes(StandardCharsets.US_ASCII);
        byte[] laneName = lane.getBytes(StandardCharsets.US_ASCII);
        int namesEnd = NAMES_OFFSET + region.length + laneName.length;
        byte[] spokenEndpoint = version == 0 ? new byte[0] : endpoint.encode();
        int buildBytes = version == 0 ? 0 : BUILD_BYTES;
        ByteBuffer out = ByteBuffer.allocate(namesEnd + buildBytes + spokenEndpoint.length)
                .order(ByteOrder.LITTLE_ENDIAN);
        out.putInt(MAGIC).putInt(version);
        out.putLong(identity.clusterId()).putLong(identity.memberId());
        out.putLong(identity.directoryId()).putLong(identity.incarnation());
        out.putLong(nonce).putLong(echo);
        out.put((byte) (identity.role() == PeerRole.SERVER ? 0 : 1));
        out.put((byte) region.length).put((byte) laneName.length);
        out.put(region).put(laneName);
        if (version > 0) {
            out.putLong(buildVersions.packed()).put(spokenEndpoint);
        }
        return out.array();
    }

    /** The layout version of these bytes, whatever follows it; empty if they do not begin like a greeting. */
    static OptionalLong versionOf(DirectBuffer buffer, int offset, int length) {
        return length >= CLUSTER_OFFSET && buffer.getInt(offset, ByteOrder.LITTLE_ENDIAN) == MAGIC
                ? OptionalLong.of(
                        Integer.toUnsignedLong(buffer.getInt(offset + VERSION_OFFSET, ByteOrder.LITTLE_ENDIAN)))
                : OptionalLong.empty();
    }

    /**
     * Why these bytes are no greeting of a version that this build supports, as a message; empty if {@link #decode} can
     * decode them.
     */
    static Optional<String> refusal(DirectBuffer buffer, int offset, int length) {
        if (length < NAMES_OFFSET || buffer.getInt(offset, ByteOrder.LITTLE_ENDIAN) != MAGIC) {
            return Optional.of("the peer does not speak this protocol.");
        }
        int regionLength = buffer.getByte(offset + REGION_LENGTH_OFFSET);
        int laneLength = buffer.getByte(offset + LANE_LENGTH_OFFSET);
        int restBytes = length - NAMES_OFFSET - regionLength - laneLength;
        boolean isOldest = buffer.getInt(offset + VERSION_OFFSET, ByteOrder.LITTLE_ENDIAN) == 0;
        boolean isWhole = isOldest
                ? restBytes == 0
                : restBytes >= BUILD_BYTES
                        && Endpoint.isWhole(buffer, offset + length - restBytes + BUILD_BYTES, restBytes - BUILD_BYTES);
        if (regionLength < 1 || laneLength < 1 || !isWhole) {
            return Optional.of("the peer's greeting has a wrong length: " + length + " bytes.");
        }
        byte role = buffer.getByte(offset + ROLE_OFFSET);
        boolean numbersFit = (role == 0 || role == 1)
                && longAt(buffer, offset + MEMBER_OFFSET) >= 1
                && longAt(buffer, offset + INCARNATION_OFFSET) >= 0
                && (isOldest || BuildVersions.isPacked(longAt(buffer, offset + length - restBytes)));
        boolean namesFit = PeerIdentity.isRegionName(nameAt(buffer, offset + NAMES_OFFSET, regionLength))
                && isLaneName(nameAt(buffer, offset + NAMES_OFFSET + regionLength, laneLength));
        return numbersFit && namesFit
                ? Optional.empty()
                : Optional.of("the peer's greeting contains no valid identity.");
    }

    /** Decodes bytes that {@link #refusal} has accepted. */
    public static Greeting decode(DirectBuffer buffer, int offset, int length) {
        int regionLength = buffer.getByte(offset + REGION_LENGTH_OFFSET);
        int laneLength = buffer.getByte(offset + LANE_LENGTH_OFFSET);
        PeerIdentity identity = new PeerIdentity(
                longAt(buffer, offset + CLUSTER_OFFSET),
                nameAt(buffer, offset + NAMES_OFFSET, regionLength),
                buffer.getByte(offset + ROLE_OFFSET) == 0 ? PeerRole.SERVER : PeerRole.CLIENT,
                longAt(buffer, offset + MEMBER_OFFSET),
                longAt(buffer, offset + DIRECTORY_OFFSET),
                longAt(buffer, offset + INCARNATION_OFFSET));
        int version = buffer.getInt(offset + VERSION_OFFSET, ByteOrder.LITTLE_ENDIAN);
        int buildOffset = offset + NAMES_OFFSET + regionLength + laneLength;
        return new Greeting(
                identity,
                nameAt(buffer, offset + NAMES_OFFSET + regionLength, laneLength),
                longAt(buffer, offset + NONCE_OFFSET),
                longAt(buffer, offset + ECHO_OFFSET),
                version,
                version == 0 ? BuildVersions.OLDEST : BuildVersions.unpack(longAt(buffer, buildOffset)),
                version == 0
                        ? Endpoint.SILENT
                        : Endpoint.decode(
                                buffer, buildOffset + BUILD_BYTES, offset + length - buildOffset - BUILD_BYTES));
    }

    private static long longAt(DirectBuffer buffer, int offset) {
        return buffer.getLong(offset, ByteOrder.LITTLE_ENDIAN);
    }

    private static String nameAt(DirectBuffer buffer, int offset, int length) {
        byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);
        return new String(bytes, StandardCharsets.US_ASCII);
    }
}
